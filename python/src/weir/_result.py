"""Results as Arrow tables, and their conversion to frames and Python values."""

import datetime
import decimal
import functools
import sys
import warnings
from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any

import pyarrow as pa

from weir import errors
from weir._http import abort_reason
from weir._lineage import Lineage
from weir._models import ModelUse

if TYPE_CHECKING:
    import pandas as pd
    import polars as pl

_END_OF_STREAM = b"\xff\xff\xff\xff\0\0\0\0"
_PANDAS_NULLABLE = {"int16": "Int16", "int32": "Int32", "int64": "Int64", "bool": "boolean"}


def read_table(stream: bytes | bytearray) -> pa.Table:
    """Decodes an Arrow IPC stream, which must be complete."""
    try:
        if not stream.endswith(_END_OF_STREAM):
            raise ValueError("it is incomplete")
        table = pa.ipc.open_stream(pa.py_buffer(stream)).read_all()
        table.validate(full=True)  # invalid offsets would crash the interpreter later
    except (ValueError, OSError, pa.ArrowException) as error:
        raise abort_reason(stream) or errors.UnavailableError(
            "08006", f"the node's answer is not a valid Arrow stream: {error}"
        ) from error
    return table


def warn(notices: Sequence[str]) -> None:
    """Issues warnings in the name of the first caller outside the package."""
    if not notices:
        return
    level, frame = 1, sys._getframe()
    while frame.f_back and frame.f_globals.get("__name__", "").startswith("weir."):
        level, frame = level + 1, frame.f_back
    for notice in notices:
        warnings.warn(errors.printable(notice), errors.WeirWarning, stacklevel=level)


class Result:
    """The rows of a query. Any library that takes Arrow data accepts it."""

    height: int
    """The block whose state the rows show."""
    verified: bool
    """Whether the rows have been proven correct and complete from the trust root."""
    notices: list[str]

    def __init__(self, table: pa.Table, height: int, verified: bool, notices: list[str]) -> None:
        self._table, self.height, self.verified, self.notices = table, height, verified, notices

    @property
    def columns(self) -> list[str]:
        return list(self._table.schema.names)

    @functools.cached_property
    def rows(self) -> list[tuple[Any, ...]]:
        """The rows as tuples of Python values."""
        columns = map(_python_values, self._table.schema, self._table.columns, strict=True)
        return list(zip(*columns, strict=True))

    def to_arrow(self) -> pa.Table:
        return self._table

    def to_pandas(
        self, *, numeric_as_float: bool = False, interval_as_timedelta: bool = False
    ) -> pd.DataFrame:
        """Returns a pandas frame. Integer and boolean columns with NULLs get nullable dtypes.

        `numeric_as_float` rounds numeric columns to float64, in place of exact Decimal objects.
        `interval_as_timedelta` gives timedelta64 in place of DateOffset objects. It counts a day
        as 24 hours, and raises DataError for an interval with months.
        """
        import pandas as pd

        columns = {}
        for i, column in enumerate(self._table.columns):
            field, nullable = self._table.field(i), _PANDAS_NULLABLE.get(str(column.type))
            if numeric_as_float and _is_numeric(field):
                # Arrow's direct cast of a decimal does not always give the nearest float.
                columns[i] = column.cast(pa.string()).cast(pa.float64()).to_pandas()
            elif interval_as_timedelta and pa.types.is_interval(column.type):
                columns[i] = _durations(field, column, "timedelta64").to_pandas()
            elif nullable and column.null_count:  # the default, float64, would round
                columns[i] = column.to_pandas(
                    types_mapper={column.type: pd.api.types.pandas_dtype(nullable)}.get
                )
            elif (
                pa.types.is_nested(column.type)
                or isinstance(column.type, pa.UuidType)
                or _has_numeric_text(field)
            ):
                columns[i] = pd.Series(_python_values(field, column), dtype=object)
            else:
                columns[i] = column.to_pandas()
        frame = pd.DataFrame(columns, index=pd.RangeIndex(len(self)), copy=False)
        frame.columns = pd.Index(self.columns)
        return frame

    def to_polars(self) -> pl.DataFrame:
        """Returns a Polars frame. Intervals become durations. UUIDs, JSON, and numerics beyond
        Polars' 38 digits become strings."""
        import polars as pl

        columns = list(map(_for_polars, self._table.schema, self._table.columns, strict=True))
        return pl.DataFrame(pa.table(columns, names=self.columns))

    def __arrow_c_stream__(self, requested_schema: object = None) -> object:
        return self._table.__arrow_c_stream__(requested_schema)

    def __len__(self) -> int:
        return int(self._table.num_rows)

    def __iter__(self) -> Iterator[tuple[Any, ...]]:
        return iter(self.rows)

    def __repr__(self) -> str:
        state = "verified" if self.verified else "not verified"
        return f"<weir.{type(self).__name__}: {len(self)} rows at height {self.height}, {state}>"


