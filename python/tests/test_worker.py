"""Workers on a real node: batches, retractions, failures, rivals and kills."""

import collections
import concurrent.futures
import itertools
import os
import random
import signal
import subprocess
import sys
import threading
import warnings
from pathlib import Path

import pandas as pd
import polars as pl
import pyarrow as pa
import pytest
from fan_out import COPIES, fan_out
from proxy import Exchange

import weir
from weir import _checkpoint, _worker

TARGET = "STREAM {} (n int, call text, padding bytea)"
_names = (f"worker_{n}" for n in itertools.count())


class Job:
    """A source of numbers, a target, and workers with one name between them."""

    def __init__(self, con, source="STREAM {} (n int)", target=TARGET):
        self.con, self.name = con, next(_names)
        self.source, self.target = f"{self.name}_in", f"{self.name}_out"
        con.execute(f"CREATE {source.format(self.source)}; CREATE {target.format(self.target)}")

    def feed(self, numbers):
        return self.con.write(self.source, {"n": list(numbers)}).height

    def worker(self, function, con=None, **options):
        options = {"source": self.source, "target": self.target} | options
        return weir.Worker(con or self.con, self.name, function=function, **options)

    def results(self):
        return self.con.query(f"TABLE {self.target} ORDER BY 1").rows

    def numbers(self):
        return [row[0] for row in self.results()]

    def assert_fanned_out(self, numbers, copies):
        """Each input has all its results, and they stem from a single call."""
        groups = collections.Counter(self.con.query(f"SELECT n, call FROM {self.target}"))
        assert sorted(n for n, _ in groups) == [n for n in numbers if n % 3]
        assert set(groups.values()) == {copies}


def copy(batch):
    return batch


@pytest.mark.parametrize(
    ("format", "kind"), [("arrow", pa.Table), ("pandas", pd.DataFrame), ("polars", pl.DataFrame)]
)
def test_batches(plain, format, kind):
    job, batches = Job(plain), []
    height = job.feed(range(5))
    job.worker(lambda b: batches.append(b) or b, format=format, batch_rows=3).run(height)
    assert [(type(batch), len(batch)) for batch in batches] == [(kind, 3), (kind, 2)]
    assert job.numbers() == [0, 1, 2, 3, 4]


def test_an_exception_loses_and_repeats_nothing(either):
    job, seen = Job(either), []

    def fails_once(batch):
        seen.append(batch["n"].to_pylist())
        if seen[-1][0] in (2, 6) and seen.count(seen[-1]) == 1:
            raise RuntimeError("the model is away")
        return None if seen[-1][0] == 0 else batch

    worker = job.worker(fails_once, batch_rows=2)
    for numbers in (range(4), range(4, 8)):  # within the snapshot, and then within a block
        height = job.feed(numbers)
        with pytest.raises(RuntimeError):
            worker.run(height)
        worker.run(height)
    worker.run(height)
    assert seen == [[0, 1], [2, 3], [2, 3], [4, 5], [6, 7], [6, 7]]
    assert job.numbers() == [2, 3, 4, 5, 6, 7]


def test_retractions(plain):
    table = "TABLE {} (k int PRIMARY KEY, n int)"
    job = Job(plain, table, "STREAM {} (k int, n int, diff bigint)")
    first = plain.execute(f"INSERT INTO {job.source} VALUES (1, 20)").height
    job.worker(copy).run(first)
    second = plain.execute(f"UPDATE {job.source} SET n = 10").height
    with pytest.raises(weir.DataError, match="deletes or updates"):
        job.worker(copy).run(second)
    job.worker(copy, retractions="ignore").run(second)
    third = plain.execute(f"UPDATE {job.source} SET n = 5").height
    job.worker(lambda b: b.rename_columns(["diff", "k", "n"]), retractions="include").run(third)
    expected = [(1, 20, None), (1, 10, None), (1, 10, -1), (1, 5, 1)]
    assert collections.Counter(job.results()) == collections.Counter(expected)


def test_a_table_follows_a_view(verified):
    job = Job(verified, target="TABLE {} (k int PRIMARY KEY, total bigint)")
    view = f"{job.name}_view"
    verified.execute(
        f"CREATE MATERIALIZED VIEW {view} AS "
        f"SELECT n % 2 AS k, sum(n) AS total FROM {job.source} GROUP BY 1"
    )
    worker = job.worker(copy, source=view, retractions="ignore", replace=True)
    worker.run(job.feed([1, 2]))
    job.feed([3])
    worker.run(job.feed([5, 4]))
    assert job.results() == [(0, 6), (1, 9)]


