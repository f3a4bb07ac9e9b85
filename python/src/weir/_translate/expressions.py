"""Evaluates Python expressions symbolically."""

import ast
import dataclasses
import inspect
from collections.abc import Callable
from datetime import date, datetime, timedelta
from types import ModuleType, NoneType
from typing import Any, Self

from weir._translate import calls, operators, source, sql, texts, times
from weir._translate.checks import INVALID_VALUE, Checks
from weir._translate.source import Source
from weir._translate.sql import Refusal, Sql
from weir._translate.values import Value, boolean, constant, select, truth

MAX_ITEMS = 256
"""The limit on the items of a collection, and so on the iterations of a loop."""

Variables = dict[str, Value | Refusal]
"""A Refusal stands for a variable that has no single type. It is raised if the variable is read."""

_LOCAL: Any = object()


@dataclasses.dataclass(frozen=True)
class Scope:
    """One path through one function."""

    source: Source
    variables: Variables
    checks: Checks
    inline: Callable[[Source, Variables, Checks], Value]
    """Evaluates a call of a decorated function."""

    def branch(self, condition: Sql, holds: bool = True) -> Self:
        checks = self.checks.branch(condition, holds)
        return dataclasses.replace(self, variables=dict(self.variables), checks=checks)

    def value(self, node: ast.expr) -> Value:
        with self.source.at(node.lineno):
            return self._value(node)

    def condition(self, node: ast.expr) -> Sql:
        """Returns the truth of an expression. Here the operands of and/or may differ in type."""
        if isinstance(node, ast.BoolOp):
            return self._short_circuit(
                node.op, node.values, lambda scope, n: boolean(scope.condition(n))
            ).sql
        return truth(self.value(node))

    def items(self, node: ast.expr, ordered: bool = False) -> list[Value]:
        """Returns the items of a literal or constant collection."""
        if isinstance(node, ast.Tuple | ast.List) or (isinstance(node, ast.Set) and not ordered):
            return [self.value(item) for item in node.elts]
        collection = self._static(node)
        if isinstance(node, ast.Call) and self._static(node.func) is range and not node.keywords:
            bounds = [self.value(argument) for argument in node.args]
            if not all(bound.known for bound in bounds):
                raise Refusal("the arguments of range() must be constants")
            try:
                collection = range(*(bound.constant for bound in bounds))
            except (TypeError, ValueError) as error:
                raise Refusal(f"invalid range: {error}") from None
        if type(collection) in (set, frozenset) and not ordered:
            collection = sorted(collection, key=repr)  # the SQL must not depend on the hash seed
        if type(collection) not in (tuple, list, range, dict):
            raise Refusal("expected a tuple, a list or a range of fixed length")
        items = [constant(item) for item, _ in zip(collection, range(MAX_ITEMS + 1), strict=False)]
        if len(items) > MAX_ITEMS:
            raise Refusal(f"a collection can have at most {MAX_ITEMS} items", None, "54001")
        return items

    def _static(self, node: ast.expr) -> Any:
        """Returns the object that a global or a dotted name stands for, or else _LOCAL."""
        if isinstance(node, ast.Name) and node.id not in self.source.locals:
            return self.source.lookup(node.id)
        if isinstance(node, ast.Attribute):
            owner = self._static(node.value)
            if isinstance(owner, ModuleType) or any(
                owner is t for t in (date, datetime, timedelta)
            ):
                if not hasattr(owner, node.attr):
                    raise Refusal(f"{ast.unparse(node)} is not defined")
                return getattr(owner, node.attr)
        return _LOCAL

    def _value(self, node: ast.expr) -> Value:
        if (static := self._static(node)) is not _LOCAL:
            return constant(static)
        match node:
            case ast.Constant(value):
                return constant(value)
            case ast.Name(name):
                found = self.variables.get(name) or Refusal(f"{name} may be unassigned here")
                if isinstance(found, Refusal):
                    raise found
                return found
            case ast.BinOp(left, op, right):
                return operators.binary(self.checks, self.value(left), op, self.value(right))
            case ast.UnaryOp(ast.Not(), operand):
                return boolean(sql.negate(self.condition(operand)))
            case ast.UnaryOp(op, operand):
                return operators.unary(self.checks, op, self.value(operand))
            case ast.BoolOp(op, operands):
                return self._short_circuit(op, operands, Scope.value)
            case ast.IfExp(test, body, orelse):
                condition = self.condition(test)
                return self.choose(condition, lambda s: s.value(body), lambda s: s.value(orelse))
            case ast.Compare(left, ops, comparators):
                return self._compare(self.value(left), ops, comparators)
            case ast.Call():
                return self._call(node)
            case ast.Attribute(owner, name):
                receiver = self.checks.present(self.value(owner))
                if result := times.attribute(receiver, name):
                    return result
                raise operators.unsupported(f"the attribute {name}", receiver)
            case ast.Subscript(owner, index):
                return self._subscript(owner, index)
            case ast.JoinedStr(parts):
                text = self.value(parts[0]) if parts else constant("")
                for part in parts[1:]:
                    text = operators.binary(self.checks, text, ast.Add(), self.value(part))
                return text
            case ast.FormattedValue(operand, -1, spec):
                subject, how = self.value(operand), self.value(spec) if spec else constant("")
                if how.known:
                    return texts.formatted(self.checks, subject, how.constant)
        raise Refusal(f"`{ast.unparse(node)}` is not supported")

    def choose(
        self, condition: Sql, then: Callable[[Self], Value], otherwise: Callable[[Self], Value]
    ) -> Value:
        """Evaluates two alternatives, each with checks that apply only if it is chosen."""
        if condition in (sql.TRUE, sql.FALSE):
            return then(self) if condition == sql.TRUE else otherwise(self)
        first, second = self.branch(condition), self.branch(condition, False)
        result = select(condition, then(first), otherwise(second))
        self.checks.join(condition, first.checks, second.checks)
        return boolean(result.sql) if result.kind is bool and not result.optional else result

    def _short_circuit(
        self, op: ast.boolop, nodes: list[ast.expr], evaluate: Callable[[Scope, ast.expr], Value]
    ) -> Value:
        first = evaluate(self, nodes[0])
        if len(nodes) == 1:
            return first
        stops_at = isinstance(op, ast.Or)
        result = first
        if first.kind is bool and (stops_at or not first.optional):
            result = constant(stops_at)
        elif stops_at:
            result = dataclasses.replace(first, optional=False)

        def rest(scope: Scope) -> Value:
            return scope._short_circuit(op, nodes[1:], evaluate)

        if stops_at:
            return self.choose(truth(first), lambda _: result, rest)
        return self.choose(truth(first), rest, lambda _: result)

    def _compare(self, left: Value, ops: list[ast.cmpop], nodes: list[ast.expr]) -> Value:
        if isinstance(ops[0], ast.In | ast.NotIn):
            if len(ops) > 1:
                raise Refusal("`in` must be the last comparison of a chain")
            found = self._contains(nodes[0], left)
            return boolean(found if isinstance(ops[0], ast.In) else sql.negate(found))
        right = self.value(nodes[0])
        holds = operators.compare(self.checks, left, ops[0], right)
        if len(ops) == 1:
            return boolean(holds)
        return self.choose(
            holds, lambda s: s._compare(right, ops[1:], nodes[1:]), lambda _: constant(False)
        )

    def _is_collection(self, node: ast.expr) -> bool:
        if isinstance(node, ast.Call):
            return self._static(node.func) is range
        literal = isinstance(node, ast.Tuple | ast.List | ast.Set)
        return literal or type(self._static(node)) in (tuple, list, set, frozenset, range, dict)

    def _contains(self, container: ast.expr, item: Value) -> Sql:
        if self._is_collection(container):
            return operators.member(self.checks, item, self.items(container))
        text = self.value(container)
        if not text.kind is item.kind is str:
            raise operators.unsupported("`in`", item, text)
        return texts.contains(self.checks.present(text), self.checks.present(item))

    def _subscript(self, owner: ast.expr, index: ast.expr) -> Value:
        if type(mapping := self._static(owner)) is dict:
            key = self.value(index)
            self.checks.fail_if(sql.negate(self._contains(owner, key)), INVALID_VALUE)
            return self._lookup(owner, mapping, key, None)
        text = self.checks.present(self.value(owner))
        if text.kind is not str:
            raise operators.unsupported("indexing", text)
        if not isinstance(index, ast.Slice):
            return texts.character(self.checks, text, self.checks.present(self.value(index)))
        start, stop, step = (
            self.value(n) if n else constant(None) for n in (index.lower, index.upper, index.step)
        )
        if step.kind is NoneType:
            return texts.substring(text, start, stop)
        if start.kind is stop.kind is NoneType and step.kind is int and step.constant == -1:
            return Value(str, sql.call("reverse", text.sql))
        raise Refusal("the only slice with a step that is supported is [::-1]")

    def _lookup(
        self, owner: ast.expr, mapping: dict[Any, Any], key: Value, default: Value | None
    ) -> Value:
        result = default
        for item in reversed(self.items(owner)):
            found, value = operators.member(self.checks, key, [item]), mapping[item.constant]
            result = select(found, constant(value), result) if result else constant(value)
        if result is None:
            raise Refusal("the dict is empty")
        return result

    def _call(self, node: ast.Call) -> Value:
        if any(keyword.arg is None for keyword in node.keywords):
            raise Refusal("** in a call is not supported")
        callee = self._static(node.func)
        if callee is _LOCAL:
            if not isinstance(node.func, ast.Attribute):
                raise Refusal(f"calling `{ast.unparse(node.func)}` is not supported")
            return self._method(node.func.value, node.func.attr, node)
        args, keywords = self._arguments(node)
        # functools.wraps copies attributes, so a wrapper of a decorated function has one, too.
        other = getattr(callee, source.ATTRIBUTE, None)
        if not isinstance(other, Source) or callee.__wrapped__ is not other.function:
            return calls.function(self.checks, callee, args, keywords)
        try:
            bound = inspect.signature(other.function).bind(*args, **keywords)
        except TypeError as error:
            raise Refusal(f"invalid call of {other.tree.name}(): {error}") from None
        bound.apply_defaults()
        variables: Variables = {
            name: given if isinstance(given, Value) else constant(given)
            for name, given in bound.arguments.items()
        }
        return self.inline(other, variables, self.checks)

    def _arguments(self, node: ast.Call) -> tuple[list[Value], dict[str, Value]]:
        args = [self.value(argument) for argument in node.args]
        return args, {str(keyword.arg): self.value(keyword.value) for keyword in node.keywords}

    def _method(self, owner: ast.expr, name: str, node: ast.Call) -> Value:
        positional = 0 if node.keywords else len(node.args)
        if type(mapping := self._static(owner)) is dict and name == "get" and positional in (1, 2):
            key, default, *_ = *self._arguments(node)[0], constant(None)
            return self._lookup(owner, mapping, key, default)
        receiver = self.value(owner)
        if receiver.kind is not str or name not in ("startswith", "endswith") or positional != 1:
            return calls.method(self.checks, receiver, name, *self._arguments(node))
        (argument,) = node.args
        several = isinstance(argument, ast.Tuple) or type(self._static(argument)) is tuple
        text, found = self.checks.present(receiver), sql.FALSE
        for affix in reversed(self.items(argument) if several else [self.value(argument)]):
            if affix.kind is not str:
                raise operators.unsupported(f"str.{name}()", affix)
            found = sql.either(texts.has_affix(name, text, self.checks.present(affix)), found)
        return boolean(found)
