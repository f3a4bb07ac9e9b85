"""A real node behind a proxy that lies, stalls or cuts connections."""

import asyncio
import itertools
import json
import signal
import subprocess
import sys
import threading
import time

import pyarrow as pa
import pytest
from proxy import Exchange

import weir
import weir.aio
from weir._writer import Policy

ROWS = 40_000  # five batches
FRAME = pa.table({"n": range(ROWS)})


def counts(con, stream):
    return con.query(f"SELECT count(*), count(DISTINCT n) FROM {stream}").rows[0]


@pytest.fixture
def owners(plain, create):
    table = create("TABLE", "name text PRIMARY KEY")
    plain.write(table, [{"name": "alice"}])
    return table


@pytest.mark.parametrize(
    ("path", "read"),
    [
        ("/v1/ranges", lambda con, table: con.query(f"TABLE {table}")),
        ("/v1/ranges", lambda con, table: next(con.subscribe(table))),
        ("/v1/prove", lambda con, table: con.prove(f"TABLE {table}")),
    ],
    ids=["query", "subscribe", "prove"],
)
def test_altered_rows_raise(proxy, through_proxy, owners, path, read):
    proxy.replace(path, b"alice", b"molly")
    with through_proxy() as con, pytest.raises(weir.VerificationError) as caught:
        read(con, owners)
    assert caught.value.sqlstate == "XX001"


def test_an_honest_node_replaces_a_lying_one(net, proxy, owners, tmp_path):
    proxy.replace("/v1/ranges", b"alice", b"molly")
    with (
        weir.connect([proxy.url, net.url], trust=net.genesis, home=tmp_path) as con,
        pytest.warns(weir.WeirWarning, match="fail verification"),
    ):
        assert con.query(f"TABLE {owners}").rows == [("alice",)]


def test_the_headers_of_another_network_raise(net, weir_network):
    with net.connect(trust=weir_network.genesis) as con, pytest.raises(weir.VerificationError):
        con.query("SELECT 1")


@pytest.mark.parametrize("statement", [False, True], ids=["write", "execute"])
def test_a_forged_receipt_raises(proxy, through_proxy, plain, create, statement):
    table = create("TABLE", "n int")
    receipt = json.dumps({"height": plain.query("SELECT 1").height, "code": 0}).encode()
    proxy.rules["/v1/tx"] = lambda exchange: exchange.answer(200, receipt)
    with through_proxy() as con, pytest.raises(weir.VerificationError):
        con.execute(f"INSERT INTO {table} VALUES (1)") if statement else con.write(
            table, {"n": [1]}
        )


@pytest.mark.parametrize("trusting", [False, True])
def test_a_stalled_node_times_out(net, proxy, through_proxy, trusting):
    proxy.rules["*"] = Exchange.stall
    with through_proxy(timeout=0.1, trust=net.genesis if trusting else None) as con:
        for call in (
            lambda: con.query("SELECT 1"),
            lambda: con.prove("SELECT 1"),
            lambda: con.execute("DROP TABLE t"),
            lambda: con.write("t", FRAME),
            lambda: con.subscribe("t"),
        ):
            with pytest.raises(weir.RequestTimeoutError) as caught:
                call()
            assert caught.value.sqlstate == "57014"


@pytest.mark.parametrize("announced", [False, True])
def test_a_truncated_answer_is_not_a_result(proxy, through_proxy, announced):
    def truncate(exchange):
        status, body = exchange.fetch()
        exchange.answer(status, body[:-8], len(body) if announced else None)

    proxy.rules["/v1/query"] = truncate
    with through_proxy(trust=None) as con, pytest.raises(weir.UnavailableError):
        con.query("SELECT 1")


def test_a_query_moves_on_to_the_next_node(net, proxy):
    proxy.rules["*"] = lambda _: None
    with weir.connect([proxy.url, net.url]) as con:
        assert con.query("SELECT 1").rows == [(1,)]


