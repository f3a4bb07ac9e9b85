"""Waits for the backfill of materialized views."""

import re
import time
from collections.abc import Callable

from weir import _cancel, errors
from weir._result import Result

Query = Callable[[str, list[str]], Result]

_POLL_SECONDS = 0.05

# As in a write, an exact name precedes a name in SQL's syntax.
_FIND = "SELECT coalesce(to_regclass(quote_ident($1))::text, to_regclass($1)::text)"
_STATES = """SELECT to_regclass(format('%I.%I', schema, name)) = to_regclass($1),
    state = 'backfilling' OR coalesce(reason = 'REPLACED', false), next FROM weir_views"""
_FIRST_IMPORT = re.compile(r" is stale: .* is (waiting|copying)\b")


class ReplacementError(errors.OperationalError):
    """The new query of a view is suspended."""


def wait(query: Query, name: str, timeout: float | None) -> bool:
    """Returns True once a view can be read with its newest query, or False after the timeout."""
    deadline = None if timeout is None else time.monotonic() + timeout
    ((found,),) = query(_FIND, [name]).rows
    if found is None:
        raise errors.ProgrammingError("42P01", f'relation "{name}" does not exist')
    while not _is_ready(query, found):
        if deadline is not None and time.monotonic() >= deadline:
            return False
        _cancel.sleep(_POLL_SECONDS)
    return True


def _is_ready(query: Query, name: str) -> bool:
    views = query(_STATES, [name]).rows
    for is_target, busy, replacement in views:
        if is_target and (replacement or "").startswith("suspended"):
            message = f"the new query of {name} is {replacement}: see weir_views"
            raise ReplacementError("55000", message)
        if is_target and (busy or replacement is not None):
            return False
    try:
        query(f"SELECT 1 FROM {name} LIMIT 1", [])  # a suspended view fails with its reason
    except errors.Error as error:
        # A plain view is not listed, but fails while one of its inputs is being backfilled.
        plain = not any(is_target for is_target, _, _ in views)
        if error.sqlstate == "55000" and plain and any(busy for _, busy, _ in views):
            return False
        if error.sqlstate == "57P03" and _FIRST_IMPORT.search(str(error)):  # a link below it
            return False
        raise
    return True
