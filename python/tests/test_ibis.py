"""Tests the Ibis backend on a real network, and compares its results with those of DuckDB."""

import datetime
import decimal
import random
import re
import shutil
import subprocess
import sys
import tomllib
import uuid
from pathlib import Path

import pandas as pd
import pyarrow as pa
import pytest

import weir

pytest.importorskip("ibis")
pytest.importorskip("duckdb")

import ibis
import ibis.common.exceptions as exc
from ibis import _

REPOSITORY = Path(__file__).parents[2]
START = datetime.datetime(2024, 2, 27, 22)
MINUTE = ibis.interval(minutes=1)
HOUR = ibis.interval(hours=1)
SHOPS = pa.table({"shop": ["a", "b", "z"], "city": ["Oslo", "O'Fallon\\\n", "Bern"]})


def sales(ids):
    """Rows with nulls, ties and negative numbers, whose times are out of order."""
    r = random.Random(ids[0])
    times = [START + datetime.timedelta(seconds=r.randrange(250_000), microseconds=i) for i in ids]
    return pa.table(
        {
            "id": list(ids),
            "shop": [r.choice(["a", "b", "c", None]) for i in ids],
            "n": pa.array([r.choice([None, *range(-9, 20)]) for i in ids], pa.int32()),
            "x": [r.randrange(-400, 400) / 8 for i in ids],
            "price": pa.array(
                [decimal.Decimal(r.randrange(99999)) / 100 for i in ids], pa.decimal128(10, 2)
            ),
            "tags": [r.choice([None, [], ["new"], ["old", "50%"]]) for i in ids],
            "ts": times,
            "at": pa.array(times, pa.timestamp("us", "UTC")),
        }
    )


NANOS = pa.schema({"ts": pa.timestamp("ns")})
EARLIER, LATER = sales(range(150)), sales(range(150, 240))


@pytest.fixture(scope="module", autouse=True)
def site(tmp_path_factory):
    """A directory on the path that registers the backend as pyproject.toml does."""
    project = tomllib.loads((REPOSITORY / "python/pyproject.toml").read_text())["project"]
    metadata = tmp_path_factory.mktemp("site") / "weir_sql-0.dist-info"
    metadata.mkdir()
    module = project["entry-points"]["ibis.backends"]["weir"]
    (metadata / "METADATA").write_text("Name: weir-sql\nVersion: 0\n")
    (metadata / "entry_points.txt").write_text(f"[ibis.backends]\nweir = {module}\n")
    with pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(metadata.parent)
        ibis.util.backend_entry_points.cache_clear()
        yield metadata.parent


@pytest.fixture(scope="module")
def network():
    with weir.testing.Network() as network:
        yield network


@pytest.fixture(scope="module")
def con(network):
    con = ibis.weir.connect(network.url, key=network.key)
    yield con
    con.disconnect()


@pytest.fixture(scope="module")
def verified(network):
    con = ibis.weir.connect(network.url, key=network.key, trust=network.genesis, home=network.home)
    yield con
    con.disconnect()


@pytest.fixture(scope="module")
def duck():
    duck = ibis.duckdb.connect()
    duck.raw_sql("SET lambda_syntax = 'ENABLE_SINGLE_ARROW'")  # which Ibis 12 generates
    duck.create_table("sales", pa.concat_tables([EARLIER, LATER]))
    duck.create_table("shops", SHOPS)
    return duck


def rows(expr):
    """Returns the rows in a fixed order, with floats rounded to twelve digits."""
    found = [
        [float(f"{v:.12g}") + 0 if isinstance(v, float) else v for v in row.values()]
        for row in expr.to_pyarrow().to_pylist()
    ]
    return sorted(found, key=repr)


def running(t):
    window = ibis.window(group_by="shop", order_by="id", preceding=2, following=0)
    return t.select("id", total=_.n.sum().over(window), before=_.x.lag().over(window))


