#!/usr/bin/env bash
# Installs Rails' ActiveRecord, in the version of Debian 12.
source "$(dirname "${BASH_SOURCE[0]}")/common"

debian ruby ruby-activerecord ruby-pg
provide activerecord 6.1 mkdir
