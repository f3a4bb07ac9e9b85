"""The data source: first its parts without a JVM, then on a standalone cluster."""

import collections
import contextlib
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import threading
import time
import warnings
from pathlib import Path

import pyarrow as pa
import pytest
from lake import COLUMNS, all_types, export

import weir

pyspark = pytest.importorskip("pyspark", reason="it runs in the environment of peers.d/spark.sh")
source = pytest.importorskip("weir.spark")


@pytest.fixture
def options(net):
    return {"url": net.url, "trust": str(net.genesis), "home": str(net.home), "timeout": "600"}


def reader(options, streaming=False, **more):
    data = source.WeirDataSource(options | more)
    return (data.streamReader if streaming else data.reader)(data.schema())


def rows(reader, partitions):
    return [row for p in partitions for batch in reader.read(p) for row in batch.to_pylist()]


def test_partitions_cover_a_table_and_a_view(options, create, plain, monkeypatch):
    table = create("TABLE", "id bigint PRIMARY KEY")
    plain.execute(f"CREATE MATERIALIZED VIEW {table}_odd AS SELECT id % 2 AS odd FROM {table}")
    plain.write(table, {"id": list(range(5000))})
    batch = reader(options, relation=table, partitions="4")
    partitions = batch.partitions()
    plain.execute(f"DELETE FROM {table} WHERE id < 2")
    parts = [rows(batch, [p]) for p in partitions]
    assert [row["id"] for part in parts for row in part] == list(range(5000))
    assert len(parts) == 4
    assert max(map(len, parts)) < 3500
    monkeypatch.setattr(source, "PARTITION_ROWS", 1000)
    assert 3 <= len(reader(options, relation=table).partitions()) <= 10
    view = reader(options, relation=f"{table}_odd")
    counts = collections.Counter(row["odd"] for row in rows(view, view.partitions()))
    assert counts == {0: 2499, 1: 2499}


def test_changes(options, create, plain):
    table = create("TABLE", "id int PRIMARY KEY, n numeric")
    with pytest.raises(weir.DataError, match="only its changes"):
        reader(options, True, relation=table).initialOffset()
    stream = reader(options, True, relation=table, changes="true")
    start, state = stream.initialOffset(), collections.Counter()
    for statement, changes in [
        ("INSERT INTO {} SELECT i, 1.5 FROM generate_series(1, 500) i", 500),
        ("UPDATE {} SET n = 2.25 WHERE id = 7", 2),
        ("UPDATE {} SET n = 3 WHERE id > 1", 998),
        ("TRUNCATE {}", 500),
    ]:
        plain.execute(statement.format(table))
        end = stream.latestOffset(start, None)
        got, start = rows(stream, stream.partitions(start, end)), end
        assert [row["weir_height"] for row in got] == [end["height"]] * changes
        for row in got:
            state[row["id"], row["n"]] += row["weir_diff"]
        expected = plain.query(f"SELECT id, n::text FROM {table}").rows
        assert state == collections.Counter(map(tuple, expected))
    plain.execute(f"DROP TABLE {table}; CREATE TABLE {table} (id int PRIMARY KEY, n numeric)")
    with pytest.raises(weir.OperationalError, match="was replaced"):
        stream.latestOffset(start, None)
    stream.stop()


def test_stream_starts_after_a_height_and_skips_erased_rows(options, create, plain):
    name = create("STREAM", "n int")
    heights = [plain.write(name, {"n": [i, i + 1]}).height for i in (0, 2, 4, 6)]
    plain.execute(f"ERASE FROM {name} WHERE weir_offset BETWEEN 4 AND 5")
    stream = reader(options, True, relation=name, startingHeight=str(heights[0]), partitions="4")
    start = stream.initialOffset()
    end = stream.latestOffset(start, None)
    assert [row["n"] for row in rows(stream, stream.partitions(start, end))] == [2, 3, 6, 7]
    assert stream.latestOffset(end, None) == end
    stream.stop()