EXPRESSIONS = {
    "filter": lambda t, shops: t.filter(_.n > 3, _.shop.isin(["a", "c"])).drop("tags"),
    "arithmetic": lambda t, shops: t.select(
        "id", a=_.n / 4, b=_.n * 1.5, c=_.x.abs().sqrt(), d=_.n // 4, e=(_.n * 13).round(-1)
    ),
    "aggregates": lambda t, shops: t.group_by("shop").agg(
        rows=_.count(), total=_.id.sum(), mean=_.n.mean(), money=_.price.sum(), sd=_.x.std(),
        kinds=_.n.nunique(), big=_.x.max(where=_.n > 5), median=_.x.median(),
    ),
    "first_and_last": lambda t, shops: t.group_by("shop").agg(
        a=_.n.first(order_by="ts"), b=_.n.last(order_by="ts"), c=_.id.argmax(_.ts),
        d=_.n.first(order_by="id", include_null=True),
    ),
    "having": lambda t, shops: t.group_by("n").having(_.count() > 8).agg(low=_.ts.min()),
    "distinct": lambda t, shops: t.select("shop", sign=_.n.sign()).distinct(),
    "join": lambda t, shops: t.join(shops, "shop").group_by("city").agg(total=_.price.sum()),
    "outer_join": lambda t, shops: t.outer_join(shops, "shop").select("id", "city"),
    "anti_join": lambda t, shops: t.anti_join(shops, "shop").select("id"),
    "asof_join": lambda t, shops: t.select("id", "shop", "ts")
    .asof_join(t.filter(_.n > 15).select("shop", "ts", "x"), "ts", "shop")
    .select("id", "x"),
    "memtable": lambda t, shops: t.join(ibis.memtable(SHOPS), "shop").select("id", "city"),
    "subquery": lambda t, shops: t.filter(t.x > t.x.mean()).select("id"),
    "union": lambda t, shops: t.select(v=_.id.sum()).union(t.select(v=_.id), distinct=True),
    "difference": lambda t, shops: t.select("shop").difference(shops.select("shop")),
    "top": lambda t, shops: t.order_by(_.price.desc(), "id").limit(5, offset=2),
    "rank": lambda t, shops: t.mutate(r=ibis.row_number().over(group_by="shop", order_by="ts"))
    .filter(_.r < 2)
    .select("id", "r"),
    "running": lambda t, shops: running(t),
    "text": lambda t, shops: t.select(
        "id", a=_.shop.upper() + "!", b=_.shop.fill_null("none").length(), c=_.shop.like("a%"),
        d=ibis.cases((_.n < 0, "refund"), else_="sale"),
    ),
    "times": lambda t, shops: t.select(
        "id", a=_.ts.hour(), b=_.ts.truncate("D"), c=_.ts.date().truncate("M"),
        d=_.ts.strftime("%Y-%m-%dT%H:%M day %d%d"), e=_.ts.delta(START, unit="day"),
        f=_.at + HOUR, g=_.ts.bucket(minutes=45),
    ),
    "arrays": lambda t, shops: t.select(
        "id", a=_.tags.length(), b=_.tags.sort(), c=_.tags.map(lambda tag: tag.upper())
    ),
    "unnest": lambda t, shops: t.select(tag=_.tags.unnest()).value_counts(),
}  # fmt: skip

WINDOWS = {
    "tumble": ("ts", {"size": 5 * 60}),
    "tumble_offset": ("ts", {"size": 24 * 60, "offset": 90}),
    "tumble_week": ("ts", {"size": 7 * 24 * 60}),
    "tumble_zoned": ("at", {"size": 6 * 60}),
    "hop": ("ts", {"size": 6 * 60, "slide": 2 * 60}),
    "hop_offset_zoned": ("at", {"size": 48 * 60, "slide": 24 * 60, "offset": -45}),
}


def windowed(t, column, lengths):
    def interval(minutes):
        days, rest = divmod(minutes, 24 * 60)
        return ibis.interval(minutes=minutes) if rest else ibis.interval(days=days)

    windows = t.filter(_.x != 0).window_by(column)
    kind = windows.hop if "slide" in lengths else windows.tumble
    lengths = {name: interval(minutes) for name, minutes in lengths.items()}
    return kind(**lengths).agg(by="shop", rows=_.count(), mean=_.n.mean())


