#!/usr/bin/env bash
# Builds Prometheus's exporter for PostgreSQL.
source "$(dirname "${BASH_SOURCE[0]}")/../common"

version=v0.19.0
fill() {
	GOBIN=$1/bin go install \
		github.com/prometheus-community/postgres_exporter/cmd/postgres_exporter@$version
}
provide postgres-exporter "$version" fill
