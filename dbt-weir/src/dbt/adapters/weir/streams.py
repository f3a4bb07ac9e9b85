"""Plans for the materialization `stream`."""

from dataclasses import dataclass

from dbt.adapters.weir.catalog import Catalog, Definition, Name
from dbt.adapters.weir.plan import Plan
from dbt.adapters.weir.sql import identifier, literal, with_clause

_ALTERABLE = ("retention", "retention_bytes", "idle_timeout")


@dataclass(frozen=True)
class _Stream:
    definition: Definition
    options: dict[str, str | None]
    corrections: bool
    delays: dict[tuple[str, bool], str]  # by column, and whether the watermark is global


def _read(catalog: Catalog, name: Name) -> _Stream:
    [(corrections, *values)] = catalog.query(
        f"""select corrections, {", ".join(f"{option}::text" for option in _ALTERABLE)}
        from weir_streams where schema = %s and name = %s""",
        *name,
    )
    watermarks = catalog.query(
        """select column_name, is_global, delay::text from weir_watermarks
        where schema = %s and stream = %s""",
        *name,
    )
    return _Stream(
        catalog.definition(name),
        dict(zip(_ALTERABLE, values, strict=True)),
        corrections,
        {(column, is_global): delay for column, is_global, delay in watermarks},
    )


def create(name: Name, body: str, options: object) -> Plan:
    return Plan("CREATE", [f"create stream {name} (\n{body}\n){with_clause(options)}"])


def alter(catalog: Catalog, name: Name, body: str, options: object) -> Plan:
    old, scratch = _read(catalog, name), catalog.scratch(name)
    with catalog.connections.dry_run():
        catalog.query(create(scratch, body, options).sql)
        new = _read(catalog, scratch)
    if obstacle := _obstacle(old, new):
        return Plan(obstacle=obstacle)

    # One statement adds all columns, so that producers see one new schema version.
    added = new.definition.columns[len(old.definition.columns) :]
    changes = [", ".join(f"add column {column}" for column in added)] if added else []
    for option, value in new.options.items():
        if value != old.options[option]:
            changes.append(f"set ({option} = {literal(value)})" if value else f"reset ({option})")
    for (column, is_global), delay in new.delays.items():
        if delay != old.delays[column, is_global]:
            time = identifier(column)
            clause = f"watermark for {time} as {time} - interval {literal(delay)}"
            changes.append(f"set {clause}{' global' * is_global}")
    if not changes:
        return Plan()
    plan = Plan("ALTER", [f"alter stream {name} {change}" for change in changes])
    if error := catalog.rejection(plan.sql):
        if error.pgcode == "42501":  # dropping the stream would not be allowed either
            raise error
        return Plan(obstacle=error.diag.message_primary)
    return plan


def _obstacle(old: _Stream, new: _Stream) -> str | None:
    """Returns a difference that ALTER STREAM cannot remove."""
    columns = {column.name: column for column in new.definition.columns}
    for position, column in enumerate(old.definition.columns):
        if column.name not in columns:
            return f"column {identifier(column.name)} cannot be dropped or renamed"
        if column != columns[column.name]:
            return f"column {column} cannot become {columns[column.name]}"
        if column != new.definition.columns[position]:
            return f"column {identifier(column.name)} cannot move; add new columns at the end"
    if differing := set(old.definition.constraints) ^ set(new.definition.constraints):
        return f"the constraint {min(differing)} cannot be added or removed"
    if watermarks := old.delays.keys() ^ new.delays.keys():
        return f"of the watermark for {identifier(min(watermarks)[0])}, only the delay can change"
    if old.corrections != new.corrections:
        return "the option corrections cannot change"
    return None