def test_a_task_refuses_a_changed_export(net, create, plain, tmp_path):
    export(net, all_types(create, plain), tmp_path)
    options = {"path": str(tmp_path), "trust": str(net.genesis)}
    with pytest.raises(weir.DataError, match="not of bills"):
        reader(options, relation="bills")
    batch = reader(options)
    [file] = tmp_path.glob("data/*")
    file.write_bytes(file.read_bytes().replace(b"1 mon", b"2 mon"))
    with pytest.raises(weir.VerificationError, match='column "span" is "2 mon 2 days"'):
        rows(batch, batch.partitions())


def test_an_export_of_a_table_with_a_dot_does_not_pass_for_another_schemas(net, plain, tmp_path):
    plain.execute('CREATE TABLE "acme.orders" (id int)')
    export(net, 'public."acme.orders"', tmp_path)
    options = {"path": str(tmp_path), "trust": str(net.genesis)}
    assert reader(options, relation='public."acme.orders"').partitions()
    with pytest.raises(weir.DataError, match=r"not of acme\.orders"):
        reader(options, relation="acme.orders")


def test_a_task_refuses_a_lying_node(options, create, plain, proxy):
    for kind in ("TABLE", "STREAM"):
        name = create(kind, "t text")
        plain.write(name, {"t": ["honest"]})
        batch = reader(options, url=proxy.url, relation=name)
        partitions = batch.partitions()
        proxy.replace("/v1/ranges", b"honest", b"forged")
        with pytest.raises(weir.VerificationError):
            rows(batch, partitions)


def test_repeated_tasks_write_once(options, create, plain, monkeypatch):
    name = create("STREAM", "n int, a int[]")
    options |= {"relation": name, "key": "weir"}
    with pytest.raises(weir.DataError, match="source is missing"):
        source.WeirDataSource(options).writer(None, False)
    sink = source.WeirDataSource(options | {"source": name}).writer(None, False)

    def write(batch, *numbers):
        sink._write(pa.table({"a": [[n] for n in numbers], "n": numbers}), 0, name, batch)

    monkeypatch.setattr(source, "MAX_TASK_ROWS", 3)
    write(0, 1)
    write(1, 2)  # an attempt that commits only its first row
    write(1, 4, 2, 3)
    write(1, 3, 4, 2)
    for attempt in ((1, 2, 3, 5), (0, 1)):  # other rows; a task that has outlived its micro-batch
        with pytest.raises(weir.Error, match="differ"):
            write(*attempt)
    with pytest.raises(weir.DataError, match="can write 3 rows"):
        write(2, 5, 6, 7, 8)
    assert [n for (n,) in plain.query(f"SELECT n FROM {name}").rows] == [1, 2, 3, 4]
    assert len(plain.query(f"SELECT 1 FROM weir_positions WHERE source ~ '{name}:'").rows) == 1


def job(settings, *partitions, commit=True):
    """Runs the tasks of a batch job one after the other, and then the driver's part."""
    sink = source.WeirDataSource({"key": "weir", "source": "job"} | settings).writer(None, False)
    left = [sink._write(pa.table(rows), i, sink._source, 0) for i, rows in enumerate(partitions)]
    if commit:
        sink.commit(left)


def test_replace_refuses_different_rows_with_one_key(options, create, plain):
    name = create("TABLE", "a int[], id int, v text, PRIMARY KEY (id)")
    settings = options | {"relation": name, "replace": "true"}

    def write(*partitions):
        job(settings, *({"v": list(v), "ID": ids, "a": [[1]] * len(v)} for ids, v in partitions))

    for partitions in [
        [([3], "a"), ([1, 2, 2], "oxc")],
        [(range(-2000, 3), "a" * 2003), ([2], "d")],
        [(["2"], "a"), (["02"], "b")],
    ]:
        with pytest.raises(weir.DataError, match=r"the key \(2\).*none of the rows was written"):
            write(*partitions)
    assert not plain.query(f"TABLE {name}").rows
    for _ in range(2):
        write(([1, 1, 2], "oox"), ([2], "x"))  # equal rows leave no choice
    assert [v for (v,) in plain.query(f"SELECT v FROM {name} ORDER BY id").rows] == ["o", "x"]


