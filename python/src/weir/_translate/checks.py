"""The conditions under which a translated function fails."""

from types import NoneType

from weir._translate import sql
from weir._translate.sql import Refusal, Sql
from weir._translate.values import Value, is_none

# SQL has no expression that raises, so these are conditions that fail with a fitting SQLSTATE.
NULL_VALUE = Sql("(format('%I', NULL::text) = '')", nodes=5, depth=3)  # 22004
OUT_OF_RANGE = Sql("(2147483647 + 1 = 0)", nodes=5, depth=3)  # 22003
DIVISION_BY_ZERO = Sql("(1 / 0 = 0)", nodes=5, depth=3)  # 22012
INVALID_VALUE = Sql("(split_part('', ',', 0) = '')", nodes=6, depth=3)  # 22023


class Checks:
    """The checks on one path through the code, in order of execution."""

    def __init__(self, approximate: bool, facts: dict[Sql, bool] | None = None) -> None:
        self.approximate = approximate
        """Whether functions whose last digit depends on the C library are allowed."""
        self._facts = facts or {}
        self._checks: list[tuple[Sql, Sql]] = []

    def fail_if(self, condition: Sql, error: Sql) -> None:
        if condition != sql.FALSE and self._facts.get(condition) is not False:
            self._checks.append((condition, error))
            self._facts[condition] = False

    def evaluate(self, expression: Sql) -> Sql:
        """Evaluates an expression that can fail, even if its value is not used."""
        self.fail_if(sql.node("(num_nulls({}) = 1)", expression, own=3), NULL_VALUE)
        return expression

    def present(self, value: Value) -> Value:
        """Fails for None, as Python does with a TypeError."""
        if value.kind is NoneType:
            raise Refusal("the operand is always None")
        self.fail_if(is_none(value), NULL_VALUE)
        return Value(value.kind, value.sql, False, value.constant)

    def branch(self, condition: Sql, holds: bool = True) -> Checks:
        """Returns empty checks for code that runs only if the condition has this value."""
        return Checks(self.approximate, self._facts | sql.implied(condition, holds))

    def join(self, condition: Sql, then: Checks | None, otherwise: Checks | None) -> None:
        """Adds the checks of the two branches of a condition."""
        first, second = (c.expression() if c else sql.FALSE for c in (then, otherwise))
        self.fail_if(sql.case(condition, first, second), sql.TRUE)

    def expression(self) -> Sql:
        """Returns a condition that fails or is false."""
        result = sql.FALSE
        for condition, error in reversed(self._checks):
            result = sql.case(condition, error, result)
        return result
