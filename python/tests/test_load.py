"""Real programs write random frames with their default settings, and weir load reads them."""

import contextlib
import datetime
import itertools
import math
import os
import random
import shutil
import subprocess
import tempfile
from pathlib import Path

import libraries
import pandas as pd
import polars as pl
import pyarrow as pa
import pytest

from weir._sidecar import executable

pytestmark = pytest.mark.long

SEEDS = range(*map(int, os.environ.get("WEIR_TEST_SEEDS", "0,2").split(",")))
POSTGRES = Path("/usr/lib/postgresql/15/bin")
WORDS = [
    "Ada",
    "Zähler & Co",
    "a,b",
    'say "no"',
    "two\nlines",
    "x;y",
    "東京",
    "back\\slash",
    "it's",
]
START = datetime.datetime(2026, 1, 31)
# Each type of SQL has its types in Arrow and R, and a source of values.
TYPES = {
    "bigint": (pa.int64(), "numeric", lambda r: r.randint(-(10**12), 10**12)),
    "integer": (pa.int32(), "integer", lambda r: r.randint(0, 9)),
    "float8": (pa.float64(), "numeric", lambda r: r.gauss(0, 1) * 10 ** r.randint(-3, 6)),
    "boolean": (pa.bool_(), "logical", lambda r: r.random() < 0.5),
    "text": (pa.string(), "character", lambda r: r.choice(WORDS)),
    "date": (pa.date32(), "Date", lambda r: START.date() + datetime.timedelta(r.randrange(999))),
    "timestamp": (
        pa.timestamp("us"),
        "POSIXct",
        lambda r: START + datetime.timedelta(seconds=r.randrange(10**8)),
    ),
}
_numbers = itertools.count()


class Frame:
    """A column of each of some types, under a header with odd cells."""

    def __init__(self, seed):
        r = random.Random(seed)
        self.types = r.sample(list(TYPES), r.randint(4, len(TYPES)))
        self.columns = [
            [None if r.random() < nulls else TYPES[kind][2](r) for _ in range(20)]
            for kind, nulls in zip(self.types, [0, *r.choices([0, 0.2], k=9)], strict=False)
        ]
        odd = ["", "2019", "Größe (cm)"]
        self.distinct = [*odd, *"abcd"][: len(self.types)]
        r.shuffle(self.distinct)
        self.names = [
            r.choice(["a", name]) if name in list("bcd") else name for name in self.distinct
        ]

    def arrow(self, names=None):
        arrays = [pa.array(c, TYPES[t][0]) for c, t in zip(self.columns, self.types, strict=True)]
        return pa.table(arrays, names=names or self.distinct)

    def select(self, names):
        """A query for the rows, in the SQL of PostgreSQL, DuckDB and Weir."""

        def literal(value, kind):
            return f"NULL::{kind}" if value is None else f"$${value}$$::{kind}"

        rows = ", ".join(
            f"({n}, {', '.join(map(literal, row, self.types, strict=True))})"
            for n, row in enumerate(zip(*self.columns, strict=True))
        )
        inner = [f"c{i}" for i in range(len(names))]
        outer = ", ".join(
            f'{c} AS "{name or "?column?"}"' for c, name in zip(inner, names, strict=True)
        )
        return f"SELECT {outer} FROM (VALUES {rows}) v (n, {', '.join(inner)}) ORDER BY n"


@pytest.fixture(params=SEEDS)
def frame(request):
    return Frame(request.param)


@pytest.fixture
def weir_command(net):
    def run(*args):
        command = [executable(), *map(str, args), "--home", net.home, "--node", net.url]
        done = subprocess.run(command, capture_output=True, text=True)
        assert done.returncode == 0, done.stderr
        return done.stdout + done.stderr

    return run


@pytest.fixture
def check(frame, plain, weir_command):
    """Loads a file, and compares the relation with the frame. `index` has the row labels that the
    program adds, and `digits` is the precision with which it writes numbers."""

    def check(path, *, index=None, digits=17, written=lambda value: value):
        name = f"loaded_{next(_numbers)}"
        printed = weir_command("load", name, path, "--create", "--yes", "--finished")
        got = plain.query(f"SELECT * FROM {name} ORDER BY weir_offset").rows
        columns = frame.columns if index is None else [list(index), *frame.columns]
        want = [tuple(map(written, row)) for row in zip(*columns, strict=True)]
        assert len(got) == len(want), printed
        for got_row, want_row in zip(got, want, strict=True):
            same = [is_same(a, b, digits) for a, b in zip(got_row, want_row, strict=True)]
            assert all(same), f"{path.name}: {got_row} is not {want_row}\n{printed}"

    return check


def is_same(got, want, digits):
    if isinstance(want, float) and not isinstance(got, str | None):
        return math.isclose(got, want, rel_tol=10 ** (1 - digits) if digits < 17 else 0)
    if type(want) is datetime.date and isinstance(got, datetime.datetime):
        return got == datetime.datetime.combine(want, datetime.time())
    return got == want


