"""Builds CREATE FUNCTION from the signature and the body of a function."""

import functools
import typing
from datetime import date, datetime, timedelta
from decimal import Decimal
from types import NoneType, UnionType
from typing import Any

from weir._translate import numbers, sql, times
from weir._translate.checks import NULL_VALUE, Checks
from weir._translate.expressions import Variables
from weir._translate.source import Source
from weir._translate.sql import Refusal
from weir._translate.statements import Interpreter
from weir._translate.values import SQL_TYPES, Value


def create_function(source: Source, name: str, approximate: bool) -> str:
    with source.at(source.tree.lineno):
        signature = source.tree.args
        if signature.vararg or signature.kwarg or signature.kwonlyargs:
            raise Refusal("*args, **kwargs and keyword-only parameters are not supported")
        try:
            annotations = typing.get_type_hints(source.function)
        except (NameError, AttributeError, SyntaxError, TypeError) as error:
            raise Refusal(f"an annotation cannot be evaluated: {error}") from None

        checks, parameters = Checks(approximate), []
        variables: Variables = {}
        for parameter in (*signature.posonlyargs, *signature.args):
            with source.at(parameter.lineno):
                kind, optional = _annotation(annotations, parameter.arg)
                argument = Value(kind, sql.identifier(parameter.arg), optional)
                variables[parameter.arg] = _receive(checks, argument)
                parameters.append(f"{argument.sql} {SQL_TYPES[kind]}")

        kind, optional = _annotation(annotations, "return")
        convert = functools.partial(_convert_result, kind, optional)
        result = Interpreter().run(source, variables, checks, convert)
        null = sql.Sql(f"NULL::{SQL_TYPES[kind]}")
        body = null if result.kind is NoneType else result.sql
        if result.kind is timedelta:
            body = times.to_interval(body)
        if (failures := checks.expression()) != sql.FALSE:
            # Not sql.case, which would drop the checks of a function that always returns NULL.
            body = sql.node("CASE WHEN {}\n  THEN {}\n  ELSE {} END", failures, null, body)
        return (
            f"CREATE OR REPLACE FUNCTION {sql.identifier(name)}({', '.join(parameters)})\n"
            f"RETURNS {SQL_TYPES[kind]} LANGUAGE sql\nRETURN {body}"
        )


def _annotation(annotations: dict[str, Any], name: str) -> tuple[type, bool]:
    """Returns a type, and whether None is allowed."""
    annotation = annotations.get(name)
    union = typing.get_origin(annotation) in (typing.Union, UnionType)
    members = typing.get_args(annotation) if union else (annotation,)
    kinds = [member for member in members if member is not NoneType]
    if len(kinds) != 1 or not any(kinds[0] is kind for kind in SQL_TYPES):
        what = "the result" if name == "return" else f"the parameter {name}"
        raise Refusal(
            f"{what} needs a supported type annotation",
            f"Use one of {', '.join(k.__name__ for k in SQL_TYPES)}, optionally with | None.",
        )
    return kinds[0], NoneType in members


def _receive(checks: Checks, argument: Value) -> Value:
    """Fails for SQL values that the annotated type lacks."""
    if not argument.optional:
        checks.fail_if(sql.is_null(argument.sql), NULL_VALUE)
    if argument.kind in (date, datetime):
        times.in_range(checks, argument.kind, argument.sql)
    if argument.kind is timedelta:
        return Value(timedelta, times.from_interval(checks, argument.sql), argument.optional)
    return argument


def _convert_result(kind: type, optional: bool, checks: Checks, value: Value) -> Value:
    if value.kind is kind or (value.kind is NoneType and optional):
        return value
    if value.kind in (bool, int) and kind in (int, float, Decimal):
        return numbers.widen_exactly(checks, value, kind)
    actual = "None" if value.kind is NoneType else value.kind.__name__
    raise Refusal(f"the function returns {actual} here, but is annotated with {kind.__name__}")
