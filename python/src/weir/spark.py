"""A data source for Apache Spark: verified reads, and signed writes that happen exactly once.

    weir.spark.register(spark)
    spark.read.format("weir").options(url=url, trust="genesis.json", relation="usage").load()

The driver only plans. Each task starts a sidecar on its executor, which verifies the task's rows
from the trust root; see light/sidecar/scan.go.
"""

import concurrent.futures
import contextlib
import dataclasses
import itertools
import os
import time
import uuid
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

import pyarrow as pa
import pyarrow.compute as pc
from pyspark import TaskContext
from pyspark.sql import SparkSession
from pyspark.sql.datasource import (
    DataSource,
    DataSourceArrowWriter,
    DataSourceReader,
    DataSourceStreamArrowWriter,
    DataSourceStreamReader,
    InputPartition,
    WriterCommitMessage,
)
from pyspark.sql.pandas.types import from_arrow_schema, to_arrow_schema
from pyspark.sql.streaming.datasource import ReadLimit, SupportsTriggerAvailableNow
from pyspark.sql.types import LongType, StructType

from weir import errors
from weir._connection import Connection
from weir._frames import parts
from weir._result import read_table, warn
from weir._sidecar import Sidecar
from weir._trust import _HEADER, Trust, read_file, trust_root
from weir._writer import Policy, Writer, lowest_hold

__all__ = ["WeirDataSource", "register"]

PARTITION_ROWS = 500_000
"""The approximate size of a partition, unless the option `partitions` is given."""
MAX_PARTITIONS = 10_000
MAX_TASK_ROWS = (1 << 31) - 1
"""How many rows one task can write. A position has the micro-batch in the bits above."""

_BATCH_ROWS = 1 << 16
_DRIVER_THREADS = 16
_HOLD_ALL = -(1 << 63)  # below every event time
_OPTIONS = {
    *("url", "relation", "path", "trust", "token", "tlsca", "timeout", "home"),
    *("height", "startingheight", "changes", "partitions"),
    *("key", "role", "name", "source", "replace", "final", "on_invalid", "on_late"),
    *("checkpointlocation", "queryname"),  # Spark's own
}

_TABLE_OPTIONS = "weir.options"

_Offset = dict[str, Any]


def register(spark: SparkSession) -> None:
    """Makes the format "weir" available in a session."""
    spark.dataSource.register(WeirDataSource)


def _invalid(message: str, hint: str = "") -> errors.Error:
    return errors.DataError("22023", message, hint)


def _replaced(name: str) -> errors.Error:
    return errors.OperationalError(
        "55000",
        f"{name} was replaced, or does not have the columns that the query expects",
        "Load it again. A streaming query also needs a new checkpoint, with which it reads all "
        "rows again, and so duplicates them in a sink that appends. startingHeight skips rows.",
    )