class Changes(Result):
    """All changes that one block made to a relation.

    The first column, weir_diff, is 1 for an inserted row and -1 for a deleted row. An update
    produces one of each.
    """

    snapshot: bool
    """Whether these are all rows as of the height, rather than the changes of that block."""

    def __init__(self, table: pa.Table, block: Mapping[str, Any], verified: bool) -> None:
        super().__init__(table, block["height"], verified, block["notices"] or [])
        self.snapshot = block["snapshot"]

    def __bool__(self) -> bool:
        return True  # an empty snapshot must not look like the None of Subscription.poll


class Rules:
    """The definitions behind a proven result, and who controls them."""

    hash: str
    """Identifies their meaning. Pass it to `verify` to accept no others."""
    objects: list[dict[str, Any]]
    """For each, its `kind`, `name`, `owner` and `sql`, and any `members`, `approvers`, `earlier`
    formulas and `writers`. `former` marks one that only earlier formulas, copies or closed rows
    use, and `unknown` one whose history is incomplete."""
    sole: list[str]
    """The roles that can change a formula without anybody's approval."""
    computes: bool
    """Whether the query does more than to filter, project and order one relation."""
    summary: list[str]
    """Says in sentences who controls the answer, and what a vote of the network can still do."""

    def __init__(self, rules: Mapping[str, Any]) -> None:
        self.hash, self.objects = rules["hash"], rules["objects"] or []
        self.sole, self.summary = rules.get("sole", []), rules["summary"]
        self.computes = rules.get("computes", False)


class Attested:
    """The reader for whom the validators have executed a query, with its rights and policies."""

    role: str
    subject: str | None
    """The customer, if the role is that of customers."""
    time_zone: str
    policies: list[dict[str, Any]]
    """For each `relation` that is restricted, the restricted `role` and the policies' `names`."""
    scope: str
    """The same in a phrase."""

    def __init__(self, attested: Mapping[str, Any]) -> None:
        self.role, self.subject = attested["role"], attested.get("subject")
        self.time_zone, self.scope = attested["time_zone"], attested["scope"]
        self.policies = attested.get("policies", [])


class Proof(Result):
    """What a proof file proves: that these rows are the complete result of `sql`."""

    sql: str
    search_path: list[str]
    """The schemas in which `sql` looks up names. Check that they are those you mean."""
    objects: list[str]
    """The relations, types and functions that `sql` uses, with their schemas and owners."""
    time: datetime.datetime
    """The time of the header that signs the rows, even if the file was renewed later."""
    relied_on: list[str]
    """The assumptions, as sentences."""
    consistency: list[str]
    """For a consistency proof, which has neither SQL nor rows: what it proves about its stream."""
    lineage: Lineage | None
    """For a proof from `why`: the input rows, from which the result was recomputed."""
    models: list[ModelUse]
    """The models and WebAssembly modules on which the result depends."""
    rules: Rules | None
    """The definitions behind the result, from protocol version 4 on."""
    attested: Attested | None
    """If it is set, `sql` has read only the rows that a role may see. Check that role."""
    members: list[str]
    """The organisations in the private database that the file is from; none for the shared one."""

    def __init__(self, table: pa.Table, verdict: Mapping[str, Any]) -> None:
        notices = verdict.get("warnings", []) + [
            f"complete from: {text}" for text in verdict.get("complete_from", [])
        ]
        super().__init__(table, verdict["answer"]["height"], True, notices)
        self.sql, self.relied_on = verdict["sql"], verdict["relied_on"]
        self.search_path = verdict.get("search_path", ["public"])
        self.objects = [
            f"{o['kind']} {o['name']}" + (f", owned by {o['owner']}" if "owner" in o else "")
            for o in verdict.get("objects", [])
        ]
        self.time = datetime.datetime.fromisoformat(verdict["state_header"]["time"])
        self.rules = Rules(verdict["rules"]) if "rules" in verdict else None
        self.attested = Attested(verdict["attested"]) if "attested" in verdict else None
        self.members = verdict.get("database", {}).get("members", [])
        self.consistency = verdict.get("consistency", [])
        self.lineage = Lineage(verdict["lineage"]) if "lineage" in verdict else None
        self.models = [
            ModelUse(use["version"], use.get("view"), use["recomputed"])
            for use in verdict.get("models", [])
        ]
        warn(notices)


