#!/usr/bin/env bash
# Installs Debezium's engine and its connector for PostgreSQL, and a compiler for the tests' program.
source "$(dirname "${BASH_SOURCE[0]}")/../common"

debian maven openjdk-17-jdk-headless
jars debezium node/testdata/replication/debezium/pom.xml
