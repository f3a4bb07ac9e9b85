"""A worker's progress, and the results of its last batch, in a table of the network.

The results of a batch can span several transactions, and the function may not return them again.
So they are first stored here, as in a transactional outbox, and copied to the target afterwards.
Both steps are ordinary writes of a named source. Such a write commits only at the position at which
its writer was opened, so of two workers that continue from one checkpoint, only one succeeds.
"""

import contextlib
import dataclasses
import hashlib
import json
import secrets
import time
from typing import Self

import pyarrow as pa

from weir import _frames, errors
from weir._connection import Connection
from weir._writer import Policy, Writer

MAX_RESULT_BYTES = 32 << 20
"""The limit on the results of a batch as Arrow data. A verified query must be able to read them."""
_PART_BYTES = 32 << 10
_ATTEMPTS = 8
COLUMNS = "part int PRIMARY KEY, position bigint NOT NULL, data bytea NOT NULL"


class Superseded(Exception):
    """Another run of the worker has written since the checkpoint was read."""


@dataclasses.dataclass(frozen=True)
class Cursor:
    """A place in a feed."""

    height: int
    rows: int | None = None
    """How many rows of the block at that height are processed, or None if all are."""
    snapshot: bool = False
    """Whether that block is the snapshot."""
    order: str = ""
    """The settings that determine the order of the rows in a block that is processed in part."""


@dataclasses.dataclass(frozen=True)
class _Header:
    """Part 0 of the table. It is written after the other parts, and commits them."""

    source: str
    target: str
    cursor: Cursor
    start: int
    """The position of the target's writer before the results."""
    end: int
    sizes: list[int]
    """The bytes of each Arrow stream in the other parts."""
    digest: str
    nonce: str
    """Keeps the writer from taking the equal rows of two workers for a retry."""


class Checkpoint:
    """Commits results together with the cursor after their input."""

    cursor: Cursor | None
    """None before the first commit."""
    height: int
    """The height at which the checkpoint was read."""

    def __init__(
        self, connection: Connection, name: str, source: str, target: str, policy: Policy
    ) -> None:
        self._connection, self._name, self._table = connection, name, f"{name}_checkpoint"
        self._source, self._target, self._policy = source, target, policy
        self._writers = contextlib.ExitStack()

    def __enter__(self) -> Self:
        """Reads the checkpoint, and writes those of its results that the target lacks."""
        # The table and the two positions are read at different heights. They disagree briefly while
        # another run writes, or a node lags, and permanently if someone else has changed them.
        seen, attempt = None, 0
        while attempt < _ATTEMPTS:
            with contextlib.ExitStack() as self._writers:
                if self._recover():
                    self._writers = self._writers.pop_all()
                    return self
            positions = self._log.position, self._output.position
            seen, attempt = positions, attempt + 1 if positions == seen else 0
            time.sleep(0.005 * 2**attempt)
        raise errors.OperationalError(
            "55000",
            f"{self._table} does not match what worker {self._name} has written to {self._target}",
            "One of them was truncated, replaced or edited, or the worker had another role. "
            "Under a new name, the worker starts again and writes its results a second time.",
        )

    def __exit__(self, *_: object) -> None:
        self._writers.close()

    def commit(self, cursor: Cursor, results: _frames.Frame | None) -> None:
        parts = () if results is None else _frames.parts(results, self._output._types)
        chunks = [chunk for part in parts for chunk in part if chunk.num_rows]
        self._output._check(chunks)  # stored results that do not fit could never be delivered
        streams = [_frames.serialize(chunk) for chunk in chunks]
        data = b"".join(streams)
        if len(data) > MAX_RESULT_BYTES:
            raise errors.DataError(
                "54000",
                f"the results of a batch exceed the limit of {MAX_RESULT_BYTES >> 20} MiB",
                "Lower batch_rows.",
            )
        start = self._output.position
        end = start + sum(chunk.num_rows for chunk in chunks)
        sizes, nonce = [stream.size for stream in streams], secrets.token_hex(8)
        header = _Header(self._source, self._target, cursor, start, end, sizes, _hash(data), nonce)
        pieces = [data[i : i + _PART_BYTES] for i in range(0, len(data), _PART_BYTES)]
        rows = [*enumerate(pieces, 1), (0, json.dumps(dataclasses.asdict(header)).encode())]
        events = [
            {"part": part, "position": position, "data": piece}
            for position, (part, piece) in enumerate(rows, self._log.position + 1)
        ]
        _write(self._log, [pa.Table.from_pylist(events)])
        self.cursor = cursor
        _write(self._output, chunks)

    def _open(self, relation: str, policy: Policy) -> Writer:
        source = f"worker:{self._name}"
        writer = self._connection._writer(relation, self._name, source, policy, False)
        self._writers.callback(writer.abort)
        return writer

    def _recover(self) -> bool:
        self._output = self._open(self._target, self._policy)
        try:
            self._log = self._open(self._table, Policy(replace=True))
        except errors.ProgrammingError as error:
            if error.sqlstate != "42P01":
                raise
            self._connection.execute(f"CREATE TABLE IF NOT EXISTS {self._table} ({COLUMNS})")
            self._log = self._open(self._table, Policy(replace=True))
        stored = self._connection.query(f"SELECT part, position, data FROM {self._table}")
        self.cursor, self.height = None, stored.height
        if max((position for _, position, _ in stored), default=0) != self._log.position:
            return False
        parts = {part: data for part, _, data in stored}
        if 0 not in parts:
            return self._output.position == 0
        fields = json.loads(parts.pop(0))
        header = _Header(**fields | {"cursor": Cursor(**fields["cursor"])})
        if (header.source, header.target) != (self._source, self._target):
            raise errors.ProgrammingError(
                "42710",
                f"worker {self._name} reads {header.source} and writes {header.target}",
                "Give this worker another name.",
            )
        self.cursor = header.cursor
        if header.start <= self._output.position < header.end:
            return self._deliver(header, b"".join(parts[part] for part in sorted(parts)))
        return self._output.position == header.end

    def _deliver(self, header: _Header, data: bytes) -> bool:
        if _hash(data[: sum(header.sizes)]) != header.digest:
            return False
        reader, chunks = pa.BufferReader(data), []
        skip = self._output.position - header.start
        for size in header.sizes:
            chunk = pa.ipc.open_stream(reader.read_buffer(size)).read_all()
            if skip < chunk.num_rows:
                chunks.append(chunk.slice(skip))
            skip = max(skip - chunk.num_rows, 0)
        _write(self._output, chunks)
        return True


def _hash(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def _write(writer: Writer, chunks: list[pa.Table]) -> None:
    if not chunks:
        return
    try:
        writer._write_part(chunks)
        writer.flush()
    except errors.ConflictError as error:
        raise Superseded from error
