"""The syntax tree of a function, and the names that it can see."""

import ast
import builtins
import contextlib
import functools
import inspect
import linecache
from collections.abc import Iterator
from types import FunctionType
from typing import Any

from weir._translate.sql import Refusal

ATTRIBUTE = "_weir_source"
"""The attribute in which a decorated function keeps its Source."""


class Source:
    def __init__(self, function: FunctionType) -> None:
        self.function, code = function, function.__code__
        self.file = code.co_filename
        self.locals = {*code.co_varnames, *code.co_cellvars}
        with self.at(code.co_firstlineno):
            if hasattr(function, "__wrapped__"):
                raise Refusal("a function that another decorator has wrapped is not supported")
            if code.co_flags & (inspect.CO_GENERATOR | inspect.CO_COROUTINE):
                raise Refusal("generators and coroutines are not supported")
            linecache.checkcache(self.file)
            text = "".join(linecache.getlines(self.file, function.__globals__))
            tree = _definitions(text).get((code.co_name, code.co_firstlineno))
            if tree is None:
                raise Refusal(
                    "the source of the function is not available",
                    "Define it with def, in a file or a notebook.",
                )
        self.tree = tree

    @contextlib.contextmanager
    def at(self, line: int) -> Iterator[None]:
        """Attributes refusals to a line, unless they have a location."""
        try:
            yield
        except Refusal as refusal:
            refusal.location = refusal.location or (self.file, line)
            raise
        except RecursionError:
            too_deep = Refusal("the code is nested too deeply", "Use a constant dict.", "54001")
            too_deep.location = (self.file, line)
            raise too_deep from None

    def lookup(self, name: str) -> Any:
        """Returns the current value of a name that is not local."""
        function = self.function
        cells = dict(zip(function.__code__.co_freevars, function.__closure__ or (), strict=True))
        with contextlib.suppress(KeyError, ValueError):
            if name in cells:
                return cells[name].cell_contents
            if name in function.__globals__:
                return function.__globals__[name]
            return vars(builtins)[name]
        raise Refusal(f"the name {name} is not defined", "Define it before this function.")


@functools.lru_cache(maxsize=8)
def _definitions(text: str) -> dict[tuple[str, int], ast.FunctionDef]:
    """Parses a whole file, because dedenting one function would change its multi-line strings."""
    try:
        nodes = ast.walk(ast.parse(text))
    except SyntaxError:
        return {}
    return {
        (node.name, min((d.lineno for d in node.decorator_list), default=node.lineno)): node
        for node in nodes
        if isinstance(node, ast.FunctionDef)
    }
