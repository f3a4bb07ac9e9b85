import datetime as dt
import pickle
import uuid
from decimal import Decimal

import numpy as np
import pandas as pd
import polars as pl
import pyarrow as pa
import pytest

import weir

COLUMNS = """id int PRIMARY KEY, big bigint, flag boolean, f float8, n numeric(10,2), t text,
    b bytea, d date, ts timestamp, tz timestamptz, tm time, iv interval, u uuid, j jsonb,
    a bigint[]"""
EVENT = {
    "id": 1,
    "big": 2**62 + 1,
    "flag": True,
    "f": 0.1,
    "n": Decimal("316.08"),
    "t": "it's \\ ü\n",
    "b": b"\x00\xff",
    "d": dt.date(2026, 2, 28),
    "ts": dt.datetime(2026, 1, 2, 3, 4, 5, 678901),
    "tz": dt.datetime(2026, 1, 2, 3, tzinfo=dt.timezone(dt.timedelta(hours=2))),
    "tm": dt.time(23, 59, 59, 1),
    "iv": dt.timedelta(days=2, seconds=3),
    "u": uuid.UUID(int=7),
    "j": {"k": [1, None]},
    "a": [2**62 + 1, None],
}
ROW = tuple((EVENT | {"iv": pa.MonthDayNano([0, 2, 3 * 10**9]), "j": '{"k": [1, null]}'}).values())
NULLS = (2,) + (None,) * (len(ROW) - 1)


@pytest.fixture(scope="module")
def sample(plain):
    plain.execute(f"CREATE TABLE sample ({COLUMNS})")
    plain.write("sample", [EVENT, {"id": 2}])
    return "SELECT * FROM sample ORDER BY id"


def test_values_come_back_exactly(either, sample):
    result = either.query(sample)
    assert result.rows == [ROW, NULLS]
    assert result.verified == either.verified
    assert result.columns == list(EVENT)
    assert pa.table(result).equals(result.to_arrow())


def test_feeds_and_proofs_have_the_values_of_queries(net, either, sample):
    with either.subscribe("sample") as feed:
        assert next(feed).rows == [(1, *ROW), (1, *NULLS)]
    assert weir.verify(either.prove(sample), net.genesis).rows == [ROW, NULLS]


def test_frames_do_not_round_integers_with_nulls(plain, sample):
    result = plain.query(sample)
    for frame in result.to_pandas(), result.to_polars():
        assert frame["big"][0] == 2**62 + 1
        assert frame["a"][0][0] == 2**62 + 1
        assert frame["n"][0] == Decimal("316.08")
    assert result.to_polars()["iv"][0] == EVENT["iv"]
    assert list(plain.query("SELECT 1 AS a, 2 AS a WHERE false").to_pandas()) == ["a", "a"]
    with pytest.raises(weir.DataError, match="months"):
        plain.query("SELECT interval '1 month'").to_polars()


@pytest.mark.parametrize("form", ["to_arrow", "to_pandas", "to_polars"])
def test_a_frame_that_was_read_can_be_written(plain, create, sample, form):
    copy = create("TABLE", COLUMNS)
    plain.write(copy, getattr(plain.query(sample), form)())
    differing = plain.query(f"SELECT * FROM sample EXCEPT SELECT * FROM {copy}")
    assert differing.rows == []


def test_parameters_are_values_not_sql(either, create, sample):
    condition = " AND ".join(f"{name} = ${i}" for i, name in enumerate(EVENT, 1))
    assert either.query(f"SELECT id FROM sample WHERE {condition}", [*EVENT.values()]).rows == [
        (1,)
    ]
    copy = create("TABLE", COLUMNS)
    places = ", ".join(f"${i + 1}" for i in range(len(EVENT)))
    either.execute(f"INSERT INTO {copy} VALUES ({places})", [*EVENT.values()])
    assert either.query(f"TABLE {copy}").rows == [ROW]
    text = "'); DROP TABLE sample; -- \\' $1"
    either.execute(f"UPDATE {copy} SET t = $1, big = 1-$2, a = $3", [text, np.int64(-5), None])
    assert either.query(f"SELECT t, big, a FROM {copy}").rows == [(text, 6, None)]
    assert either.query("SELECT $1::int IS NULL", [pd.NA]).rows == [(True,)]


