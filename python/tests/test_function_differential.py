"""Compares translated functions with CPython, in queries and in materialized views."""

import ast
import inspect
import math
import os
import random
import runpy
from datetime import timedelta

import programs
import pyarrow as pa
import pytest

import weir
from weir.testing import Network

SEED = int(os.environ.get("WEIR_TEST_SEED", "1"))
ORDINARY_ROWS, EXTREME_ROWS, PROGRAMS = 100, 50, 40

PRELUDE = """
import math
from datetime import date, datetime, timedelta
from decimal import ROUND_DOWN, ROUND_HALF_UP, Decimal
import weir

RATES = {"a": 0.5, "ab": 2.0}
CODES = frozenset({-1, 0, 5})
HOSTILE = "'); DROP TABLE inputs; -- $1 $$ {0} \\\\ \\n"

@weir.function
def clamp(value: int, low: int = -3, high: int = 3) -> int:
    if value < low:
        return low
    return high if value > high else value
"""

# On ordinary rows, these fail exactly where Python raises.
EXPRESSIONS = {
    "int": """
        i // j; i % j; i // -3; i * j - i; -i + ~j; i ** 3; i ** 0; (i << 5) + (j >> 2)
        (i & j) + (i | 3) * (i ^ j); b + b - ob; round(x); round(i, -1); round(d); int(x); int(d)
        math.floor(x) + math.ceil(y); math.floor(d) * math.ceil(e); max(i, j, 0); abs(i); oi + 1
        oi or j; i and oi; len(s); s.find(t); clamp(i) + clamp(j, high=i)
        int(s) if s.isascii() else 0
        day.year * 10000 + day.month * 100 + day.day; day.weekday() * 10 + at.isoweekday()
        at.hour * 3600 + at.minute * 60 + at.second; at.microsecond; span.days; span.seconds
        span.microseconds; span // timedelta(hours=7); (day - at.date()).days""",
    "float": """
        i / j; x / y; x * y + i; x - y; -x; abs(x); round(x, 2); round(x, 0); round(x * y, 1)
        round(x, 11) if abs(x) < 1000 else 0.0; min(x, y); max(x, y); max(0.0, x); min(x, 1.0)
        math.sqrt(x); float(d); float(i); ox or y; x and y; RATES[s]; RATES.get(os, -1.0)
        RATES.get(s); span.total_seconds(); span / timedelta(minutes=7); x + 1.0 if b else x""",
    "Decimal": """
        d + e; d - i; d * e; d // e; d % e; d / 8; -d; abs(d); round(d, 2); round(d, -1); max(d, e)
        d.quantize(Decimal('0.1')); d.quantize(Decimal('0.01'), rounding=ROUND_HALF_UP)
        d.quantize(Decimal(1), ROUND_DOWN); Decimal(i) * Decimal('1.19')""",
    "bool": """
        x < y; x >= y; x == y; x != y; x > 1; 0.5 <= x; x < math.nan; x == i; i < y; d <= i; d == e
        i < j <= 3; 0 != i < 6 // i; ox == oy; ox != x; oi == i; oi != 0; os == ''; oi < 1; ob == b
        oi == ox; ob is True; ob is not False; not ob; ob and b; ob or b; b and ob; b ^ (i > 0)
        bool(x); not s; bool(span); bool(d); bool(day); oi in CODES; oi not in (1, None, j)
        x in (0.5, 1); i in range(-2, 9, 2); s < t; t in s; s.startswith(t); s.endswith((t, 'b'))
        s.isascii(); s.isascii() and s.isdigit(); t.isascii() and t.isalpha(); math.isnan(x)
        math.isinf(x); math.isfinite(x); day < date(2024, 3, 1); span > timedelta(hours=-1)""",
    "str": """
        s[i]; s[-1]; s[2]; s[i:]; s[:j]; s[i:j]; s[oi:j]; s[1:oi]; s[-3:-1]; s[::-1]; s.strip()
        s.lstrip(t); s.rstrip(); s.upper(); s.lower(); s.replace('a', t); s.removeprefix(t)
        s.removesuffix(t); s * (j % 4 - 1); min(s, t); os or 'none'; os.strip(); s + HOSTILE
        f'{i}:{b}:{oi}:{os}:{ob}:{day}'; f'{i:05d}'; str(i)
        f'{x:.2f}' if math.isfinite(x) else ''; f'{x:.0f}' if math.isfinite(x) else ''""",
    "date": "day + span; day - span; day + timedelta(weeks=i); date(2024, i, j); at.date()",
    "datetime": "at + span; at - timedelta(hours=1.5); max(at, datetime(2024, 3, 1))",
    "timedelta": """
        at - datetime(2024, 1, 1); span * i; span // j; -span; abs(span) + span
        span % timedelta(hours=5); timedelta(i, j, minutes=j)""",
}

