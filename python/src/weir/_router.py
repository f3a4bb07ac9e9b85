"""Writes to the parts of a split application, each row to the part that owns its key."""

import contextlib
import functools
import threading
from collections.abc import Iterator, Mapping, Sequence
from types import TracebackType
from typing import Any, Self

import pyarrow as pa

from weir import _frames, errors
from weir._connection import DEFAULT_NAME, Connection, _random_source
from weir._routing import Routing
from weir._writer import OnInvalid, OnLate, Policy, Writer, WriteResult

_COLUMNS = """SELECT attname, attgenerated <> '', attnum = ANY (conkey), attrelid::bigint
FROM pg_attribute LEFT JOIN pg_constraint ON conrelid = attrelid AND contype = 'p'
WHERE attrelid = $1::text::regclass AND attname = $2"""

_OTHER_ROUTING = """SELECT source FROM weir_positions
WHERE role = $1 AND writer IN ($2, $3) AND relation = $4 AND source NOT LIKE $5 LIMIT 1"""


class Router:
    """Routes rows to `parts` by the value of `column`, as the Go client and `weir edge` do.

    `values` lists the keys of each part. Alternatively, `bounds` has the lowest key of each part
    after the first. `default` is the part for None and for unlisted keys. Without `values` and
    `bounds`, rows are routed by hash.
    """

    def __init__(
        self,
        parts: Mapping[str, Connection],
        column: str,
        *,
        values: Mapping[str, Sequence[Any]] | None = None,
        bounds: Sequence[Any] = (),
        default: str | None = None,
    ) -> None:
        values = values or {}
        urls = [node for con in parts.values() for node in {n.url for n in con._nodes}]
        unknown = {*values, *([default] if default else [])} - set(parts)
        lists = [bounds, *values.values()]
        for wrong, message in (
            (not parts or "" in parts, "a routing needs at least one part, and a name for each"),
            (len(set(urls)) < len(urls), "two parts are the same network: check their URLs"),
            (unknown, f"there are no parts named {sorted(unknown)}"),
            (any(isinstance(k, str | bytes) for k in lists), "values and bounds must be lists"),
            (values and bounds, "a routing has either values or bounds, not both"),
            (bounds and len(bounds) != len(parts) - 1, "each part after the first needs a bound"),
            (default and not (values or bounds), "routing by hash has no default part"),
        ):
            if wrong:
                raise errors.DataError("22023", message)
        self._parts, self._column = dict(parts), column
        self._routing = functools.partial(
            Routing, column, parts=list(parts), values=values, bounds=bounds, default=default
        )

    def write(
        self,
        relation: str,
        frame: _frames.Frame,
        *,
        source: str,
        name: str = DEFAULT_NAME,
        replace: bool = False,
        on_invalid: OnInvalid = "fail",
        on_late: OnLate = "fail",
        final: bool = False,
    ) -> dict[str, WriteResult]:
        """Writes a frame like `Connection.write`, and returns the result of each part.

        The parts commit independently. After a failure, a write with the same `source` skips the
        rows that each part has.
        """
        writer = self.writer(
            relation, name, source=source, replace=replace, on_invalid=on_invalid, on_late=on_late
        )
        try:
            writer.write(frame)
            return writer.close(final=final)
        finally:
            writer.abort()

    def writer(
        self,
        relation: str,
        name: str = DEFAULT_NAME,
        *,
        source: str | None = None,
        replace: bool = False,
        on_invalid: OnInvalid = "fail",
        on_late: OnLate = "fail",
    ) -> RoutedWriter:
        """Opens a writer for events and frames.

        With a `source`, give it the rows from the first one on: it skips those that are committed.
        A flush before it has received all of those fails.

        Raises `ConflictError` if `name` has written to the relation under another routing.
        """
        policy = Policy(replace, on_invalid, on_late)
        return RoutedWriter(self, relation, name, source or _random_source(), policy)


@contextlib.contextmanager
def _in_part(part: str) -> Iterator[None]:
    try:
        yield
    except errors.Error as error:
        stored = "" if error.committed is None else f" (rows committed there: {error.committed})"
        error.message, error.committed = f"part {part}: {error.message}{stored}", None
        raise


