#!/usr/bin/env bash
# Installs R and LibreOffice Calc, whose files python/tests/test_load.py loads.
source "$(dirname "${BASH_SOURCE[0]}")/../common"

debian r-base-core r-cran-jsonlite r-cran-openxlsx libreoffice-calc-nogui
