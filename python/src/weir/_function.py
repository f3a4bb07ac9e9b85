"""The decorator that turns a Python function into a SQL function."""

import contextlib
import functools
from collections.abc import Callable, Iterator
from types import FunctionType
from typing import Protocol, cast, overload

from weir import errors
from weir._connection import Connection, Receipt
from weir._translate.definition import create_function
from weir._translate.source import ATTRIBUTE, Source
from weir._translate.sql import Refusal

# The grammar treats these like built-in functions, but pg_proc does not list them.
_SYNTAX = frozenset({"coalesce", "nullif", "greatest", "least", "trim", "row", "grouping"})


class Function[**P, R]:
    """A Python function that has an equivalent in SQL. Create it with `weir.function`."""

    name: str
    """The name in SQL."""

    def __init__(self, function: Callable[P, R], name: str | None, approximate: bool) -> None:
        if not isinstance(function, FunctionType):
            raise TypeError(f"weir.function takes a function, not {type(function).__name__}")
        functools.update_wrapper(self, function)
        self._function: Callable[P, R] = function
        self._approximate = approximate
        self.name = name or function.__name__
        with _translating():
            self._source = Source(function)
            create_function(self._source, self.name, approximate)
        setattr(self, ATTRIBUTE, self._source)

    def __call__(self, *args: P.args, **kwargs: P.kwargs) -> R:
        return self._function(*args, **kwargs)

    @property
    def sql(self) -> str:
        """The CREATE OR REPLACE FUNCTION statement, with the current values of constants."""
        with _translating():
            return create_function(self._source, self.name, self._approximate)

    def create(self, connection: Connection) -> Receipt:
        """Creates or replaces the function in the network."""
        # Calls would silently resolve to the built-in function wherever its types fit.
        builtin = "SELECT 1 FROM pg_catalog.pg_proc WHERE proname = $1 AND pronamespace = 11"
        if self.name in _SYNTAX or connection.query(builtin, [self.name], latest=False).rows:
            raise errors.ProgrammingError(
                "42723",
                f"{self.name} is the name of a built-in SQL function",
                "Choose another with @weir.function(name=...).",
            )
        return connection.execute(self.sql)

    def __repr__(self) -> str:
        return f"<weir.Function {self.name}>"


class _Decorator(Protocol):
    def __call__[**P, R](self, function: Callable[P, R], /) -> Function[P, R]: ...


@overload
def function[**P, R](definition: Callable[P, R], /) -> Function[P, R]: ...
@overload
def function(*, name: str | None = None, approximate: bool = False) -> _Decorator: ...
def function[**P, R](
    definition: Callable[P, R] | None = None,
    /,
    *,
    name: str | None = None,
    approximate: bool = False,
) -> Function[P, R] | _Decorator:
    """Translates a function to SQL, or raises `TranslationError` with the file and line.

    The SQL function returns what the Python function returns, or fails.

    name: the name in SQL; that of the Python function by default.
    approximate: allows exp, log, trigonometric functions and powers of floats, whose last digit
        can differ from Python's.
    """
    decorate = cast(_Decorator, functools.partial(Function, name=name, approximate=approximate))
    return decorate if definition is None else decorate(definition)


@contextlib.contextmanager
def _translating() -> Iterator[None]:
    try:
        yield
    except Refusal as refusal:
        file, line = refusal.location or ("<unknown>", 0)
        message = f"{file}:{line}: {refusal.message}"
        error = errors.TranslationError(refusal.sqlstate, message, refusal.hint)
        error.file, error.line = file, line
        raise error from None
