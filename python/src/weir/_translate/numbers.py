"""Python's arithmetic on int, float and Decimal."""

import decimal
import math
from decimal import Decimal
from fractions import Fraction

from weir._translate import sql
from weir._translate.checks import DIVISION_BY_ZERO, INVALID_VALUE, OUT_OF_RANGE, Checks
from weir._translate.sql import Refusal, Sql
from weir._translate.values import SQL_TYPES, Value, constant

KINDS = (bool, int, float, Decimal)
_MAX_FLOAT_PLACES = 11  # 5 ** places must fit in 26 bits; see scale_float
_MAX_DECIMAL_PLACES = 27


def widen(value: Value, kind: type) -> Value:
    """Converts a number as float(value), Decimal(value) or int(a_bool) does."""
    if value.kind is kind:
        return value
    if value.known:
        return constant(kind(value.constant))
    operand = sql.cast(value.sql, "int4") if value.kind is bool else value.sql
    return Value(kind, sql.cast(operand, SQL_TYPES[kind]), value.optional)


def widen_exactly(checks: Checks, value: Value, kind: type) -> Value:
    """Is `widen`, but fails for an int that a float might round."""
    if value.kind is int and kind is float:
        if not value.known:
            too_large = sql.infix(sql.call("abs", value.sql), ">", constant(2**53).sql)
            checks.fail_if(too_large, OUT_OF_RANGE)
        elif float(value.constant) != value.constant:
            raise Refusal(f"{value.constant} cannot be represented as a float")
    return widen(value, kind)


def common_kind(left: Value, right: Value) -> type:
    kinds = {left.kind, right.kind} - {bool, int}
    if len(kinds) > 1:
        raise Refusal("float and Decimal cannot be combined", "Convert the Decimal with float().")
    return kinds.pop() if kinds else int


def binary(checks: Checks, left: Value, operator: str, right: Value) -> Value | None:
    kind = common_kind(left, right)
    if operator in ("&", "|", "^") and left.kind is right.kind is bool:
        symbol = {"&": "AND", "|": "OR", "^": "<>"}[operator]
        return Value(bool, sql.infix(left.sql, symbol, right.sql))
    left, right = widen(left, kind), widen(right, kind)
    if operator in ("/", "//", "%"):
        check_divisor(checks, right)
    if kind is int:
        return _integer(checks, left, operator, right)
    if kind is Decimal:
        return _decimal(checks, left, operator, right)
    if operator == "**":
        return library_call(checks, "power", left, right)
    if operator in ("+", "-", "*", "/"):
        return Value(float, sql.infix(left.sql, operator, right.sql))
    return None


def check_divisor(checks: Checks, divisor: Value) -> None:
    if not (divisor.known and divisor.constant):
        zero = constant(divisor.kind()).sql
        checks.fail_if(sql.infix(divisor.sql, "=", zero), DIVISION_BY_ZERO)


def modulo(left: Sql, right: Sql) -> Sql:
    """SQL's remainder has the sign of the dividend, and Python's that of the divisor."""
    return sql.infix(sql.infix(sql.infix(left, "%", right), "+", right), "%", right)


def floor_divide(left: Sql, right: Sql) -> Sql:
    return sql.infix(sql.infix(left, "-", modulo(left, right)), "/", right)


def _integer(checks: Checks, left: Value, operator: str, right: Value) -> Value | None:
    a, b = left.sql, right.sql
    match operator:
        case "+" | "-" | "*" | "&" | "|" | "^":
            return Value(int, sql.infix(a, operator.replace("^", "#"), b))
        case "%":
            return Value(int, modulo(a, b))
        case "//":
            return Value(int, floor_divide(a, b))
        case "/":  # Python rounds only the quotient
            a, b = (widen_exactly(checks, v, float).sql for v in (left, right))
            return Value(float, sql.infix(a, "/", b))
        case "**" | "<<" | ">>":
            count = small_constant(right, f"the right operand of {operator}", 0, 62)
            if operator == ">>":
                return Value(int, sql.infix(a, ">>", sql.int4(count)))
            if operator == "<<":  # SQL's shift would drop the high bits
                return Value(int, sql.infix(a, "*", constant(2**count).sql))
            power = sql.call("power", sql.cast(a, "numeric"), constant(Decimal(count)).sql)
            return Value(int, checks.evaluate(sql.cast(power, "bigint")))
    return None


def _decimal(checks: Checks, left: Value, operator: str, right: Value) -> Value | None:
    a, b = left.sql, right.sql
    match operator:
        case "+" | "-" | "*":
            return unrounded(checks, sql.infix(a, operator, b))
        case "//" | "%":  # Decimal truncates, like SQL, and both operators need the quotient
            quotient = unrounded(checks, sql.call("div", a, b))
            return quotient if operator == "//" else unrounded(checks, sql.infix(a, "%", b))
        case "/":
            if right.known and right.constant:
                reciprocal = decimal.Context(prec=18).divide(1, right.constant)
                if Fraction(reciprocal) * Fraction(right.constant) == 1:
                    return unrounded(checks, sql.infix(a, "*", constant(reciprocal).sql))
            raise Refusal(
                "a Decimal can be divided only by a constant with a finite reciprocal, such as 100",
                "SQL rounds other quotients differently. Use //, or float.",
            )
    return None


