"""Turns frames and events into Arrow tables. The sidecar converts those to the columns' types."""

import datetime
import decimal
import numbers
import sys
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Protocol

import pyarrow as pa

from weir import _values, errors
from weir._result import warn

if TYPE_CHECKING:
    import pandas as pd

CHUNK_ROWS = 1 << 16
CHUNK_BYTES = 8 << 20


class ArrowStream(Protocol):
    def __arrow_c_stream__(self, requested_schema: Any = None) -> object: ...


type Event = Mapping[str, Any]
type Frame = ArrowStream | pd.DataFrame | Mapping[str, Any] | Iterable[Event]
type Types = Mapping[str, str]
"""The SQL type of each column of a relation."""

_PLAIN = {str, int, float, bool, bytes, datetime.date, datetime.datetime, decimal.Decimal}
_FLOATS = ("real", "double precision")
_NAN_WARNING = (
    'column "{}" has NaN, which is stored as NaN and makes sum, avg and max NaN; a pandas frame '
    "would store NULL. For a missing value, pass None or write the frame itself"
)


def parts(frame: Frame, types: Types) -> Iterator[list[pa.Table]]:
    """Yields the rows in parts, each as a list of chunks.

    A frame in memory is a single part. A reader or a generator is consumed one part at a time.
    """
    for chunks in _parts(frame, types):
        yield [c.rename_columns([column_name(n, types) for n in c.column_names]) for c in chunks]


def column_name(name: str, types: Types) -> str:
    """Returns the column with this name, or else the only one that differs from it in case."""
    if name in types or not isinstance(name, str):
        return name
    similar = [column for column in types if column.lower() == name.lower()]
    return similar[0] if len(similar) == 1 else name


def _is(value: Any, module: str, name: str) -> bool:
    """Is isinstance for a module that may be absent, or that another thread is still importing."""
    return isinstance(value, getattr(sys.modules.get(module), name, ()))


def _parts(frame: Frame, types: Types) -> Iterator[list[pa.Table]]:
    data: Any = frame
    if _is(data, "pandas", "DataFrame"):
        yield _chunks(_from_pandas(data, types))
    elif _is(data, "polars", "DataFrame"):
        yield _chunks(data.to_arrow(compat_level=sys.modules["polars"].CompatLevel.oldest()))
    elif is_in_memory(data):
        yield _chunks(pa.table(data))
    elif hasattr(data, "__arrow_c_stream__"):
        for batch in pa.RecordBatchReader.from_stream(data):
            yield _chunks(pa.table(batch))
    elif isinstance(data, Mapping):
        yield _chunks(_from_columns(data, types))
    elif isinstance(data, Sequence) and not isinstance(data, str | bytes):
        yield [chunk for table in _from_events(data, types) for chunk in _chunks(table)]
    elif isinstance(data, Iterator):
        yield from map(_chunks, _from_events(data, types))
    else:
        raise not_a_frame(frame)


def is_in_memory(frame: Any) -> bool:
    """Whether Arrow data is complete, as opposed to a stream that can be read only once."""
    return isinstance(frame, pa.Table | pa.RecordBatch) or hasattr(frame, "to_arrow")


def not_a_frame(value: object) -> errors.Error:
    return errors.DataError(
        "42804",
        f"cannot write a {type(value).__name__}",
        "Pass a pandas, Polars or Arrow frame, a dict of columns, or a list of dicts.",
    )


def serialize(table: pa.Table) -> pa.Buffer:
    sink = pa.BufferOutputStream()
    with pa.ipc.new_stream(sink, table.schema) as stream:
        stream.write_table(table)
    return sink.getvalue()


