import asyncio
import subprocess
import time

import pytest

import weir
import weir.aio
from weir._sidecar import executable
from weir.testing import Network

OTHER_HASH = "0" * 64


@pytest.fixture(scope="module")
def joint():
    """A network in which weir and beta own the view clearing.due, and weir alone the view mine."""
    with Network() as net:
        key = weir.Key.generate()
        net.connect().execute(f"CALL propose($$CREATE ROLE beta ADMIN '{key.public}'$$)")
        con = net.connect()  # each organisation now has a schema
        con.execute("CREATE TABLE sessions (id int PRIMARY KEY, kwh int)")
        con.execute("INSERT INTO sessions VALUES (1, 10)")
        con.execute("CREATE VIEW mine AS SELECT 2 * kwh AS eur FROM sessions")
        con.execute(
            """CALL propose($$CREATE ROLE clearing JOINT (weir, beta);
            GRANT SELECT ON weir.sessions TO clearing;
            CREATE VIEW due AS SELECT 3 * kwh AS eur FROM weir.sessions$$)"""
        )
        net.connect(key=key, role="beta").execute("CALL vote(2, true)")
        yield net


@pytest.fixture(scope="module", params=[False, True], ids=["default", "self-contained"])
def due(joint, request):
    return joint.connect().prove("TABLE clearing.due", self_contained=request.param)


def assert_unmet(file, net, message, **demand):
    with pytest.raises(weir.VerificationError, match=message) as caught:
        weir.verify(file, net.genesis, **demand)
    assert caught.value.reason == "rules"


def test_a_proof_says_who_controls_its_definitions(joint, due):
    rules = weir.verify(due, joint.genesis).rules
    view = rules.objects[-1]
    assert (view["name"], view["owner"]) == ("clearing.due", "clearing")
    assert view["members"] == view["approvers"] == ["beta", "weir"]
    assert "3 * kwh" in view["sql"]
    assert rules.sole == []
    assert rules.summary[0].startswith("No single party")
    assert weir.verify(joint.connect().prove("TABLE mine"), joint.genesis).rules.sole == ["weir"]


def test_a_proof_is_refused_unless_it_meets_the_demand(joint, due):
    pinned = weir.verify(due, joint.genesis).rules.hash
    demand = {"rules": (OTHER_HASH, pinned), "approved_by": ["weir", "beta"]}
    assert weir.verify(due, joint.genesis, **demand).rows == [(30,)]
    assert_unmet(due, joint, pinned, rules=OTHER_HASH)
    assert_unmet(due, joint, "gamma has not approved", approved_by="gamma")
    assert_unmet(due, joint, "the link to", rules=[pinned, f"north/{OTHER_HASH}"])
    mine = joint.connect().prove("TABLE mine")
    assert_unmet(mine, joint, "beta has not approved view weir.mine", approved_by="beta")
    for unmet in {"rules": pinned}, {"approved_by": "beta"}:
        with pytest.raises(weir.VerificationError):
            asyncio.run(weir.aio.verify(mine, joint.genesis, **unmet))


@pytest.mark.parametrize("demand", [{"rules": []}, {"approved_by": [7]}, {"rules": b"ab"}])
def test_an_empty_demand_does_not_accept_everything(joint, due, demand):
    with pytest.raises(weir.DataError):
        weir.verify(due, joint.genesis, **demand)


@pytest.mark.long
def test_a_demand_reaches_across_a_link(joint, tmp_path):
    def run(*args):
        command = [executable(), *args, "--home", str(tmp_path)]
        return subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()

    source = joint.connect()
    source.execute("CREATE STREAM sales (shop int, eur int)")
    source.write("sales", {"shop": [1], "eur": [5]})
    source.execute("CREATE MATERIALIZED VIEW shops AS SELECT shop, sum(eur) FROM sales GROUP BY 1")
    source.wait_for_view("shops")
    with Network() as parent:
        links, file = parent.home / "dev/config/links.toml", tmp_path / "deep.weir"
        links.write_text(f'[north]\nnodes = ["{joint.url}"]\n')
        con, header = parent.connect(), run("link", "trust", "--node", joint.url)
        con.execute(f"CREATE SERVER north FOREIGN DATA WRAPPER weir OPTIONS (trust '{header}')")
        run("sql", "--node", parent.url, "-c", "CREATE TABLE s FROM NETWORK north VIEW weir.shops")
        con.execute("CREATE MATERIALIZED VIEW total AS SELECT network, sum(sum) FROM s GROUP BY 1")
        con.wait_for_view("total")
        deadline = time.monotonic() + 60
        while "active" not in run("sql", "--node", parent.url, "-c", "TABLE weir_links"):
            assert time.monotonic() < deadline, "the link imports nothing"
            time.sleep(0.05)
        run("prove", "--deep", "TABLE total", "--node", parent.url, "--links", links, "-o", file)
        proof = weir.verify(file, parent.genesis, approved_by=["weir", "north/weir"])
        assert proof.rows == [("north", 5)]
        assert_unmet(file, parent, "beta has not approved", approved_by="north/beta")
        assert_unmet(file, parent, "other definitions", rules=f"north/{proof.rules.hash}")
        assert_unmet(file, parent, 'the link to "south"', approved_by="south/weir")
