"""Runs compiled expressions and definitions on a weir.Connection."""

import contextlib
import datetime
from collections.abc import Iterator, Mapping
from typing import Any, Literal
from urllib.parse import ParseResult, unquote

import ibis
import ibis.common.exceptions as exc
import ibis.expr.operations as ops
import ibis.expr.types as ir
import pyarrow as pa
from ibis.backends import (
    CanCreateDatabase,
    CanListCatalog,
    HasCurrentCatalog,
    HasCurrentDatabase,
    PyArrowExampleLoader,
)
from ibis.backends.sql import SQLBackend
from ibis.expr.api import Watermark
from ibis.expr.schema import Schema

import weir
from weir import _views
from weir._writer import OnInvalid, OnLate
from weir.ibis._compiler import MAX_IDENTIFIER_BYTES, compiler
from weir.ibis._types import WeirType, quote_identifier, quote_literal, to_arrow, to_pandas
from weir.ibis._windows import interval_sql

DEFAULT_PORT = 9348

Database = str | tuple[str | None, str | None] | None
type Duration = ir.IntervalScalar | datetime.timedelta | str
Params = Mapping[ir.Scalar, Any] | None


class Backend(
    SQLBackend,  # type: ignore[misc]
    CanListCatalog,  # type: ignore[misc]
    CanCreateDatabase,  # type: ignore[misc]
    HasCurrentCatalog,  # type: ignore[misc]
    HasCurrentDatabase,  # type: ignore[misc]
    PyArrowExampleLoader,  # type: ignore[misc]
):
    """The Ibis backend for Weir. What Ibis calls a database is a schema in SQL."""

    name = "weir"
    compiler = compiler
    temporary_example = False

    con: weir.Connection

    # Connecting

    def do_connect(self, url: str = f"http://127.0.0.1:{DEFAULT_PORT}", **options: Any) -> None:
        """Connects to the HTTP API of a node.

        The options are those of weir.connect. With `trust`, every result is verified or the call
        raises. With `key`, writes are signed with that key.
        """
        self.con = weir.connect(url, **options)

    @classmethod
    def from_connection(cls, con: weir.Connection, /) -> Backend:
        """Returns a backend that uses an open connection."""
        backend = cls(id(con))  # Ibis compares backends by their arguments
        backend._can_reconnect = False
        backend.con = con
        return backend

    def _from_url(self, url: ParseResult, **options: Any) -> Any:
        """Connects to weir://[role@]host[:port][?tls=true&trust=...&key=...]."""
        if url.password or url.path not in ("", "/", "/weir"):
            raise exc.IbisInputError(
                "a Weir URL has no password or path: weir://role@host:9348?trust=FILE&key=FILE"
            )
        tls = str(options.pop("tls", "tls_ca" in options)).lower()
        if tls not in ("true", "false"):
            raise exc.IbisInputError("tls must be true or false")
        if url.username:
            options.setdefault("role", unquote(url.username))
        host = url.hostname or "127.0.0.1"
        address = f"{f'[{host}]' if ':' in host else host}:{url.port or DEFAULT_PORT}"
        return self.connect(f"{'https' if tls == 'true' else 'http'}://{address}", **options)

    @property
    def version(self) -> str:
        """The version of PostgreSQL whose SQL the node implements."""
        return self._column("SELECT current_setting('server_version')")[0]

    # Queries

    def _column(self, sql: str, *params: str) -> list[str]:
        return [row[0] for row in self.con.query(sql, params).rows]

    def _run_pre_execute_hooks(self, expr: ir.Expr) -> None:
        """Does nothing, because the compiler puts in-memory tables into the query."""

    def _register_in_memory_table(self, op: ops.InMemoryTable) -> None:
        """Does nothing, for the same reason."""

    def _register_in_memory_tables(self, expr: ir.Expr) -> None:
        """Does nothing, for the same reason."""

    def _fetch(self, expr: ir.Expr, params: Params, limit: int | str | None) -> pa.Table:
        sql = self.compile(expr, params=params, limit=limit)
        return to_arrow(self.con.query(sql).to_arrow(), expr.as_table().schema())

    def execute(
        self, expr: ir.Expr, /, *, params: Params = None, limit: int | str | None = None, **_: Any
    ) -> Any:
        """Runs an expression, and returns a pandas frame, a series or a scalar."""
        schema = expr.as_table().schema()
        frame = to_pandas(self._fetch(expr, params, limit), schema)
        if isinstance(expr, ir.Table):
            return frame
        return frame.iloc[:, 0] if isinstance(expr, ir.Column) else _scalar(frame.iat[0, 0])

    def to_pyarrow(
        self, expr: ir.Expr, /, *, params: Params = None, limit: int | str | None = None, **_: Any
    ) -> Any:
        """Runs an expression, and returns an Arrow table, array or scalar."""
        table = self._fetch(expr, params, limit)
        if isinstance(expr, ir.Table):
            return table
        return table[0] if isinstance(expr, ir.Column) else table[0][0]

    def to_pyarrow_batches(
        self,
        expr: ir.Expr,
        /,
        *,
        params: Params = None,
        limit: int | str | None = None,
        chunk_size: int = 1_000_000,
        **_: Any,
    ) -> pa.RecordBatchReader:
        """Runs an expression to its end, and returns the rows in batches."""
        return self._fetch(expr, params, limit).combine_chunks().to_reader(chunk_size)

    def prove(
        self, expr: ir.Expr, /, *, params: Params = None, self_contained: bool = False
    ) -> bytes:
        """Returns a proof file for the result of an expression, which weir.verify checks."""
        return self.con.prove(self.compile(expr, params=params), self_contained=self_contained)

    def subscribe(self, expr: ir.Table | str, /, **options: Any) -> Any:
        """Iterates over the changes of a relation, or of a filter and projection of one.

        The options and the result are those of weir.Connection.subscribe. To follow any other
        expression, create a materialized view for it.
        """
        op = (self.table(expr) if isinstance(expr, str) else expr).op()
        if isinstance(op, ops.DatabaseTable):
            return self.con.subscribe(self._name(op.name, op.namespace.database), **options)
        return self.con.subscribe(self.compile(expr), **options)

    def raw_sql(self, query: str, /) -> Any:
        """Runs a statement that changes data or definitions. For a query, use sql()."""
        return self.con.execute(query)

    @contextlib.contextmanager
    def _safe_raw_sql(self, query: Any) -> Iterator[Any]:
        yield self.raw_sql(query if isinstance(query, str) else query.sql(self.dialect))

    # The catalog

    @property
    def current_catalog(self) -> str:
        return "weir"

    @property
    def current_database(self) -> str:
        return self._column("SELECT current_schema")[0]

    def list_catalogs(self, *, like: str | None = None) -> list[str]:
        return list(self._filter_with_like([self.current_catalog], like))

    def list_databases(self, *, like: str | None = None, catalog: str | None = None) -> list[str]:
        self._schema_name((catalog, None))
        names = self._column("SELECT schema_name FROM information_schema.schemata")
        return list(self._filter_with_like(names, like))

    def list_tables(self, *, like: str | None = None, database: Database = None) -> list[str]:
        """Lists streams, tables and views."""
        names = self._column(
            "SELECT table_name FROM information_schema.tables WHERE table_schema = $1",
            self._schema_name(database) or self.current_database,
        )
        return list(self._filter_with_like(names, like))

    def get_schema(
        self, name: str, *, catalog: str | None = None, database: str | None = None
    ) -> Schema:
        columns = self.con.query(
            "SELECT attname, format_type(atttypid, atttypmod), attnotnull FROM pg_attribute"
            " WHERE attrelid = to_regclass($1) AND attnum > 0 AND NOT attisdropped ORDER BY attnum",
            [self._name(name, (catalog, database))],
        ).rows
        if not columns:
            raise exc.TableNotFound(name)
        return Schema({c: WeirType.from_string(t, not required) for c, t, required in columns})

    def _get_schema_using_query(self, query: str) -> Schema:
        empty = self.con.query(f"SELECT * FROM ({query.rstrip().rstrip(';')}\n) AS q LIMIT 0")
        return Schema.from_tuples(
            (field.name, WeirType.from_string(field.metadata[b"weir.type"].decode()))
            for field in empty.to_arrow().schema
        )

    def _schema_name(self, database: Database) -> str | None:
        location = self._to_sqlglot_table(database)
        if location.catalog not in ("", self.current_catalog):
            raise exc.UnsupportedOperationError("a network has only the catalog weir")
        return location.db or None

    def _name(self, name: str, database: Database) -> str:
        schema = self._schema_name(database)
        return ".".join(map(quote_identifier, [schema, name] if schema else [name]))

    # Definitions

    def create_database(
        self, name: str, /, *, catalog: str | None = None, force: bool = False
    ) -> None:
        self.raw_sql(f"CREATE SCHEMA {'IF NOT EXISTS ' * force}{self._name(name, (catalog, None))}")

    def drop_database(
        self,
        name: str,
        /,
        *,
        catalog: str | None = None,
        force: bool = False,
        cascade: bool = False,
    ) -> None:
        self._drop("SCHEMA", name, (catalog, None), force, cascade)

    def create_stream(
        self,
        name: str,
        /,
        obj: Any = None,
        *,
        schema: Any = None,
        watermark: Watermark | None = None,
        database: Database = None,
        retention: Duration | None = None,
        idle_timeout: Duration | None = None,
    ) -> ir.Table:
        """Creates an append-only stream with a schema, or with the columns and rows of `obj`.

        `watermark` is the result of ibis.watermark. A view needs it to close windows.
        """
        source, schema = _source_and_schema(obj, schema)
        parts = _column_definitions(schema)
        if watermark is not None:
            column = quote_identifier(watermark.time_col)
            delay = _duration(watermark.allowed_delay, "delay")
            parts.append(f"WATERMARK FOR {column} AS {column} - INTERVAL {delay}")
        target = self._name(name, database)
        options = _with(retention=retention, idle_timeout=idle_timeout)
        self.raw_sql(f"CREATE STREAM {target} ({', '.join(parts)}){options}")
        if source is not None:
            # The stream is not dropped if this fails, because some batches may be committed.
            self.insert(name, source, database=database, source="create_stream")
        return self.table(name, database=database)

    def create_table(
        self,
        name: str,
        /,
        obj: Any = None,
        *,
        schema: Any = None,
        database: Database = None,
        temp: bool = False,
        overwrite: bool = False,
        primary_key: str | list[str] | None = None,
    ) -> ir.Table:
        """Creates a table with a schema, or with the columns and rows of `obj`.

        The table appears, or replaces the old one, only once it has all its rows.
        """
        if temp:
            raise exc.UnsupportedOperationError(
                "the Weir backend has no temporary tables: use a table or a materialized view"
            )
        source, schema = _source_and_schema(obj, schema)
        parts = _column_definitions(schema)
        if primary_key:
            key = ibis.util.promote_list(primary_key)
            parts.append(f"PRIMARY KEY ({', '.join(map(quote_identifier, key))})")
        target, columns = self._name(name, database), f"({', '.join(parts)})"
        drop = f"DROP TABLE IF EXISTS {target}; " * overwrite
        if source is None:
            self.raw_sql(f"{drop}CREATE TABLE {target} {columns}")
            return self.table(name, database=database)
        staged = ibis.util.gen_name("staged")
        self.raw_sql(f"CREATE TABLE {self._name(staged, database)} {columns}")
        try:
            self.insert(staged, source, database=database, source=staged)
            rename = (
                f"ALTER TABLE {self._name(staged, database)} RENAME TO {quote_identifier(name)}"
            )
            self.raw_sql(drop + rename)
        except BaseException:
            with contextlib.suppress(weir.Error):
                self.drop_table(staged, database=database, force=True)
            raise
        return self.table(name, database=database)

    def create_view(
        self, name: str, /, obj: ir.Table, *, database: Database = None, overwrite: bool = False
    ) -> ir.Table:
        """Creates a plain view, which stores only its query."""
        target = self._name(name, database)
        self.raw_sql(f"CREATE {'OR REPLACE ' * overwrite}VIEW {target} AS {self._definition(obj)}")
        return self.table(name, database=database)

    def create_materialized_view(
        self,
        name: str,
        /,
        obj: ir.Table,
        *,
        database: Database = None,
        overwrite: bool = False,
        emit_on_window_close: bool = False,
        allowed_lateness: Duration | None = None,
        on_error: Literal["warn", "fail"] | None = None,
        wait: bool = True,
        timeout: float | None = None,
    ) -> ir.Table:
        """Creates a view that validators keep equal to the result of an expression.

        With `overwrite`, an existing view returns its old result until the new one is complete.
        With `emit_on_window_close`, a window appears once, when the watermark has passed its end.
        Unless `wait` is false, the call returns when the view has read its inputs, or raises
        TimeoutError after `timeout` seconds.
        """
        options = _with(allowed_lateness=allowed_lateness, on_error=on_error)
        self.raw_sql(
            f"CREATE {'OR REPLACE ' * overwrite}MATERIALIZED VIEW {self._name(name, database)}"
            f"{options} AS {self._definition(obj)}{' EMIT ON WINDOW CLOSE' * emit_on_window_close}"
        )
        if wait:
            self.wait_for_view(name, database=database, timeout=timeout)
        return self.table(name, database=database)

    def wait_for_view(
        self, name: str, /, *, database: Database = None, timeout: float | None = None
    ) -> None:
        """Waits until a materialized view has finished its backfill, and raises if it cannot."""
        try:
            ready = _views.wait(self.con.query, self._name(name, database), timeout)
        except _views.ReplacementError as error:
            raise exc.IbisError(error.message) from error
        if not ready:
            raise TimeoutError(f"{name} is still backfilling: call wait_for_view to wait on")

    def _definition(self, expr: ir.Table) -> str:
        for column in expr.as_table().columns:
            if not 0 < len(column.encode()) <= MAX_IDENTIFIER_BYTES:
                raise exc.IbisInputError(
                    f"rename the column {column!r}: names have 1 to {MAX_IDENTIFIER_BYTES} bytes"
                )
        return str(self.compile(expr))

    def rename_table(self, old_name: str, new_name: str) -> None:
        old, new = quote_identifier(old_name), quote_identifier(new_name)
        self.raw_sql(f"ALTER TABLE {old} RENAME TO {new}")

    def _drop(self, kind: str, name: str, database: Database, force: bool, cascade: bool) -> None:
        target = self._name(name, database)
        self.raw_sql(f"DROP {kind} {'IF EXISTS ' * force}{target}{' CASCADE' * cascade}")

    def drop_table(self, name: str, /, *, database: Database = None, force: bool = False) -> None:
        self._drop("TABLE", name, database, force, cascade=False)

    def drop_view(self, name: str, /, *, database: Database = None, force: bool = False) -> None:
        self._drop("VIEW", name, database, force, cascade=False)

    def drop_stream(
        self, name: str, /, *, database: Database = None, force: bool = False, cascade: bool = False
    ) -> None:
        """Drops a stream and its rows, and with `cascade` the views that read it."""
        self._drop("STREAM", name, database, force, cascade)

    def drop_materialized_view(
        self, name: str, /, *, database: Database = None, force: bool = False, cascade: bool = False
    ) -> None:
        """Drops a materialized view, and with `cascade` the views that read it."""
        self._drop("MATERIALIZED VIEW", name, database, force, cascade)

    # Writes

    def insert(
        self,
        name: str,
        /,
        obj: Any,
        *,
        database: Database = None,
        overwrite: bool = False,
        source: str | None = None,
        on_invalid: OnInvalid = "fail",
        on_late: OnLate = "fail",
    ) -> None:
        """Adds the rows of a frame or an expression to a stream or table, matching columns by name.

        With `overwrite`, one transaction replaces the rows of a table. A frame that is too large
        for one transaction needs a `source`, as in `weir.Connection.write`. Neither that nor
        `on_invalid` and `on_late` apply to rows that are inserted by a statement.
        """
        rows = obj if isinstance(obj, ir.Table) else ibis.memtable(obj)
        op, target = rows.op(), self._name(name, database)
        columns = self._get_columns_to_insert(
            target=name, source=rows, db=self._schema_name(database)
        )
        if isinstance(op, ops.InMemoryTable):
            frame = op.data.to_pyarrow(op.schema).rename_columns(list(columns))
            if not overwrite and not self._omits_default(target, list(columns)):
                self.con.write(target, frame, source=source, on_invalid=on_invalid, on_late=on_late)
                return
            with self.con.writer(target) as writer:
                writer._inspect("check", frame)  # INSERT would round them
        self.raw_sql(
            f"TRUNCATE {target}; " * overwrite
            + f"INSERT INTO {target} ({', '.join(map(quote_identifier, columns))})"
            + f" {self.compile(rows)}"
        )

    def _omits_default(self, target: str, columns: list[str]) -> bool:
        """Reports whether another column has a default, which only an INSERT statement applies."""
        defaults = self._column(
            "SELECT attname FROM pg_attribute WHERE attrelid = to_regclass($1)"
            " AND (atthasdef OR attidentity <> '') AND attgenerated = ''",
            target,
        )
        return not set(defaults) <= set(columns)


