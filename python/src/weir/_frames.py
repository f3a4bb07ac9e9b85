"""Turns frames and events into Arrow tables. The sidecar converts those to the columns' types."""

from __future__ import annotations

import datetime
import decimal
import math
import sys
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Protocol, TypeAlias

import pyarrow as pa

from weir import _values, errors

if TYPE_CHECKING:
    import pandas as pd

CHUNK_ROWS = 1 << 16
CHUNK_BYTES = 8 << 20


class ArrowStream(Protocol):
    def __arrow_c_stream__(self, requested_schema: Any = None) -> object: ...


Event: TypeAlias = Mapping[str, Any]
Frame: TypeAlias = "ArrowStream | pd.DataFrame | Mapping[str, Any] | Iterable[Event]"
Types: TypeAlias = Mapping[str, str]
"""The SQL type of each column of a relation."""

_PLAIN = {str, int, float, bool, bytes, datetime.date, datetime.datetime, decimal.Decimal}


def parts(frame: Frame, types: Types) -> Iterator[list[pa.Table]]:
    """Yields the rows in parts, each as a list of chunks.

    A frame in memory is a single part. A reader or a generator is consumed one part at a time.
    """
    pandas, polars = sys.modules.get("pandas"), sys.modules.get("polars")
    data: Any = frame
    if pandas and isinstance(data, pandas.DataFrame):
        yield _chunks(_from_pandas(data, types))
    elif polars and isinstance(data, polars.DataFrame):
        yield _chunks(data.to_arrow(compat_level=polars.CompatLevel.oldest()))
    elif isinstance(data, pa.Table | pa.RecordBatch) or hasattr(data, "to_arrow"):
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
        raise errors.DataError(
            "42804",
            f"cannot write a {type(frame).__name__}",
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
    named = [name for name in frame.index.names if name in types and name not in frame.columns]
    if named:
        frame = frame.reset_index(level=named)
    names, columns = [], []
    for label, series in frame.items():
        names.append(name := str(label))
        columns.append(_from_series(name, series, types))
    return _table(names, columns)


def _from_series(name: str, series: Any, types: Types) -> pa.Array:
    if getattr(series.dtype, "categories", series).dtype == object:
        values = [None if isinstance(v, float) and math.isnan(v) else v for v in series]
        return _column(name, values, types)
    return _array(name, series, from_pandas=True)


def _from_columns(frame: Mapping[str, Any], types: Types) -> pa.Table:
    pandas, columns = sys.modules.get("pandas"), []
    for name, values in frame.items():
        if isinstance(values, str | bytes | Mapping) or not isinstance(values, Iterable):
            raise errors.DataError(
                "42804",
                f'column "{name}" must be a list of values',
                "Write a single event as [event], or with Writer.append.",
            )
        if pandas and isinstance(values, pandas.Series | pandas.Index):
            columns.append(_from_series(name, values, types))
        elif _is_typed(values):
            columns.append(_array(name, values))
        else:
            columns.append(_column(name, list(values), types))
    return _table(list(frame), columns)


def _is_typed(values: Any) -> bool:
    """Whether a column has one type, so that Arrow need not infer it from Python objects."""
    arrow = isinstance(values, pa.Array | pa.ChunkedArray)
    return arrow or str(getattr(values, "dtype", "object")) != "object"


def _from_events(events: Iterable[Event], types: Types) -> Iterator[pa.Table]:
    """Yields a table for each run of events with the same keys, so that the sidecar can tell an
    omitted value from None."""
    run: list[Event] = []

    def table() -> pa.Table:
        names = list(run[0])
        return _table(names, [_column(n, [e[n] for e in run], types) for n in names])

    for event in events:
        if not isinstance(event, Mapping) or not event:
            raise errors.DataError("42804", "an event must be a dict with at least one column")
        if run and (len(run) == CHUNK_ROWS or event.keys() != run[0].keys()):
            yield table()
            run = []
        run.append(dict(event))  # a generator may reuse its dict
    if run:
        yield table()


def _table(names: list[str], columns: list[pa.Array]) -> pa.Table:
    try:
        return pa.table(columns, names=names)
    except (TypeError, pa.ArrowException) as error:
        raise errors.DataError("22000", f"the columns do not form a table: {error}") from error


def _column(name: str, values: Sequence[Any], types: Types) -> pa.Array:
    target = types.get(name, "")
    kinds = set(map(type, values)) - {type(None)}
    if not kinds <= _PLAIN:
        values = [_values.native(v) for v in values]
        kinds = set(map(type, values)) - {type(None)}
    if target in ("json", "jsonb"):
        documents = [v if v is None or isinstance(v, str) else _values.json_text(v) for v in values]
        return _array(name, documents)
    if target.endswith("[]") and kinds <= {list, tuple}:
        offsets, elements = [0], list[Any]()
        for value in values:
            elements.extend(value or ())
            offsets.append(len(elements))
        child = _column(name, elements, {name: target[:-2]})
        nulls = pa.array([v is None for v in values], pa.bool_())
        return pa.ListArray.from_arrays(pa.array(offsets, pa.int32()), child, mask=nulls)
    if target in ("real", "double precision"):
        return _array(name, values)
    if target.startswith(("text", "char", "bytea")):
        if len({str if issubclass(k, str) else k for k in kinds}) > 1:
            raise errors.DataError("42804", f'column "{name}" has values of several types')
        return _array(name, values)
    if kinds in ({float}, {bool}, {bytes}):
        return _array(name, values)
    # Arrow would infer one type, and cut the other values to it. Text keeps each value exact.
    return _array(name, [None if v is None else _exact_text(v, target) for v in values])


def _exact_text(value: Any, target: str) -> str:
    if isinstance(value, float) and value.is_integer():
        # As in a column of floats, 1e23 is the numeric that it is printed as.
        value = int(decimal.Decimal(str(value)) if target.startswith("numeric") else value)
    zoned = isinstance(value, datetime.datetime) and value.utcoffset()
    if zoned and "with time zone" not in target:
        return str(value.isoformat())  # with its offset, so that the sidecar refuses to drop it
    return _values.text(value)


def _array(name: str, values: Any, from_pandas: bool = False) -> pa.Array:
    try:
        return pa.array(values, from_pandas=from_pandas)
    except (TypeError, ValueError, OverflowError, pa.ArrowException) as error:
        raise errors.DataError("42804", f'column "{name}" cannot be converted: {error}') from error
