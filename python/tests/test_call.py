import asyncio
import datetime
import decimal
import itertools
import re
from pathlib import Path

import pytest

import weir

GUIDE = (Path(__file__).parents[2] / "docs/guides/clearing.md").read_text()


def block(language):
    return re.search(f"```{language}\n(.*?)```", GUIDE, re.DOTALL)[1]


@pytest.fixture(scope="module", autouse=True)
def _procedures(plain):
    rules = re.sub("GRANT EXECUTE .*", "", block("sql"))  # the banks are no roles here
    plain.execute("CREATE SCHEMA clearing;" + rules)
    plain.execute("""
        INSERT INTO clearing.accounts VALUES ('weir', 100), ('birch', 0);
        CREATE TABLE calls (n serial PRIMARY KEY);
        CREATE PROCEDURE echo(INOUT s text, INOUT at timestamptz, INOUT list int[], OUT n int)
        LANGUAGE plpgsql AS $$ BEGIN
          INSERT INTO calls DEFAULT VALUES;
          SELECT count(*) INTO n FROM calls;
          RAISE NOTICE 'got %', list;
          IF s = 'fail' THEN RAISE 'no' USING DETAIL = 'why', HINT = 'how'; END IF;
        END $$""")


def count(con):
    return con.query("SELECT count(*) FROM calls").rows[0][0]


def test_guide(net, plain):
    scope = {"weir": weir, "con": plain, "genesis": net.genesis}
    exec(block("python"), scope)
    assert scope["remaining"] == scope["proven"].values["remaining"] == decimal.Decimal("87.50")
    assert scope["proven"].sql == "CALL clearing.transfer('invoice-7', 'birch', '12.50', NULL)"


def test_arguments_stay_data(either):
    values = {
        "s": "'); DROP TABLE calls; -- \\ $1 é",
        "at": datetime.datetime(2027, 1, 2, tzinfo=datetime.UTC),
        "list": [1, None],
    }
    outcome = either.call("echo", [*values.values(), None])
    assert outcome.values == values | {"n": count(either)}
    assert (outcome.notices, outcome.verified) == (["got {1,NULL}"], either.verified)
    with pytest.raises(weir.ProgrammingError, match="42602"):
        either.call("echo(); DROP TABLE calls")


def test_rejection(net, either):
    with pytest.raises(weir.RoutineError) as caught:
        either.call("echo", ["fail", None, None, None], proof=True)
    error = caught.value
    assert (error.sqlstate, error.message, error.detail, error.hint) == (
        "P0001",
        "no",
        "why",
        "how",
    )
    assert "line 5" in error.context
    proven = weir.verify_call(error.outcome.proof, net.genesis)
    assert (proven.applied, proven.sqlstate, proven.height) == (
        False,
        "P0001",
        error.outcome.height,
    )
    with pytest.raises(weir.VerificationError):
        weir.verify_call(error.outcome.proof.replace(b"P0001", b"00000"), net.genesis)


def test_exactly_once(net, plain, proxy, through_proxy):
    attempts = itertools.count()
    proxy.rules["/v1/call"] = lambda e: e.relay() if next(attempts) % 2 else e.fetch()
    before = count(plain)
    with through_proxy() as con:
        request = con.prepare_call("echo", [None] * 4, work=1)
        first = con.submit_call(request)

    async def resume():
        async with weir.aio.connect(net.url, key=net.key) as con:
            return await con.submit_call(request)

    again = asyncio.run(resume())
    assert first.values["n"] == again.values["n"] == count(plain) == before + 1


def test_a_lying_node_is_not_believed(proxy, through_proxy):
    proxy.replace("/v1/call", b"honest", b"forged")
    with through_proxy() as con:
        assert con.call("echo", ["honest", None, None, None]).values["s"] == "honest"


def test_query_calls_a_function_that_reads(plain, either):
    plain.execute("""CREATE OR REPLACE FUNCTION calls_made() RETURNS bigint LANGUAGE plpgsql
        AS $$ BEGIN RETURN (SELECT count(*) FROM calls); END $$""")
    assert either.query("SELECT calls_made()").rows == [(count(plain),)]