class _Options:
    """The options of a read or a write, as they travel to the executors."""

    def __init__(self, options: Mapping[str, str]) -> None:
        self.values = {name.lower(): value for name, value in options.items()}
        if unknown := sorted(self.values.keys() - _OPTIONS):
            raise _invalid(f"unknown option {unknown[0]}", f"The options are {sorted(_OPTIONS)}.")
        self.path = self.values.get("path")
        if self.path and "://" not in self.path:
            self.path = os.path.abspath(self.path)
        if bool(self.path) == ("url" in self.values):
            raise _invalid("give either the options url and relation, or the path of an export")
        trust = self.require("trust", "genesis.json, or HEIGHT:HASH of a header")
        self.trust: Trust = trust if _HEADER.fullmatch(trust) else read_file(trust, "trust")
        self.relation = "" if self.path else self.require("relation", "a table, view or stream")
        self.partitions = self.number("partitions", MAX_PARTITIONS)

    def require(self, name: str, meaning: str) -> str:
        if not self.values.get(name):
            raise _invalid(f"the option {name} is missing", f"Set it to {meaning}.")
        return self.values[name]

    def refuse(self, what: str, *names: str) -> None:
        for name in names:
            if name.lower() in self.values:
                raise _invalid(f"the option {name} does not apply to {what}")

    def number(self, name: str, limit: int = (1 << 63) - 1) -> int:
        """Returns a positive integer, or 0 if the option is absent."""
        text = self.values.get(name.lower())
        if text is not None and not (text.isdecimal() and 1 <= int(text) <= limit):
            raise _invalid(f"the option {name} must be an integer from 1 to {limit}")
        return int(text or 0)

    def flag(self, name: str) -> bool:
        text = self.values.get(name, "false").lower()
        if text not in ("true", "false"):
            raise _invalid(f"the option {name} must be true or false")
        return text == "true"

    def count(self, rows: int) -> int:
        """Returns the number of partitions for so many rows."""
        return self.partitions or min(1 + rows // PARTITION_ROWS, MAX_PARTITIONS)

    def connect(self, key: str | None = None) -> Connection:
        return Connection(
            self.values["url"].split(","),
            trust=self.trust,
            key=key,
            role=self.values.get("role"),
            token=self.values.get("token"),
            tls_ca=self.values.get("tlsca"),
            timeout=self.number("timeout") or 60,
            home=self.values.get("home"),
        )

    @contextlib.contextmanager
    def sidecar(self) -> Iterator[Sidecar]:
        if self.path:
            with Sidecar() as sidecar:
                yield sidecar
        else:
            with self.connect() as connection:
                yield connection._sidecar()


@dataclasses.dataclass
class _Partition(InputPartition):
    """A range of keys, of offsets, or of the segments of an export."""

    start: int | str
    end: int | str
    identity: str
    height: int
    since: int = 0
    planned: float = 0  # the driver's time, in the first partition of a read of the newest block


class _Scan:
    """A relation at one height, which a sidecar has proven."""

    def __init__(self, sidecar: Sidecar, options: _Options, height: int, since: int = 0) -> None:
        self._sidecar, self._handle, self._options = sidecar, sidecar.new_handle(), options
        args = {"relation": options.relation, "height": height, "since": since}
        if options.path:
            args |= {"location": options.path, "trust": trust_root(options.trust)}
            args["relation"] = options.values.get("relation", "")
        op = "export" if options.path else "scan"
        self.info, columns = sidecar.call(op, args, handle=self._handle)
        self.identity: str = self.info["digest" if options.path else "identity"]
        fields = [field.remove_metadata() for field in read_table(columns).schema]
        self.schema: StructType = from_arrow_schema(pa.schema(fields), prefer_timestamp_ntz=True)
        if options.flag("changes"):
            if self.info["stream"] or options.path:
                raise _invalid("the option changes applies only to tables and views of a network")
            for name in ("weir_diff", "weir_height"):
                self.schema.add(_change_column(name, self.schema.names), LongType())

    def close(self) -> None:
        self._sidecar.release(self._handle)

    def cuts(self, count: int) -> list[Any]:
        """Returns the bounds of about `count` partitions."""
        if self._options.path:
            return _divide(0, self.info["segments"], count)
        if self.info["stream"]:
            return _divide(self.info["first"], self.info["next"], count)
        return list(self._sidecar.call("split", {"count": count}, handle=self._handle).result)

    def pieces(self, start: int | str, end: int | str) -> Iterator[pa.Table]:
        while start != end:
            reply = self._sidecar.call("read", {"from": start, "end": end}, handle=self._handle)
            start, rows = reply.result["next"], read_table(reply.body)
            if self._options.path or self.info["stream"]:
                yield rows
            elif self._options.flag("changes"):
                yield rows.append_column("weir_height", pa.repeat(self.info["height"], len(rows)))
            else:
                yield from _repeat(rows.remove_column(rows.num_columns - 1), rows.columns[-1])


def _change_column(name: str, columns: list[str]) -> str:
    """Returns a name that the relation does not use, as in the files of weir export."""
    while name in map(str.lower, columns):
        name = "weir_change_" + name.removeprefix("weir_")
    return name


def _query_start() -> float:
    """Returns the driver's time at the start of the task's query, or 0 if it is unknown."""
    task = TaskContext.get()
    text = task.getLocalProperty("spark.sql.execution.query.id") if task else None
    query = uuid.UUID(text) if text else None
    return (query.int >> 80) / 1000 if query and query.version == 7 else 0


def _divide(start: int, end: int, count: int) -> list[int]:
    count = max(1, min(count, end - start))
    return [start + (end - start) * i // count for i in range(count + 1)]


def _repeat(rows: pa.Table, weights: pa.ChunkedArray) -> Iterator[pa.Table]:
    """Repeats each row of a view as often as it occurs."""
    if pc.max(weights).as_py() in (1, None):
        yield rows
        return
    indexes = (i for i, weight in enumerate(weights.to_pylist()) for _ in range(weight))
    while chunk := list(itertools.islice(indexes, _BATCH_ROWS)):
        yield rows.take(chunk)


class _Reader:
    def __init__(self, options: _Options, schema: StructType) -> None:
        self._options, self._schema = options, schema

    def read(self, partition: Any) -> Iterator[pa.RecordBatch]:
        """Runs on an executor, and yields rows only after they are verified."""
        reused = 0 < partition.planned < _query_start()
        if partition.start == partition.end and not reused:
            return
        schema = to_arrow_schema(self._schema, timezone="UTC")
        with self._options.sidecar() as sidecar:
            scan = _Scan(sidecar, self._options, partition.height, partition.since)
            if scan.identity != partition.identity or scan.schema != self._schema:
                raise _replaced(scan.info["name"])
            if reused:
                self._refuse_if_stale(sidecar, scan)
            for rows in scan.pieces(partition.start, partition.end):
                yield from rows.rename_columns(schema.names).cast(schema).to_batches(_BATCH_ROWS)

    def _refuse_if_stale(self, sidecar: Sidecar, scan: _Scan) -> None:
        """Spark plans the partitions of a frame only once. Its tasks cannot agree on a newer
        height by themselves, so later queries of that frame would read the same one."""
        newest = _Scan(sidecar, self._options, 0).info
        if newest["root"] != scan.info["root"]:
            height = scan.info["height"]
            raise errors.OperationalError(
                "57P03",
                f"{newest['name']} has changed since this frame read block {height}",
                "For the newest rows, load it again or use CREATE TABLE ... USING weir. To keep "
                f"reading that block, set the option height to {height}.",
            )


class _BatchReader(_Reader, DataSourceReader):
    def partitions(self) -> list[_Partition]:
        options = self._options
        with options.sidecar() as sidecar:
            scan = _Scan(sidecar, options, options.number("height"))
            cuts = scan.cuts(options.count(scan.info["rows"]))
        height = scan.info["height"]
        partitions = [_Partition(*span, scan.identity, height) for span in itertools.pairwise(cuts)]
        if not options.number("height"):
            partitions[0].planned = time.time()
        return partitions


class _StreamReader(_Reader, DataSourceStreamReader, SupportsTriggerAvailableNow):
    """An offset is a height. For a stream it also has the offset of the next row, so that a
    micro-batch can be repeated after the nodes have pruned that height."""

    _connection: Connection | None = None  # only on the driver
    _last: _Offset | None = None  # where the trigger availableNow stops

    def _scan(self, height: int) -> contextlib.closing[_Scan]:
        self._connection = self._connection or self._options.connect()
        return contextlib.closing(_Scan(self._connection._sidecar(), self._options, height))

    def _describe(self, height: int) -> tuple[_Offset, int]:
        """Returns the offset at a height, and the first row that a stream still has."""
        with self._scan(height) as scan:
            info = scan.info
        if not info["stream"] and not self._options.flag("changes"):
            raise _invalid(
                f"rows of {info['name']} can be deleted, so only its changes can be streamed",
                "Set the option changes to true, which adds weir_diff and weir_height.",
            )
        return {name: info[name] for name in ("height", "next", "identity")}, info["first"]

    def initialOffset(self) -> _Offset:
        height = self._options.number("startingHeight")
        offset, first = self._describe(height)
        return offset if height else offset | {"height": 0, "next": first}

    def prepareForTriggerAvailableNow(self) -> None:
        self._last, _ = self._describe(0)

    def latestOffset(self, start: _Offset, limit: ReadLimit) -> _Offset:
        end = self._last or self._describe(0)[0]
        if end["identity"] != start["identity"]:
            raise _replaced(self._options.relation)
        # The height of an idle table has to advance, to stay within the history of the nodes.
        progress = "height" if self._options.flag("changes") else "next"
        return end if end[progress] > start[progress] else start

    def partitions(self, start: _Offset, end: _Offset) -> list[_Partition]:
        height = since = 0
        if self._options.flag("changes") and start["height"] != end["height"]:
            height, since = end["height"], start["height"]
            with self._scan(height) as scan:
                cuts = scan.cuts(self._options.count(0 if since else scan.info["rows"]))
        else:
            count = self._options.count(end["next"] - start["next"])
            cuts = _divide(start["next"], end["next"], count)
        spans = itertools.pairwise(cuts)
        return [_Partition(*span, end["identity"], height, since) for span in spans]

    def stop(self) -> None:
        if self._connection:
            self._connection.close()


def _sorted(rows: pa.Table) -> pa.Table:
    """Orders rows by their values, since a shuffle delivers them differently to each attempt."""
    keys = {
        str(i): list(map(repr, column.to_pylist())) if pa.types.is_nested(column.type) else column
        for i, column in enumerate(rows.columns)
    }
    return rows.take(pc.sort_indices(pa.table(keys), [(name, "ascending") for name in keys]))


def _latest_last(writer: Writer, rows: pa.Table) -> pa.Table:
    """Moves the row with the greatest event time to the end."""
    chunks = writer._inspect("check", rows)
    _, at = max((found["latest"][0], first + found["latest"][1]) for first, found in chunks)
    return pa.concat_tables([rows.slice(0, at), rows.slice(at + 1), rows.slice(at, 1)])


@dataclasses.dataclass
class _Partial(WriterCommitMessage):
    """The rows of a task that it leaves to the driver, and the arguments of its writer."""

    args: dict[str, Any]
    rows: pa.Table


@dataclasses.dataclass
class _LastRow(_Partial):
    """The latest row of a partition whose other rows are committed."""

    position: int  # of the source before that row
    time: int  # in the column of the first watermark
    hold: int  # the lowest of its event times


@contextlib.contextmanager
def _open(connection: Connection, args: Mapping[str, Any]) -> Iterator[Writer]:
    writer = Writer(connection._sidecar(), args, connection)
    try:
        yield writer
    except errors.Error as error:
        if error.committed is not None:
            error.committed -= args["base"]
        error.message = f"{args['name']}: {error.message}"
        raise
    finally:
        writer.abort()


def _send(writer: Writer, rows: pa.Table, hold: int = 0) -> None:
    [chunks] = parts(rows, writer._types)
    writer._write_part(chunks, hold)
    writer.flush()


def _send_all_but_last(connection: Connection, args: dict[str, Any], rows: pa.Table) -> _LastRow:
    """Commits rows without moving the watermark. Only an append can end that hold and leave the
    producer open, so one row is kept for the driver."""
    last, position = rows.take([len(rows) - 1]), args["base"] + len(rows) - 1
    with _open(connection, args) as writer:
        finished = writer.position > position  # by an earlier run, whose rows are only compared
        _send(writer, rows if finished else rows.slice(0, len(rows) - 1), _HOLD_ALL)
        [(_, found)] = writer._inspect("check", last)
    return _LastRow(args, last, position, found["latest"][0], found["hold"])


def _send_last(connection: Connection, last: _LastRow, hold: int) -> None:
    with _open(connection, last.args | {"replay": False}) as writer:
        if writer.position < last.position:
            raise errors.UnavailableError(
                "57P03", "the node lacks rows that a task has committed", "Run the job again."
            )
        if writer.position == last.position:
            _send(writer, last.rows, hold)


def _for_each[T](items: Sequence[T], step: Callable[[T], object]) -> None:
    with concurrent.futures.ThreadPoolExecutor(_DRIVER_THREADS) as pool:
        list(pool.map(step, items))


class _Sink:
    """Writes each partition as one producer, whose position is committed with its rows. A repeated
    task skips the rows below that position, after checking their fingerprint.

    A task knows nothing of the others, and a Python data source cannot ask for a partitioning. So
    what depends on all partitions is left to the driver: moving a watermark, and replacing rows.
    """

    def __init__(self, options: _Options, overwrite: bool) -> None:
        options.refuse("a write", "path", "height", "startingHeight", "changes", "partitions")
        if overwrite:
            raise _invalid(
                "a write cannot remove rows",
                "Use the mode append or update, and the option replace to overwrite rows by key.",
            )
        self._options, self._final = options, options.flag("final")
        self._key = options.require("key", "a key file that the driver and every executor have")
        chosen = (options.values.get(name, "fail") for name in ("on_invalid", "on_late"))
        self._policy = Policy(options.flag("replace"), *chosen)

    def _identify(self, task: TaskContext) -> tuple[str, int]:
        """Returns the source of a task's rows, and the number of their micro-batch."""
        raise NotImplementedError

    def write(self, iterator: Iterator[pa.RecordBatch]) -> WriterCommitMessage:
        task = TaskContext.get()
        assert task is not None
        if not (batches := [batch for batch in iterator if len(batch)]):
            return WriterCommitMessage()
        rows = pa.Table.from_batches(batches)
        return self._write(rows, task.partitionId(), *self._identify(task))

    def _write(
        self, rows: pa.Table, partition: int, source: str, batch: int
    ) -> WriterCommitMessage:
        if len(rows) > MAX_TASK_ROWS:
            raise _invalid(
                f"a task can write {MAX_TASK_ROWS} rows",
                "Use more partitions. That writes again any rows that other tasks have committed.",
            )
        args: dict[str, Any] = {
            "relation": self._options.relation,
            "name": f"{self._options.values.get('name', 'spark')}-{partition}",
            "source": f"spark:{source}:{partition}",
            "base": batch * (MAX_TASK_ROWS + 1),
            "replay": True,
            **self._policy.args(),
        }
        rows = _sorted(rows)
        with self._options.connect(self._key) as connection:
            with _open(connection, args) as writer:
                if self._policy.replace and writer._key:
                    return _Partial(args, rows)
                if not writer._watermarked:
                    connection._write(writer, rows, self._final)
                    return WriterCommitMessage()
                reordered = _latest_last(writer, rows)
            try:
                return _send_all_but_last(connection, args, reordered)
            except errors.ConflictError:  # release 0.3.0 wrote them without moving a row
                return _send_all_but_last(connection, args, rows)

    def commit(self, messages: list[WriterCommitMessage | None], batchId: int = 0) -> None:
        """Runs on the driver once all tasks have succeeded."""
        if not (left := [message for message in messages if isinstance(message, _Partial)]):
            return
        with self._options.connect(self._key) as connection:
            if last_rows := [message for message in left if isinstance(message, _LastRow)]:
                self._release(connection, last_rows)
            else:
                self._replace(connection, left)

    def _release(self, connection: Connection, last_rows: list[_LastRow]) -> None:
        """Lets the watermark move. The latest row goes last, since it alone has no hold."""
        *earlier, latest = sorted(last_rows, key=lambda last: last.time)
        hold = lowest_hold(*(last.hold for last in last_rows))
        _for_each(earlier, lambda last: _send_last(connection, last, hold))
        _send_last(connection, latest, 0)

        def close(last: _LastRow) -> None:
            connection.write(self._options.relation, [], name=last.args["name"], final=True)

        if self._final:  # the watermark stays where the last open producer had it
            _for_each(earlier, close)
            close(latest)

    def _replace(self, connection: Connection, partitions: list[_Partial]) -> None:
        """Writes nothing if different rows have one key, since any of them could remain."""
        with connection.writer(self._options.relation) as checker:
            for partition in partitions:
                checker._inspect("distinct", partition.rows)

        def send(partition: _Partial) -> None:
            with _open(connection, partition.args) as writer:
                _send(writer, partition.rows)

        _for_each(partitions, send)


class _BatchSink(_Sink, DataSourceArrowWriter):
    def __init__(self, options: _Options, overwrite: bool) -> None:
        super().__init__(options, overwrite)
        self._source = options.require(
            "source", "a name for these rows, with which a job that has failed partway resumes"
        )

    def _identify(self, task: TaskContext) -> tuple[str, int]:
        return self._source, 0


class _StreamSink(_Sink, DataSourceStreamArrowWriter):
    def _identify(self, task: TaskContext) -> tuple[str, int]:
        query = task.getLocalProperty("sql.streaming.queryId")  # which the checkpoint preserves
        batch = task.getLocalProperty("streaming.sql.batchId")
        if query is None or batch is None:
            raise errors.NotSupportedError("0A000", "only micro-batches are written exactly once")
        return query, int(batch)


class WeirDataSource(DataSource):
    """The format "weir". docs/guides/spark.md lists its options."""

    @classmethod
    def name(cls) -> str:
        return "weir"

    def schema(self) -> StructType:
        # CREATE TABLE passes its options with a prefix, among the properties of the table.
        stored = {
            name.removeprefix("option."): value
            for name, value in self.options.items()
            if name.startswith("option.")
        }
        options = _Options(stored or self.options)
        if "token" in stored and not os.path.isfile(os.path.expanduser(stored["token"])):
            raise _invalid("the token of a table must be the path of a file, to keep it secret")
        with options.sidecar() as sidecar:
            scan = _Scan(sidecar, options, options.number("height"))
        warn(scan.info["notices"] or [])
        if stored:  # Spark gives the readers of a table its schema, but not its options
            scan.schema[0].metadata = {_TABLE_OPTIONS: stored}
        return scan.schema

    def _read_options(self, schema: StructType) -> _Options:
        stored = schema[0].metadata.pop(_TABLE_OPTIONS, {}) if schema else {}
        return _Options({**stored, **self.options})

    def reader(self, schema: StructType) -> DataSourceReader:
        options = self._read_options(schema)
        options.refuse("a batch read", "startingHeight")
        return _BatchReader(options, schema)

    def streamReader(self, schema: StructType) -> DataSourceStreamReader:
        options = self._read_options(schema)
        options.refuse("a streaming read", "path", "height")
        return _StreamReader(options, schema)

    def writer(self, schema: StructType, overwrite: bool) -> DataSourceArrowWriter:
        return _BatchSink(_Options(self.options), overwrite)

    def streamWriter(self, schema: StructType, overwrite: bool) -> DataSourceStreamArrowWriter:
        options = _Options(self.options)
        options.refuse("a streaming write", "source")
        return _StreamSink(options, overwrite)
