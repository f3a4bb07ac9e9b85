#!/usr/bin/env bash
# Schemathesis, which checks a running node against its OpenAPI file.
source "$(dirname "$0")/common"
virtualenv schemathesis schemathesis==4.32.5