def test_equal_rows_of_a_view_are_all_processed(plain):
    job = Job(plain)
    plain.execute(f"CREATE MATERIALIZED VIEW {job.name}_view AS SELECT n FROM {job.source}")
    worker = job.worker(copy, source=f"{job.name}_view")
    worker.run(job.feed([7, 7]))
    worker.run(job.feed([7, 7]))
    assert job.numbers() == [7] * 4


def test_a_worker_without_a_snapshot_remembers_where_it_started(plain):
    job = Job(plain)
    worker = job.worker(copy, snapshot=False)
    worker.run(job.feed([1]))
    worker.run(job.feed([2]))
    assert job.numbers() == [2]


def test_an_idle_worker_advances_and_stops(plain, monkeypatch):
    monkeypatch.setattr(_worker, "IDLE_BLOCKS", 2)
    job = Job(plain)
    worker = job.worker(copy)
    worker.run(job.feed([1]))
    position = f"SELECT max(position) FROM {job.name}_checkpoint"
    before = plain.query(position).rows
    with concurrent.futures.ThreadPoolExecutor() as pool:
        running = pool.submit(worker.run)
        while plain.query(position).rows == before and not running.done():
            plain.execute(f"COMMENT ON TABLE {job.name}_checkpoint IS 'another block'")
        worker.stop()
        running.result()
    assert job.numbers() == [1]


def test_results_that_do_not_fit_are_not_stored(plain, monkeypatch):
    job = Job(plain)
    height = job.feed([1])
    with pytest.raises(weir.DataError, match='"n"'):
        job.worker(lambda _: {"n": ["one"]}).run(height)
    monkeypatch.setattr(_checkpoint, "MAX_RESULT_BYTES", 1000)
    with pytest.raises(weir.DataError, match="exceed the limit"):
        job.worker(fan_out(1000)).run(height)
    job.worker(copy).run(height)
    assert job.numbers() == [1]


def test_refused_results_are_delivered_later_without_another_call(plain):
    job = Job(plain, target="TABLE {} (n int PRIMARY KEY)")
    plain.execute(f"INSERT INTO {job.target} VALUES (9000)")
    height = job.feed([1])
    with pytest.raises(weir.IntegrityError):
        job.worker(lambda _: {"n": range(9001)}).run(height)
    assert 1 < len(job.numbers()) < 9001  # the first transaction is committed
    plain.execute(f"DELETE FROM {job.target} WHERE n = 9000")
    job.worker(lambda _: pytest.fail("the batch is committed")).run(height)
    assert job.numbers() == list(range(9001))


def test_a_worker_refuses_a_checkpoint_that_does_not_fit(plain, monkeypatch):
    monkeypatch.setattr(_checkpoint, "_ATTEMPTS", 2)
    job = Job(plain, target="TABLE {} (n int)")
    height = job.feed([1, 2])
    worker = job.worker(lambda batch: worker.stop() or batch, batch_rows=1)
    worker.run()
    with pytest.raises(weir.ProgrammingError, match="same settings"):
        job.worker(copy, retractions="include").run(height)
    with pytest.raises(weir.ProgrammingError, match="another name"):
        job.worker(copy, source=job.target).run(height)
    plain.execute(f"DROP TABLE {job.name}_checkpoint")
    with pytest.raises(weir.OperationalError, match="does not match"):
        worker.run(height)
    assert job.numbers() == [1]


def test_a_second_worker_with_the_same_name_duplicates_no_result(plain):
    job, overtaken = Job(plain), []
    height = job.feed(range(4))

    def slow(batch):
        if not overtaken:
            rival = job.worker(lambda b: rival.stop() or fan_out(2)(b), batch_rows=2)
            overtaken.append(rival.run())
        return fan_out(2)(batch)

    with pytest.warns(weir.WeirWarning, match="another run"):
        job.worker(slow, batch_rows=3).run(height)
    job.assert_fanned_out(range(4), 2)


def test_a_role_needs_only_the_documented_privileges(net, plain):
    job, key = Job(plain), weir.Key.generate()
    plain.execute(
        f"CREATE ROLE {job.name}; CREATE TABLE {job.name}_checkpoint ({_checkpoint.COLUMNS});"
        f"GRANT SELECT, INSERT, UPDATE ON {job.name}_checkpoint TO {job.name};"
        f"GRANT SELECT ON {job.source} TO {job.name}; GRANT INSERT ON {job.target} TO {job.name}"
    )
    plain.execute("CALL add_key($1, $2, $1)", [job.name, key.public])
    with net.connect(trust=None, key=key, role=job.name) as con:
        job.worker(copy, con).run(job.feed([1]))
    assert job.numbers() == [1]


