#!/usr/bin/env bash
# Installs ruff, with which .ci/run checks Python files.
source "$(dirname "${BASH_SOURCE[0]}")/common"
virtualenv ruff ruff==0.17.9
