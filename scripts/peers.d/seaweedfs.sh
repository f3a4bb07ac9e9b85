#!/usr/bin/env bash
# Installs SeaweedFS, the S3 server of the tests, from conda-forge.
source "$(dirname "${BASH_SOURCE[0]}")/common"

if ! command -v micromamba >/dev/null; then
	echo "peers: micromamba is not on the PATH, so the tests with S3 will be skipped" >&2
	exit 0
fi
version=4.18
fill() { micromamba create -qy -p "$1" --override-channels -c conda-forge "seaweedfs=$version"; }
provide seaweedfs "$version" fill
