"""What weir.function refuses, its limits, and how it creates functions."""

import functools
import runpy
from datetime import date, timedelta

import pytest

import weir
from weir._translate.sql import MAX_NODES
from weir._translate.statements import MAX_STEPS

PRELUDE = """import enum, math, random, weir
from datetime import date
from decimal import Decimal
Level = enum.IntEnum("Level", "LOW")
LOW = Level.LOW
def helper(n): return n
@weir.function
"""
SIGNATURE = "def f(i: int, x: float, d: Decimal, s: str) -> int:"


@pytest.fixture
def define(tmp_path):
    def define(*body, signature=SIGNATURE):
        path = tmp_path / "module.py"
        path.write_text(PRELUDE + "\n    ".join([signature, *body]))
        return runpy.run_path(str(path))["f"]

    return define


@pytest.mark.parametrize(
    ("statement", "reason"),
    [
        ("while i: pass", "`while i:` is not supported"),
        ("print(i)", "is not supported"),
        ("import os", "is not supported"),
        ("for k in range(i): pass", "must be constants"),
        ("for k in {1, 2}: pass", "expected a tuple"),
        ("for k in range(3): break", "`break`"),
        ("for k in range(257): pass", "at most 256"),
        ("i = [i]", "is not supported"),
        ("i = (k := i)", "is not supported"),
        ("i = helper(i)", "@weir.function"),
        ("i = random.random()", "random"),
        ("i = date.today()", "today"),
        ("i = f(i, x, d, s)", "not defined"),
        ("i = LOW", "type Level"),
        ("i = 2**63", "bigint"),
        ("i = 1 // 0", "always raises ZeroDivisionError"),
        ("i = 2**i", "must be a constant"),
        ("i = i if x else x", "int or float"),
        ("i = max(0, x)", "0.0 instead of 0"),
        ("x = x % 2", "operator %"),
        ("x = math.exp(x)", "approximate=True"),
        ("x = x**2", "approximate=True"),
        ("x = x in (x, 1.0)", "NaN"),
        ("d = d / 3", "finite reciprocal"),
        ("d = d < x", "float and Decimal"),
        ("s = f'{x}'", "prints a float differently"),
        ("s = f'{s!r}'", "is not supported"),
        ("s = s.title()", "str.title"),
        ("s = s[::2]", "step"),
        ("s = s == i", "comparison"),
        ("s = s is s", "`is`"),
        ("s = '\\0'", "NUL"),
        ("return x", "returns float"),
        ("return", "returns None"),
    ],
)
def test_a_refusal_names_the_file_and_line(define, tmp_path, statement, reason):
    with pytest.raises(weir.TranslationError, match=reason) as caught:
        define("i += 1", statement, "return 0")
    error = caught.value
    assert (error.file, error.line) == (str(tmp_path / "module.py"), 10)
    assert str(error).startswith(f"{error.file}:10: ")


@pytest.mark.parametrize(
    ("signature", "reason"),
    [
        ("def f(i) -> int:", "parameter i"),
        ("def f(i: int | str) -> int:", "parameter i"),
        ("def f(i: int):", "the result"),
        ("def f(*i: int) -> int:", "args"),
        ("async def f(i: int) -> int:", "coroutines"),
        (f"def f({'i' * 64}: int) -> int:", "63 bytes"),
    ],
)
def test_unsupported_signatures(define, signature, reason):
    with pytest.raises(weir.TranslationError, match=reason):
        define("return 0", signature=signature)


def test_a_variable_needs_one_type_only_if_it_is_read(define):
    assert define("if i: k = 1", "else: k = 'a'", "return 0")(0, 0, 0, "") == 0
    for assignment, reason in [("else: k = 'a'", "int or str"), ("pass", "unassigned")]:
        with pytest.raises(weir.TranslationError, match=reason) as caught:
            define("if i: k = 1", assignment, "return k")
        assert caught.value.line == 11


