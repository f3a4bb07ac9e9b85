"""Plans for materialized views, and for the plain views and tables that they read."""

from dataclasses import dataclass, replace

from dbt_common.exceptions import DbtDatabaseError

from dbt.adapters.weir.catalog import Catalog, Definition, Name
from dbt.adapters.weir.plan import Plan
from dbt.adapters.weir.sql import literal, with_clause

# The SQLSTATEs with which Weir refuses to replace a valid query in place.
_NOT_REPLACEABLE = ("42P16", "0A000", "2BP01")


@dataclass(frozen=True)
class MaterializedView:
    query: str
    options: object
    emit_on_window_close: bool
    from_retained: bool

    def statement(self, verb: str, name: Name) -> str:
        return (
            f"{verb} materialized view {name}{with_clause(self.options)}"
            + " from retained" * self.from_retained
            + f" as\n{self.query}"
            + "\nemit on window close" * self.emit_on_window_close
        )


def create_materialized(name: Name, view: MaterializedView) -> Plan:
    return Plan("CREATE", [view.statement("create", name)])


def replace_materialized(
    catalog: Catalog, name: Name, view: MaterializedView, rebuild: bool
) -> Plan:
    old, scratch = catalog.definition(name), catalog.scratch(name)
    new = catalog.definition_after(
        replace(view, from_retained=True).statement("create", scratch), scratch
    )
    # While a replacement is pending, the catalog shows the query that it is going to replace.
    if rebuild or catalog.statuses()[name].next or _computation(old) != _computation(new):
        view = _resetting(view, set(old.options) - set(new.options))
        return _replace(catalog, view.statement("create or replace", name))
    if (on_error := new.options.get("on_error")) != old.options.get("on_error"):
        change = f"set (on_error = {literal(on_error)})" if on_error else "reset (on_error)"
        return Plan("ALTER", [f"alter materialized view {name} {change}"])
    return Plan()


def _resetting(view: MaterializedView, removed: set[str]) -> MaterializedView:
    """Sets removed options to DEFAULT, because a replacement keeps those that it does not give."""
    given = view.options or {}
    if not removed - {"key"} or not isinstance(given, dict):
        return view
    return replace(view, options=dict.fromkeys(sorted(removed - {"key"}), "default") | given)


def create_plain(name: Name, query: str) -> Plan:
    return Plan("CREATE", [f"create view {name} as (\n{query}\n)"])


def replace_plain(catalog: Catalog, name: Name, query: str) -> Plan:
    scratch = catalog.scratch(name)
    new = catalog.definition_after(create_plain(scratch, query).sql, scratch)
    if _computation(catalog.definition(name)) == _computation(new):
        return Plan()
    return _replace(catalog, f"create or replace view {name} as (\n{query}\n)")


def _computation(view: Definition) -> object:
    """Returns what determines the rows of a view. The columns matter because of `select *`."""
    options = {name: value for name, value in view.options.items() if name != "on_error"}
    return view.query, options, [(column.name, column.type) for column in view.columns]


def _replace(catalog: Catalog, statement: str) -> Plan:
    # Whether the views above still fit is otherwise checked only by COMMIT.
    error = catalog.rejection(f"{statement}\n; set constraints all immediate")
    if error is None:
        return Plan("REPLACE", [statement])
    if error.pgcode in _NOT_REPLACEABLE:
        return Plan(obstacle=error.diag.message_primary)
    if "FROM RETAINED" in (error.diag.message_hint or ""):
        raise DbtDatabaseError(
            f"{error.diag.message_primary}\nA rebuild would lose the results of those rows. To "
            "accept that, set from_retained=true on the materialized view. A plain view under it "
            "must be given a new name."
        )
    raise error


def refill(catalog: Catalog, name: Name, query: str, scratch: Name, create_scratch: str) -> Plan:
    """Plans to replace the rows of a table. create_scratch creates it anew, as scratch."""
    old, new = catalog.definition(name), catalog.definition_after(create_scratch, scratch)
    added = new.columns[len(old.columns) :]
    if old.columns + added != new.columns:
        return Plan(obstacle="its columns have changed, other than by adding some at the end")
    if old.constraints != new.constraints:
        return Plan(obstacle="its constraints have changed")
    with catalog.connections.dry_run():
        catalog.query(f"create view {scratch} as (\n{query}\n)")
        if scratch in catalog.dependents(name):
            return Plan(obstacle="its query reads the table itself")
    statements = [f"truncate {name}"]
    statements += [f"alter table {name} add column {column}" for column in added]
    return Plan("REFILL", [*statements, f"insert into {name} (\n{query}\n)"])
