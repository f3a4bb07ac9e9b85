#!/usr/bin/env bash
# Installs the libraries of Apache Flink, which the Flink project publishes as a Python package, and a
# compiler for the programs that drive it: those of testnet/flinkdiff and scripts/compare-flink.
source "$(dirname "${BASH_SOURCE[0]}")/common"

version=2.2.1
fill() {
	python3 -m pip download -q --no-deps --no-binary apache-flink-libraries -d "$1" "apache-flink-libraries==$version"
	tar -xzf "$1"/*.tar.gz -C "$1" --transform 's#.*/##' --wildcards '*/deps/lib/*.jar'
	rm "$1"/*.tar.gz
}
debian maven openjdk-17-jdk-headless
provide flink "$version" fill
jars flink-harness testnet/flinkdiff/pom.xml
