"""Python values as SQL expressions, with their static types."""

import dataclasses
import datetime
import math
from decimal import Decimal
from types import NoneType
from typing import Any

from weir import _values
from weir._translate import sql
from weir._translate.sql import Refusal, Sql

SQL_TYPES: dict[type, str] = {
    bool: "boolean",
    int: "bigint",
    float: "float8",
    Decimal: "numeric",
    str: "text",
    datetime.date: "date",
    datetime.datetime: "timestamp",
    datetime.timedelta: "interval",
}
MICROSECOND = datetime.timedelta(microseconds=1)
_VARIABLE: Any = object()


@dataclasses.dataclass(frozen=True)
class Value:
    """A value of exactly one Python type, or None. A timedelta is a bigint of microseconds."""

    kind: type
    sql: Sql
    optional: bool = False
    constant: Any = _VARIABLE

    @property
    def known(self) -> bool:
        """Whether `constant` is the value."""
        return self.constant is not _VARIABLE


def constant(value: Any) -> Value:
    kind = type(value)  # a subclass could override any operator
    if value is None:
        return Value(NoneType, sql.NULL, True, None)
    if kind not in SQL_TYPES:
        raise Refusal(f"a value of type {kind.__name__} is not supported")
    if kind is bool:
        return Value(bool, sql.TRUE if value else sql.FALSE, False, value)
    if kind is datetime.timedelta:
        return Value(kind, constant(value // MICROSECOND).sql, False, value)
    if kind is int and not -(2**63) <= value < 2**63:
        raise Refusal("the constant does not fit in a bigint")
    if kind is datetime.datetime and value.tzinfo:
        raise Refusal("a datetime with a time zone is not supported")
    text = _decimal_text(value) if kind is Decimal else _values.text(value)
    return Value(kind, sql.literal(text, SQL_TYPES[kind]), False, value)


def _decimal_text(value: Decimal) -> str:
    if value.is_finite() and abs(value.adjusted()) <= 38:
        text = format(value, "f")
        if len(text.lstrip("-0").replace(".", "")) <= 38:
            return text
    raise Refusal(f"the constant {value} does not fit in a numeric")


def boolean(condition: Sql) -> Value:
    if condition in (sql.TRUE, sql.FALSE):
        return constant(condition == sql.TRUE)
    return Value(bool, condition)


def is_none(value: Value) -> Sql:
    if value.kind is NoneType:
        return sql.TRUE
    return sql.is_null(value.sql) if value.optional else sql.FALSE


def truth(value: Value) -> Sql:
    """Returns bool(value), which is never NULL."""
    if value.known:
        return sql.TRUE if value.constant else sql.FALSE
    if value.kind in (datetime.date, datetime.datetime):
        return sql.negate(is_none(value))
    test = value.sql
    if value.kind is not bool:
        test = sql.infix(test, "<>", constant(value.kind()).sql)
    return sql.both(sql.negate(is_none(value)), test)


def may_be_nan(value: Value) -> bool:
    return value.kind is float and (not value.known or math.isnan(value.constant))


def select(condition: Sql, then: Value, otherwise: Value) -> Value:
    """Returns `then if condition else otherwise`."""
    if condition in (sql.TRUE, sql.FALSE):
        return then if condition == sql.TRUE else otherwise
    kinds = {then.kind, otherwise.kind} - {NoneType}
    if len(kinds) > 1:
        raise Refusal(
            f"the value is {then.kind.__name__} or {otherwise.kind.__name__}, depending on a "
            "condition",
            "Give both the same type, for example by writing 0.0 instead of 0.",
        )
    if not kinds or then.sql == otherwise.sql:
        return otherwise if otherwise.optional else then
    kind, optional = kinds.pop(), then.optional or otherwise.optional
    factored = None if optional else _factor(condition, kind, then.sql, otherwise.sql)
    return Value(kind, factored or sql.case(condition, then.sql, otherwise.sql), optional)


# For each operator, the right operand that changes nothing. Adding 0.0 would change -0.0.
_IDENTITIES: dict[type, dict[str, Any]] = {
    int: {"+": 0, "*": 1},
    float: {"+": -0.0, "*": 1.0, "/": 1.0},
    Decimal: {"+": Decimal(0), "*": Decimal(1)},
    str: {"||": ""},
}


def _factor(condition: Sql, kind: type, then: Sql, otherwise: Sql) -> Sql | None:
    """Rewrites `x + a if c else x` as `x + (a if c else 0)`.

    Otherwise each `if c: x += a` would double the size of x.
    """
    for operator, identity in _IDENTITIES.get(kind, {}).items():
        for base, first in _splits(then, operator, constant(identity).sql):
            for other, second in _splits(otherwise, operator, constant(identity).sql):
                if base == other:
                    return sql.infix(base, operator, sql.case(condition, first, second))
    return None


def _splits(expression: Sql, operator: str, identity: Sql) -> list[tuple[Sql, Sql]]:
    """Returns the ways to write an expression as `left operator right`."""
    splits = [(expression, identity)]
    if expression.template == f"({{}} {operator} {{}})":
        splits.append((expression.operands[0], expression.operands[1]))
    elif operator == "+" and expression.template == "({} - {})":
        splits.append((expression.operands[0], sql.node("(- {})", expression.operands[1])))
    return splits
