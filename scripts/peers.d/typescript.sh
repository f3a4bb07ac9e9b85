#!/usr/bin/env bash
# Installs the dependencies of the npm package in typescript/, at the versions in its package.json.
source "$(dirname "${BASH_SOURCE[0]}")/common"

command -v npm >/dev/null || debian nodejs npm
manifest=$repository/typescript/package.json
fill() {
	mkdir -p "$1"
	cp "$manifest" "$1/"
	npm install --prefix "$1" --include=dev --ignore-scripts --no-package-lock --no-audit --no-fund
}
provide typescript "$(sed -n '/"dependencies"/,$p' "$manifest")" fill
