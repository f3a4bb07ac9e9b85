"""Runs a Python function over a feed. `_checkpoint` makes its results exactly-once."""

import re
import threading
from collections.abc import Callable, Iterator
from typing import Any, Literal

import pyarrow as pa

from weir import _values, errors
from weir._checkpoint import Checkpoint, Cursor, Superseded
from weir._connection import Connection
from weir._frames import Frame
from weir._result import Changes, Result, warn
from weir._subscription import Subscription
from weir._writer import OnInvalid, OnLate, Policy

IDLE_BLOCKS = 1000
"""An idle worker advances its checkpoint this often, to stay within the heights that nodes keep."""
_POLL_SECONDS = 0.1
_LINGER_SECONDS = 0.005  # how long a batch waits for another block


class Worker:
    """Calls a function on batches of a relation's rows, and writes its results exactly once.

    name: identifies the worker across restarts, and is the writer name of its rows. Its progress
        is kept in the table <name>_checkpoint, which is created if it is missing.
    source: the stream, table or materialized view to follow.
    target: the stream or table that receives the results.
    function: takes a frame, and returns anything that `Connection.write` takes, or None. After a
        failure it may be called again with rows whose results were not committed.
    format: the kind of frame that the function takes.
    batch_rows: the most rows in one call.
    retractions: what to do with deleted rows, including the old versions of updated ones: raise
        an error, ignore them, or include them. "include" adds the column weir_diff.
    replace: whether a result overwrites the row of a table that has the same primary key.
    on_invalid, on_late: as in `Connection.write`.
    snapshot: whether the first run begins with the rows that the source already has.
    """

    def __init__(
        self,
        connection: Connection,
        name: str,
        *,
        source: str,
        target: str,
        function: Callable[[Any], Frame | None],
        format: Literal["arrow", "pandas", "polars"] = "arrow",
        batch_rows: int = 8192,
        retractions: Literal["error", "ignore", "include"] = "error",
        replace: bool = False,
        on_invalid: OnInvalid = "fail",
        on_late: OnLate = "fail",
        snapshot: bool = True,
    ) -> None:
        if not re.fullmatch(r"[a-z_][a-z0-9_]{0,51}", name):
            raise errors.DataError(
                "22023", "the name of a worker must be a lower-case identifier of up to 52 bytes"
            )
        if format not in ("arrow", "pandas", "polars"):
            raise errors.DataError("22023", 'format must be "arrow", "pandas" or "polars"')
        if retractions not in ("error", "ignore", "include"):
            raise errors.DataError("22023", 'retractions must be "error", "ignore" or "include"')
        if batch_rows < 1:
            raise errors.DataError("22023", "batch_rows must be at least 1")
        self._connection, self._name, self._source, self._target = connection, name, source, target
        self._function, self._format, self._batch_rows = function, format, batch_rows
        self._retractions, self._snapshot = retractions, snapshot
        self._policy = Policy(replace, on_invalid, on_late)
        self._order = f"retractions={retractions}, {'with' if connection.verified else 'no'} trust"
        self._stopping = threading.Event()

    def run(self, until: int | None = None) -> None:
        """Processes changes until `stop` is called, or up to and including the height `until`.

        An exception of the function ends the run, and nothing of its batch is written. After any
        error, another run continues with the first batch that is not committed.
        """
        if until is not None and until < 1:
            raise errors.DataError("22023", "until must be a height of at least 1")
        while not self._stopping.is_set():
            try:
                with Checkpoint(
                    self._connection, self._name, self._source, self._target, self._policy
                ) as checkpoint:
                    self._follow(checkpoint, until)
                break
            except Superseded:
                warn([f"another run of worker {self._name} has written; continuing after it"])
        self._stopping.clear()

    def stop(self) -> None:
        """Makes `run` return after the current batch. Any thread may call it."""
        self._stopping.set()

    def _follow(self, checkpoint: Checkpoint, until: int | None) -> None:
        cursor = checkpoint.cursor
        if cursor is None:
            height = min(checkpoint.height, until or checkpoint.height)
            cursor = Cursor(height, 0, True) if self._snapshot else Cursor(height)
            if not self._snapshot:
                checkpoint.commit(cursor, None)  # or a restart would skip the rows since now
        if cursor.rows and cursor.order != self._order:
            raise errors.ProgrammingError(
                "55000",
                f"worker {self._name} stopped within block {cursor.height}, and must finish it "
                f"with the same settings: {cursor.order}",
            )
        after = cursor.height if cursor.rows is None or cursor.snapshot else cursor.height - 1
        if until is not None and cursor.snapshot:
            until = max(until, after)  # a later snapshot holds the changes up to `until`, too
        elif until is not None and until <= after:
            return
        args = _values.statement(self._source, ()) | {
            "after": after,
            "until": until,
            "snapshot": cursor.snapshot,
            "verify": self._connection.verified,
        }
        with Subscription(self._connection._sidecar(), args, self._connection) as feed:
            for rows, end in self._batches(feed, cursor):
                checkpoint.commit(end, None if rows is None else self._call(rows, end))
                if self._stopping.is_set():
                    return

    def _call(self, rows: pa.Table, cursor: Cursor) -> Frame | None:
        batch = Result(rows, cursor.height, self._connection.verified, [])
        return self._function(getattr(batch, f"to_{self._format}")())

    def _batches(self, feed: Subscription, start: Cursor) -> Iterator[tuple[Any, Cursor]]:
        """Yields tables, or None for mere progress, each with the cursor after it."""
        pending: list[pa.Table] = []
        cursor = saved = start
        while not self._stopping.is_set():
            block = feed.poll(_LINGER_SECONDS if pending else _POLL_SECONDS)
            if block is None:
                if feed.height is not None and feed.height > cursor.height:
                    cursor = Cursor(feed.height)
                due = cursor.height - saved.height >= IDLE_BLOCKS or feed.closed
                if pending or (cursor != saved and (due or saved.rows is not None)):
                    yield pa.concat_tables(pending) if pending else None, cursor
                    pending, saved = [], cursor
                if feed.closed:
                    return
                continue
            rows = self._rows(block)
            if pending and rows.schema != pending[0].schema:  # a numeric's scale depends on values
                yield pa.concat_tables(pending), cursor
                pending, saved = [], cursor
            done = (start.rows or 0) if block.height == start.height else 0
            cursor = Cursor(block.height)
            while done < rows.num_rows:
                space = self._batch_rows - sum(table.num_rows for table in pending)
                pending.append(rows.slice(done, space))
                done += pending[-1].num_rows
                if pending[-1].num_rows == space:
                    partial = Cursor(block.height, done, block.snapshot, self._order)
                    saved = partial if done < rows.num_rows else cursor
                    yield pa.concat_tables(pending), saved
                    pending = []

    def _rows(self, block: Changes) -> pa.Table:
        """Returns the rows of a block for the function, with deletions first."""
        table = block.to_arrow()
        diffs = table.column(0).to_pylist()
        if any(diff != 1 for diff in diffs):
            if self._retractions == "error" and min(diffs) < 0:
                raise errors.DataError(
                    "22000",
                    f"block {block.height} deletes or updates rows of {self._source}",
                    'Pass retractions="ignore" or retractions="include".',
                )
            deleted = [i for i, diff in enumerate(diffs) for _ in range(-diff)]
            inserted = [i for i, diff in enumerate(diffs) for _ in range(diff)]
            if self._retractions != "include":
                deleted = []
            signs = pa.array([-1] * len(deleted) + [1] * len(inserted), pa.int64())
            table = table.take(pa.array(deleted + inserted, pa.int64()))
            table = table.set_column(0, table.field(0), signs)
        return table if self._retractions == "include" else table.remove_column(0)
