#!/usr/bin/env bash
# Builds litewitness, a witness of transparency logs. It signs through ssh-agent.
source "$(dirname "${BASH_SOURCE[0]}")/../common"

version=v0.9.0
debian openssh-client
fill() { GOBIN=$1/bin go install filippo.io/torchwood/cmd/{litewitness,witnessctl}@$version; }
provide litewitness "$version" fill
ln -sf "$programs"/litewitness/bin/* /usr/local/bin/
