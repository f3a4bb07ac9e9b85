"""The materializations, run by dbt against weir dev."""

import shutil
import threading
from pathlib import Path

import psycopg2
import pytest
from dbt.tests.util import run_dbt


class Project:
    """An empty dbt project with a schema of its own, and a connection of another client."""

    def __init__(self, project, port):
        self.root, self.schema = Path(project.project_root), project.test_schema
        self.connection = psycopg2.connect(host="127.0.0.1", port=port, user="weir", dbname="weir")
        self.connection.autocommit = True
        self.sql(f"drop schema if exists {self.schema} cascade; create schema {self.schema}")
        self.sql(f"set search_path = {self.schema}")
        for directory in ("models", "seeds"):
            shutil.rmtree(self.root / directory, ignore_errors=True)
            (self.root / directory).mkdir()

    def model(self, name, materialized, text, **config):
        config = "".join(f", {key}={value!r}" for key, value in config.items())
        header = f"{{{{ config(materialized='{materialized}'{config}) }}}}\n"
        (self.root / "models" / f"{name}.sql").write_text(header + text)

    def run(self, *args, expect_pass=True):
        """Returns dbt's message for each model."""
        results = run_dbt(["build", *args], expect_pass=expect_pass)
        return {result.node.name: result.message for result in results}

    def fail(self, *args):
        return self.run(*args, expect_pass=False)

    def sql(self, text):
        with self.connection.cursor() as cursor:
            cursor.execute(text)
            return cursor.fetchall() if cursor.description else None

    def value(self, text):
        [(value,)] = self.sql(text)
        return value

    def oid(self, name):
        return self.value(f"select '{name}'::regclass::oid")


@pytest.fixture
def p(project, dbt_profile_target):
    made = Project(project, dbt_profile_target["port"])
    yield made
    made.connection.close()


COLUMNS = """
id int not null check (id > 0), "Note" varchar(9) default '5%', -- a comment
twice int generated always as (id * 2) stored, ts timestamptz"""
WATERMARK = ", watermark for ts as ts - interval '1 minute' global"


