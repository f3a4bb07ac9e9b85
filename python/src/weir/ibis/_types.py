"""Maps types and values between Ibis and Weir."""

import datetime
import json
import re
import uuid
from typing import Any

import ibis.common.exceptions as exc
import ibis.expr.datatypes as dt
import pandas as pd
import pyarrow as pa
import sqlglot.expressions as sge
from ibis.backends.sql.datatypes import PostgresType
from ibis.expr.schema import Schema
from ibis.formats.pandas import PandasData

_MICROSECOND_SCALE = 6
_MAX_PRECISION = 76  # of Arrow's decimals
_SUBDAY_UNITS = ("s", "ms", "us", "ns")


class WeirType(PostgresType):  # type: ignore[misc]
    """PostgreSQL's types, without those that would round a value or need an extension."""

    default_interval_precision = "us"

    @classmethod
    def from_string(cls, text: str, nullable: bool | None = None) -> dt.DataType:
        nullable = nullable is not False
        if text.endswith("[]"):
            return dt.Array(cls.from_string(text[:-2]), nullable=nullable)
        if text.startswith("interval"):
            return dt.Interval("us", nullable=nullable)
        if declared := re.fullmatch(r"numeric\((\d+),(-?\d+)\)", text):
            precision, scale = map(int, declared.groups())
            if not 0 <= scale <= precision <= _MAX_PRECISION:
                text = "numeric"
        if text == "time with time zone" or text.endswith("range"):
            return dt.String(nullable=nullable)
        dtype = super().from_string(text, nullable=nullable)
        # Enums, geometric types and the like are read and written as text.
        if dtype.is_unknown() or dtype.is_geospatial():
            dtype = dt.string
        return dtype.copy(nullable=nullable)

    @classmethod
    def from_ibis(cls, dtype: dt.DataType) -> sge.DataType:
        if dtype.is_null() or dtype.is_unknown() or dtype.is_struct() or dtype.is_geospatial():
            raise exc.UnsupportedBackendType(f"Weir has no column type for {dtype}")
        if dtype.is_interval():
            return sge.DataType(this=sge.DataType.Type.INTERVAL)
        if dtype.is_timestamp() and (dtype.scale or 0) >= _MICROSECOND_SCALE:
            dtype = dtype.copy(scale=None)
        elif dtype.is_array():
            dtype = dtype.copy(length=None)
        result: sge.DataType = super().from_ibis(_WIDER.get(type(dtype), dtype))
        return result


_WIDER = {
    dt.Int8: dt.int16,
    dt.UInt8: dt.int16,
    dt.UInt16: dt.int32,
    dt.UInt32: dt.int64,
    dt.UInt64: dt.Decimal(20, 0),
}


def quote_identifier(name: str) -> str:
    return '"' + name.replace('"', '""') + '"'


def quote_literal(text: str) -> str:
    """Quotes text on one line, so that sqlglot cannot indent it."""
    quoted = "'" + text.replace("'", "''") + "'"
    if "\n" in text:
        return "E" + quoted.replace("\\", "\\\\").replace("\n", "\\n")
    return quoted


def input_text(value: Any, dtype: dt.DataType) -> str:
    """Returns the text that Weir parses as a value, which Arrow has converted to Python."""
    if dtype.is_array():
        return "{" + ",".join(_element_text(v, dtype.value_type) for v in value) + "}"
    if dtype.is_map():
        return json.dumps(dict(value), default=str)
    if dtype.is_uuid() and isinstance(value, bytes):
        return str(uuid.UUID(bytes=value))
    if isinstance(value, bytes):
        return "\\x" + value.hex()
    if getattr(value, "nanosecond", 0) or getattr(value, "nanoseconds", 0) % 1000:
        raise exc.IbisInputError(f"Weir's times have microseconds, so {value} would be rounded")
    if isinstance(value, pa.MonthDayNano):
        return f"{value.months} mons {value.days} days {value.nanoseconds // 1000} microseconds"
    if isinstance(value, datetime.timedelta):
        return f"{value // datetime.timedelta(microseconds=1)} microseconds"
    return str(value)


