import datetime
import json
import uuid
from decimal import Decimal
from pathlib import Path

import pandas as pd
import pytest

import weir
from weir._routing import Routing

VECTORS = json.loads((Path(__file__).parents[2] / "docs/spec/vectors/routing.json").read_bytes())


@pytest.mark.parametrize("v", VECTORS, ids=lambda v: v["type"])
def test_vectors(v):
    rules = v.get("values", {}), v.get("bounds", []), v.get("default")
    routing = Routing(v["column"], v["type"], v["parts"], *rules)
    assert routing.suffix(v["parts"][0]) == v["suffix"]
    for text, part in v["keys"]:
        key = bytes.fromhex(text[2:]) if v["type"] == "bytea" else text
        if part:
            assert routing.part(key) == part
        else:
            with pytest.raises(weir.DataError):
                routing.part(key)


@pytest.fixture(scope="module")
def parts(plain):
    with weir.testing.Network() as other:
        yield {"a": plain, "b": other.connect()}


def everywhere(parts, sql):
    for con in parts.values():
        con.execute(sql)


def test_resume_after_one_part_failed(parts):
    everywhere(parts, "CREATE TABLE routed (k int, n int, PRIMARY KEY (k, n))")
    parts["b"].execute("ALTER TABLE routed ADD CONSTRAINT closed CHECK (n < 0)")
    frame = pd.DataFrame({"k": [n % 10 for n in range(100)], "n": range(100)})
    router = weir.Router(parts, "k", bounds=[3])
    with pytest.raises(weir.IntegrityError, match="part b"):
        router.write("routed", frame, source="file")
    parts["b"].execute("ALTER TABLE routed DROP CONSTRAINT closed")
    with pytest.raises(weir.ConflictError, match="routing has changed"):
        weir.Router(parts, "k", bounds=[2]).write("routed", frame, source="file")
    done = router.write("routed", frame, source="file")
    assert [(r.rows, r.skipped) for r in done.values()] == [(0, 30), (70, 0)]

    with router.writer("routed") as writer:
        for bad in {"k": None, "n": 1}, {"k": 9, "n": "x"}, {"k": 2.5, "n": 1}:
            with pytest.raises(weir.DataError):
                writer.write([{"k": 0, "n": 200}, bad])
        writer.append({"k": 9, "n": 200})
    found = [con.query("SELECT count(*), max(k) FROM routed").rows for con in parts.values()]
    assert found == [[(30, 2)], [(71, 9)]]


def test_invalid_and_late_rows_fail_unless_they_are_accepted(parts):
    columns = "k int CHECK (k < 9), ts timestamp, WATERMARK FOR ts AS ts"
    everywhere(parts, f"CREATE STREAM checked ({columns})")
    router = weir.Router(parts, "k", bounds=[3])
    router.write("checked", {"k": [5], "ts": ["2026-01-02"]}, source="first")
    frame = {"k": [5, 9], "ts": ["2026-01-01", "2026-01-03"]}
    with pytest.raises(weir.IntegrityError, match=r"part b.*committed there: 0"):
        router.write("checked", frame, source="file")
    for _ in range(2):
        with pytest.raises(weir.DataError, match=r"part b.*came after.*committed there: 2"):
            router.write("checked", frame, source="file", on_invalid="divert")
    assert router.write("checked", frame, source="file", on_late="keep")["b"].skipped == 2


def test_spellings_of_a_key_reach_one_part(parts):
    everywhere(parts, "CREATE STREAM spelled (n numeric, t timestamptz, u uuid, c char(3))")
    noon = datetime.datetime(2026, 1, 1, 12, tzinfo=datetime.UTC)
    for column, keys in {
        "n": [10, "1e1", Decimal("10.00"), 10.0],
        "t": [noon, "2026-01-01T13:00+01:00", pd.Timestamp(noon).tz_convert("Asia/Tokyo")],
        "u": [uuid.UUID(int=255), str(uuid.UUID(int=255)).upper()],
        "c": ["a", "a  "],
    }.items():
        router = weir.Router(parts, column, values={"a": keys[:1]}, default="b")
        with router.writer("spelled", column) as writer:
            for key in keys:
                writer.append({column: key})
                writer.write(pd.DataFrame({column: [key]}))
            assert writer.flush()["a"].rows == 2 * len(keys)


def test_the_column_must_be_in_the_primary_key(parts):
    everywhere(parts, "CREATE TABLE keyed (id int PRIMARY KEY, k int)")
    with pytest.raises(weir.DataError, match="primary key"):
        weir.Router(parts, "k").writer("keyed")