def windowed_by_buckets(t, lengths):
    """The same windows for DuckDB, which has no window_by: one bucket for each phase of a hop."""
    size, offset = lengths["size"], lengths.get("offset", 0)
    phases = [
        t.filter(_.x != 0).mutate(
            window_start=_.ts.bucket(minutes=size, offset=ibis.interval(minutes=offset + phase))
        )
        for phase in range(0, size, lengths.get("slide", size))
    ]
    end = _.window_start + ibis.interval(minutes=size)
    grouped = ibis.union(*phases).mutate(window_end=end)
    return grouped.group_by("window_start", "window_end", "shop").agg(
        rows=_.count(), mean=_.n.mean()
    )


@pytest.fixture(scope="module")
def views(con):
    """Each expression with its view, which has read half the rows as a backfill."""
    t, shops = con.create_stream("sales", EARLIER), con.create_table("shops", SHOPS)
    expressions = {name: build(t, shops) for name, build in EXPRESSIONS.items()}
    expressions |= {name: windowed(t, *window) for name, window in WINDOWS.items()}
    views = {name: (e, con.create_materialized_view(name, e)) for name, e in expressions.items()}
    con.insert("sales", LATER)
    return views


@pytest.mark.parametrize("name", [*EXPRESSIONS, *WINDOWS])
def test_query_and_view_have_the_rows_of_duckdb(name, views, duck):
    expr, view = views[name]
    if name in WINDOWS:
        expected = rows(windowed_by_buckets(duck.table("sales"), WINDOWS[name][1]))
    else:
        expected = rows(EXPRESSIONS[name](duck.table("sales"), duck.table("shops")))
    assert expected
    assert rows(expr) == expected
    assert rows(view) == expected
    assert view.columns == expr.columns
    for column, dtype in expr.schema().items():
        if dtype.is_numeric() and not dtype.is_int8():
            assert view[column].type().copy(nullable=dtype.nullable) == dtype, column


def test_windows_over_windows_and_over_a_computed_time(con, views, duck):
    def hourly(t):
        return t.window_by(t.ts + 30 * MINUTE).tumble(size=HOUR).agg(rows=_.count())

    month = hourly(con.table("sales")).window_by("window_start")
    month = month.tumble(size=ibis.interval(months=1)).agg(
        rows=_.rows.sum(), last=_.window_end.max()
    )
    t = duck.table("sales").mutate(hour=(_.ts + 30 * MINUTE).truncate("h"))
    expected = t.group_by(_.hour.truncate("M")).agg(rows=_.count(), last=_.hour.max() + HOUR)
    assert rows(month.drop("window_end")) == rows(expected)


@pytest.mark.parametrize("kind", ["timestamp", "timestamp('UTC')"])
def test_a_window_is_emitted_once_when_it_closes(con, kind):
    name = ibis.util.gen_name("meter")
    t = con.create_stream(
        name,
        schema={"ts": kind, "kwh": "int32"},
        watermark=ibis.watermark("ts", ibis.interval(minutes=5)),
    )
    hourly = t.window_by("ts").tumble(size=HOUR).agg(kwh=_.kwh.sum())
    closed = con.create_materialized_view(f"{name}_hourly", hourly, emit_on_window_close=True)

    def send(minutes, kwh, **options):
        at = START + datetime.timedelta(minutes=minutes)
        con.insert(name, {"ts": [at], "kwh": [kwh]}, **options)
        return [row[2] for row in rows(closed)]

    assert send(10, 1) == []
    assert send(64, 10) == []
    with pytest.warns(weir.WeirWarning, match="late"):
        assert send(20, 100, on_late="keep") == []
    assert send(66, 1000) == [101]
    with pytest.raises(weir.DataError, match="came after the watermark"):
        send(30, 10000)
    assert [row[2] for row in rows(closed)] == [101]
    assert rows(hourly)[0][2] == 10101


