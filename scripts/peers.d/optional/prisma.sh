#!/usr/bin/env bash
# Installs Prisma. Its native engines are not on npm, so the test uses those in WebAssembly, which
# version 7 no longer offers for migrations.
source "$(dirname "${BASH_SOURCE[0]}")/../common"

command -v npm >/dev/null || debian nodejs npm
packages=({prisma,@prisma/client}@6.19.3 @prisma/adapter-pg@7.10.1)
fill() { npm install --prefix "$1" --ignore-scripts --no-audit --no-fund "${packages[@]}"; }
provide prisma "${packages[*]}" fill