def _scalar(value: Any) -> Any:
    return value.item() if hasattr(value, "item") else value


def _source_and_schema(obj: Any, schema: Any) -> tuple[ir.Table | None, Schema]:
    if obj is None:
        if schema is None:
            raise ValueError("Either `obj` or `schema` must be specified")
        return None, ibis.schema(schema)
    source = obj if isinstance(obj, ir.Expr) else ibis.memtable(obj)
    return source, ibis.schema(source.schema() if schema is None else schema)


def _column_definitions(schema: Schema) -> list[str]:
    if schema.null_fields:
        raise exc.IbisTypeError(f"cast the null typed columns {schema.null_fields} to a type")
    return [
        f"{quote_identifier(name)} {WeirType.to_string(dtype)}{' NOT NULL' * (not dtype.nullable)}"
        for name, dtype in schema.items()
    ]


def _duration(value: Duration, meaning: str) -> str:
    if isinstance(value, str):
        return quote_literal(value)
    if isinstance(value, datetime.timedelta):
        value = ibis.interval(value // datetime.timedelta(microseconds=1), unit="us")
    return interval_sql(value.op(), meaning)


def _with(**options: Duration | None) -> str:
    given = [f"{k} = {_duration(v, k)}" for k, v in options.items() if v is not None]
    return f" WITH ({', '.join(given)})" if given else ""
