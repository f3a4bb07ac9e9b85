#!/usr/bin/env bash
# dbt with its adapter for PostgreSQL and its tests for adapters. The tests load dbt-weir from the
# checkout. dbt's optional second parser is left out, because it is downloaded from outside PyPI.
source "$(dirname "$0")/common"

requirements=(dbt-core==1.12.8 dbt-postgres==1.11.0 dbt-tests-adapter==1.20.0 pytest==9.2.0)
fill() {
	python3 -m venv "$1"
	"$1/bin/pip" install -q --no-compile uv==0.13.15
	echo dbt-core-experimental-parser >"$1/excluded"
	"$1/bin/uv" pip install -q --no-cache --python "$1/bin/python" --excludes "$1/excluded" \
		"${requirements[@]}"
}
provide dbt "${requirements[*]}" fill
