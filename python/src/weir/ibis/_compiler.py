"""Compiles Ibis expressions to Weir's SQL.

The compiler is that of PostgreSQL, with time windows added. It replaces the rules that need an
extension of PostgreSQL, and those that return something other than what Ibis documents.
"""

import hashlib
import re
from typing import Any, ClassVar

import ibis.common.exceptions as exc
import ibis.expr.datatypes as dt
import ibis.expr.operations as ops
import sqlglot as sg
import sqlglot.expressions as sge
from ibis.backends.sql.compilers.base import ALL_OPERATIONS, NULL, STAR, SQLGlotCompiler
from ibis.backends.sql.compilers.postgres import PostgresCompiler
from ibis.backends.sql.rewrites import lower_sample

from weir.ibis import _windows
from weir.ibis._types import WeirType, input_text, quote_literal

MAX_IDENTIFIER_BYTES = 63

# The directives of strftime, as patterns of to_char and to_timestamp.
_PATTERNS = {
    "Y": "YYYY", "y": "YY", "m": "MM", "d": "DD", "j": "DDD", "H": "HH24", "I": "HH12", "M": "MI",
    "S": "SS", "f": "US", "p": "AM", "a": "Dy", "A": "FMDay", "b": "Mon", "B": "FMMonth",
    "G": "IYYY", "V": "IW", "u": "ID", "z": "TZHTZM", "F": "YYYY-MM-DD", "T": "HH24:MI:SS",
    "-m": "FMMM", "-d": "FMDD", "-H": "FMHH24", "%": "%",
}  # fmt: skip
_SECONDS = {
    "week": 604800, "day": 86400, "hour": 3600, "minute": 60, "second": 1,
    "millisecond": "0.001", "microsecond": "0.000001",
}  # fmt: skip
_MONTHS = {"year": 12, "quarter": 3, "month": 1}

Sql = Any  # a node of sqlglot's syntax tree


