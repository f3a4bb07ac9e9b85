#!/usr/bin/env bash
# Installs Spark, PyIceberg and DuckDB for the tests in python/tests/lake.
source "$(dirname "${BASH_SOURCE[0]}")/common"

requirements=(pyspark==4.3.0 pyiceberg==0.12.0 duckdb==2.0.1 pyarrow==27.0.0 pandas==3.1.2 pytest==9.2.0)
fill() {
	python3 -m venv "$1"
	"$1/bin/pip" install -q --no-compile uv==0.13.15
	"$1/bin/uv" pip install -q --no-cache --python "$1/bin/python" "${requirements[@]}"
}
provide spark "${requirements[*]}" fill
