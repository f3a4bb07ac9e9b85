#!/usr/bin/env bash
# Installs what the package in python/ needs for its tests, its notebook, its benchmarks, its wheel,
# ruff and mypy. uv installs them several times faster than pip does.
source "$(dirname "${BASH_SOURCE[0]}")/common"

requirements=(
	pyarrow==27.0.0 pandas==3.1.2 polars==2.2.0
	'ibis-framework[postgres]==12.0.0' psycopg==3.3.11 sqlglot==28.10.1 duckdb==2.0.1
	nbclient==0.11.0 ipykernel==7.4.0 matplotlib==3.11.2
	adbc-driver-postgresql==1.13.0
	pytest==9.2.0 hatchling==1.33.0 ruff==0.17.9 mypy==2.5.0 pandas-stubs==3.1.2.261202
)
fill() {
	python3 -m venv "$1"
	"$1/bin/pip" install -q --no-compile uv==0.13.15
	"$1/bin/uv" pip install -q --no-cache --python "$1/bin/python" "${requirements[@]}"
}
provide python "${requirements[*]}" fill