def hours(*numbers):
    """Returns rows whose order by value is not that of their times."""
    return {"n": [-n for n in numbers], "at": [f"2026-01-01 {n:02}:00" for n in numbers]}


def hourly(create, con, scope=""):
    """Returns a new stream, and a function that lists the counts of its closed hours."""
    name = create("STREAM", f"n int CHECK (n <> 99), at timestamp, WATERMARK FOR at AS at {scope}")
    con.execute(f"""CREATE MATERIALIZED VIEW {name}_hours AS SELECT window_start, count(*) AS n
        FROM TUMBLE({name}, at, INTERVAL '1 hour') GROUP BY 1 EMIT ON WINDOW CLOSE""")
    return name, lambda: [n for _, n in con.query(f"TABLE {name}_hours ORDER BY 1")]


@pytest.mark.parametrize(
    ("scope", "final", "closed"), [("", "false", 2), ("", "true", 5), ("GLOBAL", "false", 5)]
)
def test_partitions_do_not_make_each_other_late(options, create, plain, scope, final, closed):
    name, counts = hourly(create, plain, scope)
    settings = options | {"relation": name, "final": final}
    partitions = hours(0, 1, 2, 3, 4, 5), hours(0, 1, 3), hours(2)
    job(settings, *partitions[:2], commit=False)
    assert counts() == []
    for _ in range(2):
        job(settings, *partitions)
        assert counts() == [2, 2, 2, 2, 1][:closed]
    assert plain.query(f"SELECT count(*) FROM {name}").rows == [(10,)]


def test_late_and_invalid_rows_fail_each_run_of_a_job(options, create, plain):
    name, _ = hourly(create, plain)
    plain.write(name, hours(5))
    settings = options | {"relation": name}
    for run, rows, accept, problem in [
        ("task", hours(1, 6), {"on_late": "keep"}, "came after the watermark"),
        ("driver", hours(2), {"on_late": "keep"}, "came after the watermark"),
        ("invalid", hours(7, 8) | {"n": [99, 0]}, {"on_invalid": "divert"}, "check constraint"),
    ]:
        for _ in range(2):
            with pytest.raises(weir.Error, match=problem):
                job(settings | {"source": run}, rows)
        with warnings.catch_warnings(action="ignore"):
            job(settings | {"source": run} | accept, rows)
    assert plain.query(f"SELECT count(*) FROM {name}").rows == [(5,)]


def test_a_job_of_release_0_3_0_resumes(options, create, plain):
    name, _ = hourly(create, plain)
    plain.write(name, hours(3, 2), name="spark-0", source="spark:job:0")
    job(options | {"relation": name, "on_late": "keep"}, hours(2, 3))
    with pytest.warns(weir.WeirWarning, match="late"):
        job(options | {"relation": name, "on_late": "keep"}, hours(0, 1, 2, 3))
    assert plain.query(f"SELECT n FROM {name} ORDER BY n").rows == [(-3,), (-2,), (-1,), (0,)]


def test_changes_of_a_history_have_each_column_once(options, create, plain):
    table = create("TABLE", "id int PRIMARY KEY")
    plain.execute(f"ALTER TABLE {table} SET (history = true)")
    height = plain.execute(f"INSERT INTO {table} VALUES (1)").height
    later = plain.execute(f"INSERT INTO {table} VALUES (2)").height
    batch = reader(options, relation=f"{table}_history", changes="true", height=str(later))
    first = min(rows(batch, batch.partitions()), key=lambda row: row["id"])
    assert (first["weir_height"], first["weir_change_height"]) == (height, later)


def test_invalid_options(options):
    options |= {"relation": "t", "partitions": str(source.MAX_PARTITIONS)}
    source.WeirDataSource(options).reader(None)
    for more, message in [
        ({"partitions": str(source.MAX_PARTITIONS + 1)}, "from 1 to 10000"),
        ({"trust": ""}, "trust is missing"),
        ({"heigth": "1"}, "unknown option heigth"),
        ({"path": "lake"}, "either"),
        ({"startingHeight": "1"}, "does not apply"),
    ]:
        with pytest.raises(weir.DataError, match=message):
            source.WeirDataSource(options | more).reader(None)


