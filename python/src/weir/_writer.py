"""Signed writes. The sidecar queues, signs, sends and retries; see light/sidecar/sender.go."""

import atexit
import contextlib
import dataclasses
import re
import threading
from collections.abc import Iterator, Mapping
from types import TracebackType
from typing import Any, Literal, Self

import pyarrow as pa

from weir import _frames, errors
from weir._result import warn
from weir._sidecar import Sidecar

type OnInvalid = Literal["fail", "divert"]
type OnLate = Literal["fail", "keep"]


@dataclasses.dataclass(frozen=True)
class Policy:
    """What a write does with rows that conflict, are invalid or are late."""

    replace: bool = False
    on_invalid: str = "fail"
    on_late: str = "fail"

    def __post_init__(self) -> None:
        if self.on_invalid not in ("fail", "divert"):
            raise errors.DataError("22023", 'on_invalid must be "fail" or "divert"')
        if self.on_late not in ("fail", "keep"):
            raise errors.DataError("22023", 'on_late must be "fail" or "keep"')

    def args(self) -> dict[str, bool]:
        return {
            "replace": self.replace,
            "divert": self.on_invalid == "divert",
            "keep_late": self.on_late == "keep",
        }


@dataclasses.dataclass(frozen=True)
class WriteResult:
    """What a write or a flush has committed."""

    rows: int
    """The number of new rows."""
    skipped: int
    """The number of rows that an earlier run had committed from the same source."""
    height: int
    """The last block with rows of this writer, or 0 if it has sent none."""
    late: int
    """How many of the rows were too late for windows that had closed, with on_late="keep"."""
    rejected: int
    """How many of the rows the stream has moved to <stream>_rejected, with on_invalid="divert"."""


class Writer:
    """Writes rows to one relation in the background, in order, and each exactly once.

    Rows are durable once `flush` or `close` has returned. Create it with `Connection.writer`.
    """

    position: int
    """The number of rows of the source that are committed, as of the opening or the last flush."""

    def __init__(self, sidecar: Sidecar, args: Mapping[str, Any], owner: object) -> None:
        self._sidecar, self._handle = sidecar, sidecar.new_handle()
        self._owner = owner  # the connection, which stops the sidecar when it is collected
        opened = sidecar.call("writer", args, handle=self._handle).result
        self.position = opened["position"]
        self._skipped = self.position if args["replay"] else 0
        self._relation, self._atomic = args["relation"], args.get("atomic", False)
        self._types = {column["name"]: column["type"] for column in opened["columns"]}
        self._key = [opened["columns"][i]["name"] for i in opened.get("key") or ()]
        self._watermarked = any(column.get("watermark") for column in opened["columns"])
        self._lock = threading.RLock()
        self._closed = False
        _open.add(self)

    def append(self, event: _frames.Event) -> None:
        """Queues one row, given as a dict. Waits if the network cannot keep up."""
        self.write([event])

    def write(self, frame: _frames.Frame) -> None:
        """Queues the rows of a frame. Waits if the network cannot keep up.

        If a value does not fit its column, no row is queued, and the writer remains usable. A
        reader or a generator is checked and queued piece by piece instead.
        """
        for chunks in _frames.parts(frame, self._types):
            self._write_part(chunks)

    def flush(self) -> WriteResult:
        """Waits until all queued rows are committed. Returns the totals since the last flush."""
        return self._flush(final=False)

    def close(self, *, final: bool = False) -> WriteResult | None:
        """Flushes and closes the writer. Returns None if it was closed already.

        With `final`, the stream's watermark no longer waits for this writer's name.
        """
        if self._closed:
            return None
        try:
            return self._flush(final)
        finally:
            self.abort()

    def abort(self) -> None:
        """Closes the writer without waiting. Of the rows since the last flush, any number from the
        first may be committed."""
        self._closed = True
        _open.discard(self)
        self._sidecar.release(self._handle)

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, _: TracebackType | None
    ) -> None:
        if kind is None or issubclass(kind, Exception | SystemExit):
            self.close()
        else:
            self.abort()

    @contextlib.contextmanager
    def _using(self) -> Iterator[None]:
        """Closes the writer if it is no longer known which rows it has taken."""
        with self._lock:
            if self._closed:
                raise errors.InterfaceError("08003", "the writer is closed")
            try:
                yield
            except errors.Error as error:
                if error.committed is not None or not self._sidecar.alive:
                    self.abort()
                raise
            except BaseException:
                self.abort()
                raise

    def _call(self, op: str, args: Mapping[str, Any], body: Any = b"") -> Any:
        return self._sidecar.call(op, args, body, self._handle).result

    def _write_part(self, chunks: list[pa.Table], hold: int = 0) -> None:
        """Queues rows. Unless `hold` is 0, they do not move the watermark beyond that time."""
        with self._using():
            holds = self._check(chunks) if len(chunks) > 1 else [0] * len(chunks)
            for chunk, own in zip(chunks, holds, strict=True):
                self._call("write", {"hold": lowest_hold(own, hold)}, _frames.serialize(chunk))

    def _check(self, chunks: list[pa.Table]) -> list[int]:
        """Converts all chunks, and returns for each the lowest event time in the later ones."""
        lowest, before = [], 0
        try:
            for chunk in chunks:
                checked = self._call("check", {"before": before}, _frames.serialize(chunk))
                lowest.append(checked["hold"])
                before += chunk.num_rows
        except errors.Error as error:  # the sidecar counts rows from the start of the chunk
            error.message = re.sub(
                r'", row (\d+): ',
                lambda m: f'", row {before + int(m[1])}: ',
                error.message,
                count=1,
            )
            raise
        holds = [0]
        for time in reversed(lowest[1:]):
            holds.append(lowest_hold(time, holds[-1]))
        return holds[::-1]

    def _inspect(self, op: str, rows: pa.Table) -> list[tuple[int, Any]]:
        """Converts rows without writing them, and refuses values that do not fit exactly. Any
        column may be omitted. Returns the first row of each chunk, and the sidecar's result."""
        [chunks], first, results = _frames.parts(rows, self._types), 0, []
        for chunk in chunks:
            results.append((first, self._call(op, {"partial": True}, _frames.serialize(chunk))))
            first += chunk.num_rows
        return results

    def _flush(self, final: bool) -> WriteResult:
        with self._using():
            done = self._call("flush", {"final": final})
            self.position = done["position"]
            skipped, self._skipped = self._skipped, 0
            if done["unaccepted"]:
                raise self._late(done["unaccepted"])
        warn(done["notices"] or [])
        return WriteResult(done["rows"], skipped, done["height"], done["late"], done["rejected"])

    def _late(self, rows: int) -> errors.Error:
        error = errors.DataError(
            "22000",
            f"{rows} of the rows came after the watermark of {self._relation}: they are stored, "
            "but any windows that had closed lack them",
            "The relation <stream>_late lists them. Increase the watermark's delay for later rows. "
            'To accept these, write with the same source and on_late="keep". Without that source, '
            "repeating the write duplicates its rows.",
        )
        error.committed = self.position
        return error


def lowest_hold(*holds: int) -> int:
    """Returns the lowest of some event times, among which 0 means none."""
    return min(filter(None, holds), default=0)


_open: set[Writer] = set()


def close_writers(owner: object = None) -> None:
    """Flushes the open writers of a connection, or of all connections."""
    with contextlib.ExitStack() as stack:
        for writer in list(_open):
            if owner in (None, writer._owner):
                inherited = writer._sidecar.inherited
                stack.callback(writer.abort if inherited else writer.close)


atexit.register(close_writers)
