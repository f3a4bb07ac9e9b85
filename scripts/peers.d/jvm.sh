#!/usr/bin/env bash
# Installs Hibernate, Liquibase, Flyway and the JDBC driver, and a compiler for the tests' programs.
source "$(dirname "${BASH_SOURCE[0]}")/common"

debian maven openjdk-17-jdk-headless
jars jvm testnet/programs/testdata/jvm/pom.xml
