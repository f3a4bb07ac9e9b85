#!/usr/bin/env bash
# Installs Vite, under whose development server a test follows the TypeScript guide. Version 6 moves
# a dependency's code away from its files, which the package has to allow for.
source "$(dirname "${BASH_SOURCE[0]}")/common"

command -v npm >/dev/null || debian nodejs npm
packages=(vite@6.4.6)
fill() { npm install --prefix "$1" --ignore-scripts --no-audit --no-fund "${packages[@]}"; }
provide vite "${packages[*]}" fill
