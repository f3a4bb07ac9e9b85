"""The models of a joint role, on a network to which the test admits a second organisation."""

import os
import subprocess
from pathlib import Path

import psycopg2
import pytest
from dbt.tests.util import run_dbt_and_capture

from dbt.adapters.weir.proposal import Proposal

# The Go test TestDbtWeir sets these for the weir dev in PGPORT.
HOME, NODE = os.environ.get("WEIR_DEV_HOME", ""), os.environ.get("WEIR_DEV_NODE", "")
pytestmark = pytest.mark.skipif(not HOME, reason="needs a weir dev that it can add a member to")


def weir(*args):
    command = [os.environ["WEIR_BINARY"], *args, "--home", HOME]
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def sign(organisation, statement):
    weir("sql", "--node", NODE, "--key", organisation, "--role", organisation, "-c", statement)


def query(text):
    connection = psycopg2.connect(host="127.0.0.1", port=os.environ["PGPORT"], user="weir")
    connection.autocommit = True
    try:
        with connection.cursor() as cursor:
            cursor.execute(text)
            return cursor.fetchall() if cursor.description else None
    finally:
        connection.close()


@pytest.mark.parametrize("database", ["weir", "pair"])
def test_a_proposal_goes_to_the_database_of_the_session(database, monkeypatch):
    class Catalog:
        def query(self, text, *_):
            return [(database,)] if "current_database" in text else []

    def propose(command, env, **_):
        named = [flag.split("=")[1] for flag in command if flag.startswith("--database=")]
        assert (named or [env["WEIR_DATABASE"]]) == [database]
        return subprocess.CompletedProcess(command, 0, '[{"id": 1, "state": "open"}]')

    monkeypatch.setenv("WEIR_DATABASE", "another")
    monkeypatch.setattr(subprocess, "run", propose)
    assert "Opened proposal 1" in Proposal("clearing", "p", {}).open(Catalog(), "SELECT 1")


class TestProposals:
    @pytest.fixture(scope="class")
    def dbt_profile_target(self, weir_target):
        return weir_target | {"joint_role": "clearing", "vote": {"home": HOME, "node": NODE}}

    @pytest.fixture(scope="class")
    def project_config_update(self):
        return {"on-run-end": "{{ weir_propose() }}"}

    @pytest.fixture(scope="class")
    def macros(self):
        return {
            "schema.sql": "{% macro generate_schema_name(custom, node) %}"
            "{{ custom or target.schema }}{% endmacro %}"
        }

    def test_one_proposal_for_all_changes(self, project):
        def model(name, materialized, text, **config):
            config = {"materialized": materialized, "schema": "clearing"} | config
            settings = ", ".join(f"{key}={value!r}" for key, value in config.items())
            file = Path(project.project_root, "models", f"{name}.sql")
            file.parent.mkdir(exist_ok=True)
            file.write_text(f"{{{{ config({settings}) }}}}\n{text}")

        def run(expect_pass=True):
            results, log = run_dbt_and_capture(["run"], expect_pass=expect_pass)
            return {r.node.name: r.message for r in results if r.node.resource_type == "model"}, log

        key = weir("keys", "add", "beta", "--output", "json").split('"public": "')[1][:64]
        sign("weir", f"CALL propose($$CREATE ROLE beta ADMIN '{key}'$$)")
        sign("weir", "CALL propose('CREATE ROLE clearing JOINT (weir, beta)')")
        sign("beta", "CALL vote(2, true)")
        sign("beta", "CREATE ROLE auditors")
        audits = "select has_table_privilege('auditors', 'clearing.bill', 'select')"

        model("usage", "stream", "kwh int", schema=None, grants={"select": ["clearing"]})
        due = "select sum(kwh) * 2 as eur{} from {{{{ ref('usage') }}}} -- a comment"
        readers = {"select": ["weir", "auditors"]}
        model("due", "materialized_view", due.format(""), grants=readers)
        model("bill", "view", "select eur from {{ ref('due') }}", grants=readers)
        model("audit", "materialized_view", "select eur from {{ ref('due') }}")
        results, log = run()
        assert results.pop("usage") == "CREATE"
        assert results == dict.fromkeys(["due", "bill", "audit"], "PROPOSE CREATE")
        assert "Opened proposal 3 for clearing" in log
        assert "Proposal 3 for clearing already has these changes" in run()[1]
        assert query("select count(*) from weir_views where schema = 'clearing'") == [(0,)]

        sign("beta", "CALL vote(3, true)")
        query(f"insert into {project.test_schema}.usage values (5)")
        assert query("select * from clearing.bill") == [(10,)]
        assert query(audits) == [(True,)]
        assert set(run()[0].values()) == {"UNCHANGED"}

        # audit reads a column that exists only after the proposal.
        model("due", "materialized_view", due.format(", count(*) as n"), grants=readers)
        model("audit", "materialized_view", "select eur, n from {{ ref('due') }}")
        model("bill", "view", "select eur from {{ ref('due') }}", grants={"select": ["weir"]})
        model("copy", "table", "select 1 as a")
        assert "Nothing was proposed, because of the models copy" in run(expect_pass=False)[1]
        model("copy", "stream", "a int")
        assert "Opened proposal 4 for clearing" in run()[1]
        sign("beta", "CALL vote(4, true)")
        assert query("select * from clearing.audit") == [(10, 1)]
        assert query(audits) == [(False,)]
        assert set(run()[0].values()) == {"UNCHANGED"}
