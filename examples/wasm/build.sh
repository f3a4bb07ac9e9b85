#!/usr/bin/env bash
# Builds the examples into the directory given, by default the test data of stream/wasm.
# RUSTC names a Rust compiler with the target wasm32-unknown-unknown, and ASC AssemblyScript's.
set -euo pipefail
here=$(dirname "$0")
out=$(realpath "${1:-$here/../../stream/wasm/testdata}")
cd "$here"

# A call that writes to memory pays for resetting all of it, so the stack is 16 KiB, not 1 MiB.
${RUSTC:-rustc} --edition 2021 --target wasm32-unknown-unknown --crate-type cdylib \
	-C opt-level=3 -C lto -C panic=abort -C strip=symbols -C link-arg=-zstack-size=16384 \
	-o "$out/rust.wasm" rust/functions.rs

# Without "--use abort=", the module would import env.abort.
${ASC:-npx --yes --package assemblyscript@0.28 asc} assemblyscript/functions.ts \
	-O3 --runtime stub --use abort= --initialMemory 1 -o "$out/assemblyscript.wasm"
chmod a-x "$out/rust.wasm"
