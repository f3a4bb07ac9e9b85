#!/usr/bin/env bash
# Installs Checkstyle, with which scripts/lint-java checks Java files. Debian's is too old for records.
source "$(dirname "${BASH_SOURCE[0]}")/common"

jars checkstyle scripts/checkstyle/pom.xml