@pytest.mark.parametrize("trusting", [False, True])
def test_lost_requests_and_receipts_are_retried(net, proxy, through_proxy, create, trusting):
    stream, table = create("STREAM", "n int"), create("TABLE", "n int")
    faults = []
    proxy.rules["/v1/tx"] = lambda e: (faults.pop() if faults else Exchange.relay)(e)
    with through_proxy(trust=net.genesis if trusting else None) as con:
        faults += [Exchange.fetch, lambda _: None] * 3
        assert con.write(stream, FRAME, source="frame").rows == ROWS
        faults += [Exchange.fetch, lambda _: None]
        con.execute(f"INSERT INTO {table} VALUES (1)")
        assert (counts(con, stream), counts(con, table)) == ((ROWS, ROWS), (1, 1))


@pytest.mark.long
def test_a_connection_that_stays_lost_raises(proxy, through_proxy, plain, create):
    stream, table = create("STREAM", "n int"), create("TABLE", "n int")
    with through_proxy(trust=None, timeout=2) as con, through_proxy(timeout=2) as trusting:
        feed = con.subscribe(stream, snapshot=False)
        proxy.rules["/v1/tx"] = lambda _: None
        with pytest.raises(weir.OutcomeUnknownError):
            trusting.execute(f"INSERT INTO {table} VALUES (1)")
        sent = itertools.count()
        proxy.rules["/v1/tx"] = lambda exchange: next(sent) < 2 and exchange.fetch()
        proxy.rules["*"] = lambda e: None if e.path.startswith("/v1/changes") else e.relay()
        proxy.cut_streams()
        with pytest.raises(weir.OutcomeUnknownError) as caught:
            con.write(stream, FRAME, source="frame")
        assert caught.value.sqlstate == "08007"
        proxy.rules["*"] = lambda _: None
        with pytest.raises(weir.UnavailableError):
            next(feed)
        proxy.rules.clear()
        plain.write(stream, FRAME, source="frame")
        assert counts(plain, stream) == (ROWS, ROWS)
        seen = []
        while len(seen) < ROWS:
            seen += next(feed).to_arrow()["n"].to_pylist()
        assert seen == list(range(ROWS))


def test_a_killed_process_resumes_exactly(net, proxy, plain, create):
    stream = create("STREAM", "n int")
    program = (
        f"import weir; weir.connect({proxy.url!r}, key='weir', home={str(net.home)!r})"
        f".write({stream!r}, {{'n': range({ROWS})}}, source='frame')"
    )
    arrived, late = threading.Semaphore(0), threading.Event()

    def delay(exchange):
        arrived.release()
        late.wait()
        exchange.fetch()

    proxy.rules["/v1/tx"] = delay
    with subprocess.Popen([sys.executable, "-c", program]) as process:
        assert all(arrived.acquire(timeout=120) for _ in range(5))
        process.kill()
    assert process.returncode == -signal.SIGKILL
    # The new run reads its position, and only then do the old run's transactions commit.
    with plain._writer(stream, "python", "frame", Policy(), replay=True) as writer:
        late.set()
        while counts(plain, stream)[0] < ROWS:
            time.sleep(0.01)
        writer.write(pa.table({"n": range(ROWS + 5)}))
    assert counts(plain, stream) == (ROWS + 5, ROWS + 5)


@pytest.mark.long
def test_a_writer_waits_for_a_slow_network(proxy, through_proxy, create):
    stream, taken = create("STREAM", "n int"), []
    limit = 2 * (1 << 19) + 2 * ROWS  # one round that is being sent, and one in the queue

    async def main(con):
        async with weir.aio.Connection(con).writer(stream) as writer:
            while len(taken) * ROWS <= limit:
                await asyncio.wait_for(writer.write(FRAME), 1)
                taken.append(FRAME)

    proxy.rules["/v1/tx"] = Exchange.stall
    with through_proxy(trust=None) as con, pytest.raises(TimeoutError):
        asyncio.run(main(con))


def test_cancelling_a_task_ends_its_request(proxy, through_proxy):
    arrived = threading.Event()
    proxy.rules["*"] = lambda exchange: (arrived.set(), exchange.stall())

    async def main(con):
        task = asyncio.create_task(weir.aio.Connection(con).query("SELECT 1"))
        await asyncio.to_thread(arrived.wait)
        task.cancel()
        await asyncio.wait([task])

    with through_proxy(trust=None, timeout=3600) as con:
        asyncio.run(main(con))
        for thread in threading.enumerate():
            if thread.name == "weir-aio":
                thread.join(60)
                assert not thread.is_alive()
