"""Executes the body of a function symbolically.

The variables of two branches are merged after them, as in SSA form, so the code that follows an
`if` is translated once.
"""

import ast
import dataclasses
import functools
from collections.abc import Callable, Iterable

from weir._translate import operators, sql
from weir._translate.checks import INVALID_VALUE, Checks
from weir._translate.expressions import Scope, Variables
from weir._translate.source import Source
from weir._translate.sql import Refusal, Sql
from weir._translate.values import Value, boolean, constant, select

MAX_STEPS = 10_000
"""The limit on the statements that are translated, counting each iteration and each call."""


@dataclasses.dataclass(frozen=True)
class Exit:
    """When a piece of code leaves the function, and with which value. None stands for `raise`."""

    when: Sql = sql.FALSE
    value: Value | None = None


Step = Callable[[Scope], Exit]


class Interpreter:
    """Translates one function, with the functions that it calls."""

    def __init__(self) -> None:
        self._stack: list[Source] = []
        self._steps = 0

    def run(
        self,
        source: Source,
        arguments: Variables,
        checks: Checks,
        convert: Callable[[Checks, Value], Value] = lambda _, value: value,
    ) -> Value:
        """Returns the result of a call. `convert` is applied to each value that it returns."""
        if source in self._stack:
            raise Refusal("recursion is not supported")
        self._stack.append(source)
        body = _Body(self, convert)
        last = ast.Return(None, lineno=source.tree.end_lineno or source.tree.lineno)
        with source.at(source.tree.lineno):
            result = body.block(
                Scope(source, arguments, checks, self.run), [*source.tree.body, last]
            )
            if result.value is None:
                raise Refusal("the function always raises")
        self._stack.pop()
        return result.value

    def count_step(self) -> None:
        self._steps += 1
        if self._steps > MAX_STEPS:
            raise Refusal(f"the function runs more than {MAX_STEPS} statements", None, "54001")


@dataclasses.dataclass(frozen=True)
class _Body:
    interpreter: Interpreter
    convert: Callable[[Checks, Value], Value]

    def block(self, scope: Scope, nodes: list[ast.stmt]) -> Exit:
        return _sequence(scope, (functools.partial(self._statement, node=n) for n in nodes))

    def _statement(self, scope: Scope, node: ast.stmt) -> Exit:
        with scope.source.at(node.lineno):
            self.interpreter.count_step()
            return self._execute(scope, node)

    def _execute(self, scope: Scope, node: ast.stmt) -> Exit:
        match node:
            case ast.Pass() | ast.Expr(ast.Constant()) | ast.AnnAssign(ast.Name(), value=None):
                pass
            case ast.Return(result):
                value = scope.value(result) if result else constant(None)
                return Exit(sql.TRUE, self.convert(scope.checks, value))
            case ast.Raise():
                scope.checks.fail_if(sql.TRUE, INVALID_VALUE)
                return Exit(sql.TRUE)
            case ast.Assign([ast.Tuple(targets)], ast.Tuple(items)) if len(targets) == len(items):
                for target, value in zip(targets, [scope.value(i) for i in items], strict=True):
                    _assign(scope, target, value)
            case ast.Assign(targets, expression):
                value = scope.value(expression)
                for target in targets:
                    _assign(scope, target, value)
            case ast.AnnAssign(target, value=ast.expr() as expression):
                _assign(scope, target, scope.value(expression))
            case ast.AugAssign(target, op, expression):
                left, right = scope.value(target), scope.value(expression)
                _assign(scope, target, operators.binary(scope.checks, left, op, right))
            case ast.If(test, body, orelse):
                return _fork(
                    scope,
                    scope.condition(test),
                    lambda s: self.block(s, body),
                    lambda s: self.block(s, orelse),
                )
            case ast.Match(subject, cases):
                return self._match(scope, scope.value(subject), cases)
            case ast.For(target, iterable, body, []):

                def iteration(scope: Scope, item: Value) -> Exit:
                    _assign(scope, target, item)
                    return self.block(scope, body)

                values = scope.items(iterable, ordered=True)
                return _sequence(scope, (functools.partial(iteration, item=v) for v in values))
            case _:
                raise Refusal(f"`{ast.unparse(node).splitlines()[0]}` is not supported")
        return Exit()

    def _match(self, scope: Scope, subject: Value, cases: list[ast.match_case]) -> Exit:
        if not cases:
            return Exit()
        pattern, guard = cases[0].pattern, cases[0].guard
        with scope.source.at(pattern.lineno):
            if isinstance(pattern, ast.MatchAs) and pattern.name and not pattern.pattern:
                scope.variables[pattern.name], matches = subject, sql.TRUE
            else:
                matches = _matches(scope, subject, pattern)
            if guard:
                matches = scope.choose(
                    matches, lambda s: boolean(s.condition(guard)), lambda _: constant(False)
                ).sql
        return _fork(
            scope,
            matches,
            lambda s: self.block(s, cases[0].body),
            lambda s: self._match(s, subject, cases[1:]),
        )


