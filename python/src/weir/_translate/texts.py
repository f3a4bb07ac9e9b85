"""Python's operations on str."""

import datetime
import functools
import re
from types import NoneType

from weir._translate import numbers, sql
from weir._translate.checks import INVALID_VALUE, Checks
from weir._translate.sql import Refusal, Sql
from weir._translate.values import Value, constant, is_none, select, truth

_WHITESPACE = "".join(filter(str.isspace, map(chr, range(0x3001))))
_EMPTY = constant("").sql
_MAX_INDEX = 2**30  # beyond any text, and safe to add in an int4
# Latin, Greek and Cyrillic letters; then blocks without case, such as Arabic, CJK and emoji.
_CASED = ((0x1, 0x17F), (0x370, 0x4FF))
_CASELESS = (
    (0x590, 0x109F),
    (0x2000, 0x20FF),
    (0x3000, 0x9FFF),
    (0xAC00, 0xD7A3),
    (0x1F000, 0x1FAFF),
)


def length(text: Value) -> Value:
    return Value(int, sql.cast(sql.call("length", text.sql), "bigint"))


def contains(text: Value, part: Value) -> Sql:
    return sql.infix(sql.call("strpos", text.sql, part.sql), ">", sql.int4(0))


def repeat(checks: Checks, text: Value, count: Value) -> Value:
    return Value(str, checks.evaluate(sql.call("repeat", text.sql, sql.cast(count.sql, "int4"))))


def character(checks: Checks, text: Value, index: Value) -> Value:
    size = sql.call("length", text.sql)
    position = _bound(index)
    if index.known:
        needed = -index.constant if index.constant < 0 else index.constant + 1
        outside = sql.infix(size, "<", sql.int4(min(needed, _MAX_INDEX)))
    else:
        below = sql.infix(position, "<", sql.node("(- {})", size))
        outside = sql.either(sql.infix(position, ">=", size), below)
    checks.fail_if(outside, INVALID_VALUE)
    return Value(str, sql.call("left", _from(text.sql, index), sql.int4(1)))


def substring(text: Value, start: Value, stop: Value) -> Value:
    """Returns text[start:stop]. For a negative count, left() drops characters as Python does."""
    if stop.kind is NoneType:
        return text if start.kind is NoneType else Value(str, _from(text.sql, start))
    end = sql.case(is_none(stop), sql.int4(_MAX_INDEX), _bound(stop))
    head = sql.call("left", text.sql, end)
    if start.kind is NoneType:
        return Value(str, head)
    if start.kind is int and start.known and start.constant >= 0:
        return Value(str, _from(head, start))
    skipped = sql.call("length", sql.call("left", text.sql, _start(start)))
    return Value(str, sql.node("substr({}, {} + 1)", head, skipped, own=3))


def _bound(index: Value) -> Sql:
    if index.kind is not int:
        raise Refusal("an index must be an int")
    if index.known:
        return sql.int4(max(-_MAX_INDEX, min(index.constant, _MAX_INDEX)))
    capped = sql.call("least", index.sql, constant(_MAX_INDEX).sql)
    return sql.cast(sql.call("greatest", capped, constant(-_MAX_INDEX).sql), "int4")


def _start(index: Value) -> Sql:
    return sql.case(is_none(index), sql.int4(0), _bound(index))


def _from(text: Sql, index: Value) -> Sql:
    """Returns text[index:], which is right(text, -index) unless the index is 0."""
    start = _start(index)
    tail = sql.call("right", text, sql.node("(- {})", start))
    if index.known:
        return tail if index.constant else text
    return sql.case(sql.infix(start, "=", sql.int4(0)), text, tail)


def has_affix(method: str, text: Value, affix: Value) -> Sql:
    """Returns text.startswith(affix) or text.endswith(affix)."""
    if method == "startswith":
        return sql.call("starts_with", text.sql, affix.sql)
    return sql.infix(sql.call("right", text.sql, sql.call("length", affix.sql)), "=", affix.sql)


def method(checks: Checks, text: Value, name: str, arguments: list[Value]) -> Value | None:
    if any(argument.kind is not str for argument in arguments):
        return None
    s = text.sql
    match name, arguments:
        case (("strip" | "lstrip" | "rstrip"), ([] | [_])):
            function = {"strip": "btrim", "lstrip": "ltrim", "rstrip": "rtrim"}[name]
            characters = arguments[0].sql if arguments else _escaped(_WHITESPACE)
            return Value(str, sql.call(function, s, characters))
        case (("upper" | "lower"), []):
            return _change_case(checks, s, name)
        case "find", [part]:
            position = sql.cast(sql.call("strpos", s, part.sql), "bigint")
            return Value(int, sql.infix(position, "-", constant(1).sql))
        case "replace", [old, new]:  # Python finds the empty string between all characters
            checks.fail_if(sql.negate(truth(old)), INVALID_VALUE)
            return Value(str, sql.call("replace", s, old.sql, new.sql))
        case "removeprefix", [prefix]:
            rest = sql.node("substr({}, length({}) + 1)", s, prefix.sql, own=4)
            return Value(str, sql.case(has_affix("startswith", text, prefix), rest, s))
        case "removesuffix", [suffix]:
            rest = sql.node("left({}, length({}) - length({}))", s, s, suffix.sql, own=4)
            return Value(str, sql.case(has_affix("endswith", text, suffix), rest, s))
        case "isascii", []:
            return Value(bool, _is_ascii(s))
        case (("isdigit" | "isalpha" | "isalnum"), []):
            checks.fail_if(sql.negate(_is_ascii(s)), INVALID_VALUE)
            members = {"isdigit": "0-9", "isalpha": "A-Za-z", "isalnum": "0-9A-Za-z"}[name]
            return Value(bool, sql.infix(s, "~", sql.literal(f"^[{members}]+$")))
    return None