class WeirCompiler(PostgresCompiler):  # type: ignore[misc]
    __slots__ = ()

    type_mapper = WeirType
    rewrites = (_windows.project_window_input, *PostgresCompiler.rewrites)

    LOWERED_OPS: ClassVar[dict[Any, Any]] = {ops.Sample: lower_sample(supported_methods=())}
    # Ibis turns this table into methods, which would replace those that are defined below.
    SIMPLE_OPS: ClassVar[dict[Any, str]] = {}
    UNSUPPORTED_OPS = (
        *PostgresCompiler.UNSUPPORTED_OPS,
        ops.Hash,
        ops.Levenshtein,
        *(op for op in ALL_OPERATIONS if op.__name__.startswith("Geo")),
    )

    # Queries

    def to_sqlglot(self, expr: Any, *, limit: Any = None, params: Any = None) -> Sql:
        """Compiles a query whose columns have the types that Ibis has inferred.

        SQL's rules differ: the mean of integers is a numeric, for one. Without the casts, a view
        would not have the schema of its expression.
        """
        table = expr.as_table()
        # Ibis shares nodes within the tree, and sqlglot then rewrites the wrong occurrence: n / 4
        # would lose its cast, and become an integer division. A copy shares none.
        query = SQLGlotCompiler.to_sqlglot(self, table, limit=limit, params=params).copy()
        schema = table.schema()
        casts = [_may_differ(table.op(), name) for name in schema]
        if not any(casts):
            return query
        names = [self._gen_valid_name(name) for name in schema]
        if not isinstance(query, sge.Select) or query.args.get("distinct") or query.is_star:
            alias = sge.TableAlias(this=sg.to_identifier("result", quoted=True))
            if not _is_plain_star(query):
                query = sg.select(STAR).from_(sge.Subquery(this=query, alias=alias), copy=False)
            values = [sg.column(name, quoted=True) for name in names]
        else:
            values = list(map(_without_alias, query.expressions))
        query.set(
            "expressions",
            [
                sge.alias_(
                    self.cast(value, dtype) if cast else value, name, quoted=True, copy=False
                )
                for value, name, dtype, cast in zip(values, names, schema.types, casts, strict=True)
            ],
        )
        return query

    @staticmethod
    def _gen_valid_name(name: str) -> str:
        """Shortens the names that Ibis derives from expressions. Results get them back."""
        encoded = name.encode()
        if 0 < len(encoded) <= MAX_IDENTIFIER_BYTES:
            return name
        return encoded[:40].decode(errors="ignore") + "_" + hashlib.sha256(encoded).hexdigest()[:16]

    def visit_InMemoryTable(self, op: Any, *, name: str, schema: Any, data: Any) -> Sql:
        """Puts the rows into the query, since views and proofs cannot read a temporary table."""
        table = data.to_pyarrow(schema)
        columns = [
            ["NULL" if v is None else quote_literal(input_text(v, dtype)) for v in c.to_pylist()]
            for c, dtype in zip(table.columns, schema.types, strict=True)
        ]
        rows = [",".join(row) for row in zip(*columns, strict=True)]
        values = "),(".join(rows) or ",".join(["NULL"] * len(columns))
        fields = {
            column: NULL if dtype.is_null() else self.cast(sg.column(f"column{i}"), dtype)
            for i, (column, dtype) in enumerate(schema.items(), 1)
        }
        query = sg.select(*self._cleanup_names(fields), copy=False)
        query = query.from_(sge.Table(this=sge.Var(this=f"(VALUES ({values})) AS v")), copy=False)
        return query if rows else query.where(sge.false(), copy=False)

    def visit_WindowAggregate(
        self, op: Any, *, parent: Sql, time_col: Sql, groups: Any, metrics: Any, **_: Any
    ) -> Sql:
        lengths = {"slide": op.window_slide, "size": op.window_size, "offset": op.window_offset}
        source = parent.copy()
        source.set("alias", None)
        windows = self.f.anon[op.window_type](
            source,
            time_col.this,
            *(
                self.v[f"INTERVAL {_windows.interval_sql(length, meaning)}"]
                for meaning, length in lengths.items()
                if length is not None
            ),
        )
        alias = sg.to_identifier(parent.alias_or_name, quoted=True)
        keys = {name: sg.column(name, table=alias, quoted=True) for name in _windows.BOUNDS}
        return self.visit_Aggregate(
            op,
            parent=sge.Table(this=windows, alias=sge.TableAlias(this=alias)),
            groups=keys | dict(groups),
            metrics=metrics,
        )

    def visit_JoinLink(self, op: Any, *, how: str, table: Sql, predicates: Any) -> Sql:
        if how in ("positional", "any_inner", "any_left"):
            raise exc.UnsupportedOperationError(f"Weir has no {how} join")
        if how == "asof":
            return sge.Join(this=table, method="ASOF", side="LEFT", on=sg.and_(*predicates))
        return super().visit_JoinLink(op, how=how, table=table, predicates=predicates)

    # Aggregates

    def _aggregate(self, name: str, *args: Sql, where: Sql, order_by: Any = ()) -> Sql:
        """Calls an aggregate of Weir that sqlglot would translate for PostgreSQL."""
        if order_by:
            args = (*args[:-1], sge.Order(this=args[-1], expressions=order_by))
        call = self.f.anon[name](*args)
        return call if where is None else sge.Filter(this=call, expression=sge.Where(this=where))

    def visit_First(self, op: Any, *, arg: Sql, where: Sql, order_by: Any, **_: Any) -> Sql:
        if not op.include_null:
            where = sg.and_(self.visit_NotNull(op, arg=arg), where)
        first = isinstance(op, ops.First)
        if order_by:
            name = "first_value" if first else "last_value"
            return self._aggregate(name, arg, where=where, order_by=order_by)
        if op.dtype.is_array() or op.dtype.is_struct():
            raise exc.UnsupportedOperationError(f"first and last of {op.dtype} need order_by")
        # Without an order, first_value would take the smallest value of each column, and so mix
        # rows. All calls of array_agg in a query see the rows in the same order.
        values = self._aggregate("array_agg", arg, where=where)
        index = sge.convert(1) if first else self.f.anon.cardinality(values.copy())
        return sge.Bracket(this=sge.paren(values, copy=False), expressions=[index], offset=1)

    visit_Last = visit_First

    def visit_Arbitrary(self, op: Any, *, arg: Sql, where: Sql) -> Sql:
        return self._aggregate("any_value", arg, where=where)

    def _argminmax(self, op: Any, *, arg: Sql, key: Sql, where: Sql, desc: bool) -> Sql:
        return self._aggregate("max_by" if desc else "min_by", arg, key, where=where)

    # Casts and literals

    def visit_Cast(self, op: Any, *, arg: Sql, to: Any) -> Sql:
        source = op.arg.dtype
        if source.is_timestamp() and to.is_integer():
            return self.cast(self.f.floor(self.f.extract("epoch", arg)), to)
        if source.is_timestamp() and to.is_timestamp() and source.timezone and not to.timezone:
            # Unlike the cast, this keeps the watermark of the column.
            arg = self.f.anon.timezone("UTC", arg)
            return arg if to.scale in (None, source.scale) else self.cast(arg, to)
        if source.is_numeric() and to.is_timestamp():
            instant = self.f.anon.to_timestamp(arg)
            return instant if to.timezone else self.f.anon.timezone("UTC", instant)
        if source.is_boolean() and to.is_numeric():
            return self.cast(self.cast(arg, dt.int32), to)
        if source.is_numeric() and to.is_boolean():
            return sge.paren(arg.neq(0), copy=False)
        if source.is_string() and to.is_binary():
            return self.f.anon.convert_to(arg, "UTF8")
        if source.is_binary() and to.is_string():
            return self.f.anon.convert_from(arg, "UTF8")
        return super().visit_Cast(op, arg=arg, to=to)

    def visit_TryCast(self, op: Any, *, arg: Sql, to: Any) -> Sql:
        source = op.arg.dtype
        if source.is_binary() or not (to.is_string() or (source.is_numeric() and to.is_float64())):
            raise exc.UnsupportedOperationError(
                f"Weir has no try_cast from {source} to {to}: test the value first, and use cast"
            )
        return self.visit_Cast(op, arg=arg, to=to)

    def visit_NonNullLiteral(self, op: Any, *, value: Any, dtype: Any) -> Sql:
        if dtype.is_binary():
            return self.cast(input_text(value, dtype), dtype)
        if dtype.is_array():
            return self.cast(self.visit_DefaultLiteral(op, value=value, dtype=dtype), dtype)
        if dtype.is_struct():
            fields = [self.visit_Literal(op, value=value[k], dtype=t) for k, t in dtype.items()]
            return self.f.anon.row(*map(self.cast, fields, dtype.types, strict=True))
        return super().visit_NonNullLiteral(op, value=value, dtype=dtype)

    def visit_StructField(self, op: Any, *, arg: Sql, field: str) -> Sql:
        name = sg.to_identifier(f"f{op.arg.dtype.names.index(field) + 1}")
        return sge.Dot(this=sge.paren(arg, copy=False), expression=name)

    def visit_UnwrapJSONInt64(self, op: Any, *, arg: Sql) -> Sql:
        text = self.cast(arg, dt.string)
        return self.if_(text.rlike(sge.convert(r"^\s*-?\d+\s*$")), self.cast(text, op.dtype), NULL)

    # Numbers

    def visit_FloorDivide(self, op: Any, *, left: Sql, right: Sql) -> Sql:
        if not (op.left.dtype.is_integer() and op.right.dtype.is_integer()):
            return super().visit_FloorDivide(op, left=left, right=right)
        # A division of floats would be inexact beyond 2**53.
        a, b = self.cast(left, dt.decimal), self.cast(right, dt.decimal)
        return self.cast(self.f.anon.div(a - (a % b + b) % b, b), op.dtype)

    def visit_Round(self, op: Any, *, arg: Sql, digits: Sql) -> Sql:
        if isinstance(op.digits, ops.Literal) and op.digits.value == 0:
            exact = self.cast(arg, dt.decimal) if op.arg.dtype.is_integer() else arg
            return self.cast(self.f.anon.round(exact), op.dtype)
        rounded = self.f.anon.round(self.cast(arg, dt.decimal), self.cast(digits, dt.int32))
        return self.cast(rounded, op.dtype)

    def visit_Log(self, op: Any, *, arg: Sql, base: Sql) -> Sql:
        return self.f.ln(arg) if base is None else super().visit_Log(op, arg=arg, base=base)

    # Text

    def visit_StringSQLLike(self, op: Any, *, arg: Sql, pattern: Sql, escape: str | None) -> Sql:
        like = arg.ilike(pattern) if isinstance(op, ops.StringSQLILike) else arg.like(pattern)
        return like if escape is None else sge.Escape(this=like, expression=sge.convert(escape))

    visit_StringSQLILike = visit_StringSQLLike

    # Times

    def visit_ExtractEpochSeconds(self, op: Any, *, arg: Sql) -> Sql:
        return self.f.floor(self.f.extract("epoch", arg))

    def visit_DateDiff(self, op: Any, *, left: Sql, right: Sql) -> Sql:
        days = self.cast(left, dt.date) - self.cast(right, dt.date)
        return self._make_interval(days, op.dtype.unit)

    def visit_TimestampDelta(self, op: Any, *, part: Sql, left: Sql, right: Sql) -> Sql:
        """Counts the boundaries between two times, where PostgreSQL's rule counts whole units."""
        unit = op.part.value.lower() if isinstance(op.part, ops.Literal) else None
        if unit not in _MONTHS and unit not in _SECONDS:
            units = ", ".join([*_MONTHS, *_SECONDS])
            raise exc.UnsupportedOperationError(f"the unit of delta must be one of {units}")

        def position(time: Sql) -> Sql:
            start = self.f.anon.date_trunc(unit, time)
            if unit in _MONTHS:
                return self.f.extract("year", start) * 12 + self.f.extract("month", start)
            return self.f.extract("epoch", start)

        length = sge.Literal.number((_MONTHS | _SECONDS)[unit])
        return self.cast(self.f.anon.div(position(left) - position(right), length), op.dtype)

    visit_DateDelta = visit_TimestampDelta

    def visit_Strftime(self, op: Any, *, arg: Sql, format_str: Sql) -> Sql:
        return self.f.anon.to_char(arg, _time_pattern(op.format_str))

    def visit_StringToTimestamp(self, op: Any, *, arg: Sql, format_str: Sql) -> Sql:
        pattern = _time_pattern(op.format_str)
        if "%" not in op.format_str.value:  # to_timestamp would return the year 1 BC
            raise exc.UnsupportedOperationError("the format of a time needs directives such as %Y")
        return self.cast(self.f.anon.to_timestamp(arg, pattern), op.dtype)

    visit_StringToDate = visit_StringToTime = visit_StringToTimestamp

    # Arrays. ARRAY(SELECT ...) turns a NULL array into an empty one.

    def _unless_null(self, array: Sql, result: Sql) -> Sql:
        return self.if_(array.is_(NULL), NULL, result)

    def visit_ArrayMap(self, op: Any, *, arg: Sql, **rest: Any) -> Sql:
        return self._unless_null(arg, super().visit_ArrayMap(op, arg=arg, **rest))

    def visit_ArrayFilter(self, op: Any, *, arg: Sql, **rest: Any) -> Sql:
        return self._unless_null(arg, super().visit_ArrayFilter(op, arg=arg, **rest))

    def visit_ArraySort(self, op: Any, *, arg: Sql) -> Sql:
        return self._unless_null(arg, super().visit_ArraySort(op, arg=arg))

    # Weir evaluates a subquery even in a CASE branch that is not taken, so it must not fail there.

    def visit_Range(self, op: Any, *, start: Sql, stop: Sql, step: Sql) -> Sql:
        zero = self.f.make_interval() if op.step.dtype.is_interval() else 0
        return super().visit_Range(op, start=start, stop=stop, step=self.f.nullif(step, zero))

    visit_IntegerRange = visit_TimestampRange = visit_Range

    def visit_ToJSONArray(self, op: Any, *, arg: Sql) -> Sql:
        array = self.if_(self.json_typeof(op, arg).eq(sge.convert("array")), arg, NULL)
        return super().visit_ToJSONArray(op, arg=array)

    def visit_MapValues(self, op: Any, *, arg: Sql) -> Sql:
        each = (
            self.f.anon.jsonb_each if op.dtype.value_type.is_json() else self.f.anon.jsonb_each_text
        )
        values = sg.select(sg.column("value", table="entry")).from_(each(arg).as_("entry"))
        return self._unless_null(arg, self.cast(self.f.array(values), op.dtype))

    # User-defined functions

    def visit_ScalarUDF(self, op: Any, **args: Sql) -> Sql:
        if op.__input_type__.name != "BUILTIN":
            raise exc.UnsupportedOperationError(
                f"validators cannot run the Python function {op.__func_name__}: define it with"
                " CREATE FUNCTION, and declare it with ibis.udf.scalar.builtin"
            )
        return super().visit_ScalarUDF(op, **args)


