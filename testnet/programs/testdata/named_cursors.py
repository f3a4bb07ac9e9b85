"""Follows a table through psycopg's server-side cursors."""

import sys

import psycopg

url = sys.argv[1]
writer = psycopg.connect(url, autocommit=True)
writer.execute("CREATE TABLE t (id int PRIMARY KEY, v text)")

for options in [{}, {"withhold": True}, {"scrollable": False}, {"binary": True}]:
    writer.execute("DELETE FROM t")
    writer.execute("INSERT INTO t VALUES (1, 'a'), (2, 'b')")
    with psycopg.connect(url) as conn:
        with conn.cursor("feed", **options) as feed:
            feed.execute("SUBSCRIBE (SELECT * FROM t WHERE id > %s)", [1])
            assert [c.name for c in feed.description] == ["weir_height", "weir_diff", "id", "v"]
            assert [row[1:] for row in feed.fetchmany(10)] == [(1, 2, "b")]
            writer.execute("INSERT INTO t VALUES (3, 'c')")
            writer.execute("DELETE FROM t WHERE id = 2")
            feed.itersize = 1
            rows = iter(feed)
            assert [next(rows)[1:], next(rows)[1:]] == [(1, 3, "c"), (-1, 2, "b")]
            assert conn.execute("SELECT name FROM pg_cursors").fetchall() == [("feed",)]
        assert conn.execute("SELECT name FROM pg_cursors").fetchall() == []
        with conn.cursor("feed") as feed:  # the name is free again
            feed.execute("SUBSCRIBE t")
            assert len(feed.fetchmany(10)) == 2
