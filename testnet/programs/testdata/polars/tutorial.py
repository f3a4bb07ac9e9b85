"""Follows the chapter "Databases" of Polars' user guide. The argument is the URI of the database."""

import datetime as dt
import sys
from decimal import Decimal

import adbc_driver_postgresql.dbapi as adbc
import polars as pl
from polars.testing import assert_frame_equal

uri = sys.argv[1]


def write(frame, table, mode):
    count = frame.write_database(table, uri, engine="adbc", if_table_exists=mode)
    assert count == len(frame), count


def read(query):
    return pl.read_database_uri(query, uri, engine="adbc")


records = pl.DataFrame({"foo": [1, 2, 3]})
write(records, "records", "fail")
assert_frame_equal(read("SELECT * FROM records"), records)

typed = pl.DataFrame(
    [
        pl.Series("id", [1, 2, 3], pl.Int64),
        pl.Series("small", [-32768, 32767, None], pl.Int16),
        pl.Series("medium", [-(2**31), 2**31 - 1, None], pl.Int32),
        pl.Series("single", [1.5, float("inf"), None], pl.Float32),
        pl.Series("double", [0.1, float("nan"), None], pl.Float64),
        pl.Series("flag", [True, False, None]),
        pl.Series("name", ["北京\t'\\\n", "", None]),
        pl.Series("bytes", [b"\x00\xff", b"", None]),
        pl.Series("day", [dt.date(1969, 12, 31), dt.date(2026, 3, 1), None]),
        pl.Series("clock", [dt.time(0, 0), dt.time(23, 59, 59, 999999), None]),
        pl.Series("local", [0, 1772359200123456, None], pl.Datetime("us")),
        pl.Series("instant", [-1, 1772359200123456, None], pl.Datetime("us", "UTC")),
        pl.Series("numbers", [[1, None], [], None], pl.List(pl.Int64)),
        pl.Series("words", [["a", "b,c"], [], None], pl.List(pl.String)),
    ]
)
write(typed, "typed", "fail")
write(typed, "typed", "append")
assert_frame_equal(read("SELECT * FROM typed"), pl.concat([typed, typed]))
write(typed.head(2), "typed", "replace")
with adbc.connect(uri) as connection:
    assert_frame_equal(pl.read_database("SELECT * FROM typed", connection), typed.head(2))
    found = pl.read_database(
        "SELECT id FROM typed WHERE id > $1", connection, execute_options={"parameters": (1,)}
    )
    assert found["id"].to_list() == [2]

# ADBC reads these back as other types, so the Go test checks what has been stored.
converted = pl.DataFrame(
    [
        pl.Series("price", [Decimal("-12.34")], pl.Decimal(10, 2)),
        pl.Series("took", [dt.timedelta(minutes=90)]),
        pl.Series("tiny", [-128], pl.Int8),
        pl.Series("count", [2**32 - 1], pl.UInt32),
    ]
)
write(converted, "converted", "fail")

# ADBC sends several MiB in one message.
large = pl.select(id=pl.int_range(200_000)).with_columns(
    name=pl.format("row {}", "id"), half=pl.col("id") / 2
)
write(large.head(10), "large", "fail")
write(large, "large", "replace")
write(large.head(50_000), "large", "append")
write(large, "large", "append")  # more than one block can insert
assert_frame_equal(read("SELECT * FROM large"), pl.concat([large, large.head(50_000), large]))