def test_a_table_stores_no_token(options):
    stored = options | {"relation": "t", "token": "weir_secret"}
    with pytest.raises(weir.DataError, match="path of a file"):
        source.WeirDataSource({f"option.{k}": v for k, v in stored.items()}).schema()


def wait_for(condition):
    deadline = time.monotonic() + 600
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.1)


def kill(process):
    """Kills a daemon and its executors. Their Python workers exit when their pipes close."""
    if process.poll() is None:
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()


def start_query(sink):
    """Starts a streaming query, and returns once it runs or has ended.

    Spark gives the source's Python process a fixed ten seconds to start. On a busy machine that
    can be too little; the query has then done nothing, and is started again."""
    queries = []

    def started():
        query = sink.start()
        queries.append(query)
        wait_for(lambda: not query.isActive or "Initializing" not in query.status["message"])
        if query.isActive and not query.status["message"].startswith("Terminated"):
            return True
        wait_for(lambda: not query.isActive)
        return "Python worker failed to connect back" not in str(query.exception())

    wait_for(started)
    return queries[-1]


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    """A master and two workers, each a process of its own, and a session."""
    if not shutil.which("java"):
        pytest.skip("Java is missing: run scripts/peers")
    home, work = tmp_path_factory.mktemp("spark-home"), tmp_path_factory.mktemp("spark")
    # Without python/lib, workers import the installed package, whose bytecode can be cached.
    for name in ("bin", "jars"):
        (home / name).symlink_to(Path(pyspark.__file__).parent / name)
    with contextlib.ExitStack() as stack:
        patch = stack.enter_context(pytest.MonkeyPatch.context())
        for name, value in {
            "SPARK_HOME": home,
            "SPARK_LOCAL_IP": "127.0.0.1",
            "SPARK_LOCAL_DIRS": work,
            "SPARK_MASTER_OPTS": "-Dspark.master.rest.enabled=false",
            "PYSPARK_PYTHON": sys.executable,
            "JAVA_TOOL_OPTIONS": "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xverify:none",
        }.items():
            patch.setenv(name, str(value))

        def start(name, kind, *args):
            command = [home / "bin/spark-class", f"org.apache.spark.deploy.{kind}"]
            command += ["--host", "127.0.0.1", "--webui-port", "0", *args]
            log = stack.enter_context((work / f"{name}.log").open("w"))
            process = subprocess.Popen(command, stdout=log, stderr=log, start_new_session=True)
            stack.callback(kill, process)
            return process

        start("master", "master.Master", "--port", "0")
        log = work / "master.log"
        wait_for(lambda: "ALIVE" in log.read_text())
        url = re.search(r"spark://127.0.0.1:\d+", log.read_text())[0]
        workers = [start(n, "worker.Worker", "-c", "1", "-d", work / n, url) for n in "ab"]
        settings = {
            "spark.master": url,
            "spark.cores.max": 2,
            "spark.scheduler.minRegisteredResourcesRatio": 1,
            "spark.ui.enabled": False,
            "spark.ui.showConsoleProgress": False,
            "spark.sql.session.timeZone": "UTC",
            "spark.sql.warehouse.dir": str(work / "warehouse"),
            "spark.python.authenticate.socketTimeout": "600s",
        }
        spark = stack.enter_context(
            pyspark.sql.SparkSession.builder.config(map=settings).getOrCreate()
        )
        source.register(spark)
        yield spark, workers


def test_all_types_from_an_export_back_to_a_table(cluster, net, options, create, plain, tmp_path):
    spark, _ = cluster
    table, copy = all_types(create, plain), create("TABLE", COLUMNS)
    export(net, table, tmp_path)
    frame = spark.read.format("weir").load(str(tmp_path), trust=str(net.genesis))
    sink = frame.write.format("weir").mode("append")
    sink.save(**options, relation=copy, key="weir", source="export")
    assert plain.query(f"TABLE {copy}").rows == plain.query(f"TABLE {table}").rows