@pytest.mark.parametrize(
    ("sql", "params", "kind", "state"),
    [
        ("SELEC 1", (), weir.ProgrammingError, "42601"),
        ("SELECT * FROM missing", (), weir.ProgrammingError, "42P01"),
        ("SELECT 1 / 0", (), weir.DataError, "22012"),
        ("SELECT $1::int", (), weir.ProgrammingError, "08P01"),
        ("SELECT $1", "text", weir.ProgrammingError, "08P01"),
        ("SELECT $1", ["\0"], weir.DataError, "22021"),
        ("SELECT $1", [object()], weir.DataError, "42804"),
        ("CREATE TABLE never (n int)", (), weir.ProgrammingError, "25006"),
    ],
)
def test_errors_have_a_class_and_an_sqlstate(either, sql, params, kind, state):
    with pytest.raises(kind) as caught:
        either.query(sql, params)
    copy = pickle.loads(pickle.dumps(caught.value))
    assert (type(copy), copy.sqlstate, str(copy)) == (kind, state, str(caught.value))


def test_a_verified_query_sees_the_writes_of_other_connections(plain, verified, create):
    table = create("TABLE", "n int PRIMARY KEY")
    for n in range(3):
        plain.execute(f"INSERT INTO {table} VALUES ($1)", [n])
        assert verified.query(f"SELECT max(n) FROM {table}").rows == [(n,)]
    assert verified.query(f"SELECT count(*) FROM {table}", linearizable=True).rows == [(3,)]


def test_statements_are_one_transaction(either, create):
    table = create("TABLE", "n int PRIMARY KEY")
    with pytest.raises(weir.IntegrityError):
        either.execute(f"INSERT INTO {table} VALUES (1); INSERT INTO {table} VALUES (1)")
    assert either.query(f"TABLE {table}").rows == []


def test_a_query_without_trust_needs_no_executable(net, monkeypatch, tmp_path):
    monkeypatch.setenv("WEIR_BINARY", str(tmp_path / "missing"))
    with weir.connect(net.url) as con:
        assert con.query("SELECT 1").to_polars().equals(pl.DataFrame({"?column?": [1]}))
    with pytest.raises(weir.InterfaceError):
        con.query("SELECT 1")
    with pytest.raises(weir.SidecarError, match="WEIR_BINARY"):
        weir.connect(net.url, trust=net.genesis)


@pytest.mark.parametrize("trust", [b"", b"{}", "", "12:ab"])
def test_an_invalid_trust_root_never_disables_verification(net, trust):
    with pytest.raises(weir.Error):
        weir.connect(net.url, trust=trust)


def test_numerics_of_very_different_scales_do_not_become_strings(plain):
    result = plain.query("SELECT n, ARRAY[n], ROW(n) FROM unnest(ARRAY[1e-20, 1e30]) n ORDER BY n")
    n = Decimal("1e-20")
    assert result.rows[0] == tuple(result.to_pandas().iloc[0]) == (n, [n], {"f1": n})


def test_options_of_to_pandas_give_floats_and_timedeltas(plain):
    result = plain.query(
        """SELECT * FROM (VALUES
            (1 / 3.0, 1e37, 19.99::numeric(4,2), interval '1 day 1 us'),
            (NULL, 1e-37, NULL, NULL)) AS v (mean, wide, price, took)"""
    )
    assert set(map(str, result.to_pandas().dtypes)) == {"object"}
    frame = result.to_pandas(numeric_as_float=True, interval_as_timedelta=True)
    assert [dtype.kind for dtype in frame.dtypes] == ["f", "f", "f", "m"]
    assert frame.iloc[0].tolist() == [1 / 3, 1e37, 19.99, dt.timedelta(days=1, microseconds=1)]
    assert frame.iloc[1].isna().tolist() == [True, False, True, True]
    for interval in "1 month", "2000000000 days":
        with pytest.raises(weir.DataError, match="timedelta64"):
            plain.query("SELECT $1::interval", [interval]).to_pandas(interval_as_timedelta=True)


def test_a_view_can_be_queried_after_waiting_for_it(plain, verified, create):
    stream, count = create("STREAM", "n int"), 210_000  # a backfill takes 100,000 rows in a block
    plain.write(stream, {"n": range(count)}, source="numbers")
    plain.execute(
        f'''CREATE MATERIALIZED VIEW "Awaited" AS SELECT count(*) AS n FROM {stream};
        CREATE VIEW over_awaited AS TABLE "Awaited"'''
    )
    plain.wait_for_view("over_awaited")
    assert plain.query("TABLE over_awaited").rows == [(count,)]
    verified.execute(
        f'CREATE OR REPLACE MATERIALIZED VIEW "Awaited" AS SELECT sum(n) AS n FROM {stream}'
    )
    verified.wait_for_view("Awaited")
    assert verified.query("TABLE over_awaited").rows == [(sum(range(count)),)]
    plain.execute('ALTER MATERIALIZED VIEW "Awaited" SUSPEND')
    with pytest.raises(weir.OperationalError, match="suspended"):
        verified.wait_for_view("Awaited")
    with pytest.raises(weir.ProgrammingError, match="does not exist"):
        plain.wait_for_view("absent")
