"""Rendering of names, values and options as SQL."""

import re
from collections.abc import Mapping

from dbt_common.exceptions import DbtRuntimeError


def identifier(name: str) -> str:
    return '"' + name.replace('"', '""') + '"'


def literal(value: object) -> str:
    if isinstance(value, bool | int):
        return str(value).lower()
    return "'" + str(value).replace("'", "''") + "'"


def with_clause(options: object) -> str:
    """Renders the config `options`. Weir validates the names and values."""
    if not options:
        return ""
    if not isinstance(options, Mapping):
        raise DbtRuntimeError("options must be a mapping, such as {'retention': '30 days'}")
    rendered = []
    for name, value in options.items():
        if not re.fullmatch(r"\w+", str(name)):
            raise DbtRuntimeError(f"{name!r} is not the name of an option")
        if isinstance(value, list | tuple):
            rendered.append(f"{name} = ({', '.join(value)})")
        elif value is not None:
            rendered.append(f"{name} = {literal(value)}")
    return f" with ({', '.join(rendered)})" if rendered else ""
