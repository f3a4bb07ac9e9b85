#!/usr/bin/env bash
# dbt with its adapter for PostgreSQL. Installing dbt 1.12 downloads a parser from outside PyPI.
source "$(dirname "$0")/common"
virtualenv dbt dbt-core==1.11.16 dbt-postgres==1.11.0
