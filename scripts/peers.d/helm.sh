#!/usr/bin/env bash
# Installs Helm from conda-forge.
source "$(dirname "${BASH_SOURCE[0]}")/common"

if ! command -v micromamba >/dev/null; then
	echo "peers: micromamba is not on the PATH, so the tests of the chart will be skipped" >&2
	exit 0
fi
version=4.2.0
fill() { micromamba create -qy -p "$1" --override-channels -c conda-forge "kubernetes-helm=$version"; }
provide helm "$version" fill
