"""The adapter: the methods that the macros call, and the guards against losing rows."""

import io
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import UTC, datetime
from decimal import Decimal
from multiprocessing.context import SpawnContext
from typing import TYPE_CHECKING, Any

from dbt.adapters.base.meta import available
from dbt.adapters.base.relation import BaseRelation
from dbt.adapters.contracts.relation import Policy
from dbt.adapters.postgres.impl import PostgresAdapter, PostgresConfig
from dbt.adapters.postgres.relation import PostgresRelation
from dbt_common.exceptions import DbtRuntimeError

from dbt.adapters.weir import backfill, streams, views
from dbt.adapters.weir.catalog import Catalog, Name
from dbt.adapters.weir.connections import WeirConnectionManager, logger
from dbt.adapters.weir.plan import Plan, with_indexes
from dbt.adapters.weir.proposal import JointCatalog, Proposal

if TYPE_CHECKING:
    import agate

# dbt replaces a relation by renaming it with this suffix, and drops it after the commit.
_BACKUP_SUFFIX = "__dbt_backup"


@dataclass
class WeirConfig(PostgresConfig):
    options: dict[str, Any] | None = None
    emit_on_window_close: bool | None = None
    from_retained: bool | None = None


@dataclass(frozen=True, eq=False, repr=False)
class WeirRelation(PostgresRelation):
    # A session sees only its own database, and window functions such as TUMBLE take no such name.
    include_policy: Policy = field(default_factory=lambda: Policy(database=False))


