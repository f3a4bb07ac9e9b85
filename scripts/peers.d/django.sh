#!/usr/bin/env bash
# Installs Django, for the test of its transaction idioms.
source "$(dirname "${BASH_SOURCE[0]}")/common"
virtualenv django django==6.1.4 psycopg==3.3.11
