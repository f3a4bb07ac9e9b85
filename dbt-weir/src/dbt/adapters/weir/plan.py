"""What a run will do to one relation."""

import re
from dataclasses import dataclass, field
from hashlib import md5

from dbt.adapters.postgres.impl import PostgresIndexConfig

from dbt.adapters.weir.catalog import Catalog, Name
from dbt.adapters.weir.sql import identifier


@dataclass
class Plan:
    """The statements that make a relation match its model, or the reason why there are none."""

    action: str = "UNCHANGED"
    statements: list[str] = field(default_factory=list)
    obstacle: str | None = None

    @property
    def sql(self) -> str:
        return "\n;\n".join(self.statements)  # a model can end with a comment


def with_indexes(plan: Plan, catalog: Catalog, name: Name, configs: list[object]) -> Plan:
    """Adds the statements that make dbt's indexes on a relation match the config `indexes`.

    Like dbt-postgres, the adapter names an index with an MD5 digest, and it leaves indexes with
    other names alone. The digest covers the definition, so equal names mean equal indexes.
    """
    if plan.obstacle:
        return plan
    wanted = {}
    for config in filter(None, map(PostgresIndexConfig.parse, configs)):
        target = f"on {name} using {config.type or 'btree'} ({', '.join(config.columns)})"
        index = md5(f"{config.unique} {target}".encode(), usedforsecurity=False).hexdigest()
        wanted[index] = f"create {'unique ' * config.unique}index {identifier(index)} {target}"
    existing = set() if plan.action == "CREATE" else catalog.indexes(name)
    drop = [
        f"drop index {Name(name.schema, index)}"
        for index in sorted(existing - wanted.keys())
        if re.fullmatch("[0-9a-f]{32}", index)
    ]
    create = [statement for index, statement in wanted.items() if index not in existing]
    action = plan.action if plan.statements or not (drop or create) else "ALTER"
    return Plan(action, [*drop, *plan.statements, *create])