def test_pandas(frame, check, tmp_path):
    libraries.require("xlsxwriter", "openpyxl")
    distinct = frame.arrow().to_pandas()
    df = distinct.set_axis([int(n) if n.isdigit() else n for n in frame.names], axis=1)
    df.to_csv(tmp_path / "f.csv")
    check(tmp_path / "f.csv", index=df.index)
    for engine in "xlsxwriter", "openpyxl":
        df.to_excel(tmp_path / f"{engine}.xlsx", engine=engine)
        check(tmp_path / f"{engine}.xlsx", index=df.index, digits=16)
    distinct.to_parquet(tmp_path / "f.parquet")
    check(tmp_path / "f.parquet")

    def as_json(value):
        if isinstance(value, datetime.date):
            return pd.Timestamp(value).value // 10**6
        return round(value, 10) if isinstance(value, float) else value

    distinct.to_json(tmp_path / "f.json")
    check(tmp_path / "f.json", index=df.index, digits=7, written=as_json)


def test_polars(frame, check, tmp_path):
    libraries.require("xlsxwriter")
    df = pl.from_arrow(frame.arrow())
    df.columns = frame.distinct
    for kind in "csv", "json", "ndjson", "parquet":
        getattr(df, f"write_{kind}")(tmp_path / f"f.{kind}")
        check(tmp_path / f"f.{kind}")
    df.write_excel(tmp_path / "f.xlsx")
    check(tmp_path / "f.xlsx", digits=16)


def test_duckdb(frame, check, tmp_path):
    con = pytest.importorskip("duckdb").connect()
    for kind in "csv", "json", "parquet":
        con.execute(f"COPY ({frame.select(frame.names)}) TO '{tmp_path}/f.{kind}'")
        check(tmp_path / f"f.{kind}")


@pytest.fixture(scope="module")
def psql():
    if not POSTGRES.exists():
        pytest.skip("PostgreSQL 15 is missing: run scripts/peers")
    user = "postgres" if os.geteuid() == 0 else None
    with contextlib.ExitStack() as cleanup:
        home = cleanup.enter_context(tempfile.TemporaryDirectory())
        if user:
            shutil.chown(home, user)

        def run(program, *args):
            return subprocess.check_output([POSTGRES / program, *args], user=user, cwd=home)

        run("initdb", "-D", "data", "-U", "postgres", "-A", "trust", "-E", "UTF8", "--no-sync")
        run("pg_ctl", "-D", "data", "-l", "log", "-o", f"-h '' -k {home}", "start")
        cleanup.callback(run, "pg_ctl", "-D", "data", "-m", "immediate", "stop")
        yield lambda query: run("psql", "-XAt", "-h", home, "-U", "postgres", "-c", query)


def test_postgresql(frame, check, psql, tmp_path):
    (tmp_path / "f.csv").write_bytes(
        psql(f"COPY ({frame.select(frame.names)}) TO STDOUT CSV HEADER")
    )
    check(tmp_path / "f.csv")
    (tmp_path / "f.json").write_bytes(
        psql(f"SELECT json_agg(t) FROM ({frame.select(frame.distinct)}) t")
    )
    check(tmp_path / "f.json")


def test_weir_export(frame, check, weir_command, tmp_path):
    for kind in "csv", "ndjson", "parquet":
        weir_command("export", frame.select(frame.distinct), "--to", tmp_path / f"f.{kind}")
        check(tmp_path / f"f.{kind}")


def optional(program):
    if not shutil.which(program):
        pytest.skip(f"{program} is missing: run scripts/peers --all")
    return program


def test_r(frame, check, tmp_path):
    def vector(values, kind):
        texts = ", ".join("NA" if v is None else f'r"({v})"' for v in values)
        return f"as.{TYPES[kind][1]}(c({texts}))"

    (tmp_path / "write.R").write_text(f"""
        df <- data.frame({", ".join(map(vector, frame.columns, frame.types, strict=True))})
        names(df) <- c({", ".join(f'"{name}"' for name in frame.names)})
        write.csv(df, "f.csv")
        write.csv2(df, "semicolons.csv")
        openxlsx::write.xlsx(df, "f.xlsx")
    """)
    env = os.environ | {"LC_ALL": "C.UTF-8", "TZ": "UTC"}
    subprocess.run([optional("Rscript"), "write.R"], cwd=tmp_path, env=env, check=True)
    for name in "f.csv", "semicolons.csv":
        check(tmp_path / name, index=range(1, 21), digits=15)
    check(tmp_path / "f.xlsx", digits=15)


def test_libreoffice(frame, check, tmp_path):
    (openpyxl,) = libraries.require("openpyxl")
    book = openpyxl.Workbook()
    book.active.append([int(n) if n.isdigit() else n or None for n in frame.names])
    for row in zip(*frame.columns, strict=True):
        book.active.append(row)
    book.save(tmp_path / "f.xlsx")
    # These are the defaults of the dialog for CSV. Without them, the command writes Latin-1.
    for kind in "xlsx", "csv:Text - txt - csv (StarCalc):44,34,76":
        command = [optional("soffice"), "--headless", "--convert-to", kind, "--outdir", "out"]
        subprocess.run([*command, "f.xlsx"], cwd=tmp_path, check=True)
        check(tmp_path / "out" / f"f.{kind.partition(':')[0]}", digits=12)