def test_waits_for_a_backfill_and_a_replacement_that_take_several_blocks(con):
    t = con.create_stream("many", pa.table({"v": range(210_000)}))
    total = con.create_materialized_view("total", t.agg(v=_.v.sum()))
    assert rows(total) == [[sum(range(210_000))]]
    total = con.create_materialized_view("total", t.agg(v=_.v.max(), n=_.count()), overwrite=True)
    assert rows(total) == [[209_999, 210_000]]
    with pytest.raises(weir.Error) as refused:
        con.create_materialized_view("total", t.agg(v=_.v.min()))
    assert refused.value.sqlstate == "42P07"

    con.raw_sql("ALTER MATERIALIZED VIEW total SUSPEND")
    with pytest.raises(weir.Error, match="suspended"):
        con.wait_for_view("total")
    con.drop_stream("many", cascade=True)
    assert not {"many", "total"} & set(con.list_tables())


def test_rows_that_fail_in_a_view_are_not_left_out_silently(con):
    t = con.create_table("divisors", {"v": [0, 2]})
    half = t.select(v=1 / _.v)
    with pytest.raises(weir.Error, match="division by zero"):
        half.execute()
    with pytest.warns(Warning, match="left out 1 row"):
        assert rows(con.create_materialized_view("lenient", half, on_error="warn")) == [[0.5]]
    with pytest.raises(weir.Error) as refused:
        con.create_materialized_view("strict", half)
    assert refused.value.sqlstate == "22000"


VALUES = {
    "flag": ("boolean", True),
    "small": ("int16", -(2**15)),
    "big": ("int64", 2**63 - 1),
    "single": ("float32", 0.25),
    "double": ("float64", 5e-324),
    "money": ("decimal(38, 2)", decimal.Decimal("9" * 36 + ".10")),
    'a "name"; --': ("string", "it's \\ \n ✓"),
    "code": ("string(3)", "abc"),
    "bytes": ("binary", b"\x00\\'"),
    "day": ("date", datetime.date(1, 1, 1)),
    "clock": ("time", datetime.time(23, 59, 59, 999999)),
    "local": ("timestamp(3)", datetime.datetime(1969, 12, 31, 23, 59, 59, 1000)),
    "instant": ("timestamp('UTC', 6)", datetime.datetime(2024, 1, 1, tzinfo=datetime.UTC)),
    "span": ("interval('us')", datetime.timedelta(days=-3, microseconds=1)),
    "id": ("uuid", str(uuid.UUID(int=7))),
    "document": ("jsonb", '{"a": [1.50]}'),
    "words": ("array<string>", ['a,"b', None, "NULL", ""]),
}


def test_schemas_and_values_survive_streams_tables_views_and_queries(con):
    schema = ibis.schema({"key": "!int32"} | {name: kind for name, (kind, v) in VALUES.items()})
    data = [{"key": 1} | {name: v for name, (kind, v) in VALUES.items()}]
    data.append(dict.fromkeys(schema) | {"key": 2})
    source = ibis.memtable(pa.Table.from_pylist(data, schema.to_pyarrow()), schema=schema)
    database = 'Odd "schema"'
    con.create_database(database)
    stream = con.create_stream("Stream", source, database=database)
    table = con.create_table("Table", stream, database=database, primary_key="key")
    plain = con.create_view("Plain", table, database=database)
    view = con.create_materialized_view("View", stream, database=database)
    assert stream.schema() == table.schema() == schema
    assert con.sql(con.compile(table)).schema() == plain.schema()
    for relation in (stream, table, plain, view, source):
        assert relation.schema().types[1:] == schema.types[1:]
        assert con.to_pyarrow(relation.order_by("key")).to_pylist() == data
    assert table.order_by("key").execute()["big"].tolist() == [2**63 - 1, None]
    assert {"Stream", "Table", "Plain", "View"} <= set(con.list_tables(database=database))
    with pytest.raises(exc.TableNotFound):
        con.table("Table")


