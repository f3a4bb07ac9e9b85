#!/usr/bin/env bash
# Installs oidc-provider, the certified OpenID provider of the tests, from npm.
source "$(dirname "${BASH_SOURCE[0]}")/common"

command -v npm >/dev/null || debian nodejs npm
version=9.16.1
fill() {
	mkdir -p "$1"
	npm install --prefix "$1" --ignore-scripts --no-package-lock --no-audit --no-fund "oidc-provider@$version"
}
provide oidc-provider "$version" fill
