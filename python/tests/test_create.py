import datetime as dt
import uuid
from decimal import Decimal

import numpy as np
import pandas as pd
import polars as pl
import pyarrow as pa
import pytest

import weir

NOON = dt.datetime(2026, 3, 1, 12, 0, 0, 1)
COLUMNS = {
    "Order ID": ("bigint", 2**63 - 1),
    'a "b"; c': ("text", "é'"),
    "select": ("boolean", True),
    "f": ("double precision", 0.1 + 0.2),
    "d": ("numeric", Decimal("12345678901234567890.10")),
    "bytes": ("bytea", b"\0\xff"),
    "day": ("date", NOON.date()),
    "time": ("time without time zone", NOON.time()),
    "naive": ("timestamp without time zone", NOON),
    "zoned": ("timestamp with time zone", NOON.replace(tzinfo=dt.timezone(dt.timedelta(hours=2)))),
    "took": ("interval", dt.timedelta(days=1, microseconds=1)),
    "tags": ("text[]", ["a", None]),
}
RECORDS = [{name: value for name, (_, value) in COLUMNS.items()}, dict.fromkeys(COLUMNS)]
TABLE = pa.Table.from_pylist(RECORDS)
FRAMES = {
    "records": lambda: RECORDS,
    "generator": lambda: iter(RECORDS),
    "columns": lambda: {name: iter(values) for name, values in TABLE.to_pydict().items()},
    "arrow": lambda: TABLE,
    "reader": TABLE.to_reader,
    "polars": lambda: pl.DataFrame(TABLE),
    "pandas": lambda: TABLE.to_pandas(integer_object_nulls=True),
    "pandas_arrow": lambda: TABLE.to_pandas(types_mapper=pd.ArrowDtype),
}


def types_of(con, relation):
    fields = con.query(f"TABLE {relation}").to_arrow().schema
    return {field.name: field.metadata[b"weir.type"].decode() for field in fields}


@pytest.mark.parametrize("kind", FRAMES)
def test_a_created_stream_has_the_values_of_its_frame(plain, kind):
    name = f"created_{kind}"
    assert plain.write(name, FRAMES[kind](), create=True, source="s").rows == 2
    assert plain.write(name, FRAMES[kind](), create=True, source="s").skipped == 2
    types = {column: sql.partition("(")[0] for column, sql in types_of(plain, name).items()}
    assert types == {column: sql for column, (sql, _) in COLUMNS.items()}
    stored = plain.query(f"SELECT * FROM {name} ORDER BY weir_offset")
    assert stored.to_polars().to_dicts() == RECORDS


def test_a_primary_key_creates_a_table(verified):
    frame = pd.DataFrame(
        {
            "Id": np.array([1, 2**64 - 1], "uint64"),
            "small": np.array([1, 255], "uint8"),
            "kind": pd.Categorical(["a", None]),
            "score": np.array([0.5, np.nan], "float32"),
            "doc": [{"a": 1}, [2]],
            "uuid": [uuid.UUID(int=1), None],
            "nothing": [None, None],
        }
    ).set_index("Id")
    for _ in range(2):
        verified.write("Accounts", frame, create=True, primary_key="id", replace=True)
    assert verified.query("TABLE accounts ORDER BY 1").rows == [
        (1, 1, "a", 0.5, '{"a": 1}', uuid.UUID(int=1), None),
        (2**64 - 1, 255, None, None, "[2]", None, None),
    ]


def test_a_frame_without_fitting_types_creates_nothing(plain):
    for frame, state in [
        ([{"a": 1}, {"a": "one"}], "42804"),
        ({"a": [NOON, NOON.replace(tzinfo=dt.UTC)]}, "42804"),
        (pd.DataFrame({"a": pd.period_range("2026-01", periods=1, freq="M")}), "42804"),
        (pa.table({"a": [{"b": 1}]}), "42804"),
        (pd.DataFrame([[1, 2]], columns=["a", "a"]), "42701"),
        ({"n" * 64: [1]}, "42622"),
        ([], "42P16"),
        ("file.csv", "42804"),
    ]:
        with pytest.raises(weir.DataError) as caught:
            plain.write("never", frame, create=True)
        assert caught.value.sqlstate == state, frame
    assert plain.query("SELECT to_regclass('never')::text").rows == [(None,)]
    assert plain.write("longest_name", {"n" * 63: [1]}, create=True).rows == 1


def test_the_keys_of_a_grouping_become_columns(plain):
    frame = pd.DataFrame({"k": ["a", "a"], "day": NOON, "v": [1, 2]})
    plain.write("grouped", frame.groupby(["k", "day"]).agg({"v": ["sum", "max"]}), create=True)
    assert plain.query("TABLE grouped").rows == [("a", NOON, 3, 2)]


def test_an_index_without_a_name_is_not_dropped_silently(plain):
    frame = pd.DataFrame({"v": [1]}, index=pd.to_datetime(["2026-01-01"]))
    with pytest.warns(weir.WeirWarning, match="index"):
        plain.write("unnamed_index", frame, create=True)