BODIES = [
    ("int", ["unused = i // j", "return 1"]),
    ("int", ["unused = int(x)", "return None"]),
    ("float", ["if i > 0:", "    return i", "return x"]),
    ("int", ["i, j = j, i", "return i - j"]),
    ("int", ["for k in range(6):", "    if s[k:] == t:", "        return k", "return -1"]),
    (
        "float",
        [
            *("for k in range(20):", "    if i > k:", "        x += 0.1", "    elif j > k:"),
            *("        x -= y", "return x"),
        ],
    ),
    (
        "str",
        [
            *("match os:", "    case 'a' | '':", "        return 'short'", "    case None:"),
            *("        raise KeyError", "    case other if len(other) > i:", "        t = other"),
            "return t",
        ],
    ),
]


def _define(directory, name, result, body):
    used = {n.id for n in ast.walk(ast.parse("\n".join(body))) if isinstance(n, ast.Name)}
    parameters = ", ".join(f"{p}: {kind}" for p, kind in programs.PARAMETERS.items() if p in used)
    lines = [f"def {name}({parameters}) -> {result} | None:", *("    " + line for line in body)]
    path = directory / f"{name}.py"
    path.write_text(PRELUDE + "\n@weir.function\n" + "\n".join(lines))
    function = runpy.run_path(str(path))[name]
    function.text = "\n".join(lines)
    return function


@pytest.fixture(scope="module")
def functions(tmp_path_factory):
    directory, generator = tmp_path_factory.mktemp("functions"), random.Random(SEED)
    bodies = BODIES + [
        (kind, [f"return {expression.strip()}"])
        for kind, text in EXPRESSIONS.items()
        for expression in text.strip().replace("\n", ";").split(";")
    ]
    defined = [_define(directory, f"fixed_{n}", *body) for n, body in enumerate(bodies)]
    refusals = []
    while len(defined) < len(bodies) + PROGRAMS:
        name = f"random_{len(defined)}_{len(refusals)}"
        try:
            defined.append(_define(directory, name, *programs.program(generator)))
        except weir.TranslationError as error:
            refusals.append(error.message)
            assert len(refusals) < 2 * PROGRAMS, refusals
    assert all("limit" in message or "always raises" in message for message in refusals), refusals
    return defined


def _arguments(function):
    return list(inspect.signature(function).parameters)


def _call(function):
    return f"{function.name}({', '.join(_arguments(function))})"


def _python(function, row):
    try:
        return function(*(row[name] for name in _arguments(function)))
    except (ArithmeticError, AttributeError, LookupError, TypeError, ValueError) as error:
        return error


