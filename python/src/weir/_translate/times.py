"""Python's operations on date, naive datetime and timedelta."""

from datetime import date, datetime, timedelta
from typing import Any

from weir._translate import numbers, sql
from weir._translate.checks import INVALID_VALUE, OUT_OF_RANGE, Checks
from weir._translate.sql import Sql
from weir._translate.values import MICROSECOND, Value, constant

KINDS = (date, datetime, timedelta)
_DAY, _SECOND = constant(timedelta(days=1)).sql, constant(timedelta(seconds=1)).sql


def in_range(checks: Checks, kind: Any, moment: Sql) -> Value:
    """Fails outside the years 1 to 9999."""
    early = sql.infix(moment, "<", constant(kind.min).sql)
    late = sql.infix(moment, ">", constant(kind.max).sql)
    checks.fail_if(sql.either(early, late), OUT_OF_RANGE)
    return Value(kind, moment)


def from_interval(checks: Checks, interval: Sql) -> Sql:
    """Fails for months, which have no fixed length."""
    months = sql.node("(date_trunc('month', {}) <> '0'::interval)", interval, own=4)
    checks.fail_if(months, INVALID_VALUE)
    return _microseconds(interval)


def _microseconds(interval: Sql) -> Sql:
    return sql.node("CAST(extract(epoch FROM {}) * 1000000 AS bigint)", interval, own=5)


def to_interval(microseconds: Sql) -> Sql:
    """Goes through text, because multiplying an interval would round to a float."""
    template = "justify_hours(CAST(CAST({} AS text) || ' microseconds' AS interval))"
    return sql.node(template, microseconds, own=5)


def binary(checks: Checks, left: Value, operator: str, right: Value) -> Value | None:
    if operator in ("+", "*") and right.kind is not timedelta and left.kind is timedelta:
        left, right = right, left
    a, b, kinds = left.sql, right.sql, (left.kind, right.kind)
    if operator in ("+", "-") and kinds == (date, timedelta):
        days = sql.cast(_days(right), "int4")
        return in_range(checks, date, sql.infix(a, operator, days))
    if operator in ("+", "-") and kinds == (datetime, timedelta):
        span = to_interval(b)
        if right.known:
            span = sql.literal(f"{right.constant // MICROSECOND} microseconds", "interval")
        return in_range(checks, datetime, sql.infix(a, operator, span))
    if operator == "-" and kinds == (date, date):
        return Value(timedelta, sql.infix(sql.cast(sql.infix(a, "-", b), "bigint"), "*", _DAY))
    if operator == "-" and kinds == (datetime, datetime):
        return Value(timedelta, _microseconds(sql.infix(a, "-", b)))
    kind = _SPAN_OPERATORS.get((left.kind, operator, right.kind))
    if kind is None:
        return None
    result = numbers.binary(checks, _as_number(left), operator, _as_number(right))
    assert result is not None
    return Value(kind, checks.evaluate(result.sql) if operator in ("+", "-", "*") else result.sql)


_SPAN_OPERATORS: dict[tuple[type, str, type], type] = {
    (timedelta, "+", timedelta): timedelta,
    (timedelta, "-", timedelta): timedelta,
    (timedelta, "%", timedelta): timedelta,
    (timedelta, "//", timedelta): int,
    (timedelta, "/", timedelta): float,
    (timedelta, "//", int): timedelta,
    (int, "*", timedelta): timedelta,
}


def _as_number(value: Value) -> Value:
    if value.known and value.kind is timedelta:
        return constant(value.constant // MICROSECOND)
    return value if value.kind is int else Value(int, value.sql)


def _days(span: Value) -> Sql:
    return constant(span.constant.days).sql if span.known else numbers.floor_divide(span.sql, _DAY)


def _extract(field: str, moment: Value) -> Sql:
    return sql.node(f"CAST(floor(extract({field} FROM {{}})) AS bigint)", moment.sql, own=4)


def attribute(value: Value, name: str) -> Value | None:
    if value.kind is timedelta:
        if name == "days":
            return Value(int, _days(value))
        if name == "seconds":
            return Value(int, sql.infix(numbers.modulo(value.sql, _DAY), "/", _SECOND))
        if name == "microseconds":
            return Value(int, numbers.modulo(value.sql, _SECOND))
    if value.kind in (date, datetime) and name in ("year", "month", "day"):
        return Value(int, _extract(name, value))
    if value.kind is datetime and name in ("hour", "minute", "second"):
        return Value(int, _extract(name, value))
    if value.kind is datetime and name == "microsecond":
        return Value(int, sql.infix(_extract("microseconds", value), "%", _SECOND))
    return None


def method(checks: Checks, value: Value, name: str) -> Value | None:
    if value.kind is timedelta:
        second = constant(timedelta(seconds=1))
        return binary(checks, value, "/", second) if name == "total_seconds" else None
    if name == "isoweekday":
        return Value(int, _extract("isodow", value))
    if name == "weekday":
        return Value(int, sql.infix(_extract("isodow", value), "-", constant(1).sql))
    if name == "date" and value.kind is datetime:
        return Value(date, sql.cast(value.sql, "date"))
    return None


def make_date(checks: Checks, fields: list[Value]) -> Value:
    return in_range(checks, date, sql.call("make_date", *(sql.cast(f.sql, "int4") for f in fields)))


def make_timedelta(checks: Checks, fields: dict[str, Value]) -> Value:
    total = None
    for unit, count in fields.items():
        part = sql.infix(count.sql, "*", constant(timedelta(**{unit: 1})).sql)
        total = sql.infix(total, "+", part) if total else part
    assert total is not None
    return Value(timedelta, checks.evaluate(total))