def _escaped(characters: str) -> Sql:
    """Keeps invisible characters readable in the SQL."""
    return Sql("E'" + "".join(f"\\u{ord(c):04x}" for c in characters) + "'::text")


def _is_ascii(text: Sql) -> Sql:
    return sql.infix(sql.call("octet_length", text), "=", sql.call("length", text))


def _change_case(checks: Checks, text: Sql, name: str) -> Value:
    """Beyond ASCII, SQL's case mapping depends on the protocol version, so use Python's table."""
    unsupported, before, after = _case_table(name)
    checks.fail_if(sql.infix(text, "~", unsupported), INVALID_VALUE)
    expanded = sql.node("replace({}, 'ß', 'SS')", text, own=3) if name == "upper" else text
    mapped = sql.call("translate", expanded, before, after)
    return Value(str, sql.case(_is_ascii(text), sql.call(name, text), mapped))


@functools.cache
def _case_table(name: str) -> tuple[Sql, Sql, Sql]:
    """Returns a pattern for the characters that cannot be mapped, and the map of the others."""
    mapped = {chr(c): getattr(chr(c), name)() for low, high in _CASED for c in range(low, high + 1)}
    special = "".join(c for c, to in mapped.items() if len(to) > 1 and c != "ß")
    if name == "lower":
        special += "\N{GREEK CAPITAL LETTER SIGMA}"  # depends on its place in the word
    changed = {c: to for c, to in mapped.items() if len(to) == 1 and to != c}
    ranges = "".join(f"\\U{low:08x}-\\U{high:08x}" for low, high in _CASED + _CASELESS)
    return (
        sql.literal(f"[^{ranges}]|[{special}]"),
        sql.literal("".join(changed)),
        sql.literal("".join(changed.values())),
    )


def to_integer(checks: Checks, text: Value) -> Value:
    """Accepts only the spellings on which Python and SQL agree."""
    pattern = sql.literal(r"^[ \t\n\r]*[-+]?[0-9]+[ \t\n\r]*$")
    checks.fail_if(sql.infix(text.sql, "!~", pattern), INVALID_VALUE)
    return Value(int, sql.cast(text.sql, "bigint"))


def formatted(checks: Checks, value: Value, spec: str) -> Value:
    """Returns format(value, spec)."""
    if not spec:
        return _to_text(value)
    value = checks.present(value)
    if value.kind is int and (match := re.fullmatch(r"(?:0([1-9][0-9]?))?d", spec)):
        return _zero_padded(value, int(match[1] or 0))
    if value.kind is float and (match := re.fullmatch(r"\.([0-9]{1,2})f", spec)):
        return _fixed_point(checks, value, int(match[1]))
    raise Refusal(f"the format {spec!r} is not supported for {value.kind.__name__}")


def _to_text(value: Value) -> Value:
    if value.known:
        return constant(str(value.constant))
    if value.kind is str:
        text = value.sql
    elif value.kind is int:
        text = sql.cast(value.sql, "text")
    elif value.kind is bool:
        text = sql.case(value.sql, sql.literal("True"), sql.literal("False"))
    elif value.kind is datetime.date:
        text = sql.call("to_char", sql.cast(value.sql, "timestamp"), sql.literal("YYYY-MM-DD"))
    else:
        hint = "Give the number of digits, as in f'{x:.2f}'." if value.kind is float else None
        raise Refusal(f"SQL prints a {value.kind.__name__} differently", hint)
    return select(is_none(value), constant("None"), Value(str, text))


def _zero_padded(value: Value, width: int) -> Value:
    text = sql.cast(value.sql, "text")
    if not width:
        return Value(str, text)
    zeros = sql.node("repeat('0', {} - length({}))", sql.int4(width), text, own=4)
    sign = sql.case(sql.infix(value.sql, "<", constant(0).sql), sql.literal("-"), _EMPTY)
    return Value(str, sql.node("({} || {} || ltrim({}, '-'))", sign, zeros, text, own=4))


def _fixed_point(checks: Checks, value: Value, places: int) -> Value:
    size = sql.call("abs", value.sql)
    checks.fail_if(sql.infix(size, ">=", constant(2.0**62).sql), INVALID_VALUE)  # NaN, too
    scaled = sql.cast(numbers.scale_float(checks, Value(float, size), places), "bigint")
    unit = sql.literal(f"{10.0**-places:.{places}f}", "numeric")
    digits = sql.cast(sql.infix(sql.cast(scaled, "numeric"), "*", unit), "text")
    negative = sql.call("starts_with", sql.cast(value.sql, "text"), sql.literal("-"))  # -0.0, too
    return Value(str, sql.infix(sql.case(negative, sql.literal("-"), _EMPTY), "||", digits))