class RoutedWriter:
    """A `Writer` for each part. Create it with `Router.writer`."""

    def __init__(self, router: Router, relation: str, name: str, source: str, policy: Policy):
        self._parts, self._name = router._parts, name
        self._writers: dict[str, Writer] = {}
        self._lock = threading.RLock()
        self._closed = self._confirmed = False
        self._ids = {
            part: self._relation_id(part, relation, router._column) for part in self._parts
        }
        first = next(iter(self._parts.values()))._writer(relation, name, source, policy, True)
        first.abort()
        self._types = first._types
        self._routing = router._routing(self._types[router._column])
        self._check_routing()
        with self._using():
            for part, con in self._parts.items():
                with _in_part(part):
                    own = source + self._routing.suffix(part)
                    self._writers[part] = con._writer(relation, name, own, policy, True)
                    if self._writers[part]._types != self._types:
                        raise errors.DataError("42804", f"{relation} has other columns here")

    def append(self, event: _frames.Event) -> None:
        """Queues one row, given as a dict."""
        self.write([event])

    def write(self, frame: _frames.Frame) -> None:
        """Queues the rows of a frame. If one is invalid or has no part, none is queued."""
        for chunks in _frames.parts(frame, self._types):
            divided = self._divide(chunks)
            if len(divided) > 1 and not self._closed:
                next(iter(self._writers.values()))._check(chunks)
            with self._using():
                for part, own in divided.items():
                    with _in_part(part):
                        self._writers[part]._write_part(own)

    def flush(self) -> dict[str, WriteResult]:
        """Waits until every part has committed its rows."""
        return self._flush(final=False)

    def close(self, *, final: bool = False) -> dict[str, WriteResult]:
        """Flushes and closes the writer. `final` is as in `Writer.close`."""
        try:
            return {} if self._closed else self._flush(final)
        finally:
            self.abort()

    def abort(self) -> None:
        """Closes the writer without waiting."""
        self._closed = True
        for writer in self._writers.values():
            if not writer._closed:
                writer.abort()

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
        """Closes the writer if one part has failed, or could not be opened."""
        with self._lock:
            if self._closed:
                raise errors.InterfaceError("08003", "the writer is closed")
            opened = bool(self._writers)
            try:
                yield
            except BaseException as error:
                usable = opened and not any(w._closed for w in self._writers.values())
                if not (usable and isinstance(error, errors.Error)):
                    self.abort()
                raise

    def _flush(self, final: bool) -> dict[str, WriteResult]:
        results = {}
        with self._using():
            for part, writer in self._writers.items():
                with _in_part(part):
                    results[part] = writer._flush(final)
            if not self._confirmed:  # the first batch of a killed run may have been in flight
                self._check_routing()
                self._confirmed = True
        return results

    def _divide(self, chunks: list[pa.Table]) -> dict[str, list[pa.Table]]:
        divided: dict[str, list[pa.Table]] = {}
        column = self._routing.column
        for chunk in filter(len, chunks):
            if chunk.column_names.count(column) != 1:
                raise errors.DataError("42703", f'the rows need one column "{column}" to route by')
            keys = chunk.column(column)
            if pa.types.is_nested(keys.type):
                raise errors.DataError("42804", f'"{column}" cannot have values of {keys.type}')
            rows: dict[str, list[int]] = {}
            part_of = functools.cache(self._routing.part)
            for i, key in enumerate(_in_utc(keys).to_pylist()):
                rows.setdefault(part_of(key), []).append(i)
            for part, own in rows.items():
                divided.setdefault(part, []).append(chunk.take(own) if len(rows) > 1 else chunk)
        return divided

    def _relation_id(self, part: str, relation: str, column: str) -> int:
        """Checks that the relation can be routed by the column."""
        quoted = ".".join('"' + name.replace('"', '""') + '"' for name in relation.split(".", 1))
        with _in_part(part):
            for _, generated, in_key, number in self._parts[part].query(_COLUMNS, [quoted, column]):
                if generated:
                    raise errors.DataError("22023", f'cannot route by generated column "{column}"')
                if in_key is False:
                    raise errors.DataError("22023", f'add "{column}" to the primary key')
                return int(number)
            raise errors.DataError("42703", f'{relation} has no column "{column}" to route by')

    def _check_routing(self) -> None:
        for part, con in self._parts.items():
            visitor = con._key.public[:16] if con._key else ""  # the name that a visitor writes as
            lane = [con._settings["role"], self._name, visitor, self._ids[part]]
            with _in_part(part):
                if len(con.query(_OTHER_ROUTING, [*lane, "%" + self._routing.suffix(part)])):
                    raise errors.ConflictError(
                        "40001",
                        f'the routing has changed since "{self._name}" wrote to this relation, '
                        "so resuming could duplicate or lose rows",
                        "Restore the routing, or use a new name= for input that was never sent.",
                    )


def _in_utc(keys: pa.ChunkedArray) -> pa.ChunkedArray:
    """Python considers both occurrences of a local time equal when the clocks go back."""
    if pa.types.is_dictionary(keys.type):
        keys = keys.cast(keys.type.value_type)
    if pa.types.is_timestamp(keys.type) and keys.type.tz:
        return keys.cast(pa.timestamp(keys.type.unit, "UTC"))
    return keys
