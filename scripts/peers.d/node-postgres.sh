#!/usr/bin/env bash
# Installs node-postgres, with its package for cursors.
source "$(dirname "${BASH_SOURCE[0]}")/common"

command -v npm >/dev/null || debian nodejs npm
packages=(pg@8.23.1 pg-cursor@2.22.1)
fill() { npm install --prefix "$1" --ignore-scripts --no-audit --no-fund "${packages[@]}"; }
provide node-postgres "${packages[*]}" fill