def _element_text(value: Any, dtype: dt.DataType) -> str:
    if value is None:
        return "NULL"
    text = input_text(value, dtype)
    if dtype.is_array():
        return text
    return '"' + text.replace("\\", "\\\\").replace('"', '\\"') + '"'


def to_arrow(result: pa.Table, schema: Schema) -> pa.Table:
    """Gives a result the names and Arrow types of its expression, or raises if it does not fit."""
    columns = [
        _to_arrow(column, dtype) for column, dtype in zip(result.columns, schema.types, strict=True)
    ]
    fields = [
        pa.field(name, column.type, nullable=dtype.nullable or column.null_count > 0)
        for (name, dtype), column in zip(schema.items(), columns, strict=True)
    ]
    return pa.Table.from_arrays(columns, schema=pa.schema(fields))


def _to_arrow(column: pa.ChunkedArray, dtype: dt.DataType) -> pa.ChunkedArray:
    target = dtype.to_pyarrow()
    if column.type == target:
        return column
    if column.null_count == len(column):
        return pa.chunked_array([pa.nulls(len(column), target)])
    if _needs_python(dtype):
        values = [_to_python(value, dtype) for value in column.to_pylist()]
        return pa.chunked_array([pa.array(values, target)])
    try:
        return column.cast(target)
    except pa.ArrowInvalid:
        # Ibis assumes nine digits after the point if the type does not say. Keep them all.
        if dtype.is_decimal() and dtype.precision is None:
            return column
        raise


def _needs_python(dtype: dt.DataType) -> bool:
    """Reports whether Arrow has no cast from Weir's representation of a type to that of Ibis."""
    if dtype.is_array():
        return _needs_python(dtype.value_type)
    return bool(dtype.is_uuid() or dtype.is_interval() or dtype.is_map() or dtype.is_struct())


def _to_python(value: Any, dtype: dt.DataType) -> Any:
    if value is None:
        return None
    if dtype.is_array():
        return [_to_python(element, dtype.value_type) for element in value]
    if dtype.is_struct():
        fields = zip(dtype.items(), value.values(), strict=True)
        return {name: _to_python(field, kind) for (name, kind), field in fields}
    if dtype.is_map():
        return json.loads(value) if isinstance(value, str) else value
    if dtype.is_uuid():
        return str(value)
    if dtype.is_interval() and dtype.unit.short in _SUBDAY_UNITS:
        if value.months:
            raise exc.IbisTypeError(
                f"an interval with months does not fit {dtype}: cast the column to a string"
            )
        return datetime.timedelta(days=value.days, microseconds=value.nanoseconds // 1000)
    return value


def to_pandas(table: pa.Table, schema: Schema) -> pd.DataFrame:
    """Converts a table that to_arrow has returned."""
    columns = {name: _to_pandas(table[name], dtype) for name, dtype in schema.items()}
    frame: pd.DataFrame = WeirPandasData.convert_table(pd.DataFrame(columns), schema)
    return frame


def _to_pandas(column: pa.ChunkedArray, dtype: dt.DataType) -> pd.Series[Any]:
    if column.type == pa.month_day_nano_interval():
        return pd.Series([_offset(value) for value in column.to_pylist()])
    if dtype.is_nested() or _exceeds_float(column):
        return pd.Series(column.to_pylist(), dtype=object)
    series: pd.Series[Any] = column.to_pandas()
    return series


def _exceeds_float(column: pa.ChunkedArray) -> bool:
    """Reports whether pandas would round integers, which it stores as floats beside a null."""
    if not pa.types.is_integer(column.type) or column.null_count == 0:
        return False
    try:
        column.cast(pa.float64())
    except pa.ArrowInvalid:
        return True
    return False


def _offset(value: pa.MonthDayNano | None) -> Any:
    if value is None:
        return None
    if value.months:
        microseconds = value.nanoseconds // 1000
        return pd.DateOffset(months=value.months, days=value.days, microseconds=microseconds)
    return datetime.timedelta(days=value.days, microseconds=value.nanoseconds // 1000)


class WeirPandasData(PandasData):  # type: ignore[misc]
    @classmethod
    def convert_Interval(cls, s: pd.Series[Any], dtype: dt.DataType, pandas_type: Any) -> Any:
        # Ibis would truncate the values to the unit of the type, which can be a day or a year.
        return s
