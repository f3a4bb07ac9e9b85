"""idioms.py DRIVER URL: the transaction idioms of a Python driver. See transactions_test.go."""
import asyncio
import contextlib
import sys

URL = sys.argv[2]
BAD = None  # violates NOT NULL


@contextlib.contextmanager
def failing():
    try:
        yield
    except Exception as e:  # noqa: BLE001
        print(type(e).__name__)
    else:
        print("no error")


async def with_asyncpg():
    import asyncpg

    c = await asyncpg.connect(URL)
    add = "INSERT INTO purchase (item) VALUES ($1) RETURNING item"
    pair = "INSERT INTO purchase (item) VALUES ($1), ($2) RETURNING item"
    print(await c.fetchval(add, "kept: fetchval alone"))
    async with c.transaction():
        print(await c.fetchval(add, "kept: fetchval"))
        print(await c.fetchrow(pair, "kept: fetchrow", "kept: row beyond the limit"))
        print(await c.fetchval("SELECT item FROM purchase ORDER BY item"))
        with failing():
            async with c.transaction():
                await c.fetchval(add, "undone: savepoint")
                await c.fetchval(add, BAD)
        await c.executemany(add, [["kept: executemany 1"], ["kept: executemany 2"]])
    for isolation in "read_committed", "repeatable_read", "serializable":
        async with c.transaction(isolation=isolation):
            print(await c.fetchval("SELECT item FROM purchase ORDER BY item FOR UPDATE"))
            await (await c.prepare(add)).fetchval("kept: " + isolation)
    async with c.transaction():
        cursor = await c.cursor("SELECT item FROM purchase ORDER BY item")
        await c.execute(add, "kept: after the cursor")
        await cursor.forward(1)
        print(await cursor.fetch(2))
        async for _ in c.cursor("SELECT item FROM purchase", prefetch=2):
            break
        await c.copy_records_to_table("purchase", records=[["kept: copy"]], columns=["item"])
    with failing():
        async with c.transaction():
            await c.fetchval(add, "undone: exception")
            raise KeyError
    with failing():
        await c.executemany(add, [["undone: executemany"], [BAD]])
    await c.close()


def with_psycopg():
    import psycopg

    add = "INSERT INTO purchase (item) VALUES (%s) RETURNING item"
    with psycopg.connect(URL) as c:
        print(c.execute(add, ["kept: commit"]).fetchone())
        c.commit()
        c.execute(add, ["undone: rollback"])
        c.rollback()
        with c.transaction():
            c.execute(add, ["kept: block"], prepare=True)
            with failing(), c.transaction():
                c.execute(add, ["undone: savepoint"])
                c.execute(add, [BAD])
            c.cursor().executemany(add, [["kept: executemany 1"], ["kept: executemany 2"]])
        with c.cursor("named") as cursor:
            print(cursor.execute("SELECT item FROM purchase ORDER BY item").fetchone())
        with c.cursor().copy("COPY purchase (item) FROM STDIN") as copy:
            copy.write_row(["kept: copy"])
    with psycopg.connect(URL, autocommit=True) as c:
        with c.pipeline():
            c.execute(add, ["kept: pipeline"])
            with c.transaction():
                print(c.execute(add, ["kept: block in a pipeline"]).fetchone())
        with failing():
            c.cursor().executemany(add, [["undone: executemany"], [BAD]])
    with failing(), psycopg.connect(URL) as c:
        c.execute(add, ["undone: exception"])
        raise KeyError


def with_sqlalchemy():
    import sqlalchemy as sa
    from sqlalchemy import orm

    class Purchase(orm.declarative_base()):
        __tablename__ = "purchase"
        id = sa.Column(sa.Integer, primary_key=True)
        item = sa.Column(sa.Text)

    engine = sa.create_engine(URL.replace("postgresql:", "postgresql+psycopg:"))
    with orm.Session(engine) as session, session.begin():
        session.add_all([Purchase(item="kept: session 1"), Purchase(item="draft")])
        with failing(), session.begin_nested():
            session.add_all([Purchase(item="undone: nested"), Purchase(item=BAD)])
        draft = sa.select(Purchase).filter_by(item="draft").with_for_update()
        session.scalars(draft).one().item = "kept: session 2"
    with engine.begin() as c:
        streamed = sa.select(Purchase.item).order_by(Purchase.item)
        print(c.execute(streamed.execution_options(yield_per=1)).first())
        c.execute(sa.insert(Purchase), [{"item": "kept: core 1"}, {"item": "kept: core 2"}])
    with engine.connect() as c:
        c.execute(sa.insert(Purchase), {"item": "undone: no commit"})


def with_django():
    import django
    from django.conf import settings
    from django.db import models, transaction

    settings.configure(DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", "NAME": "weir"}})
    django.setup()

    class Purchase(models.Model):
        item = models.TextField()

        class Meta:
            app_label, db_table = "shop", "purchase"

    rows = Purchase.objects
    rows.create(item="kept: autocommit")
    with transaction.atomic():
        rows.bulk_create([Purchase(item="kept: bulk"), Purchase(item="draft")])
        with failing(), transaction.atomic():
            rows.create(item="undone: savepoint")
            rows.create(item=BAD)
        print(next(rows.order_by("item").iterator(chunk_size=1)).item)
        draft = rows.select_for_update().get(item="draft")
        draft.item = "kept: save"
        draft.save()
        print(rows.get_or_create(item="kept: get_or_create")[1])
    with failing():
        rows.bulk_create([Purchase(item="undone: bulk"), Purchase(item=BAD)], batch_size=1)
    with failing(), transaction.atomic():
        rows.create(item="undone: exception")
        raise KeyError


def with_adbc():
    import pyarrow
    from adbc_driver_postgresql import dbapi

    add = "INSERT INTO purchase (item) VALUES ($1)"
    with dbapi.connect(URL) as c, c.cursor() as cursor:
        cursor.executemany(add, [["kept: executemany 1"], ["kept: executemany 2"]])
        cursor.adbc_ingest("purchase", pyarrow.table({"item": ["kept: ingest"]}), mode="append")
        cursor.execute("SELECT item FROM purchase ORDER BY item")
        print(cursor.fetchall())
        c.commit()
        cursor.execute(add, ["undone: rollback"])
        c.rollback()
        with failing():
            cursor.executemany(add, [["undone: executemany"], [BAD]])
        c.rollback()
        cursor.execute(add, ["kept: after an error"])
        c.commit()


if started := globals()["with_" + sys.argv[1]]():
    asyncio.run(started)
