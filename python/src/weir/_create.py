"""Derives the definition of a stream or a table from a frame."""

import datetime
import decimal
import itertools
import sys
import uuid
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

import pyarrow as pa

from weir import _frames, _models, _values, errors
from weir._frames import Frame
from weir._result import warn

MAX_NAME_BYTES = 63

_ARROW_TYPES = {
    "null": "text",
    "bool": "boolean",
    **dict.fromkeys(["int8", "uint8", "int16"], "smallint"),
    **dict.fromkeys(["uint16", "int32"], "integer"),
    **dict.fromkeys(["uint32", "int64"], "bigint"),
    "uint64": "numeric(20,0)",
    **dict.fromkeys(["halffloat", "float"], "real"),
    "double": "double precision",
    **dict.fromkeys(["string", "large_string", "string_view"], "text"),
    **dict.fromkeys(["binary", "large_binary", "binary_view", "fixed_size_binary"], "bytea"),
    **dict.fromkeys(["date32", "date64"], "date"),
    **dict.fromkeys(["time32", "time64"], "time"),
    **dict.fromkeys(["duration", "month_day_nano_interval"], "interval"),
    "extension<arrow.uuid>": "uuid",
    "extension<arrow.json>": "json",
}

# A subclass precedes its base: bool before int, and MonthDayNano before tuple.
_PYTHON_TYPES: list[tuple[Any, str]] = [
    (str, "text"),
    (bool, "boolean"),
    (int, "bigint"),
    (float, "double precision"),
    (decimal.Decimal, "numeric"),
    (bytes, "bytea"),
    (datetime.datetime, "timestamp"),
    (datetime.date, "date"),
    (datetime.time, "time"),
    (datetime.timedelta | pa.MonthDayNano, "interval"),
    (uuid.UUID, "uuid"),
    (Mapping, "jsonb"),
    (list | tuple, "array"),
]

_COMMON_TYPES = {
    frozenset({"bigint", "double precision"}): "double precision",
    frozenset({"bigint", "numeric"}): "numeric",
    frozenset({"array", "jsonb"}): "jsonb",
}


def statement(relation: str, frame: Frame, primary_key: Sequence[str]) -> tuple[str, Frame]:
    """Returns a CREATE statement, and the frame to write, since this may have consumed a part."""
    types, frame = _column_types(frame)
    if not types:
        raise errors.DataError("42P16", f"cannot create {relation} from a frame without columns")
    parts = [f"{_quote(name)} {kind}" for name, kind in types.items()]
    if primary_key:
        key = (_quote(_frames.column_name(name, types)) for name in primary_key)
        parts.append(f"PRIMARY KEY ({', '.join(key)})")
    target = ".".join(map(_quote, _models.split_name(relation)))
    kind = "TABLE" if primary_key else "STREAM"
    return f"CREATE {kind} IF NOT EXISTS {target} ({', '.join(parts)})", frame


def _quote(name: str) -> str:
    if not 0 < len(name.encode()) <= MAX_NAME_BYTES:  # SQL would truncate it
        raise errors.DataError(
            "42622", f"the name {name!r} must have 1 to {MAX_NAME_BYTES} bytes", "Rename it."
        )
    return '"' + name.replace('"', '""') + '"'


def _column_types(frame: Frame) -> tuple[dict[str, str], Frame]:
    pandas = sys.modules.get("pandas")
    data: Any = frame
    columns: list[tuple[str, str]]
    if pandas and isinstance(data, pandas.DataFrame):
        named = itertools.chain(_index_columns(data), data.items())
        columns = [(str(name), _of_column(str(name), values)) for name, values in named]
    elif hasattr(data, "__arrow_c_stream__"):
        reader = pa.RecordBatchReader.from_stream(data)
        columns = [(field.name, _of_arrow(field.name, field.type)) for field in reader.schema]
        if not _frames.is_in_memory(data):
            data = reader
    elif isinstance(data, Mapping):
        data = {name: list(v) if isinstance(v, Iterator) else v for name, v in data.items()}
        columns = [(name, _of_column(name, values)) for name, values in data.items()]
    elif isinstance(data, Iterator):
        first = list(map(_frames.copy_event, itertools.islice(data, _frames.CHUNK_ROWS)))
        return _column_types(first)[0], itertools.chain(first, data)
    elif isinstance(data, Sequence) and not isinstance(data, str | bytes):
        names = dict.fromkeys(name for event in data for name in _frames.copy_event(event))
        columns = [(name, _of_values(name, [event.get(name) for event in data])) for name in names]
    else:
        raise _frames.not_a_frame(frame)
    if len(types := dict(columns)) < len(columns):
        raise errors.DataError("42701", "several columns of the frame have the same name")
    return types, data


def _index_columns(frame: Any) -> Iterator[tuple[str, Any]]:
    labels = set(map(str, frame.columns))
    for level, name in enumerate(frame.index.names):
        values = frame.index.get_level_values(level)
        if isinstance(name, str):
            if name not in labels:
                yield name, values
        elif values.dtype.kind not in "iu" and len(values):
            warn(["the frame's index is not written, because it has no name: use rename_axis"])


def _of_column(name: str, values: Any) -> str:
    _frames.check_column(name, values)
    if _frames.is_series(values) and not _frames.is_typed(values):
        return _of_values(name, _frames.series_values(values))
    if _frames.is_typed(values):
        return _of_arrow(name, _frames.to_array(name, values).type)
    return _of_values(name, values)


def _of_arrow(name: str, kind: pa.DataType) -> str:
    if pa.types.is_timestamp(kind):
        return "timestamptz" if kind.tz else "timestamp"
    if pa.types.is_decimal(kind):
        fits = 0 <= kind.scale <= kind.precision <= 38
        return f"numeric({kind.precision},{kind.scale})" if fits else "numeric"
    if pa.types.is_dictionary(kind) or pa.types.is_run_end_encoded(kind):
        return _of_arrow(name, kind.value_type)
    if hasattr(kind, "value_field") and not pa.types.is_nested(kind.value_type):
        return _of_arrow(name, kind.value_type) + "[]"
    if found := _ARROW_TYPES.get(str(kind).partition("[")[0]):
        return found
    raise _no_type(name, f"the type {kind}")


def _of_values(name: str, values: Iterable[Any]) -> str:
    present = [value for value in map(_values.native, values) if value is not None]
    kinds = frozenset(_of_value(name, value) for value in present) or frozenset({"text"})
    kind = next(iter(kinds)) if len(kinds) == 1 else _COMMON_TYPES.get(kinds)
    if kind is None:
        raise _no_type(name, f"values of the types {' and '.join(sorted(kinds))}")
    if kind != "array":
        return kind
    elements = [_values.native(element) for value in present for element in value]
    if any(isinstance(element, Mapping | list) for element in elements):
        return "jsonb"
    return _of_values(name, elements) + "[]"


def _of_value(name: str, value: Any) -> str:
    kind = next((sql for python, sql in _PYTHON_TYPES if isinstance(value, python)), None)
    if kind is None or (kind == "time" and value.tzinfo):
        raise _no_type(name, f"a value of type {type(value).__name__}")
    if kind == "timestamp" and value.tzinfo:
        return "timestamptz"
    return "numeric" if kind == "bigint" and not -(2**63) <= value < 2**63 else kind


def _no_type(name: str, what: str) -> errors.Error:
    return errors.DataError(
        "42804",
        f'cannot choose a type for column "{name}", which has {what}',
        "Convert the column, or create the relation with SQL. A missing value is None, not NaN.",
    )
