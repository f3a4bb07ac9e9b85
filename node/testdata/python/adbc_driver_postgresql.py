"""ADBC, which fetches the result of every query without parameters by binary COPY."""
import sys

from adbc_driver_postgresql import dbapi

with dbapi.connect(sys.argv[1]) as c, c.cursor() as cursor:

    def ask(text, parameters=None):
        cursor.execute(text, parameters)
        return cursor.fetchall()

    assert ask("SELECT id, name, tags FROM parts WHERE id = 1") == [(1, "bolt", ["m8"])]
    assert ask("SELECT temp FROM readings") == [(20.5,)]
    assert ask("SELECT top FROM hot WHERE sensor = $1", ("a",)) == [(20.5,)]
    assert ask("SELECT relname FROM pg_class WHERE relname = 'hot'") == [("hot",)]
    assert c.adbc_get_table_schema("parts").names == ["id", "name", "tags", "more"]
    cursor.execute("INSERT INTO parts VALUES ($1, $2)", (5, "screw"))
    c.commit()
    assert ask("SELECT name FROM parts WHERE id = 5") == [("screw",)]
