#!/usr/bin/env bash
# Installs SoftHSM and OpenSC's pkcs11-tool, for keys in PKCS#11 tokens.
source "$(dirname "${BASH_SOURCE[0]}")/common"
debian softhsm2 opensc
