"""A pytest plugin that runs the tests that Ibis applies to every backend.

They run with the settings of the PostgreSQL backend. If SUITES_WEIR_URL is set, they get a connection
of the Weir backend instead.

Ibis keeps its test data outside its packages, so this plugin generates tables with the same columns.
A test that expects particular values of the original data fails on PostgreSQL too, and is not counted.
"""
import datetime
import os
import random
import unittest.mock

import ibis
import pandas
import psycopg
import pytest
from ibis.backends.postgres.tests.conftest import TestConf
from ibis.backends.tests import data

# The fixtures are parametrised by the backends that exist when their module is imported.
_names = ibis.backends._get_backend_names()
with unittest.mock.patch("ibis.backends._get_backend_names", lambda: frozenset({"postgres"})):
    from ibis.backends import conftest
conftest.ALL_BACKENDS = set(_names)

# Only tests with one of these fixtures talk to the server under test. The others need no server, or
# connect to addresses of their own.
_FIXTURES = {"backend", "ddl_backend", "backend_no_data"}


def _alltypes():
    """Ten rows for each day of two years, by the rule that the original follows."""
    for i in range(7300):
        day, n = datetime.datetime(2009, 1, 1) + datetime.timedelta(days=i // 10), i % 10
        earlier = (day.day - 1) * 10 + n
        millis = 10 * (45 * (day.day - 1) + n * (n - 1) // 2)
        at = day + datetime.timedelta(minutes=earlier, milliseconds=millis)
        yield (i, n % 2 == 0, n, n, n, n * 10, n * 1.1, n * 10.1, f"{day:%m/%d/%y}", str(n), at,
               day.year, day.month)


def _random_rows(schema, count, choices):
    """Rows with values from `choices`, or else with small values of the column's type."""
    r = random.Random(1)

    def value(name, dtype):
        if name in choices:
            return r.choice(choices[name])
        if dtype.is_string():
            return f"{name} {r.randrange(200)}"
        return r.randrange(150) if dtype.is_integer() else r.randrange(1, 9000) / 100

    return [[value(name, dtype) for name, dtype in schema.items()] for _ in range(count)]


def _tables():
    known = conftest.TEST_TABLES
    baseball = {"playerID": [f"player{i:03}" for i in range(400)], "yearID": range(1871, 2016),
                "lgID": ["AL", "NL"], "stint": [1, 2, 3], "RBI": [None, *range(60)],
                "tie": [None, "Y"], "notes": [None, "P", "OF"]}
    gems = {"cut": ["Fair", "Good", "Very Good", "Premium", "Ideal"], "color": list("DEFGHIJ"),
            "clarity": ["I1", "IF", "SI1", "SI2", "VS1", "VS2", "VVS1", "VVS2"]}
    yield "functional_alltypes", known["functional_alltypes"], _alltypes()
    for name, count, choices in (("batting", 5000, baseball), ("awards_players", 3000, baseball),
                                 ("diamonds", 3000, gems), ("astronauts", 500, {})):
        yield name, known[name], _random_rows(known[name], count, choices)
    yield "win", {"g": "string", "x": "!int64", "y": "int64"}, data.win.values.tolist()
    yield "topk", {"x": "int64"}, [[x] for x in data.topk["x"].to_pylist()]
    documents = [js if isinstance(js, str) else None for js in data.json_types.js]
    yield "json_t", {"rowid": "int64", "js": "json"}, enumerate(documents, 1)
    yield "map", {"idx": "int64", "kv": "jsonb"}, enumerate(
        ['{"a": 1, "b": 2, "c": 3}', '{"d": 4, "e": 5, "f": 6}'], 1)

    def array(values):
        if not isinstance(values, list):
            return None
        return "{" + ",".join("NULL" if pandas.isna(v) else str(v) for v in values) + "}"

    # The original multi_dim is ragged, which no PostgreSQL array can be.
    yield "array_types", {
        "x": "array<int64>", "y": "array<string>", "z": "array<float64>", "grouper": "string",
        "scalar_column": "float64", "multi_dim": "array<int64>",
    }, [(array(r.x), array(r.y), array(r.z), r.grouper, r.scalar_column, "{}")
        for r in data.array_types.itertuples()]


def _load(self, **_):
    with psycopg.connect(autocommit=True) as server:
        if "SUITES_WEIR_URL" not in os.environ:
            # Ibis' PostgreSQL backend expects these to be installed.
            server.execute("CREATE EXTENSION fuzzystrmatch")
            for name, keep in (("first", "$1"), ("last", "$2")):
                server.execute(f"CREATE FUNCTION keep_{name}(anyelement, anyelement) RETURNS anyelement"
                               f" LANGUAGE sql STRICT AS 'SELECT {keep}'")
                server.execute(f"CREATE AGGREGATE {name}(anyelement) (SFUNC = keep_{name}, STYPE = anyelement)")
        for name, schema, rows in _tables():
            columns = ibis.schema(schema).to_sqlglot_column_defs("postgres")
            server.execute(f"CREATE TABLE {name} ({', '.join(c.sql('postgres') for c in columns)})")
            with server.cursor().copy(f"COPY {name} FROM STDIN") as copy:
                for row in rows:
                    copy.write_row(row)


def _connect(**_):
    if url := os.environ.get("SUITES_WEIR_URL"):
        return ibis.weir.connect(url, key=os.environ["SUITES_WEIR_KEY"])
    return ibis.postgres.connect(host=os.environ["PGHOST"], port=os.environ["PGPORT"], user="weir",
                                 database="weir")


TestConf.preload = lambda self: None
TestConf._load_data = _load
TestConf.connect = staticmethod(_connect)


@pytest.fixture(scope="session")
def worker_id():
    return "master"


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(items):
    items[:] = [item for item in items if _FIXTURES & set(item.fixturenames)]
    for item in items:
        # Formatting the traceback of an expected failure takes longer than the test.
        item._repr_failure_py = lambda error, style=None: error.exconly()
