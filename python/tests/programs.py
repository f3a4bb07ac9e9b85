"""Random inputs and random programs for the differential tests of weir.function."""

import math
from datetime import date, datetime, timedelta
from decimal import Decimal

PARAMETERS = {
    "i": "int",
    "j": "int",
    "x": "float",
    "y": "float",
    "d": "Decimal",
    "e": "Decimal",
    "s": "str",
    "t": "str",
    "b": "bool",
    "day": "date",
    "at": "datetime",
    "span": "timedelta",
    "oi": "int | None",
    "ox": "float | None",
    "oy": "float | None",
    "os": "str | None",
    "ob": "bool | None",
}

_TIES = [0.0, -0.0, 0.5, 1.5, 2.5, -2.5, 0.125, 2.675, 1.005, -0.001, 0.285, 1.0, 3.0, 1.115]
_EXTREMES = {
    "int": [2**63 - 1, -(2**63), 2**53 + 1, -(2**53) - 1, 2**53, 2**31, -(2**31), 3**30],
    "float": [1e308, -1e308, 5e-324, 2.0**53, 2.0**63, 1e15 + 0.5, 1e22, 4503599627370.497, 1e-300],
    "Decimal": [
        Decimal(text)
        for text in ("9" * 28, "-" + "7" * 30, "1e-20", "0." + "3" * 37, "123456789012345.678901")
    ],
    "str": ["İx", "ΟΔΟΣ", "ǆ", "ﬁ", "٣", "²", "1_0", "\u00a012", "9" * 19, "12\n", "ŉ", "Ⅷ"],
    "bool": [False, True],
    "date": [date.min, date.max, date(999, 2, 3)],
    "datetime": [datetime.min, datetime.max, datetime(1969, 12, 31, 23, 59, 59, 999999)],
    "timedelta": [timedelta(days=3_000_000, microseconds=1), timedelta(days=-90_000_000)],
}


def _ordinary(random, kind):
    match kind:
        case "int":
            return random.choice([random.randint(-4, 4), 5 * random.randint(-60, 60)])
        case "float" if random.random() < 0.15:
            return random.choice([math.nan, math.inf, -math.inf])
        case "float":
            thousandths = (10 * random.randint(-999, 999) + 5) / 1000
            return random.choice([random.choice(_TIES), random.uniform(-50, 50), thousandths])
        case "Decimal":
            return Decimal(5 * random.randint(-3, 3) * random.choice([1, 37])).scaleb(
                -random.randint(0, 3)
            )
        case "str" if random.random() < 0.2:
            return random.choice(["", "a", "ab", "-12", " +7 ", "007"])
        case "str":
            letters = random.choice(["ab", "aB1 \t\n\x1c\u2003\x85", "aßÄéÿµЖя中😀'\\%_"])
            return "".join(random.choices(letters, k=random.randint(1, 6)))
        case "bool":
            return random.random() < 0.5
        case "date":
            return date(2024, 2, 29) + timedelta(random.randint(-400, 400))
        case "datetime":
            return datetime(2024, 2, 29) + _ordinary(random, "timedelta")
    unit = random.choice([1, 10**6, 3600 * 10**6, 86400 * 10**6, 7_777_777_777])
    return timedelta(microseconds=unit * random.randint(-50, 50))


def row(random, extreme):
    """Returns a value for each parameter. Only extreme values may exceed what SQL can compute."""
    values = {}
    for name, annotation in PARAMETERS.items():
        kind, _, optional = annotation.partition(" | ")
        if optional and random.random() < 0.35:
            values[name] = None
        elif extreme and random.random() < 0.5:
            values[name] = random.choice(_EXTREMES[kind])
        else:
            values[name] = _ordinary(random, kind)
    return values


# {int} stands for any expression of that type. Variables n, f and w are assigned first.
_LEAVES = {
    "int": ["i", "j", "n", "n", "-3", "2", "0", "7"],
    "float": ["x", "y", "f", "f", "0.5", "-2.0", "0.0"],
    "str": ["s", "t", "w", "w", "'a'", "''"],
    "bool": ["b", "ob is None", "oi == j", "os != s", "ox == oy"],
}
_RULES = {
    "int": [
        *(f"({{int}} {op} {{int}})" for op in ("+", "-", "*", "//", "%")),
        *("(oi or {int})", "(oi + {int})", "len({str})", "round({float})", "abs({int})"),
        *("min({int}, {int})", "({int} if {test} else {int})", "({int} and {int})"),
        *("{str}.find({str})", "clamp({int}, high={int})"),
    ],
    "float": [
        *(f"({{float}} {op} {{float}})" for op in "+-*/"),
        *("({int} / {int})", "({float} * {int})", "max({float}, {float})", "(ox or {float})"),
        *("({float} if {test} else {float})", "(-{float})", "math.sqrt({float})"),
    ],
    "str": [
        *("({str} + {str})", "{str}[{int}:]", "{str}[{int}:{int}]", "{str}[{int}]"),
        *("{str}.strip()", "str({int})", "(os or {str})", "({str} if {test} else {str})"),
    ],
    "bool": [
        *(f"({{{k}}} {op} {{{k}}})" for k in ("int", "float", "str") for op in ("<", ">=", "==")),
        *("({int} < {float} <= {int})", "(not {test})", "({str} in {str})", "({int} in (1, j))"),
    ],
    "test": ["{bool}", "{int}", "{str}", "ox", "ob", "({test} and {test})", "({test} or {test})"],
}
_VARIABLES = {"int": "n", "float": "f", "str": "w"}


def _expression(random, kind, depth):
    if depth <= 0 or random.random() < 0.15:
        return "(" + random.choice(_LEAVES.get(kind, _LEAVES["bool"])) + ")"
    first, *rest = random.choice(_RULES[kind]).split("{")
    holes = (part.split("}") for part in rest)
    return first + "".join(_expression(random, k, depth - 1) + text for k, text in holes)


def _block(random, result, depth):
    def nested():
        return ["    " + line for line in _block(random, result, depth - 1)]

    lines = []
    for _ in range(random.randint(1, 3 if depth == 2 else 2)):
        kind, choice = random.choice([result, *_VARIABLES]), random.random() * (1 if depth else 0.5)
        if choice < 0.5:
            op = random.choice(["=", "+="] + ([] if kind == "str" else ["-=", "*="]))
            lines.append(f"{_VARIABLES[kind]} {op} {_expression(random, kind, 2)}")
        elif choice < 0.85:
            lines += [f"if {_expression(random, 'test', 2)}:", *nested()]
            if random.random() < 0.3:
                lines += [f"elif {_expression(random, 'test', 1)}:", *nested()]
            if random.random() < 0.4:
                lines += ["else:", *nested()]
        elif choice < 0.92:
            lines += ["for j in range(1, 3):", *nested()]
        else:
            lines.append(f"match {random.choice(['oi', 'n'])}:")
            for pattern in random.sample(["0 | 1", "None", "-2", "_ if b"], 2):
                lines += [f"    case {pattern}:", *("    " + line for line in nested())]
    if depth < 2 and random.random() < 0.35:
        leave = f"return {_expression(random, result, 1)}"
        lines.append(random.choice([leave, leave, leave, "return None", "raise ValueError"]))
    return lines


def program(random):
    """Returns the type of a result, and the lines of a function body."""
    result = random.choice(list(_VARIABLES))
    body = _block(random, result, 2)
    return result, ["n, f, w = i, x, s", *body, f"return {_VARIABLES[result]}"]