def test_a_query_sees_new_rows_or_fails(cluster, options, create, plain):
    spark, _ = cluster
    name = create("STREAM", "n int")
    settings = ", ".join(f"{k} '{v}'" for k, v in (options | {"relation": name}).items())
    spark.sql(f"CREATE TABLE live USING weir OPTIONS ({settings})")
    frame = spark.read.format("weir").load(**options, relation=name)

    assert (len(spark.table("live").collect()), len(frame.collect())) == (0, 0)
    assert not frame.select("n").collect()
    plain.write(name, {"n": [1]})
    assert len(spark.table("live").collect()) == 1
    with pytest.raises(Exception, match=f"{name} has changed since this frame read block"):
        frame.select("n").collect()


def test_tasks_hold_the_watermark_and_keys_are_compared(cluster, options, create, plain, tmp_path):
    spark, _ = cluster
    options |= {"key": "weir"}
    # Three partitions for two cores: one starts only after another has committed.
    columns = "int(id) AS n", "timestampadd(HOUR, id % 4, timestamp_ntz '2026-01-01') AS at"
    sink = spark.range(12, numPartitions=3).selectExpr(*columns).write.format("weir").mode("append")
    events, counts = hourly(create, plain)
    sink.save(**options, relation=events, source="batch")
    assert counts() == [3, 3, 3]

    copy, counts = hourly(create, plain)
    frame = spark.readStream.format("weir").load(**options, relation=events, partitions=3)
    stream = frame.select("n", "at").repartition(3).writeStream.format("weir")
    stream = stream.options(**options, relation=copy, final=True, checkpointLocation=str(tmp_path))
    assert start_query(stream.trigger(availableNow=True)).awaitTermination(600)
    assert counts() == [3, 3, 3]

    table = create("TABLE", "n int, at timestamp PRIMARY KEY")
    with pytest.raises(Exception, match="several different rows have the key"):
        sink.save(**options, relation=table, source="batch", replace=True)
    assert not plain.query(f"TABLE {table}").rows


def test_exactly_once_although_a_worker_is_killed(cluster, options, create, plain, proxy, tmp_path):
    spark, workers = cluster
    events, copy = create("STREAM", "n bigint"), create("STREAM", "n bigint")
    frame = spark.readStream.format("weir").load(**options, relation=events, partitions=2)
    sink = frame.select("n").repartition(2, "n").writeStream.format("weir")
    sink = sink.options(**options | {"url": proxy.url}, relation=copy, key="weir")
    sink = sink.option("checkpointLocation", str(tmp_path)).trigger(availableNow=True)

    def totals(name):
        query = f"SELECT count(*), count(DISTINCT n), sum(n) FROM {name}"
        return plain.query(query).rows

    # Both tasks commit rows, but get no receipt until one of their workers is dead.
    killed = threading.Event()

    def withhold_receipt(exchange):
        answer = exchange.fetch()
        killed.wait()
        exchange.answer(*answer)

    proxy.rules["/v1/tx"] = withhold_receipt
    height = plain.write(events, {"n": list(range(40_000))}, source="events").height
    query = start_query(sink)
    producers = f"SELECT DISTINCT weir_producer FROM {copy}"
    try:
        wait_for(lambda: not query.isActive or len(plain.query(producers).rows) == 2)
        assert query.isActive, query.exception()
        kill(workers[0])
    finally:
        killed.set()
    assert query.awaitTermination(600)
    assert totals(copy) == totals(events)
    tracker = spark.sparkContext.statusTracker()
    jobs = map(tracker.getJobInfo, tracker.getJobIdsForGroup(query.runId))
    stages = [stage for job in jobs for stage in job.stageIds]
    wait_for(
        lambda: any(
            s.numFailedTasks or s.currentAttemptId for s in map(tracker.getStageInfo, stages) if s
        )
    )
    assert json.loads((tmp_path / "offsets/0").read_text().splitlines()[-1])["height"] >= height

    # A driver that has died before recording its commit repeats the micro-batch, and then goes on.
    for commit in tmp_path.glob("commits/*"):
        commit.unlink()
    plain.write(events, {"n": list(range(-100, 0))})
    assert start_query(sink).awaitTermination(600)
    assert totals(copy) == totals(events)
