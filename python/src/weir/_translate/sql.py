"""SQL expressions that know their size."""

import dataclasses

MAX_NODES = 1024
"""The network's limit on the expression nodes of a function."""
MAX_DEPTH = 100
"""Leaves some of the network's 128 levels of nesting to the statement that calls the function."""
_MAX_BRANCHES = 50


class Refusal(Exception):
    """The code is outside the subset. The innermost syntax node fills in the location."""

    def __init__(self, message: str, hint: str | None = None, sqlstate: str = "0A000") -> None:
        super().__init__(message)
        self.message, self.hint, self.sqlstate = message, hint, sqlstate
        self.location: tuple[str, int] | None = None


@dataclasses.dataclass(frozen=True)
class Sql:
    """A format string and its operands. A node without operands is literal text."""

    template: str
    operands: tuple[Sql, ...] = ()
    nodes: int = 1
    depth: int = 1

    def __str__(self) -> str:
        return self.template.format(*self.operands) if self.operands else self.template


TRUE, FALSE, NULL = Sql("true"), Sql("false"), Sql("NULL")
_NOT, _CASE = "(NOT {})", "CASE WHEN {} THEN {} ELSE {} END"


def node(template: str, *operands: Sql, own: int = 1) -> Sql:
    """Returns an expression in which `template` adds `own` nodes to its operands.

    SQL functions have no variables, so each use of a value repeats it. The limit applies here,
    before any text is generated. User input must never be part of a template.
    """
    nodes = own + sum(operand.nodes for operand in operands)
    depth = 1 + max(operand.depth for operand in operands)
    if nodes > MAX_NODES or depth > MAX_DEPTH:
        limit = f"{MAX_NODES} expression nodes" if nodes > MAX_NODES else f"{MAX_DEPTH} levels"
        raise Refusal(
            f"the SQL function would exceed the limit of {limit}",
            "Each use of a variable repeats its expression. Compute intermediate values in a "
            "subquery or view, and pass them as arguments.",
            "54001",
        )
    return Sql(template, operands, nodes, depth)


def call(name: str, *operands: Sql) -> Sql:
    return node(f"{name}({', '.join('{}' for _ in operands)})", *operands)


def infix(left: Sql, operator: str, right: Sql) -> Sql:
    return node(f"({{}} {operator} {{}})", left, right)


def cast(operand: Sql, sql_type: str) -> Sql:
    return node(f"CAST({{}} AS {sql_type})", operand)


def literal(text: str, sql_type: str = "text") -> Sql:
    if any(c == "\0" or "\ud800" <= c <= "\udfff" for c in text):
        raise Refusal("SQL text cannot contain NUL or a surrogate")
    return Sql("'" + text.replace("'", "''") + f"'::{sql_type}")


def int4(number: int) -> Sql:
    return Sql(f"({number})" if number < 0 else str(number))


def identifier(name: str) -> Sql:
    if len(name.encode()) > 63:
        raise Refusal(f"the name {name} is longer than 63 bytes")
    return Sql('"' + name.replace('"', '""') + '"')


def is_null(operand: Sql) -> Sql:
    return node("({} IS NULL)", operand)


def negate(condition: Sql) -> Sql:
    if condition in (TRUE, FALSE):
        return FALSE if condition == TRUE else TRUE
    return condition.operands[0] if condition.template == _NOT else node(_NOT, condition)


def case(condition: Sql, then: Sql, otherwise: Sql) -> Sql:
    """Returns a conditional expression. It is the only construct that evaluates lazily."""
    if condition == TRUE or then == otherwise:
        return then
    if condition == FALSE:
        return otherwise
    if (then, otherwise) == (TRUE, FALSE):
        return condition
    if otherwise.template.startswith("CASE ") and len(otherwise.operands) < 2 * _MAX_BRANCHES:
        template = "CASE WHEN {} THEN {}" + otherwise.template.removeprefix("CASE")
        return node(template, condition, then, *otherwise.operands)
    return node(_CASE, condition, then, otherwise)


def both(first: Sql, second: Sql) -> Sql:
    return case(first, second, FALSE)


def either(first: Sql, second: Sql) -> Sql:
    return case(first, TRUE, second)


def implied(condition: Sql, holds: bool) -> dict[Sql, bool]:
    """Returns the conditions whose truth follows from that of `condition`."""
    facts = {condition: holds}
    if condition.template == _NOT:
        facts |= implied(condition.operands[0], not holds)
    elif condition.template == _CASE:
        first, then, otherwise = condition.operands
        if (otherwise == FALSE) if holds else (then == TRUE):
            facts |= implied(first, holds) | implied(then if holds else otherwise, holds)
    return facts
