"""Measures the Python package against one validator, and ADBC against PostgreSQL 15.

    scripts/peers.d/python.sh && make build
    WEIR_BINARY=bin/weir /opt/weir-programs/python/bin/python python/benchmarks/run.py

It starts both servers, and prints the median of several runs. With --home, it uses a running node
of an empty network from weir found instead.
"""

import argparse
import contextlib
import os
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import time
import tomllib
from pathlib import Path

import adbc_driver_postgresql.dbapi as adbc
import numpy as np
import pyarrow as pa

sys.path.insert(0, str(Path(__file__).parents[1] / "src"))
import weir

COLUMNS = "id bigint, meter text, at timestamp, value double precision"
POINT_ROWS = 100_000
POINT_QUERIES = 500


def readings(rows):
    random = np.random.default_rng(1)
    meters = pa.array([f"meter-{i:04}" for i in range(1000)])
    return pa.table(
        {
            "id": np.arange(rows),
            "meter": meters.take(random.integers(0, len(meters), rows)),
            "at": pa.array(1_767_225_600_000_000 + 1000 * np.arange(rows), pa.timestamp("us")),
            "value": random.random(rows).round(3),
        }
    )


@contextlib.contextmanager
def postgresql(programs):
    """Runs a PostgreSQL server with default settings, and yields its URL."""
    with tempfile.TemporaryDirectory() as data:
        user = "nobody" if os.geteuid() == 0 else None  # PostgreSQL refuses to run as root
        if user:
            shutil.chown(data, user)
        with socket.socket() as s:
            s.bind(("127.0.0.1", 0))
            port = s.getsockname()[1]

        def run(program, *args):
            command = [programs / program, "-D", data, *args]
            subprocess.run(command, user=user, cwd=data, check=True, stdout=subprocess.DEVNULL)

        run("initdb", "-U", "postgres", "-A", "trust", "-E", "UTF8", "--no-sync")
        run("pg_ctl", "-l", "log", "-o", f"-h 127.0.0.1 -p {port} -k {data}", "start")
        try:
            yield f"postgresql://postgres@127.0.0.1:{port}/postgres"
        finally:
            run("pg_ctl", "-m", "immediate", "stop")


@contextlib.contextmanager
def connections(args):
    """Yields a connection without a trust root, and one with."""
    if not args.home:
        with weir.testing.Network(protocol=args.protocol) as network:
            yield network.connect(trust=None), network.connect()
        return
    config = args.home / "config"
    port = tomllib.loads((config / "weir.toml").read_text())["listen"]["http"].split(":")[-1]
    url = f"https://127.0.0.1:{port}"
    options = {"key": args.role, "role": args.role, "home": args.home, "tls_ca": config / "tls.pem"}
    with (
        weir.connect(url, **options) as plain,
        weir.connect(url, trust=config / "genesis.json", **options) as verified,
    ):
        yield plain, verified


def seconds(call, *args, **options):
    began = time.perf_counter()
    call(*args, **options)
    return time.perf_counter() - began


def write_rate(con, prefix, table, runs):
    times = []
    for run in range(runs):
        con.execute(f"CREATE STREAM {prefix}_{run} ({COLUMNS})")
        times.append(seconds(con.write, f"{prefix}_{run}", table))
        assert con.query(f"SELECT count(*) FROM {prefix}_{run}").rows == [(len(table),)]
    return len(table) / statistics.median(times)


def read_times(con, url, table, runs):
    """Reads the same rows into pandas from both servers, in alternation."""
    with adbc.connect(url, autocommit=True) as pg, pg.cursor() as cursor:
        cursor.adbc_ingest("readings", table)
        cursor.execute("VACUUM ANALYZE readings")

        def from_weir():
            return con.query("SELECT id, meter, at, value FROM plain_0").to_pandas()

        def from_postgresql():
            cursor.execute("SELECT id, meter, at, value FROM readings")
            return cursor.fetch_arrow_table().to_pandas()

        assert from_weir().equals(from_postgresql().sort_values("id", ignore_index=True))
        pairs = [(seconds(from_weir), seconds(from_postgresql)) for _ in range(runs)]
    return [statistics.median(times) for times in zip(*pairs, strict=True)]


def point_times(con, keys, latest):
    query = "SELECT * FROM points WHERE id = $1"
    times = [seconds(lambda k=k: con.query(query, [k], latest=latest).rows[0]) for k in keys]
    return f"{statistics.median(times) * 1e3:.1f} ms, p99 {np.quantile(times, 0.99) * 1e3:.1f} ms"


def main():
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--protocol", type=int, help="protocol version (default: the newest)")
    parser.add_argument("--postgresql", type=Path, default="/usr/lib/postgresql/15/bin")
    parser.add_argument("--home", type=Path, help="home of a running node")
    parser.add_argument("--role", default="weir", help="with --home: the role and its key")
    args = parser.parse_args()
    table = readings(args.rows)

    def report(what, figure):
        print(f"| {what} | {figure} |", flush=True)

    with connections(args) as (plain, verified), postgresql(args.postgresql) as url:
        print("| measurement | result |\n|---|---|")
        rate = write_rate(plain, "plain", table, args.runs)
        report("signed write of an Arrow table", f"{rate:,.0f} rows/s")
        rate = write_rate(verified, "verified", table, args.runs)
        report("the same, with the commit verified", f"{rate:,.0f} rows/s")
        ours, theirs = read_times(plain, url, table, 2 * args.runs + 1)
        report(f"{args.rows:,} rows into pandas", f"{ours * 1e3:.0f} ms")
        report("the same from PostgreSQL with ADBC", f"{theirs * 1e3:.0f} ms")
        plain.execute(f"CREATE TABLE points ({COLUMNS}, PRIMARY KEY (id))")
        points = plain.write("points", table[:POINT_ROWS], source="points").rows
        keys = np.random.default_rng(2).permutation(points).tolist()  # no key is read twice
        report("verified point query", point_times(verified, keys[:POINT_QUERIES], True))
        report("the same with `latest=False`", point_times(verified, keys[-POINT_QUERIES:], False))


if __name__ == "__main__":
    main()
