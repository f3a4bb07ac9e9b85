"""asyncpg with a pool, which resets a connection each time it is released."""
import asyncio
import sys

import asyncpg


async def main():
    async with asyncpg.create_pool(sys.argv[1], min_size=1, max_size=1) as pool:
        async with pool.acquire() as c:
            await c.execute("SET application_name = 'first'")
            await c.execute("INSERT INTO parts VALUES ($1, $2, $3)", 4, "nail", ["y"])
        async with pool.acquire() as c:
            assert await c.fetchval("SHOW application_name") == ""
            rows = await c.fetch("SELECT name, tags FROM parts WHERE id = ANY($1::int[])", [4])
            assert [tuple(r) for r in rows] == [("nail", ["y"])], rows
        assert await pool.fetchval("SELECT temp FROM readings WHERE sensor = $1", "a") == 20.5
        assert await pool.fetchval("SELECT top FROM hot WHERE sensor = $1", "a") == 20.5


asyncio.run(main())
