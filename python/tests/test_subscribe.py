import asyncio

import pytest

import weir
import weir.aio


def test_snapshot_changes_and_resumption(either, plain, create):
    table = create("TABLE", "n int PRIMARY KEY, t text")
    with either.subscribe(table) as feed:
        assert feed.height is None
        first = next(feed)
        assert (first.snapshot, first.rows, first.verified) == (True, [], either.verified)
        assert feed.poll(0.01) is None
        inserted = plain.execute(f"INSERT INTO {table} VALUES (1, 'a')").height
        second = next(feed)
        assert (second.snapshot, second.rows, second.height) == (False, [(1, 1, "a")], inserted)
    assert (feed.height, list(feed)) == (inserted, [])
    last = plain.execute(f"UPDATE {table} SET t = 'b'").height
    resumed = either.subscribe(table, after=feed.height, until=last)
    assert [block.rows for block in resumed] == [[(-1, 1, "a"), (1, 1, "b")]]


def test_a_block_of_many_events_is_one_item(either, plain, create):
    stream = create("STREAM", "n int")
    plain.write(stream, {"n": range(10_000)}, source="numbers")
    with either.subscribe(stream) as feed:
        assert next(feed).to_arrow()["n"].to_pylist() == list(range(10_000))


def test_changes_of_a_query_are_never_passed_off_as_verified(plain, verified, create):
    stream = create("STREAM", "n int")
    plain.write(stream, {"n": [1, 2]})
    query = f"SELECT n FROM {stream} WHERE n > $1"
    with pytest.raises(weir.NotSupportedError):
        verified.subscribe(query, params=[1])
    with pytest.raises(weir.ProgrammingError):
        plain.subscribe(stream, verify=True)
    with verified.subscribe(query, params=[1], verify=False) as feed:
        block = next(feed)
    assert (block.rows, block.verified) == ([(1, 2)], False)


def test_a_feed_ends_with_its_relation(either, plain, create):
    with pytest.raises(weir.ProgrammingError):
        either.subscribe("missing")
    table = create("TABLE", "n int")
    with either.subscribe(table, snapshot=False) as feed:
        plain.execute(f"DROP TABLE {table}")
        with pytest.raises(weir.Error):
            next(feed)


def test_asyncio(net, create):
    stream = create("STREAM", "n int")

    async def main():
        async with (
            weir.aio.connect(net.url, trust=net.genesis, key=net.key) as con,
            con.subscribe(stream, snapshot=False) as feed,
        ):
            async with con.writer(stream) as writer:
                await asyncio.gather(*(writer.append({"n": n}) for n in range(20)))
            await con.write(stream, {"n": [20]})
            seen = []
            while len(seen) < 21:  # cancels most waits, none of which may lose a block
                try:
                    seen += (await asyncio.wait_for(anext(feed), 0.002)).rows
                except TimeoutError:
                    continue
            assert seen == [(1, n) for n in range(21)]
            query = f"SELECT count(*) FROM {stream}"
            proof = await weir.aio.verify(await con.prove(query), net.genesis)
            assert proof.rows == (await con.query(query)).rows == [(21,)]
            with pytest.raises(weir.ProgrammingError):
                await con.execute("DROP TABLE missing")

    asyncio.run(main())
