"""Python values in SQL's input syntax."""

import datetime
import decimal
import json
import math
import uuid
from collections.abc import Mapping, Sequence
from typing import Any

import pyarrow as pa

from weir import errors

Params = Sequence[Any]
"""The values of $1, $2, ..."""

_NANOSECONDS = {
    "hours": 3600 * 10**9,
    "minutes": 60 * 10**9,
    "seconds": 10**9,
    "milliseconds": 10**6,
    "microseconds": 10**3,
    "nanoseconds": 1,
}


def parameters(params: Params) -> list[Any]:
    if isinstance(params, str | bytes | Mapping):
        raise errors.ProgrammingError(
            "08P01", "params must be a list or a tuple with the values of $1, $2, ..."
        )
    return [native(value) for value in params]


def native(value: Any) -> Any:
    """Unwraps the values of NumPy and pandas, and turns pandas' missing values into None."""
    kind = type(value)
    if kind.__name__ in ("NAType", "NaTType"):
        return None
    if kind.__name__ == "DateOffset":
        return _interval(value)
    if kind.__module__ != "numpy":
        return value
    if value.dtype.kind in "mM":  # tolist() makes nanoseconds an integer
        if value.ndim:
            return list(map(native, value))
        if value.dtype.name.endswith(("[W]", "[D]", "[h]", "[m]")):  # units that Arrow lacks
            return value.tolist()
        return pa.array(value.reshape(1), from_pandas=True)[0].as_py()
    return value.tolist()


def _interval(offset: Any) -> pa.MonthDayNano:
    """Converts a pandas.DateOffset, unless it sets a field of a date, as day=1 does."""
    fields = {name: offset.n * value for name, value in offset.kwds.items()} or {"days": offset.n}
    months = 12 * fields.pop("years", 0) + fields.pop("months", 0)
    days = 7 * fields.pop("weeks", 0) + fields.pop("days", 0)
    nanoseconds = sum(size * fields.pop(unit, 0) for unit, size in _NANOSECONDS.items())
    parts = [months, days, nanoseconds]
    if fields or offset.normalize or any(part != int(part) for part in parts):
        raise errors.DataError("42804", f"{offset!r} is not an interval")
    return pa.MonthDayNano(list(map(int, parts)))


def json_text(value: Any) -> str:
    """Is json.dumps, but also takes Decimal, with all its digits, and values that JSON lacks."""
    value = native(value)
    if isinstance(value, Mapping):
        members = (f"{json.dumps(_json_key(k))}:{json_text(v)}" for k, v in value.items())
        return "{" + ",".join(members) + "}"
    if isinstance(value, list | tuple):
        return "[" + ",".join(map(json_text, value)) + "]"
    if isinstance(value, decimal.Decimal):
        return str(value)
    if value is None or isinstance(value, str | int | float):
        return json.dumps(value)
    return json.dumps(text(value))


def _json_key(key: Any) -> str:
    if isinstance(key, str):
        return key  # str() would give the name of an enum's member
    return json.dumps(key) if key is None or isinstance(key, int | float) else str(key)


def text(value: Any) -> str:
    """Returns the text of a value other than None."""
    match value:
        case str():
            return value
        case bool():
            return "true" if value else "false"
        case float() if not math.isfinite(value):
            return "NaN" if math.isnan(value) else "Infinity" if value > 0 else "-Infinity"
        case int():
            return int.__repr__(value)
        case float() | decimal.Decimal() | uuid.UUID():
            return str(value)
        case datetime.datetime() if value.tzinfo:  # a timestamp column would ignore the offset
            return value.astimezone(datetime.UTC).isoformat()
        case datetime.date() | datetime.time():
            return value.isoformat()
        case datetime.timedelta():
            nanoseconds = 1000 * value.microseconds + getattr(value, "nanoseconds", 0)  # pandas
            fraction = f"{nanoseconds:09}".removesuffix("000")
            return f"{value.days} days {value.seconds}.{fraction} seconds"
        case pa.MonthDayNano():
            seconds = decimal.Decimal(f"{value.nanoseconds}e-9")  # exact in any decimal context
            return f"{value.months} months {value.days:+} days {seconds:+f} seconds"
        case bytes() | bytearray() | memoryview():
            return "\\x" + value.hex()
        case Mapping():
            return json_text(value)
        case list() | tuple():
            return "{" + ",".join(_element(native(v)) for v in value) + "}"
    raise errors.DataError("42804", f"a value of type {type(value).__name__} has no SQL type")


def _element(value: Any) -> str:
    if value is None:
        return "NULL"
    if isinstance(value, list | tuple) and not isinstance(value, pa.MonthDayNano):
        return text(value)
    return '"' + text(value).replace("\\", "\\\\").replace('"', '\\"') + '"'


def texts(params: Params) -> list[str | None]:
    return [None if v is None else _checked(text(v)) for v in parameters(params)]


def literals(params: Params) -> list[str]:
    """Returns SQL literals whose types, like those of parameters, follow from their context."""
    return ["NULL" if t is None else "('" + t.replace("'", "''") + "')" for t in texts(params)]


def _checked(value: str) -> str:
    try:
        valid = b"\0" not in value.encode()
    except UnicodeEncodeError:
        valid = False
    if not valid:
        raise errors.DataError("22021", "text cannot contain NUL or an unpaired surrogate")
    return value


def statement(sql: str, params: Params) -> dict[str, Any]:
    """Returns a statement as the sidecar takes it."""
    return {"sql": _checked(sql), "literals": literals(params)}