def _same(expected, actual):
    if isinstance(actual, pa.MonthDayNano) and not actual.months:
        actual = timedelta(actual.days, microseconds=actual.nanoseconds // 1000)
    if isinstance(expected, float) and isinstance(actual, float):
        return repr(expected) == repr(actual)  # tells -0.0 from 0.0, and equates NaNs
    return expected == actual


def _difference(con, function, rows):
    """Describes the first row on which the function's view or a query disagrees with Python."""
    viewed = dict(con.query(f"TABLE {function.name}_view").rows)
    select = f"SELECT id, {_call(function)} FROM inputs WHERE id = ANY ($1::int[])"
    queried = dict(con.query(select, [list(viewed)]).rows)
    for n in [row["id"] for row in rows if row["id"] not in viewed][:1]:
        with pytest.raises(weir.DataError):
            con.query(select, [[n]])
    overflows = 5 if function.name.startswith("random") else 0  # possible on any row, but rare
    for row in rows:
        n, expected = row["id"], _python(function, row)
        if n in viewed:
            if _same(expected, viewed[n]) and _same(expected, queried[n]):
                continue
        elif (
            isinstance(expected, Exception)
            or n >= ORDINARY_ROWS
            or (overflows := overflows - 1) >= 0
        ):
            continue
        given = {name: row[name] for name in _arguments(function)}
        actual = (viewed[n], queried[n]) if n in viewed else "an error"
        return f"{function.text}\n{given}: {expected!r} in Python, but {actual}"
    return None


@pytest.mark.filterwarnings("ignore:.*has left out")
def test_sql_returns_what_python_returns_or_fails(functions):
    generator = random.Random(SEED)
    rows = [
        {"id": n} | programs.row(generator, n >= ORDINARY_ROWS)
        for n in range(ORDINARY_ROWS + EXTREME_ROWS)
    ]
    types = {"int": "bigint", "float": "float8", "Decimal": "numeric", "str": "text"}
    types |= {"datetime": "timestamp", "timedelta": "interval"}
    kinds = {name: kind.removesuffix(" | None") for name, kind in programs.PARAMETERS.items()}
    columns = ", ".join(f"{name} {types.get(kind, kind)}" for name, kind in kinds.items())
    view = "CREATE MATERIALIZED VIEW {}_view WITH (on_error = 'warn') AS "
    view += "SELECT id, {} AS result FROM inputs"
    at_once = 28
    differences = []
    with Network() as network:
        con = network.connect(trust=None)
        for first in range(0, len(functions), at_once):
            some = functions[first : first + at_once]
            statements = [
                "DROP TABLE IF EXISTS inputs CASCADE",
                f"CREATE TABLE inputs (id int PRIMARY KEY, {columns})",
                *(f.sql for f in some),
                *(view.format(f.name, _call(f)) for f in some),
            ]
            con.execute(";".join(statements))
            con.write("inputs", rows)
            differences += filter(None, (_difference(con, f, rows) for f in some))
    assert not differences, "\n\n".join(differences)


def test_case_mapping_and_whitespace_agree_on_every_accepted_character(plain):
    @weir.function
    def recased(s: str) -> str:
        return s.upper() + s.lower() + s.strip()

    recased.create(plain)
    blocks = [(1, 0x17F), (0x370, 0x4FF), (0x590, 0x109F), (0x2000, 0x20FF), (0x3000, 0x9FFF)]
    blocks += [(0xAC00, 0xD7A3), (0x1F000, 0x1FAFF)]
    accepted = [c for low, high in blocks for c in range(low, high + 1) if chr(c) not in "İŉΐΰΣ"]
    # The large blocks have neither case nor spaces, so SQL needs to see only a sample of them.
    special = [c for c in accepted if c < 0x500 or recased(chr(c)) != 3 * chr(c) or c % 97 == 0]
    result = plain.query("SELECT c, recased(chr(c)) FROM unnest($1::int[]) c", [special])
    assert dict(result.rows) == {c: recased(chr(c)) for c in special}


def test_approximate_functions_differ_at_most_in_the_last_digits(plain):
    @weir.function(approximate=True)
    def curve(which: int, x: float) -> float:
        match which:
            case 0:
                return 1 / (1 + math.exp(-x))
            case 1:
                return math.log(x) + math.log10(x)
            case 2:
                return math.sin(x) * math.cos(x) * math.tan(x)
        return math.atan(x) * math.tanh(x) * x**1.5

    curve.create(plain)
    rows = plain.query("SELECT n, curve(n % 4, n / 7.0::float8) FROM generate_series(1, 40) n").rows
    assert dict(rows) == pytest.approx({n: curve(n % 4, n / 7) for n in range(1, 41)}, rel=1e-14)
    with pytest.raises(weir.DataError):
        plain.query("SELECT curve(1, 0)")