def _python_values(field: pa.Field, column: pa.ChunkedArray) -> list[Any]:
    try:
        values: list[Any] = column.to_pylist()
    except (OverflowError, ValueError) as error:
        raise errors.DataError(
            "22008",
            f'column "{field.name}" has a value that Python cannot hold: {error}',
            "Cast the column to text.",
        ) from error
    return [_with_decimals(field, v) for v in values] if _has_numeric_text(field) else values


def _is_numeric(field: pa.Field) -> bool:
    return bool(pa.types.is_decimal(field.type)) or (
        pa.types.is_string(field.type) and _has_numeric_text(field)
    )


def _has_numeric_text(field: pa.Field) -> bool:
    """Whether a field has numerics as strings, because no decimal type of Arrow holds them."""
    if pa.types.is_string(field.type):
        return bool((field.metadata or {}).get(b"weir.type", b"").startswith(b"numeric"))
    return any(_has_numeric_text(field.type.field(i)) for i in range(field.type.num_fields))


def _with_decimals(field: pa.Field, value: Any) -> Any:
    if value is None or not _has_numeric_text(field):
        return value
    if isinstance(value, list):
        return [_with_decimals(field.type.value_field, v) for v in value]
    if isinstance(value, dict):
        return {f.name: _with_decimals(f, value[f.name]) for f in field.type}
    return decimal.Decimal(value)


def _for_polars(field: pa.Field, column: pa.ChunkedArray) -> pa.Array | pa.ChunkedArray:
    if isinstance(field.type, pa.UuidType):
        return pa.array([v and str(v) for v in column.to_pylist()], pa.string())
    if isinstance(field.type, pa.BaseExtensionType):
        return column.cast(field.type.storage_type)
    if (kind := _without_decimal256(field.type)) != field.type:
        return pa.array([_decimals_as_text(field, v) for v in column.to_pylist()], kind)
    return _durations(field, column, "Polars") if pa.types.is_interval(field.type) else column


def _without_decimal256(kind: pa.DataType) -> pa.DataType:
    if pa.types.is_list(kind):
        return pa.list_(kind.value_field.with_type(_without_decimal256(kind.value_type)))
    if pa.types.is_struct(kind):
        return pa.struct([f.with_type(_without_decimal256(f.type)) for f in kind])
    return pa.string() if pa.types.is_decimal256(kind) else kind


def _decimals_as_text(field: pa.Field, value: Any) -> Any:
    if value is None:
        return None
    if isinstance(value, list):
        return [_decimals_as_text(field.type.value_field, v) for v in value]
    if isinstance(value, dict):
        return {f.name: _decimals_as_text(f, value[f.name]) for f in field.type}
    return f"{value:f}" if pa.types.is_decimal256(field.type) else value


def _durations(field: pa.Field, column: pa.ChunkedArray, target: str) -> pa.Array:
    intervals = column.to_pylist()
    if any(v and v.months for v in intervals):
        raise errors.DataError(
            "22015",
            f'column "{field.name}" has an interval of months, which {target} cannot hold',
            "Cast the column to text.",
        )
    micros = [v and v.days * 86_400_000_000 + v.nanoseconds // 1000 for v in intervals]
    if any(v and abs(v) >= 2**63 for v in micros):
        message = f'column "{field.name}" has an interval that is too long for {target}'
        raise errors.DataError("22015", message, "Cast the column to text.")
    return pa.array(micros, pa.duration("us"))