def test_lost_requests_and_responses(plain, proxy, through_proxy):
    job, faults = Job(plain), itertools.cycle([Exchange.fetch, Exchange.relay, lambda _: None])
    worker = job.worker(fan_out(2))
    worker.run(job.feed([0]))
    job.feed(range(1, 4))
    height = job.feed(range(4, 8))
    proxy.rules["/v1/tx"] = lambda exchange: next(faults)(exchange)
    with through_proxy(trust=None) as con:
        job.worker(lambda b: proxy.cut_streams() or fan_out(2)(b), con, batch_rows=3).run(height)
    job.assert_fanned_out(range(8), 2)


class Killer:
    """A proxy rule that kills a process at its nth transaction."""

    def __init__(self, nth, outcome):
        self.nth, self.outcome, self.requests = nth, outcome, itertools.count()
        self.process = concurrent.futures.Future()
        self.successor = threading.Event()

    def __call__(self, exchange):
        number = next(self.requests)
        # Requests can overtake each other, so the nth may have to wait for a later one.
        if number < self.nth or (number > self.nth and self.outcome == "committed"):
            return exchange.relay()
        if self.outcome == "committed":
            exchange.fetch()
        self.process.result().kill()
        if self.outcome == "late":  # after the next process has read its checkpoint
            self.successor.wait()
            exchange.fetch()


def test_a_killed_worker_resumes_exactly(net, plain, proxy):
    job, generator = Job(plain), random.Random(int(os.environ.get("WEIR_TEST_SEED", "1")))
    job.worker(copy).run(plain.query("SELECT 1").height)
    job.feed(range(7))
    inputs = 60
    height = job.feed(range(7, inputs))
    program = Path(__file__).with_name("fan_out.py")
    command = [sys.executable, program, proxy.url, net.home, job.name]
    killers = []

    def rule(exchange):
        for earlier in killers[:-1]:
            earlier.successor.set()
        killers[-1](exchange)

    def run(outcome):
        killers.append(Killer(generator.randrange(5), outcome))
        with subprocess.Popen([*command, str(height)]) as process:
            killers[-1].process.set_result(process)
        return process.returncode

    proxy.rules["/v1/tx"] = rule
    rounds = 3 if os.environ.get("WEIR_LONG_TESTS") == "1" else 1
    for outcome in ["late", "committed", "lost"] * rounds:
        status = run(outcome)
        if status == 0:  # how much the killed processes left to do depends on timing
            job.assert_fanned_out(range(inputs), COPIES)
            height, inputs = job.feed(range(inputs, inputs + 30)), inputs + 30
            status = run(outcome)
        assert status == -signal.SIGKILL
    killers[-1].successor.set()
    with warnings.catch_warnings(action="ignore", category=weir.WeirWarning):
        job.worker(fan_out(COPIES), batch_rows=30).run(height)
    job.assert_fanned_out(range(inputs), COPIES)


def test_blocks_with_numerics_of_different_scales(plain, monkeypatch):
    monkeypatch.setattr(_worker, "_LINGER_SECONDS", 60)
    job = Job(plain, "STREAM {} (n numeric)", "STREAM {} (n numeric)")
    first, _, last = (job.feed([n]) for n in (1, 1.5, 1.75))
    job.worker(copy).run(first)
    job.worker(copy).run(last)
    assert job.numbers() == [1, 1.5, 1.75]


def test_another_relation_takes_the_name_of_the_source(verified):
    job = Job(verified, "TABLE {} (n int)")
    job.worker(copy).run(job.feed([1]))
    verified.execute(
        f"ALTER TABLE {job.source} RENAME TO {job.name}_old; CREATE TABLE {job.source} (n int)"
    )
    with pytest.raises(weir.OperationalError, match="was replaced"):
        job.worker(copy).run(job.feed([2]))


def test_a_result_that_a_stream_rejects_stops_the_worker_unless_it_is_diverted(plain):
    job = Job(plain, target="STREAM {} (n int CHECK (n <> 2))")
    height = job.feed([1, 2, 3])
    for _ in range(2):
        with pytest.raises(weir.IntegrityError):
            job.worker(copy).run(until=height)
    with pytest.warns(weir.WeirWarning, match="rejected"):
        job.worker(copy, on_invalid="divert").run(until=height)
    assert job.numbers() == [1, 3]
