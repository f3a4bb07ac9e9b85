import urllib.parse

import pytest

import weir


def test_connections_and_proofs_stay_in_their_database(net, plain):
    plain.execute("CREATE DATABASE ab")
    with net.connect(database="ab") as db:
        db.execute("CREATE TABLE only_ab (k int PRIMARY KEY)")
        db.execute("CREATE PROCEDURE add(n int) LANGUAGE sql AS 'INSERT INTO only_ab VALUES (n)'")
        db.write("only_ab", [{"k": 1}])
        call = db.call("add", [2], proof=True).proof
        assert len(db.query("TABLE only_ab")) == 2
        file = db.prove("TABLE only_ab")
    assert weir.verify(file, net.genesis, database="ab").members == ["weir"]
    assert weir.verify_call(call, net.genesis, database="ab").applied
    for other in (None, "cd"):
        with pytest.raises(weir.VerificationError, match="private database"):
            weir.verify(file, net.genesis, database=other)
        with pytest.raises(weir.VerificationError, match="private database"):
            weir.verify_call(call, net.genesis, database=other)
    with pytest.raises(weir.Error, match="does not exist"):
        plain.query("TABLE only_ab")


@pytest.mark.parametrize("database", ["", "../..", "cd", "weir"])
def test_a_second_or_invalid_name_is_refused(net, database):
    with pytest.raises(weir.DataError):
        weir.connect(f"{net.url}/db/ab", database=database)


def test_a_node_sees_nothing_before_it_is_a_members(net, plain, proxy, tmp_path):
    plain.execute("CREATE DATABASE ef")
    seen = set()

    def relay(exchange):
        seen.add(exchange.path.partition("?")[0])
        own, real = (urllib.parse.quote(u.removeprefix("http://")) for u in (proxy.url, net.url))
        exchange.path = exchange.path.replace(own, real)
        exchange.relay()

    proxy.rules["*"] = relay
    urls = [proxy.url, net.url]
    with weir.connect(urls, database="ef", trust=net.genesis, key=net.key, home=tmp_path) as db:
        db.execute("CREATE TABLE t (k int PRIMARY KEY)")
        db.write("t", [{"k": 1}])
        assert len(db.query("TABLE t")) == 1
    with pytest.raises(weir.DataError, match="trust root"):
        weir.connect(urls, database="ef")
    with pytest.raises(weir.Error, match="does not exist"):
        weir.connect(proxy.url, database="gh").query("SELECT 'secret'")
    assert seen == {"/db/ef/v1/membership", "/db/gh/v1/membership", "/v1/way"}
