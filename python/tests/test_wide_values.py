"""Numerics beyond 38 digits, and ranges, through frames, files and feeds."""

import json
import subprocess
from decimal import Decimal

import pyarrow as pa
import pyarrow.parquet as pq
import pytest

import weir
from weir._sidecar import executable

TOKENS = Decimal(2**256 - 1)
PRICE = Decimal("12345678901234567890123456789012345.123456789012345678901234567891")
PERIOD = '["2026-01-01 00:00:00+00","2026-02-01 00:00:00+00")'
COLUMNS = "id int PRIMARY KEY, t numeric(78,0), p numeric(65,30), n numeric, r tstzrange"
ROWS = [
    (1, TOKENS, PRICE, Decimal("0." + "3" * 1000), PERIOD),
    (2, Decimal(0), PRICE.copy_negate(), Decimal("-Infinity"), "empty"),
]


@pytest.fixture
def name(plain, create):
    table = create("TABLE", COLUMNS)
    plain.write(table, [dict(zip(("id", "t", "p", "n", "r"), row, strict=True)) for row in ROWS])
    return table


@pytest.fixture
def command(net):
    def run(*args, fails=False):
        words = [executable(), *map(str, args), "--home", net.home, "--node", net.url]
        done = subprocess.run(words, capture_output=True, text=True)
        assert bool(done.returncode) == fails, done.stderr
        return done.stdout + done.stderr

    return run


def test_rows_keep_all_digits(either, name):
    result = either.query(f"SELECT * FROM {name} ORDER BY id")
    assert result.rows == ROWS
    assert result.to_arrow().schema.types[1:4] == [pa.string(), pa.decimal256(65, 30), pa.string()]
    assert list(result.to_pandas()["t"]) == [TOKENS, 0]
    assert result.to_polars()["p"][0] == str(PRICE)
    assert either.query(f"SELECT id FROM {name} WHERE t = $1", [TOKENS]).rows == [(1,)]
    with either.subscribe(name) as feed:
        assert [row[1:] for row in next(feed).rows] == ROWS


@pytest.mark.parametrize(
    ("expression", "kind"),
    [
        ("1.5::numeric(38,20) * 2.5::numeric(38,20)", pa.decimal128(38, 37)),
        ("1.23456789012345678901 * 1.23456789012345678901", pa.decimal256(76, 40)),
        ("0.00012::numeric(2,5)", pa.decimal128(5, 5)),
    ],
)
def test_exact_results_remain_decimals(plain, expression, kind):
    result = plain.query(f"SELECT {expression}, ({expression})::text")
    assert result.to_arrow().schema.types[0] == kind
    assert result.rows[0][0] == Decimal(result.rows[0][1])


def test_nan_is_text_or_refused(plain):
    assert plain.query("SELECT 'NaN'::numeric").rows[0][0].is_nan()
    with pytest.raises(weir.Error, match=r'"price".*NaN'):
        plain.query("SELECT 'NaN'::numeric(10,2) AS price")


def test_frames_are_not_rounded(plain, create):
    name = create("STREAM", "p numeric(65,30), h numeric(2,5)")
    plain.write(name, pa.table({"p": pa.array([PRICE], pa.decimal256(70, 32)), "h": [0.00012]}))
    for frame in ({"p": [Decimal("1e-31")]}, {"h": [0.000125]}):
        with pytest.raises(weir.DataError, match="would be rounded"):
            plain.write(name, frame)
    assert plain.query(f"SELECT p, h FROM {name}").rows == [(PRICE, Decimal("0.00012"))]


@pytest.mark.parametrize("suffix", ["csv", "ndjson", "parquet"])
def test_exports_load_again(plain, name, create, command, tmp_path, suffix):
    file, copy = tmp_path / f"rows.{suffix}", create("TABLE", COLUMNS)
    command("export", name, "--to", file)
    command("load", copy, file)
    assert plain.query(f"SELECT * FROM {copy} ORDER BY id").rows == ROWS
    if suffix == "parquet":
        assert pq.read_table(file)["p"][0].as_py() == str(PRICE)
    if suffix == "ndjson":
        first, second = map(json.loads, file.read_text().splitlines())
        assert (first["t"], second["n"]) == (TOKENS, "-Infinity")


def test_iceberg_has_wide_values_as_text(net, name, command, tmp_path):
    command("export", name, "--to", tmp_path, "--format", "iceberg")
    rows = pq.read_table(next((tmp_path / "data").glob("*.parquet"))).to_pylist()
    assert [list(row.values())[1:] for row in rows] == [list(map(str, r[1:])) for r in ROWS]


@pytest.mark.parametrize("precision", [5, 12, 30])
def test_decimals_of_files_refuse_nan(plain, create, command, tmp_path, precision):
    table = create("TABLE", f"id int PRIMARY KEY, price numeric({precision},2)")
    plain.execute(f"INSERT INTO {table} VALUES (1, 'NaN')")
    for to in ([tmp_path / "a.parquet"], [tmp_path / "lake", "--format", "iceberg"]):
        assert '"price" has NaN' in command("export", table, "--to", *to, fails=True)


def test_load_creates_numerics_for_long_numbers(plain, command, tmp_path):
    (tmp_path / "a.csv").write_text(f"id,amount\n1,{TOKENS}\n2,0.5\n")
    amounts = pa.array([TOKENS // 10**60, PRICE], pa.decimal256(70, 30))
    pq.write_table(pa.table({"id": [3, 4], "amount": amounts}), tmp_path / "b.parquet")
    command("load", "long_numbers", tmp_path / "a.csv", "--create", "--yes")
    command("load", "long_numbers", tmp_path / "b.parquet")
    rows = plain.query("SELECT amount FROM long_numbers ORDER BY id").rows
    assert [amount for (amount,) in rows] == [TOKENS, Decimal("0.5"), *amounts.to_pylist()]


def test_load_refuses_rounding_to_a_wide_modifier(create, command, tmp_path):
    (tmp_path / "a.csv").write_text("id,h\n1,0.00012\n2,0.000125\n")
    stream = create("STREAM", "id int, h numeric(2,5)")
    assert "0.000125" in command("load", stream, tmp_path / "a.csv", fails=True)
