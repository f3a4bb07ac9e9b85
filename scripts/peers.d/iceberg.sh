#!/usr/bin/env bash
# Installs Iceberg's Java library and its REST server, and a compiler for the tests' program.
source "$(dirname "${BASH_SOURCE[0]}")/common"

debian maven openjdk-17-jdk-headless
jars iceberg lake/export/testdata/java/pom.xml