class WeirAdapter(PostgresAdapter):
    Relation = WeirRelation
    ConnectionManager = WeirConnectionManager
    AdapterSpecificConfigs = WeirConfig
    connections: WeirConnectionManager

    def __init__(self, config: Any, mp_context: SpawnContext) -> None:
        super().__init__(config, mp_context)
        role, vote = config.credentials.joint_role, config.credentials.vote or {}
        self._proposal = Proposal(role, config.project_name, vote) if role else None

    def _proposal_for(self, relation: BaseRelation | None) -> Proposal | None:
        if relation and self._proposal and Name.of(relation).schema == self._proposal.role:
            return self._proposal
        return None

    @contextmanager
    def _catalog(self, planned: BaseRelation | None = None) -> Iterator[Catalog]:
        """Reports the database's errors in the same way as those of any statement."""
        proposal = self._proposal_for(planned)
        with self.connections.exception_handler("a query of the catalog"):
            yield (
                JointCatalog(self.connections, proposal) if proposal else Catalog(self.connections)
            )

    @available
    def is_joint(self, relation: BaseRelation) -> bool:
        return self._proposal_for(relation) is not None

    def create_schema(self, relation: BaseRelation) -> None:
        if proposal := self._proposal_for(relation):  # such a schema would block the role's name
            with self._catalog() as catalog:
                proposal.check_role(catalog)
        else:
            super().create_schema(relation)

    @available
    def collect(self, relation: BaseRelation, model: str, plan: Plan, grants: Any) -> str:
        """Adds a plan to the run's proposal, and returns the result of its model."""
        proposal = self._proposal_for(relation)
        assert proposal
        if not any("weir_propose" in hook for hook in getattr(self.config, "on_run_end", [])):
            raise DbtRuntimeError(
                "A joint_role needs this line in dbt_project.yml: "
                'on-run-end: "{{ weir_propose() }}"'
            )
        with self._catalog() as catalog:
            proposal.check_role(catalog)
            granting = JointCatalog(self.connections, proposal).grants(Name.of(relation), grants)
        if not plan.statements and not granting:
            return plan.action
        proposal.statements[model] = plan.statements + granting
        return f"PROPOSE {plan.action if plan.statements else 'GRANT'}"

    @available
    def propose(self, nodes: Any, results: Any) -> str:
        """Proposes what the run has collected, and returns a report, or "" if there is nothing."""
        proposal = self._proposal
        if not proposal or not proposal.statements:
            return ""
        script, proposal.statements = proposal.script(nodes), {}
        if failed := [
            result.node.name
            for result in results
            if result.node.resource_type == "model"
            and result.node.schema == proposal.role
            and result.status != "success"
        ]:
            return f"Nothing was proposed, because of the models {', '.join(failed)}."
        with self._catalog() as catalog:
            return proposal.open(catalog, script)

    @available
    def begin_transaction(self) -> str:
        if not self.connections.get_thread_connection().transaction_open:
            self.connections.begin()  # type: ignore[no-untyped-call]
        return ""

    @available
    def kind_of(self, relation: BaseRelation) -> str | None:
        with self._catalog() as catalog:
            return catalog.kind(Name.of(relation))

    @available
    def materialized_dependents(self, relation: BaseRelation) -> list[str]:
        with self._catalog() as catalog:
            return [str(view) for view in catalog.materialized_dependents(Name.of(relation))]

    @available
    def plan_stream(self, relation: BaseRelation, body: str, config: Any, exists: bool) -> Plan:
        name, options = Name.of(relation), config.get("options")
        if config.get("indexes"):
            raise DbtRuntimeError("A stream cannot have indexes. Index a materialized view of it.")
        with self._catalog(relation) as catalog:
            if exists:
                return streams.alter(catalog, name, body, options)
            return streams.create(name, body, options)

    @available
    def plan_materialized_view(
        self, relation: BaseRelation, query: str, config: Any, exists: bool, rebuild: bool = False
    ) -> Plan:
        name = Name.of(relation)
        view = views.MaterializedView(
            query,
            config.get("options"),
            bool(config.get("emit_on_window_close")),
            bool(config.get("from_retained")),
        )
        with self._catalog(relation) as catalog:
            if exists:
                plan = views.replace_materialized(catalog, name, view, rebuild)
            else:
                plan = views.create_materialized(name, view)
            return with_indexes(plan, catalog, name, config.get("indexes") or [])

    @available
    def plan_view(self, relation: BaseRelation, query: str, exists: bool = True) -> Plan:
        if not exists:
            return views.create_plain(Name.of(relation), query)
        with self._catalog(relation) as catalog:
            return views.replace_plain(catalog, Name.of(relation), query)

    @available
    def plan_table(
        self, relation: BaseRelation, query: str, config: Any, scratch: BaseRelation, create: str
    ) -> Plan:
        name = Name.of(relation)
        with self._catalog() as catalog:
            plan = views.refill(catalog, name, query, Name.of(scratch), create)
            return with_indexes(plan, catalog, name, config.get("indexes") or [])

    @available
    def await_backfill(self, relation: BaseRelation) -> str:
        """Waits for a backfill that an earlier run or another model has started."""
        with self._catalog() as catalog:
            backfill.wait(catalog, [Name.of(relation)])
        return ""

    @available
    def await_views(self, relation: BaseRelation) -> list[str]:
        """Waits for a relation and the materialized views over it, and returns warnings.

        A suspended view fails only its own model, but a suspended replacement fails this one,
        because it keeps this model's new query from taking effect.
        """
        name = Name.of(relation)
        with self._catalog() as catalog:
            statuses = backfill.wait(catalog, [name, *catalog.materialized_dependents(name)])
        warnings = []
        for view, status in statuses.items():
            if backfill.has_failed_replacement(status):
                raise DbtRuntimeError(
                    f"The new query of materialized view {view} is {status.next}, so readers "
                    "still get the old result. Correct the model and run it again."
                )
            if status.state == "suspended":
                message = f"Materialized view {view} is suspended with the reason {status.reason}."
                if view == name:
                    raise DbtRuntimeError(
                        f"{message} Remove the cause, and rebuild it with --full-refresh."
                    )
                warnings.append(message)
            elif status.errors and view == name:
                errors = Name(view.schema, f"{view.name}_errors")
                warnings.append(f"{view} has {status.errors} failed row(s). See {errors}.")
        return warnings

    def rename_relation(self, from_relation: BaseRelation, to_relation: BaseRelation) -> None:
        if Name.of(to_relation).name.endswith(_BACKUP_SUFFIX):
            self._check_droppable(from_relation)
        super().rename_relation(from_relation, to_relation)  # type: ignore[no-untyped-call]

    def drop_relation(self, relation: BaseRelation) -> None:
        if not Name.of(relation).name.endswith(_BACKUP_SUFFIX):
            self._check_droppable(relation)
        super().drop_relation(relation)  # type: ignore[no-untyped-call]

    def _check_droppable(self, relation: BaseRelation) -> None:
        """Refuses to drop data that no run can restore, unless the user has named it."""
        name = Name.of(relation)
        with self._catalog() as catalog:
            kind = catalog.kind(name)
            dependents = catalog.materialized_dependents(name) if kind else []
            dropped = [name, *dependents] if kind == "materialized_view" else dependents
            lost = {name: "its rows"} if kind == "stream" else {}
            for view in filter(catalog.is_irreplaceable, dropped):
                lost[view] = "results of rows that have expired or been erased"
        allowed = getattr(self.config, "cli_vars", {}).get("weir_discard") or []
        allowed = [allowed] if isinstance(allowed, str) else allowed
        if any(each.name not in allowed for each in lost):
            raise DbtRuntimeError(
                f"Dropping {kind} {name} would lose data that cannot be rebuilt:\n"
                + "".join(f"  {each}: {what}\n" for each, what in lost.items())
                + "To accept that, add "
                + f"--vars '{{weir_discard: [{', '.join(each.name for each in lost)}]}}'"
            )
        if dependents:
            logger.info("Dropping {} also drops {}", name, ", ".join(map(str, dependents)))

    @available
    def copy_rows(self, statement: str, table: agate.Table) -> str:
        """Loads a seed with COPY, which unlike INSERT is not limited to a transaction's size."""
        data = io.StringIO("".join(",".join(map(_csv_field, row)) + "\n" for row in table.rows))
        handle = self.connections.get_thread_connection().handle
        with self.connections.exception_handler(statement), handle.cursor() as cursor:
            cursor.copy_expert(statement, data)
        return ""


def _csv_field(value: object) -> str:
    if value is None:
        return ""
    if isinstance(value, Decimal) and value.is_finite():  # dbt gives 1.0 the type integer
        value = int(value) if value == int(value) else format(value, "f")
    elif isinstance(value, datetime) and value.tzinfo:  # a timestamp would ignore the offset
        value = value.astimezone(UTC)
    elif isinstance(value, bool):
        value = str(value).lower()
    return '"' + str(value).replace('"', '""') + '"'