def _assign(scope: Scope, target: ast.expr, value: Value) -> None:
    if not isinstance(target, ast.Name):
        raise Refusal(f"assigning to `{ast.unparse(target)}` is not supported")
    scope.variables[target.id] = value


def _matches(scope: Scope, subject: Value, pattern: ast.pattern) -> Sql:
    match pattern:
        case ast.MatchAs(None, None):
            return sql.TRUE
        case ast.MatchValue(expression):
            return operators.equal(scope.checks, subject, scope.value(expression))
        case ast.MatchSingleton(value):
            return operators.identical(subject, constant(value))
        case ast.MatchOr(patterns):
            found = sql.FALSE
            for alternative in reversed(patterns):
                found = sql.either(_matches(scope, subject, alternative), found)
            return found
    raise Refusal(f"the pattern `{ast.unparse(pattern)}` is not supported")


def _either(condition: Sql, then: Exit, otherwise: Exit) -> Exit:
    value = then.value or otherwise.value
    if then.value and otherwise.value:
        value = select(condition, then.value, otherwise.value)
    return Exit(sql.case(condition, then.when, otherwise.when), value)


def _sequence(scope: Scope, steps: Iterable[Step]) -> Exit:
    """Runs each step unless an earlier one has left the function."""
    result, current = Exit(), scope
    early: list[tuple[Exit, Checks, Checks]] = []
    for step in steps:
        outcome = step(current)
        if outcome.when == sql.TRUE:
            result = outcome
            break
        if outcome.when != sql.FALSE:
            rest = current.checks.branch(outcome.when, False)
            early.append((outcome, current.checks, rest))
            current = dataclasses.replace(current, checks=rest)
    for outcome, before, rest in reversed(early):
        before.join(outcome.when, None, rest)
        result = _either(outcome.when, Exit(sql.TRUE, outcome.value), result)
    return result


def _fork(scope: Scope, condition: Sql, then: Step, otherwise: Step) -> Exit:
    if condition in (sql.TRUE, sql.FALSE):
        return then(scope) if condition == sql.TRUE else otherwise(scope)
    first, second = scope.branch(condition), scope.branch(condition, False)
    exits = then(first), otherwise(second)
    scope.checks.join(condition, first.checks, second.checks)
    scope.variables.clear()
    if sql.TRUE in (exits[0].when, exits[1].when):
        scope.variables.update((second if exits[0].when == sql.TRUE else first).variables)
    else:
        for name in first.variables.keys() & second.variables.keys():
            scope.variables[name] = _merge(condition, first.variables[name], second.variables[name])
    return _either(condition, *exits)


def _merge(condition: Sql, then: Value | Refusal, otherwise: Value | Refusal) -> Value | Refusal:
    if isinstance(then, Refusal) or isinstance(otherwise, Refusal):
        return then if isinstance(then, Refusal) else otherwise
    try:
        return select(condition, then, otherwise)
    except Refusal as refusal:
        return refusal
