"""Chooses the translation of an operator by the types of its operands."""

import ast
import math
import operator
from collections.abc import Callable
from datetime import timedelta
from types import NoneType
from typing import Any

from weir._translate import numbers, sql, texts, times
from weir._translate.checks import Checks
from weir._translate.sql import Refusal, Sql
from weir._translate.values import Value, constant, is_none, may_be_nan

_Operators = dict[type[ast.AST], tuple[str, Callable[..., Any]]]
_BINARY: _Operators = {
    ast.Add: ("+", operator.add),
    ast.Sub: ("-", operator.sub),
    ast.Mult: ("*", operator.mul),
    ast.Div: ("/", operator.truediv),
    ast.FloorDiv: ("//", operator.floordiv),
    ast.Mod: ("%", operator.mod),
    ast.Pow: ("**", operator.pow),
    ast.LShift: ("<<", operator.lshift),
    ast.RShift: (">>", operator.rshift),
    ast.BitAnd: ("&", operator.and_),
    ast.BitOr: ("|", operator.or_),
    ast.BitXor: ("^", operator.xor),
    ast.MatMult: ("@", operator.matmul),
}
_UNARY: _Operators = {
    ast.UAdd: ("+", operator.pos),
    ast.USub: ("-", operator.neg),
    ast.Invert: ("~", operator.invert),
}
_ORDER: _Operators = {
    ast.Lt: ("<", operator.lt),
    ast.LtE: ("<=", operator.le),
    ast.Gt: (">", operator.gt),
    ast.GtE: (">=", operator.ge),
}
_NAN = constant(math.nan).sql


def fold(function: Callable[..., Any], *arguments: Value, **keywords: Value) -> Value:
    """Lets Python itself compute an operation on constants."""
    try:
        result = function(
            *(a.constant for a in arguments), **{k: v.constant for k, v in keywords.items()}
        )
    except (ArithmeticError, LookupError, TypeError, ValueError) as error:
        raise Refusal(f"the expression always raises {type(error).__name__}: {error}") from None
    return constant(result)


def unsupported(operation: str, *operands: Value) -> Refusal:
    kinds = " and ".join(operand.kind.__name__ for operand in operands)
    return Refusal(f"{operation} is not supported" + (f" for {kinds}" if kinds else ""))


def binary(checks: Checks, left: Value, op: ast.operator, right: Value) -> Value:
    symbol, function = _BINARY[type(op)]
    if left.known and right.known:
        return fold(function, left, right)
    left, right = checks.present(left), checks.present(right)
    kinds, result = {left.kind, right.kind}, None
    if kinds.issubset(numbers.KINDS):
        result = numbers.binary(checks, left, symbol, right)
    elif kinds == {str} and symbol == "+":
        result = Value(str, sql.infix(left.sql, "||", right.sql))
    elif kinds == {str, int} and symbol == "*":
        result = texts.repeat(checks, *((left, right) if left.kind is str else (right, left)))
    elif kinds.intersection(times.KINDS):
        result = times.binary(checks, left, symbol, right)
    if result is None:
        raise unsupported(f"the operator {symbol}", left, right)
    return result


def unary(checks: Checks, op: ast.unaryop, operand: Value) -> Value:
    symbol, function = _UNARY[type(op)]
    return fold(function, operand) if operand.known else signed(checks, symbol, operand)


def signed(checks: Checks, symbol: str, operand: Value) -> Value:
    """Applies +, -, ~ or abs."""
    operand, result = checks.present(operand), None
    if operand.kind in numbers.KINDS:
        result = numbers.unary(checks, symbol, operand)
    elif operand.kind is timedelta and symbol != "~":
        result = Value(timedelta, signed(checks, symbol, Value(int, operand.sql)).sql)
    if result is None:
        raise unsupported(symbol, operand)
    return result


def compare(checks: Checks, left: Value, op: ast.cmpop, right: Value) -> Sql:
    """Returns a comparison other than `in`. It is never NULL."""
    if isinstance(op, ast.Eq | ast.NotEq | ast.Is | ast.IsNot):
        by_value = isinstance(op, ast.Eq | ast.NotEq)
        same = equal(checks, left, right) if by_value else identical(left, right)
        return same if isinstance(op, ast.Eq | ast.Is) else sql.negate(same)
    symbol, function = _ORDER[type(op)]
    if left.known and right.known:
        return fold(function, left, right).sql
    left, right = _comparable(checks, checks.present(left), checks.present(right))
    if symbol.startswith(">"):
        left, symbol, right = right, symbol.replace(">", "<"), left
    # SQL sorts NaN above all numbers, so only a NaN on the right makes the comparison true.
    if not may_be_nan(right):
        return sql.infix(left.sql, symbol, right.sql)
    if not may_be_nan(left):
        return sql.infix(sql.node("(- {})", right.sql), symbol, fold(operator.neg, left).sql)
    return sql.both(sql.infix(left.sql, symbol, right.sql), sql.infix(right.sql, "<>", _NAN))


def equal(checks: Checks, left: Value, right: Value) -> Sql:
    if left.known and right.known:
        return fold(operator.eq, left, right).sql
    if NoneType in (left.kind, right.kind):
        return identical(left, right)
    left, right = _comparable(checks, left, right)
    symbol = "IS NOT DISTINCT FROM" if left.optional or right.optional else "="
    same = sql.infix(left.sql, symbol, right.sql)
    if may_be_nan(left) and may_be_nan(right):
        return sql.both(same, sql.infix(left.sql, "IS DISTINCT FROM", _NAN))
    return same


def identical(left: Value, right: Value) -> Sql:
    if right.kind is NoneType or left.kind is NoneType:
        return is_none(left if right.kind is NoneType else right)
    if left.kind is right.kind is bool:
        return sql.infix(left.sql, "IS NOT DISTINCT FROM", right.sql)
    raise Refusal("`is` can compare only with None, or two bools", "Use ==.")


def member(checks: Checks, value: Value, items: list[Value]) -> Sql:
    if may_be_nan(value) and any(map(may_be_nan, items)):  # Python tests identity first
        raise Refusal("`in` needs constants other than NaN to compare a float with", "Use ==.")
    if items and not value.known and all(i.known and i.kind is value.kind for i in items):
        template = "({} IN (" + ", ".join("{}" for _ in items) + "))"
        repeated = len(items) * (1 + value.sql.nodes) - value.sql.nodes  # the binder expands IN
        listed = sql.node(template, value.sql, *(i.sql for i in items), own=1 + repeated)
        return sql.both(sql.negate(is_none(value)), listed)
    found = sql.FALSE
    for item in reversed(items):
        found = sql.either(equal(checks, value, item), found)
    return found


def _comparable(checks: Checks, left: Value, right: Value) -> tuple[Value, Value]:
    if left.kind is right.kind:
        return left, right
    if left.kind not in numbers.KINDS or right.kind not in numbers.KINDS:
        raise unsupported("comparison", left, right)
    kind = numbers.common_kind(left, right)
    return numbers.widen_exactly(checks, left, kind), numbers.widen_exactly(checks, right, kind)
