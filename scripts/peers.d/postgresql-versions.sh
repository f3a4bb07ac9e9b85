#!/usr/bin/env bash
# Installs the oldest and the newest PostgreSQL that the postgres: source supports, from conda-forge.
source "$(dirname "${BASH_SOURCE[0]}")/common"

if ! command -v micromamba >/dev/null; then
	echo "peers: micromamba is not on the PATH, so the tests with PostgreSQL 13 and 18 will be skipped" >&2
	exit 0
fi
fill() {
	micromamba create -qy -p "$2" --override-channels -c conda-forge "postgresql=$1"
	chmod -R go+rX "$2" # the tests run the server as nobody
}
for version in 13.23 18.6; do
	provide "postgresql-${version%.*}" "$version" fill "$version"
done