def _without_alias(value: Sql) -> Sql:
    if isinstance(value, sge.Subquery):  # which holds its alias itself
        value.set("alias", None)
    return value.unalias()


def _is_plain_star(query: Sql) -> bool:
    """Reports whether a query is SELECT * over one relation, so that its columns can be listed."""
    return (
        isinstance(query, sge.Select)
        and [type(value) for value in query.expressions] == [sge.Star]
        and not (query.args.get("distinct") or query.args.get("joins"))
    )


def _may_differ(relation: Any, name: str) -> bool:
    """Reports whether SQL may give a column another type than Ibis does."""
    dtype = relation.schema[name]
    element = dtype.value_type if dtype.is_array() else dtype
    if not (element.is_numeric() or element.is_date()) or element.is_boolean():
        return False
    while isinstance(value := relation.values.get(name), ops.Field):
        relation, name = value.rel, value.name
    return not isinstance(relation, ops.PhysicalTable | ops.SQLQueryResult | ops.SQLStringView)


def _time_pattern(format_: Any) -> str:
    """Translates a format of strftime. Other letters are quoted, since to_char would read them."""
    if not isinstance(format_, ops.Literal):
        raise exc.UnsupportedOperationError("the format of a time must be a constant")

    def translate(match: re.Match[str]) -> str:
        directive, text = match.groups()
        if text is not None:
            escaped = text.replace("\\", "\\\\").replace('"', '\\"')
            return text if re.fullmatch(r"[-/:., ]+", text) else f'"{escaped}"'
        if directive not in _PATTERNS:
            raise exc.UnsupportedOperationError(f"Weir has no time format %{directive}")
        # The quotes keep %d%d from becoming the pattern DDDD.
        adjacent = match.string.startswith("%", match.end())
        return _PATTERNS[directive] + ('""' if adjacent else "")

    return re.sub(r"%(-?.?)|([^%]+)", translate, format_.value, flags=re.DOTALL)


compiler = WeirCompiler()
