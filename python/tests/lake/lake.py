"""What the tests of Iceberg exports and of Spark share."""

import json
import subprocess

from weir._sidecar import executable

COLUMNS = """id int PRIMARY KEY, b boolean, s smallint, l bigint, r real, d double precision,
    n4 numeric(9,2), n8 numeric(18,3), n16 numeric(30,4), n numeric, t text, y bytea, day date,
    clock time, ts timestamp, tz timestamptz, span interval, u uuid, j jsonb, a int[], an numeric[]
"""
ROWS = r"""(1, true, -3, 9007199254740993, 1.5, -2.25, -12.34, 5.678, -123456789012345678901.2345,
    1.50, 'é', '\x00ff', '2026-03-04', '08:00:01', '2026-03-04 08:00', '2026-03-04 08:00+01',
    '1 mon 2 days', '00000000-0000-0000-0000-000000000007', '{"k": 1}', '{1,NULL}', '{1.0,2}')"""


def run(*args):
    """Runs weir, and returns its JSON output."""
    command = [executable(), *map(str, args), "--output", "json"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode:
        raise RuntimeError(done.stderr + done.stdout)
    return json.loads(done.stdout)


def export(net, relation, to):
    flags = ["--format", "iceberg", "--file-mib", 1, "--node", net.url, "--home", net.home]
    return run("export", relation, "--to", to, *flags)


def all_types(create, con):
    """Creates a table with a value of each type, and a row of NULLs."""
    table = create("TABLE", COLUMNS)
    con.execute(f"INSERT INTO {table} VALUES {ROWS}; INSERT INTO {table} (id) VALUES (2)")
    return table
