"""Reads definitions from the database.

The adapter never parses a model. To learn what a model defines, it creates the relation under
another name in a dry run and reads it back, so both sides of a comparison are in Weir's own
normal form.
"""

from collections import defaultdict
from dataclasses import dataclass
from typing import NamedTuple
from uuid import uuid4

import psycopg2
from dbt.adapters.base.relation import BaseRelation

from dbt.adapters.weir.connections import WeirConnectionManager
from dbt.adapters.weir.sql import identifier


class Name(NamedTuple):
    schema: str
    name: str

    def __str__(self) -> str:
        return f"{identifier(self.schema)}.{identifier(self.name)}"

    @classmethod
    def of(cls, relation: BaseRelation) -> Name:
        """Returns the name as it is stored: folded to lower case unless dbt quotes it."""
        schema, name, quoted = relation.schema or "", relation.name or "", relation.quote_policy
        return cls(
            schema if quoted.schema else schema.lower(), name if quoted.identifier else name.lower()
        )


class Column(NamedTuple):
    name: str
    type: str
    not_null: bool
    generated: bool
    default: str | None

    def __str__(self) -> str:
        text = f"{identifier(self.name)} {self.type}" + " not null" * self.not_null
        if self.generated:
            return f"{text} generated always as ({self.default}) stored"
        return text if self.default is None else f"{text} default {self.default}"


@dataclass(frozen=True)
class Definition:
    columns: list[Column]
    constraints: list[str]
    query: str | None
    options: dict[str, str]


class Status(NamedTuple):
    """A row of weir_views."""

    state: str
    reason: str | None
    next: str | None
    errors: int


_OID = """(select c.oid from pg_class c join pg_namespace n on n.oid = c.relnamespace
    where n.nspname = %s and c.relname = %s)"""
_KINDS = {"r": "table", "v": "view", "m": "materialized_view"}


class Catalog:
    def __init__(self, connections: WeirConnectionManager) -> None:
        self.connections = connections
        self.query = connections.query

    def scratch(self, beside: Name) -> Name:
        """Returns an unused name for a dry run of a relation."""
        return Name(beside.schema, f"dbt_{uuid4().hex}")

    def rejection(self, sql: str) -> psycopg2.Error | None:
        return self.connections.rejection(sql)

    def kind(self, name: Name) -> str | None:
        """Returns stream, table, view or materialized_view, or None if there is none of these."""
        rows = self.query(
            f"""select relkind, exists (select from weir_streams where schema = %s and name = %s)
            from pg_class where oid = {_OID}""",
            *name,
            *name,
        )
        if not rows:
            return None
        return "stream" if rows[0][1] else _KINDS.get(rows[0][0])

    def definition(self, name: Name) -> Definition:
        [(oid, query, options)] = self.query(
            f"select oid, pg_get_viewdef(oid), reloptions from pg_class where oid = {_OID}", *name
        )
        columns = self.query(
            """select attname, format_type(atttypid, atttypmod), attnotnull, attgenerated = 's',
                pg_get_expr(adbin, adrelid)
            from pg_attribute left join pg_attrdef on adrelid = attrelid and adnum = attnum
            where attrelid = %s and attnum > 0 and not attisdropped order by attnum""",
            oid,
        )
        constraints = self.query(
            "select pg_get_constraintdef(oid) from pg_constraint where conrelid = %s", oid
        )
        return Definition(
            [Column(*row) for row in columns],
            sorted(text for (text,) in constraints),
            query,
            dict(option.split("=", 1) for option in options or ()),
        )

    def definition_after(self, statement: str, name: Name) -> Definition:
        """Returns the definition that a statement would give to a new relation."""
        with self.connections.dry_run():
            self.query(statement)
            return self.definition(name)

    def indexes(self, name: Name) -> set[str]:
        rows = self.query(
            "select indexname from pg_indexes where schemaname = %s and tablename = %s", *name
        )
        return {index for (index,) in rows}

    def dependents(self, name: Name) -> dict[Name, str]:
        """Returns the views that DROP CASCADE would drop with a relation, and their kinds."""
        readers = defaultdict(list)
        for schema, read, *reader, kind in self.query(
            """select distinct rn.nspname, r.relname, vn.nspname, v.relname, v.relkind
            from pg_depend d
            join pg_rewrite w on w.oid = d.objid and d.classid = 'pg_rewrite'::regclass
            join pg_class v on v.oid = w.ev_class
            join pg_namespace vn on vn.oid = v.relnamespace
            join pg_class r on r.oid = d.refobjid and d.refclassid = 'pg_class'::regclass
            join pg_namespace rn on rn.oid = r.relnamespace
            where r.oid <> v.oid"""
        ):
            readers[Name(schema, read)].append((Name(*reader), _KINDS[kind]))
        found: dict[Name, str] = {}
        pending = [name]
        while pending:
            for view, kind in readers[pending.pop()]:
                if view not in found:
                    found[view] = kind
                    pending.append(view)
        return found

    def materialized_dependents(self, name: Name) -> list[Name]:
        return sorted(v for v, kind in self.dependents(name).items() if kind == "materialized_view")

    def statuses(self) -> dict[Name, Status]:
        rows = self.query("select schema, name, state, reason, next, errors from weir_views")
        return {Name(*row[:2]): Status(*row[2:]) for row in rows}

    def is_irreplaceable(self, view: Name) -> bool:
        """Reports whether a materialized view reads a stream that has lost rows."""
        query = self.definition(view).query
        error = self.rejection(f"create materialized view {self.scratch(view)} as {query}")
        return error is not None and "FROM RETAINED" in (error.diag.message_hint or "")
