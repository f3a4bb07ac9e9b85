#!/usr/bin/env bash
# Builds tmkms, a remote signer for validators. It needs cargo, and takes a few minutes.
source "$(dirname "${BASH_SOURCE[0]}")/../common"
version=0.15.0
CARGO_PROFILE_DEV_DEBUG=0 provide tmkms "$version" \
	cargo install --quiet tmkms --version "$version" --locked --features softsign --debug --root
ln -sf "$programs/tmkms/bin/tmkms" /usr/local/bin/tmkms
