"""Runs one dbt command for each line of the input. Starting dbt takes longer than any of them."""

import sys

from dbt.cli.main import dbtRunner

for line in sys.stdin:
    result = dbtRunner().invoke([*line.split(), "--no-send-anonymous-usage-stats"])
    print("finished:", result.success, result.exception, flush=True)