def unrounded(checks: Checks, result: Sql) -> Value:
    """Fails if Python's decimal context, or numeric at 38 digits, might have rounded a result."""
    digits = sql.node("length(translate(CAST({} AS text), '-.', ''))", result, own=5)
    precision = min(decimal.getcontext().prec, 37)
    checks.fail_if(sql.infix(digits, ">", sql.int4(precision)), OUT_OF_RANGE)
    return Value(Decimal, result)


def unary(checks: Checks, operator: str, operand: Value) -> Value | None:
    """Applies +, -, ~ or abs."""
    if operand.kind is bool:
        operand = widen(operand, int)
    if operator == "~" and operand.kind is not int:
        return None
    result = operand.sql if operator == "+" else sql.node(f"({operator}({{}}))", operand.sql)
    return unrounded(checks, result) if operand.kind is Decimal else Value(operand.kind, result)


def small_constant(value: Value, what: str, low: int, high: int) -> int:
    if not (value.kind is int and value.known and low <= value.constant <= high):
        raise Refusal(f"{what} must be a constant from {low} to {high}")
    return int(value.constant)


def to_integer(checks: Checks, function: str, value: Value) -> Value:
    """Applies trunc, floor, ceil or round. The cast fails for NaN and infinity."""
    if value.kind in (bool, int):
        return widen(value, int)
    if value.kind is Decimal and function == "round":
        return Value(int, sql.cast(_round_half_even(value.sql, 0), "bigint"))
    result = sql.cast(sql.call(function, value.sql), "bigint")
    return Value(int, checks.evaluate(result) if value.kind is float else result)


def round_to(checks: Checks, value: Value, digits: Value) -> Value:
    if value.kind is float:
        places = small_constant(digits, "the number of digits", 0, _MAX_FLOAT_PLACES)
        scaled = scale_float(checks, value, places)
        return Value(float, sql.infix(scaled, "/", constant(float(10**places)).sql))
    places = small_constant(digits, "the number of digits", -18, _MAX_DECIMAL_PLACES)
    if value.kind is Decimal:
        return quantize(checks, value, places, decimal.getcontext().rounding)
    if places >= 0:
        return widen(value, int)
    return Value(int, sql.cast(_round_half_even(widen(value, Decimal).sql, places), "bigint"))


def quantize(checks: Checks, value: Value, places: int, rounding: str) -> Value:
    if rounding == decimal.ROUND_HALF_EVEN:
        return unrounded(checks, _round_half_even(value.sql, places))
    function = {decimal.ROUND_HALF_UP: "round", decimal.ROUND_DOWN: "trunc"}.get(rounding)
    if function is None:
        raise Refusal(f"the rounding mode {rounding} is not supported")
    return unrounded(checks, sql.call(function, value.sql, sql.int4(places)))


def _round_half_even(number: Sql, places: int) -> Sql:
    """SQL rounds ties away from zero, which is wrong only if the digit before them is even."""
    two, half = (constant(Decimal(f"{n}e{-places}")).sql for n in ("2", "0.5"))
    even_tie = sql.infix(sql.call("abs", sql.infix(number, "%", two)), "=", half)
    down, nearest = (sql.call(f, number, sql.int4(places)) for f in ("trunc", "round"))
    return sql.case(even_tie, down, nearest)


def scale_float(checks: Checks, value: Value, places: int) -> Sql:
    """Rounds the exact product value * 10**places to an integral float, with ties to even.

    The floating-point product rounds to the same integer unless it lands on a tie. Then the sign of
    its rounding error decides, which Dekker's product (1971) computes exactly.
    """
    if places == 0:
        return sql.call("round", value.sql)
    if places > _MAX_FLOAT_PLACES:
        raise Refusal(f"a float can be rounded to at most {_MAX_FLOAT_PLACES} digits")
    x = value.sql
    scale, splitter, half, quarter, limit, infinity = (
        constant(float(n)).sql for n in (10**places, 2**27 + 1, 0.5, 0.25, 2**50, math.inf)
    )
    product = sql.infix(x, "*", scale)
    size = sql.call("abs", product)
    too_large = sql.both(sql.infix(size, ">=", limit), sql.infix(size, "<", infinity))
    checks.fail_if(too_large, OUT_OF_RANGE)
    spread = sql.infix(x, "*", splitter)
    high = sql.infix(spread, "-", sql.infix(spread, "-", x))
    low = sql.infix(x, "-", high)
    error = sql.node("({} * {} - {} + {} * {})", high, scale, product, low, scale, own=4)
    tie = sql.node("({} - floor({}) = {})", size, size, half, own=3)
    nudged = sql.node("({} + sign({}) * {})", product, error, quarter, own=3)
    return sql.call("round", sql.case(tie, nudged, product))


def sqrt(checks: Checks, value: Value) -> Value:
    operand = widen(value, float).sql
    checks.fail_if(sql.infix(operand, "<", constant(0.0).sql), INVALID_VALUE)
    return Value(float, sql.call("sqrt", operand))


def library_call(checks: Checks, name: str, *operands: Value) -> Value:
    """Calls a function that Weir rounds correctly, and Python takes from the C library."""
    if not checks.approximate:
        raise Refusal(
            f"the last digit of {name} can differ between Python and SQL",
            "Accept that with @weir.function(approximate=True).",
        )
    return Value(float, checks.evaluate(sql.call(name, *(widen(v, float).sql for v in operands))))
