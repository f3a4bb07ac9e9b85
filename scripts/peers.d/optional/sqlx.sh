#!/usr/bin/env bash
# Builds the program that runs the transaction idioms of sqlx. It needs cargo.
source "$(dirname "${BASH_SOURCE[0]}")/../common"
crate=$repository/testnet/programs/testdata/transactions/sqlx
fill() {
	cp -r "$crate" "$1"
	CARGO_PROFILE_DEV_DEBUG=0 cargo install --quiet --debug --path "$1" --root "$1"
	rm -rf "$1/target"
}
provide sqlx "$(cat "$crate/Cargo.toml" "$crate/src/main.rs")" fill