def test_a_failed_overwrite_keeps_the_table(con):
    kept = con.create_table("kept", {"v": [1]}, primary_key="v")
    before = con.list_tables()
    with pytest.raises(weir.Error):
        con.create_table("kept", {"v": [2, 2]}, primary_key="v", overwrite=True)
    with pytest.raises(weir.Error):
        con.insert("kept", {"v": [2, 2]}, overwrite=True)
    assert rows(kept) == [[1]]
    assert con.list_tables() == before
    con.insert("kept", {"v": [3]}, overwrite=True)
    assert rows(kept) == [[3]]


def test_results_that_the_postgresql_compiler_gets_wrong(con):
    before_midnight = ibis.timestamp("1970-01-01 23:59:59.9")
    for expr, expected in [
        (ibis.literal(2**62 + 3) // 2, 2**61 + 1),
        (ibis.literal(-7) // 2, -4),
        (before_midnight.epoch_seconds(), 86399),
        (ibis.timestamp("1970-01-02").delta(before_midnight, unit="day"), 1),
        (ibis.literal("-5", "json").unwrap_as("int64"), -5),
        (ibis.struct({"a": ibis.literal("x").upper()}).a, "X"),
        (ibis.literal("\\x").cast("binary"), b"\\x"),
        (ibis.literal(1.0).log(), 0.0),
    ]:
        assert con.execute(expr) == expected, expr


def test_first_without_an_order_takes_all_columns_from_one_row(con):
    t = ibis.memtable({"k": [1, 1, 1], "a": [5, 2, 9], "b": [3, 8, 1]})
    assert con.to_pyarrow(t.distinct(on="k")).to_pylist() == [{"k": 1, "a": 5, "b": 3}]


def test_long_generated_names_are_kept(con):
    t = ibis.memtable({"x" * 63: [1]})
    expr = t.select(t[0] + 1).order_by(0).limit(1)
    assert con.execute(expr).to_dict("list") == {expr.columns[0]: [2]}
    with pytest.raises(exc.IbisInputError, match="63 bytes"):
        con.create_materialized_view("long", expr)


@ibis.udf.scalar.python
def in_python(x: int) -> int:
    return x


@pytest.mark.parametrize(
    ("build", "message"),
    [
        (lambda t: t.shop.try_cast("int32"), "no try_cast"),
        (lambda t: t.shop.hash(), "Hash"),
        (lambda t: t.shop.levenshtein("a"), "Levenshtein"),
        (lambda t: t.ts.strftime("%c"), "no time format %c"),
        (lambda t: t.shop.as_date("MM/dd/yy"), "needs directives"),
        (lambda t: t.sample(0.5, seed=1), "seed"),
        (lambda t: in_python(t.id), "CREATE FUNCTION"),
        (lambda t: t.window_by("ts").tumble(size=HOUR + MINUTE).agg(n=_.count()), "constant"),
        (
            lambda t: (
                t.window_by("ts").hop(size=HOUR, slide=ibis.interval(minutes=7)).agg(n=_.count())
            ),
            "multiple",
        ),
        (
            lambda t: ibis.memtable(pa.table({"ts": [pd.Timestamp(1)]}, NANOS)).join(t, "ts"),
            "rounded",
        ),
    ],
)
def test_what_weir_lacks_is_refused(con, views, build, message):
    with pytest.raises((exc.IbisError, exc.TranslationError, weir.Error), match=message):
        con.execute(build(con.table("sales")))


def test_verified_queries_proofs_and_changes(network, verified, views):
    expr = windowed(verified.table("sales"), *WINDOWS["hop"])
    assert rows(expr) == rows(views["hop"][1])

    t = verified.create_stream("votes", {"choice": ["a", "b", "a"]})
    tally = verified.create_materialized_view("tally", t.group_by("choice").agg(n=_.count()))
    proof = verified.prove(tally.filter(_.choice == "a"))
    assert weir.verify(proof, trust=network.genesis).rows == [("a", 2)]

    with verified.subscribe(tally) as feed:
        assert sorted(next(feed).rows) == [(1, "a", 2), (1, "b", 1)]
        verified.insert("votes", {"choice": ["b"]})
        changes = next(feed)
        assert changes.verified
        assert sorted(changes.rows) == [(-1, "b", 1), (1, "b", 2)]
    doubled = tally.filter(_.choice == "b").select(twice=_.n * 2)
    with pytest.raises(weir.NotSupportedError, match="materialized view"):
        verified.subscribe(doubled)
    with verified.subscribe(doubled, verify=False) as feed:
        assert next(feed).rows == [(1, 4)]


def test_nothing_is_read_under_the_trust_root_of_another_network(network, views):
    with weir.testing.Network() as other, pytest.raises(weir.VerificationError):
        ibis.weir.connect(network.url, trust=other.genesis, home=other.home, timeout=5).table(
            "sales"
        ).execute()


def test_a_column_that_a_frame_omits_gets_its_default(verified):
    verified.raw_sql(
        "CREATE TABLE tickets (id int GENERATED ALWAYS AS IDENTITY, n int DEFAULT 7, t text)"
    )
    verified.insert("tickets", [{"t": "a"}])
    assert rows(verified.table("tickets")) == [[1, 7, "a"]]


def test_a_frame_is_not_rounded_even_if_a_statement_inserts_it(verified):
    verified.raw_sql("CREATE TABLE fees (n int NOT NULL DEFAULT 7, fee numeric(5,2))")
    for frame in {"fee": [0.004]}, {"n": [1], "fee": [0.004]}:
        for overwrite in False, True:
            with pytest.raises(weir.DataError, match="would be rounded"):
                verified.insert("fees", frame, overwrite=overwrite)
    verified.insert("fees", {"fee": [0.25]})
    assert verified.table("fees").count().execute() == 1


def test_writes_need_the_key(network, views):
    address = network.url.replace("http:", "weir:")
    reader = ibis.connect(f"{address}?trust={network.genesis}&home={network.home}")
    assert reader.table("shops").count().execute() == 3
    with pytest.raises(weir.Error):
        reader.insert("shops", SHOPS)
    with pytest.raises(exc.IbisInputError, match="no password"):
        ibis.connect(address.replace("//", "//weir:secret@"))
    reader.disconnect()


@pytest.fixture
def outside(site, tmp_path, monkeypatch):
    """A working directory from which a new process finds a copy of the package, and no checkout."""
    shutil.copytree(Path(weir.__file__).parent, site / "weir", dirs_exist_ok=True)
    monkeypatch.setenv("PYTHONPATH", str(site))
    return tmp_path


@pytest.mark.long
def test_the_guide_runs(outside):
    guide = (REPOSITORY / "docs/guides/dataframes.md").read_text()
    blocks = re.findall(r"^```(python|text)\n(.*?)^```", guide, re.DOTALL | re.MULTILINE)
    program = "".join(text for kind, text in blocks if kind == "python")
    run = subprocess.run(
        [sys.executable, "-c", program], cwd=outside, capture_output=True, text=True
    )
    assert run.returncode == 0, run.stderr
    assert run.stdout == "".join(text for kind, text in blocks if kind == "text")


@pytest.mark.long
def test_the_notebook_goes_from_a_csv_file_to_verified_charts(outside):
    nbclient, nbformat = pytest.importorskip("nbclient"), pytest.importorskip("nbformat")
    shutil.copytree(REPOSITORY / "testnet/flights", outside / "testnet/flights")
    shutil.copytree(REPOSITORY / "python/examples", folder := outside / "python/examples")
    notebook = nbformat.read(folder / "flights.ipynb", as_version=4)
    assert not any(cell.get("outputs") for cell in notebook.cells), "commit it without outputs"

    nbclient.execute(notebook, cwd=str(folder), timeout=600, coalesce_streams=True)
    nbformat.write(notebook, folder / "executed.ipynb")

    outputs = [output for cell in notebook.cells for output in cell.get("outputs", [])]
    assert sum("image/png" in output.get("data", {}) for output in outputs) == 2
    assert not [output.text for output in outputs if output.get("name") == "stderr"]
    assert outputs[-1].text.startswith("refused (")