class TestModels:
    def test_stream_changes_in_place(self, p):
        p.model("s", "stream", COLUMNS + WATERMARK, options={"retention": "30 days"})
        assert p.run() == {"s": "CREATE"}
        p.sql("insert into s (id, ts) values (1, '2020-01-01')")

        added = ", fee numeric(4, 1) not null default 1, tags text[]"
        body = COLUMNS + added + WATERMARK.replace("1 minute", "36 hours")
        p.model("s", "stream", body, options={"retention_bytes": "1 GB"})
        assert p.run() == {"s": "ALTER"}
        assert p.sql('select id, "Note", fee::text, tags from s') == [(1, "5%", "1.0", None)]
        assert p.sql(
            f"""select retention, retention_bytes, delay::text, is_global from weir_streams s
            join weir_watermarks w on (s.schema, s.name) = (w.schema, w.stream)
            where s.schema = '{p.schema}'"""
        ) == [(None, 1 << 30, "1 day 12:00:00", True)]
        assert p.run("--full-refresh") == {"s": "UNCHANGED"}
        assert p.value("select count(*) from s") == 1

    def test_stream_is_dropped_only_on_request(self, p):
        body = "a int, ts timestamptz"
        changes = {
            "dropped": ("ts timestamptz", 'column "a" cannot be dropped'),
            "retyped": ("a text, ts timestamptz", 'cannot become "a" text'),
            "moved": ("b int, " + body, "add new columns at the end"),
            "checked": (body + ", check (a > 0)", "the constraint CHECK"),
            "marked": (body + WATERMARK, "only the delay can change"),
            "required": (body + ", b int not null", "cannot be changed in place"),
        }
        for name in [*changes, "tabled"]:
            p.sql(f"create stream {name} ({body}); insert into {name} values (1)")
        for name, (text, _) in changes.items():
            p.model(name, "stream", text)
        p.model("tabled", "table", "select 1 as a")
        messages = p.fail()
        for name, (_, reason) in changes.items():
            assert reason in messages[name]
        assert "weir_discard: [tabled]" in messages["tabled"]

        messages = p.fail("--full-refresh", "--vars", "{weir_discard: [retyped, tabled]}")
        assert messages["retyped"] == "CREATE"
        assert p.sql("select * from tabled") == [(1,)]
        for name in changes:
            assert p.value(f"select count(*) from {name}") == (name != "retyped")

    def test_views_keep_running_over_views_tables_and_seeds(self, p):
        (p.root / "seeds" / "rates.csv").write_text('id,rate,note\n1,2.0,"a,""b"\n2,3,\n')
        p.model("s", "stream", "id int, ts timestamptz, watermark for ts as ts")
        p.model("t", "table", "select id, rate from {{ ref('rates') }}")
        p.model("v", "view", "select id, ts from {{ ref('s') }} -- all")
        total = "select id, sum(rate) as n from {{ ref('v') }} join {{ ref('t') }} using (id) "
        p.model("m", "materialized_view", total + "group by id", indexes=[{"columns": ["n desc"]}])
        hours = "select window_end from tumble({{ ref('s') }}, ts, interval '1 hour') group by 1"
        p.model("hours", "materialized_view", hours + " -- closed", emit_on_window_close=True)
        p.run()
        assert p.sql("select note from rates order by id") == [('a,"b',), (None,)]
        p.sql("insert into s values (1, '2020-01-01 10:00Z'), (2, '2020-01-01 12:00Z')")
        assert p.value("select count(*) from hours") == 1
        oid = p.oid("m")

        p.model("t", "table", "select id, rate * 10 as rate, note from {{ ref('rates') }}")
        p.model("v", "view", "select id, ts from {{ ref('s') }} where id = 1")
        messages = p.run()
        assert [messages[name] for name in ("t", "v", "m", "hours")] == [
            *("REFILL", "REPLACE", "UNCHANGED", "UNCHANGED")
        ]
        assert (p.sql("select * from m"), p.oid("m")) == ([(1, 20)], oid)

        p.model("t", "table", "select rate, id from {{ ref('rates') }}")
        p.model("v", "view", "select id from {{ ref('s') }}")
        messages = p.fail("--select", "t", "v")
        assert all("--full-refresh" in messages[name] and '"m"' in messages[name] for name in "tv")
        p.run("--full-refresh", "--threads", "1")
        assert p.sql("select * from m order by 1") == [(1, 2), (2, 3)]

    def test_materialized_view_is_replaced_under_its_readers(self, p):
        p.sql("create table big as select a, b from generate_series(1, 101) a, "
              "generate_series(1, 1000) b")  # fmt: skip
        query = f"select count(*) as n from {p.schema}.big where a > 0"
        p.model("m", "materialized_view", query, post_hook="select * from {{ this }}")
        p.run()
        p.sql("create materialized view outside as select n from m")
        seen, done = [], threading.Event()

        def read():
            while not done.wait(0.02):
                try:
                    seen.append(p.sql("select m.n, outside.n from m, outside")[0])
                except psycopg2.Error as error:
                    seen.append(error)

        reader = threading.Thread(target=read)
        reader.start()
        try:
            p.model("m", "materialized_view", query + " and b % 1000 > 0")
            assert p.run() == {"m": "REPLACE"}
            assert p.value("select n from outside") == 100_899
        finally:
            done.set()
            reader.join()
        assert seen
        assert set(seen) <= {(101_000, 101_000), (100_899, 100_899)}

    def test_grants_survive_a_rebuild(self, p):
        def readable():
            query = "select has_table_privilege('network', '{}', 'select')"
            return [name for name in ("s", "t", "v", "m", "private") if p.value(query.format(name))]

        def define(column):
            grants = {"select": ["network"]}  # the only other role of a new network
            p.model("s", "stream", "id int", grants=grants)
            p.model("t", "table", f"select 1 as {column}", grants=grants)
            p.model("v", "view", "select * from {{ ref('t') }}", grants=grants)
            p.model("m", "materialized_view", "select * from {{ ref('v') }}", grants=grants)
            p.model("private", "view", "select * from {{ ref('s') }}")

        define("a")
        p.run()
        assert readable() == ["s", "t", "v", "m"]
        oid = p.oid("m")
        define("b")
        p.run("--full-refresh", "--threads", "1")
        assert p.oid("m") != oid
        assert readable() == ["s", "t", "v", "m"]

    def test_failures_of_materialized_views(self, p):
        p.sql("create table t as select generate_series(1, 50) as a")
        count = f"select a, count(*) from {p.schema}.t group by a"
        for name in ("stopped", "limited", "narrowed", "strict"):
            p.sql(f"create materialized view {name} as {count}")
            p.model(name, "materialized_view", count)
        p.sql("create materialized view counted as select sum(count) from narrowed")
        p.sql("alter materialized view stopped suspend")
        # A view of the same name in another schema says nothing about the model's.
        p.sql("create materialized view public.strict as select 1 as a")
        p.sql("alter materialized view public.strict suspend")
        p.model("limited", "materialized_view", count, options={"state_entries": 1})
        p.model("narrowed", "materialized_view", f"select a from {p.schema}.t")
        p.model("strict", "materialized_view", count, options={"on_error": "fail"})
        messages = p.fail()
        p.sql("drop materialized view public.strict")
        assert "suspended with the reason GOVERNED" in messages["stopped"]
        assert "STATE" in messages["limited"]
        assert "depends on it. Run with --full-refresh" in messages["narrowed"]
        assert messages["strict"] == "ALTER"

        p.model("limited", "materialized_view", count)
        messages = p.run("--full-refresh")
        assert (messages["stopped"], messages["narrowed"]) == ("REPLACE", "CREATE")
        assert p.value("select count(*) from stopped join limited using (a)") == 50

    def test_results_of_erased_rows_are_kept(self, p):
        p.sql("create stream s (a int); insert into s values (1)")
        p.model("t", "table", "select 1 as a")
        query = f"select count(*) as n from {p.schema}.s join {{{{ ref('t') }}}} using (a)"
        p.model("m", "materialized_view", query)
        p.run()
        p.sql("erase from s where weir_offset = 0")

        p.model("t", "table", "select 1::bigint as a")
        assert "weir_discard: [m]" in p.fail("--full-refresh")["t"]
        p.model("m", "materialized_view", query + " where a > 0")
        assert "from_retained" in p.fail("--select", "m")["m"]
        assert p.value("select n from m") == 1
        p.model("m", "materialized_view", query + " where a > 0", from_retained=True)
        assert p.run("--select", "m") == {"m": "REPLACE"}
        assert p.value("select n from m") == 0
