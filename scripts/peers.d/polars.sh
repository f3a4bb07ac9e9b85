#!/usr/bin/env bash
# Installs Polars for the system's Python, for which scripts/peers has installed PyArrow and ADBC.
source "$(dirname "${BASH_SOURCE[0]}")/common"

requirement=polars==2.2.0
fill() { python3 -m pip install -q --no-compile --root-user-action=ignore --target "$1" "$requirement"; }
provide polars "$requirement" fill
