"""Calls of built-in functions and methods."""

import ast
import decimal
import math
from datetime import date, datetime, timedelta
from decimal import Decimal
from typing import Any

from weir._translate import numbers, operators, sql, texts, times
from weir._translate.checks import Checks
from weir._translate.sql import Refusal
from weir._translate.values import Value, boolean, constant, select, truth

_TO_INTEGER: dict[Any, str] = {
    int: "trunc",
    round: "round",
    math.trunc: "trunc",
    math.floor: "floor",
    math.ceil: "ceil",
}
_LIBRARY: dict[Any, str] = {
    math.exp: "exp",
    math.log: "ln",
    math.log10: "log10",
    math.sin: "sin",
    math.cos: "cos",
    math.tan: "tan",
    math.atan: "atan",
    math.tanh: "tanh",
}
_CLASSIFY: dict[Any, tuple[str, float]] = {
    math.isnan: ("=", math.nan),
    math.isinf: ("=", math.inf),
    math.isfinite: ("<", math.inf),
}
_PURE = (
    *(abs, bool, float, len, max, min, str, math.fabs, math.sqrt),
    *(Decimal, date, datetime, timedelta, *_TO_INTEGER, *_LIBRARY, *_CLASSIFY),
)
_UNITS = ("days", "seconds", "microseconds", "milliseconds", "minutes", "hours", "weeks")


def function(checks: Checks, callee: Any, args: list[Value], keywords: dict[str, Value]) -> Value:
    name = getattr(callee, "__name__", type(callee).__name__)
    if not any(callee is known for known in _PURE):
        raise Refusal(
            f"{name}() is not supported",
            "Decorate a function of your own with @weir.function, or use a weir.Worker.",
        )
    if all(value.known for value in (*args, *keywords.values())):
        return operators.fold(callee, *args, **keywords)
    if callee is timedelta:
        fields = dict(zip(_UNITS, args, strict=False), **keywords)
        valid = len(fields) == len(args) + len(keywords) and set(fields).issubset(_UNITS)
        if valid and all(value.kind is int for value in fields.values()):
            return times.make_timedelta(checks, {k: checks.present(v) for k, v in fields.items()})
    elif keywords:
        raise Refusal(f"{name}() with keyword arguments is not supported")
    elif callee is bool and len(args) == 1:
        return boolean(truth(args[0]))
    elif callee is str and len(args) == 1:
        return texts.formatted(checks, args[0], "")
    elif callee is round and args[-1].optional and len(args) == 2:
        raise Refusal("the number of digits must be a constant int")
    elif result := _strict(checks, callee, [checks.present(value) for value in args]):
        return result
    raise operators.unsupported(f"{name}()", *args, *keywords.values())


def _strict(checks: Checks, callee: Any, args: list[Value]) -> Value | None:
    first, kinds = args[0], [value.kind for value in args]
    if callee in (min, max) and len(args) > 1:
        return _extreme(checks, callee is max, args)
    if callee is date and kinds == [int, int, int]:
        return times.make_date(checks, args)
    if callee is round and len(args) == 2 and first.kind in numbers.KINDS:
        return numbers.round_to(checks, first, args[1])
    if len(args) != 1:
        return None
    if callee is abs:
        return operators.signed(checks, "abs", first)
    if first.kind is str and callee in (len, int):
        return texts.length(first) if callee is len else texts.to_integer(checks, first)
    return _of_number(checks, callee, first) if first.kind in numbers.KINDS else None


def _of_number(checks: Checks, callee: Any, number: Value) -> Value | None:
    if callee in _TO_INTEGER:
        return numbers.to_integer(checks, _TO_INTEGER[callee], number)
    if callee in _LIBRARY:
        return numbers.library_call(checks, _LIBRARY[callee], number)
    if callee is float or (callee is Decimal and number.kind is not float):
        return numbers.widen(number, callee)
    if callee is math.sqrt:
        return numbers.sqrt(checks, number)
    size = sql.call("abs", numbers.widen(number, float).sql)
    if callee in _CLASSIFY:
        symbol, bound = _CLASSIFY[callee]
        return Value(bool, sql.infix(size, symbol, constant(bound).sql))
    return Value(float, size) if callee is math.fabs else None


def _extreme(checks: Checks, greatest: bool, args: list[Value]) -> Value:
    best = args[0]
    if all(value.kind is best.kind for value in args) and best.kind not in (float, Decimal):
        name = "greatest" if greatest else "least"
        return Value(best.kind, sql.call(name, *(value.sql for value in args)))
    for value in args[1:]:  # Python keeps the earlier one if they are equal, or one is NaN
        better = operators.compare(checks, value, ast.Gt() if greatest else ast.Lt(), best)
        best = select(better, value, best)
    return best


def method(
    checks: Checks, receiver: Value, name: str, args: list[Value], keywords: dict[str, Value]
) -> Value:
    receiver, result = checks.present(receiver), None
    if receiver.kind is Decimal and name == "quantize":
        result = _quantize(checks, receiver, args, keywords)
    elif keywords:
        raise Refusal(f"{name}() with keyword arguments is not supported")
    elif receiver.kind is str and name.endswith("strip") and any(a.optional for a in args):
        raise Refusal(f"the argument of {name}() must not be optional")
    elif receiver.kind is str:
        result = texts.method(checks, receiver, name, [checks.present(a) for a in args])
    elif receiver.kind in times.KINDS and not args:
        result = times.method(checks, receiver, name)
    if result is None:
        raise operators.unsupported(f"{receiver.kind.__name__}.{name}()", *args)
    return result


def _quantize(
    checks: Checks, number: Value, args: list[Value], keywords: dict[str, Value]
) -> Value | None:
    if not args or args[0].kind is not Decimal or set(keywords) - {"rounding"}:
        return None
    unit, *rest = *args, *keywords.values()
    if len(rest) > 1 or not all(value.known for value in (unit, *rest)):
        return None
    rounding = rest[0].constant if rest else decimal.getcontext().rounding
    return numbers.quantize(checks, number, -unit.constant.as_tuple().exponent, rounding)
