"""Prepares tumbling and hopping windows for Weir's TUMBLE and HOP."""

from typing import Any

import ibis.common.exceptions as exc
import ibis.expr.operations as ops
from ibis.common.patterns import replace

BOUNDS = ("window_start", "window_end")

_MICROSECONDS = {
    "us": 1,
    "ms": 10**3,
    "s": 10**6,
    "m": 60 * 10**6,
    "h": 3600 * 10**6,
    "D": 24 * 3600 * 10**6,
    "W": 7 * 24 * 3600 * 10**6,
}
_MONTHS = {"M": 1, "Q": 3, "Y": 12}


def interval_sql(value: ops.Value, meaning: str) -> str:
    """Writes a constant interval, such as the size of a window, as a string literal.

    Days and weeks become hours. Ibis counts windows from 1970-01-01, as Weir does for hours, but
    Weir would begin weeks on a Monday.
    """
    if not isinstance(value, ops.Literal) or value.value is None:
        raise exc.UnsupportedOperationError(
            f"the {meaning} must be a constant with one unit, such as ibis.interval(minutes=90)"
        )
    unit = value.dtype.unit.short
    if unit in _MONTHS:
        return f"'{value.value * _MONTHS[unit]} months'"
    if unit not in _MICROSECONDS:
        raise exc.UnsupportedOperationError(f"the {meaning} cannot be in nanoseconds")
    length = value.value * _MICROSECONDS[unit]
    for short, name in (("h", "hours"), ("m", "minutes"), ("s", "seconds")):
        if length % _MICROSECONDS[short] == 0:
            return f"'{length // _MICROSECONDS[short]} {name}'"
    return f"'{length} microseconds'"


def _project_input(_: ops.WindowAggregate, **kwargs: Any) -> ops.WindowAggregate:
    """Puts a projection below a window aggregate whose input TUMBLE and HOP cannot take as it is.

    They need a plain column, give the bounds its type, and add them to the input's columns. In
    Ibis the time is any expression, the bounds have no zone, and the input can be another window.
    """
    parent, time = _.parent, _.time_col
    if clash := set(BOUNDS) & {*_.groups, *_.metrics}:
        raise exc.IbisInputError(f"a window aggregate already has a column {min(clash)}")
    plain = isinstance(time, ops.Field) and time.rel == parent and time.dtype.timezone is None
    if plain and not set(BOUNDS) & set(parent.schema):
        return _

    def unused(name: str) -> str:
        while name in parent.schema:
            name += "_"
        return name

    names = {name: unused(name) if name in BOUNDS else name for name in parent.schema}
    values = {new: ops.Field(parent, old) for old, new in names.items()}
    time_name = unused("window_time")
    values[time_name] = ops.Cast(time, time.dtype.copy(timezone=None))
    projected = ops.Project(parent, values)
    fields = {ops.Field(parent, old): ops.Field(projected, new) for old, new in names.items()}
    return _.copy(
        parent=projected,
        time_col=ops.Field(projected, time_name),
        groups={name: v.replace(fields, filter=ops.Value) for name, v in _.groups.items()},
        metrics={name: v.replace(fields, filter=ops.Value) for name, v in _.metrics.items()},
    )


project_window_input = replace(ops.WindowAggregate)(_project_input)