def _chunks(table: pa.Table) -> list[pa.Table]:
    if table.num_rows <= 1:
        return [table]
    # Every slice of a column of views would be sent with all its strings.
    for i, field in enumerate(table.schema):
        if field.type in (pa.string_view(), pa.binary_view()):
            plain = pa.large_string() if field.type == pa.string_view() else pa.large_binary()
            table = table.set_column(i, field.name, table.column(i).cast(plain))
    rows = max(1, min(CHUNK_ROWS, CHUNK_BYTES * table.num_rows // max(table.nbytes, 1)))
    return [table.slice(first, rows) for first in range(0, table.num_rows, rows)]


def _from_pandas(frame: pd.DataFrame, types: Types) -> pa.Table:
    items: list[tuple[str, Any]] = [(str(label), series) for label, series in frame.items()]
    missing = types.keys() - {column_name(name, types) for name, _ in items}
    items += [
        (name, frame.index.get_level_values(level))
        for level, name in enumerate(frame.index.names)
        if isinstance(name, str) and column_name(name, types) in missing
    ]
    return _table([name for name, _ in items], [_from_series(*item, types) for item in items])


def _from_series(name: str, series: Any, types: Types) -> pa.Array:
    if is_typed(series):
        return to_array(name, series)
    return _column(name, series_values(series), types)


def is_series(values: Any) -> bool:
    return _is(values, "pandas", "Series") or _is(values, "pandas", "Index")


def series_values(series: Iterable[Any]) -> list[Any]:
    """Returns the values of a pandas series, in which NaN means a missing value."""
    return [None if isinstance(v, numbers.Real) and v != v else v for v in series]


def _from_columns(frame: Mapping[str, Any], types: Types) -> pa.Table:
    columns = []
    for name, values in frame.items():
        check_column(name, values)
        if is_series(values):
            columns.append(_from_series(name, values, types))
        elif is_typed(values):
            columns.append(to_array(name, values))
            if getattr(getattr(values, "dtype", None), "kind", "") == "f":  # NumPy has no None
                _warn_of_nan(name, columns[-1], types)
        else:
            columns.append(_column(name, list(values), types))
    return _table(list(frame), columns)


def check_column(name: str, values: Any) -> None:
    if isinstance(values, str | bytes | Mapping) or not isinstance(values, Iterable):
        raise errors.DataError(
            "42804",
            f'column "{name}" must be a list of values',
            "Write a single event as [event], or with Writer.append.",
        )


def is_typed(values: Any) -> bool:
    """Whether a column has one type, so that Arrow need not infer it from Python objects."""
    if isinstance(values, pa.Array | pa.ChunkedArray):
        return True
    if is_series(values):
        values = getattr(values.dtype, "categories", values)
    return str(getattr(values, "dtype", "object")) != "object"


def _warn_of_nan(name: str, column: pa.Array, types: Types) -> None:
    """Warns of a value that pandas means as missing. Columns of other types refuse it."""
    if types.get(column_name(name, types)) not in _FLOATS or not pa.types.is_floating(column.type):
        return
    import pyarrow.compute as pc  # slow to import

    if pc.any(pc.is_nan(column)).as_py():
        warn([_NAN_WARNING.format(name)])


def _from_events(events: Iterable[Event], types: Types) -> Iterator[pa.Table]:
    """Yields a table for each run of events with the same keys, so that the sidecar can tell an
    omitted value from None."""
    run: list[Event] = []

    def table() -> pa.Table:
        names = list(run[0])
        return _table(names, [_column(n, [e[n] for e in run], types) for n in names])

    for event in events:
        event = copy_event(event)
        if run and (len(run) == CHUNK_ROWS or event.keys() != run[0].keys()):
            yield table()
            run = []
        run.append(event)
    if run:
        yield table()


def copy_event(event: Event) -> Event:
    """Checks an event, and copies it because a generator may reuse its dict."""
    if not isinstance(event, Mapping) or not event:
        raise errors.DataError("42804", "an event must be a dict with at least one column")
    return dict(event)


def _table(names: list[str], columns: list[pa.Array]) -> pa.Table:
    try:
        return pa.table(columns, names=names)
    except (TypeError, pa.ArrowException) as error:
        raise errors.DataError("22000", f"the columns do not form a table: {error}") from error


def _column(name: str, values: Sequence[Any], types: Types) -> pa.Array:
    column = _convert(name, values, types.get(column_name(name, types), ""))
    _warn_of_nan(name, column, types)
    return column


def _convert(name: str, values: Sequence[Any], target: str) -> pa.Array:
    kinds = set(map(type, values)) - {type(None)}
    if not kinds <= _PLAIN:
        values = [_values.native(v) for v in values]
        kinds = set(map(type, values)) - {type(None)}
    if target in ("json", "jsonb"):
        documents = [v if v is None or isinstance(v, str) else _values.json_text(v) for v in values]
        return to_array(name, documents)
    if target.endswith("[]") and kinds <= {list, tuple}:
        offsets, elements = [0], list[Any]()
        for value in values:
            elements.extend(value or ())
            offsets.append(len(elements))
        child = _convert(name, elements, target[:-2])
        nulls = pa.array([v is None for v in values], pa.bool_())
        return pa.ListArray.from_arrays(pa.array(offsets, pa.int32()), child, mask=nulls)
    if target in _FLOATS:
        return to_array(name, values)
    if target.startswith(("text", "char", "bytea")):
        if len({str if issubclass(k, str) else k for k in kinds}) > 1:
            hint = "A missing value is None, not NaN." if float in kinds else None
            raise errors.DataError("42804", f'column "{name}" has values of several types', hint)
        return to_array(name, values)
    if kinds in ({float}, {bool}, {bytes}):
        return to_array(name, values)
    # Arrow would infer one type, and cut the other values to it. Text keeps each value exact.
    return to_array(name, [None if v is None else _exact_text(v, target) for v in values])


def _exact_text(value: Any, target: str) -> str:
    if isinstance(value, float) and value.is_integer():
        # As in a column of floats, 1e23 is the numeric that it is printed as.
        value = int(decimal.Decimal(str(value)) if target.startswith("numeric") else value)
    zoned = isinstance(value, datetime.datetime) and value.utcoffset()
    if zoned and "with time zone" not in target:
        return str(value.isoformat())  # with its offset, so that the sidecar refuses to drop it
    return _values.text(value)


def to_array(name: str, values: Any) -> pa.Array:
    try:
        return pa.array(values, from_pandas=is_series(values))
    except (TypeError, ValueError, OverflowError, pa.ArrowException) as error:
        raise errors.DataError("42804", f'column "{name}" cannot be converted: {error}') from error
