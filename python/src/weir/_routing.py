"""The function from keys to parts, as docs/spec/routing.md specifies it."""

import bisect
import contextlib
import datetime
import decimal
import hashlib
import re
import uuid
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from weir import errors

type Key = int | decimal.Decimal | bytes

_MASK = (1 << 64) - 1
_EPOCH = datetime.datetime(1970, 1, 1, tzinfo=datetime.UTC)
_NUMBER = re.compile(r"\s*[-+]?(\d+\.?\d*|\.\d+)([eE][-+]?\d{1,2})?\s*", re.ASCII)
_TIME = re.compile(r"\d{4}-\d\d-\d\d([ T]\d\d:\d\d(:\d\d(\.\d{1,6})?)?(Z|[-+]\d\d(:\d\d)?)?)?")
_DIGITS = 4000  # of a numeric, on each side of the point


class Routing:
    """Assigns the keys of one SQL type to parts."""

    def __init__(
        self,
        column: str,
        sql_type: str,
        parts: Sequence[str],
        values: Mapping[str, Sequence[Any]],
        bounds: Sequence[Any],
        default: str | None,
    ) -> None:
        self.column, self._type, self._parts, self._default = column, sql_type, parts, default
        self._convert = _converter(sql_type)
        self._seeds = {} if values or bounds else {name: _hash(name.encode()) for name in parts}
        self._bounds: list[Any] = [self._key(bound) for bound in bounds]
        entries = [("value", name, self._key(v)) for name, keys in values.items() for v in keys]
        entries += [("bound", parts[i + 1], key) for i, key in enumerate(self._bounds)]
        self._listed = {_encode(key): name for _, name, key in entries}
        if len(self._listed) < len(entries):
            raise errors.DataError("22023", "the routing has a value or a bound twice")
        if self._bounds != sorted(self._bounds):
            raise errors.DataError("22023", "the bounds must be in ascending order")
        lines = [f"part {name.encode().hex()}" for name in parts]
        lines += [f"{kind} {name.encode().hex()} {_encode(k).hex()}" for kind, name, k in entries]
        self._summary = [column.encode().hex(), (default or "").encode().hex(), *sorted(lines)]

    def part(self, value: Any) -> str:
        key = None if value is None else self._key(value)
        if self._seeds:
            hashed = _hash(_encode(key))
            return max(self._seeds, key=lambda name: _mix(hashed ^ self._seeds[name]))
        if self._bounds and key is not None:
            return self._parts[bisect.bisect_right(self._bounds, key)]
        if name := self._listed.get(_encode(key), self._default):
            return name
        raise errors.DataError(
            "22023",
            f"no part is assigned to {self.column} = {value!r}, and the routing has no default",
        )

    def suffix(self, part: str) -> str:
        """Returns the end of the names of the positions in a part."""
        text = "\n".join([*self._summary, part])
        return f"@route:{_hash(text.encode()):016x}"

    def _key(self, value: Any) -> Key:
        with contextlib.suppress(ValueError):
            if (key := self._convert(value)) is not None:
                return key
        raise errors.DataError(
            "22023",
            f'cannot route by {value!r}: it is not an exact {self._type} for "{self.column}"',
            "Convert the keys to the type of the column first.",
        )


def _converter(sql_type: str) -> Callable[[Any], Key | None]:
    """Returns a function from a value to what the column stores. The function returns None for a
    value that the sidecar might round or read in another way."""
    modifiers = [int(n) for n in re.findall(r"(?<=[(,])-?\d+", sql_type)]
    match re.sub(r"\(.*\)", "", sql_type):
        case "smallint" | "integer" | "bigint":
            return lambda v: v if type(v) is int else _number(v, 0)
        case "numeric":
            return lambda v: _number(v, modifiers[1] if modifiers else _DIGITS)
        case "boolean":
            return lambda v: {"true": 1, "t": 1, "false": 0, "f": 0}.get(str(v).lower())
        case "text" | "character varying":
            length = modifiers[0] if modifiers else None
            return lambda v: v[:length].encode() if isinstance(v, str) else None
        case "character" | "bpchar":
            return lambda v: v.rstrip(" ").encode() if isinstance(v, str) else None
        case "bytea":
            return _bytes
        case "uuid":
            return lambda v: (uuid.UUID(bytes=v) if type(v) is bytes else uuid.UUID(str(v))).bytes
        case "date":
            return _date
        case "timestamp with time zone" | "timestamp without time zone" as name:
            return lambda v: _timestamp(v, "without" not in name, *modifiers)
    raise errors.NotSupportedError("0A000", f"rows cannot be routed by a value of type {sql_type}")


def _number(value: Any, scale: int) -> Key | None:
    if isinstance(value, float) and not (value.is_integer() and abs(value) < 1e15):
        return None
    if not _NUMBER.fullmatch(str(value)):
        return None
    number = decimal.Decimal(str(value))
    whole, _, fraction = _plain(number).lstrip("-0").partition(".")
    places = len(fraction) or len(whole.rstrip("0")) - len(whole)
    return number if not number or (places <= scale and len(whole) <= _DIGITS) else None


def _bytes(value: Any) -> Key | None:
    return value if isinstance(value, bytes) else None


def _date(value: Any) -> Key | None:
    if isinstance(value, str) and _TIME.fullmatch(value):
        value = datetime.date.fromisoformat(value)
    return (value - _EPOCH.date()).days if type(value) is datetime.date else None


def _timestamp(value: Any, zoned: bool, digits: int = 6) -> Key | None:
    if isinstance(value, str) and _TIME.fullmatch(value):
        value = datetime.datetime.fromisoformat(value)
    if not isinstance(value, datetime.datetime) or zoned != (value.tzinfo is not None):
        return None
    if getattr(value, "nanosecond", 0) or value.microsecond % 10 ** (6 - digits):
        return None
    epoch = _EPOCH if zoned else _EPOCH.replace(tzinfo=None)
    return (value - epoch) // datetime.timedelta(microseconds=1)


def _plain(number: int | decimal.Decimal) -> str:
    text = f"{decimal.Decimal(number or 0):f}"
    return text.rstrip("0").rstrip(".") if "." in text else text


def _encode(key: Key | None) -> bytes:
    if key is None:
        return b"\0"
    return b"\1" + (key if isinstance(key, bytes) else _plain(key).encode())


def _hash(data: bytes) -> int:
    return int.from_bytes(hashlib.sha256(data).digest()[:8])


def _mix(x: int) -> int:
    """The finaliser of SplitMix64."""
    x = (x ^ x >> 30) * 0xBF58476D1CE4E5B9 & _MASK
    x = (x ^ x >> 27) * 0x94D049BB133111EB & _MASK
    return x ^ x >> 31