def test_wrappers_are_not_mistaken_for_what_they_wrap():
    @weir.function
    def inner(n: int) -> int:
        return n

    @functools.wraps(inner)
    def doubled(n):
        return 2 * inner(n)

    def outer(n: int) -> int:
        return doubled(n)

    for function, reason in [(doubled, "wrapped"), (outer, "inner"), (lambda n: n, "source")]:
        with pytest.raises(weir.TranslationError, match=reason):
            weir.function(function)


def test_repeated_assignments_stop_at_the_limit(define):
    with pytest.raises(weir.TranslationError, match=f"limit of {MAX_NODES}") as caught:
        define(*["i = i * i + 1"] * 200, "return i")
    assert (caught.value.sqlstate, caught.value.line) == ("54001", 17)


def test_limits_on_statements(define):
    loops = ["for k in range(256): pass", "for k in range(99):", "    for m in range(97): pass"]
    padding = ["pass"] * (MAX_STEPS - 257 - (1 + 99 * 98) - 1)
    assert define(*loops, *padding, "return i")(7, 0, 0, "") == 7
    with pytest.raises(weir.TranslationError, match=f"{MAX_STEPS} statements"):
        define(*loops, *padding, "pass", "return i")
    with pytest.raises(weir.TranslationError, match="nested too deeply"):
        define("match i:", *(f"    case {k}: pass" for k in range(1000)), "return i")


def test_conditional_updates_grow_linearly(define):
    short, long = (
        len(define(*(f"if x > {k}: i += {k}" for k in range(n)), "return i").sql) for n in (30, 60)
    )
    assert long < 2.1 * short


@pytest.mark.parametrize(
    "statement", ["i += 1", "i += len(s[i:]) * 0", "if i == {k} or s in ('a', 'b'): return {k}"]
)
def test_the_network_accepts_the_largest_function(define, plain, statement):
    def define_with(count):
        return define(*(statement.format(k=k) for k in range(count)), "return i")

    low, high = 1, 256
    while high - low > 1:
        try:
            define_with(middle := (low + high) // 2)
            low = middle
        except weir.TranslationError:
            high = middle
    with pytest.raises(weir.TranslationError, match="limit"):
        define_with(high)
    largest = define_with(low)
    largest.create(plain)
    assert plain.query("SELECT f(3, 0, 0, 'text')").rows == [(largest(3, 0, 0, "text"),)]


def test_names_and_strings_stay_text(either):
    @weir.function(name='a "b"; --')
    def tag(select: str, größe: int = 1) -> str:
        return f"""'{select}\\
            $1 {{0}} {größe}"""

    tag.create(either)
    assert either.query('SELECT "a ""b""; --"($1, 1)', ["'"]).rows == [(tag("'"),)]


def test_create_takes_the_current_constants(plain):
    rate = 2

    @weir.function
    def scaled(n: int) -> int:
        return n * rate

    rate = 3
    scaled.create(plain)
    assert plain.query("SELECT scaled(5)").rows == [(scaled(5),)] == [(15,)]


@pytest.mark.parametrize("name", ["sign", "pow", "substr", "sum", "coalesce"])
def test_built_in_names_are_refused(plain, name):
    @weir.function(name=name)
    def shadowed(n: int) -> int:
        return n

    with pytest.raises(weir.ProgrammingError, match="built-in"):
        shadowed.create(plain)


def test_errors(plain):
    @weir.function
    def per_day(total: int, day: date, span: timedelta) -> int:
        if total < 0:
            raise ValueError("negative")
        return total // span.days + day.year

    per_day.create(plain)
    for arguments, sqlstate in [
        ("NULL, '2026-01-01', '1 day'", "22004"),
        ("1, '2026-01-01', '1 hour'", "22012"),
        ("-1, '2026-01-01', '1 day'", "22023"),
        ("1, '2026-01-01', '1 month'", "22023"),
        ("1, 'infinity', '1 day'", "22003"),
        ("9223372036854775807, '2026-01-01', '1 day'", "22003"),
    ]:
        with pytest.raises(weir.DataError) as caught:
            plain.query(f"SELECT per_day({arguments})")
        assert caught.value.sqlstate == sqlstate
