"""Collects the DDL for the models of a joint role, and opens one proposal for all of it.

Nodes cannot sign proposals, so `weir vote propose` does that with the user's key.
"""

import json
import os
import subprocess
import tempfile
from collections.abc import Mapping
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import Any

import psycopg2
from dbt_common.exceptions import DbtRuntimeError

from dbt.adapters.weir.catalog import Catalog, Definition, Name
from dbt.adapters.weir.connections import WeirConnectionManager, logger
from dbt.adapters.weir.sql import identifier

# The SQLSTATEs of a query that needs a relation or a column which the proposal is going to add.
_MISSING = ("42P01", "42703")
_SHARED = "weir"


class Proposal:
    """The statements that a run has collected, by the unique id of their model."""

    def __init__(self, role: str, project: str, vote: Mapping[str, str]) -> None:
        self.role, self._vote = role, vote
        self._heading = f"-- The models of the dbt project {project}.\n"
        self.statements: dict[str, list[str]] = {}

    def check_role(self, catalog: Catalog) -> None:
        if not catalog.query("select 1 from weir_joint_roles where role = %s", self.role):
            raise DbtRuntimeError(
                f"The joint_role {self.role} does not exist. Propose "
                f"CREATE ROLE {identifier(self.role)} JOINT (...) first."
            )

    def script(self, nodes: Mapping[str, Any]) -> str:
        """Orders the models by dependency and name, so that equal runs give equal texts."""

        @cache
        def depth(model: str) -> int:
            inputs = nodes.get(model, {}).get("depends_on", {}).get("nodes", [])
            return 1 + max(map(depth, inputs), default=0)

        models = sorted(self.statements, key=lambda model: (depth(model), model))
        statements = [each for model in models for each in self.statements[model]]
        # A model can end with a comment.
        ends = ["\n;" if "--" in each.rsplit("\n", 1)[-1] else ";" for each in statements]
        return self._heading + "\n".join(map(str.__add__, statements, ends, strict=True))

    def open(self, catalog: Catalog, script: str) -> str:
        """Opens a proposal unless an equal one is pending, and returns a report."""
        [(database,)] = catalog.query("select current_database()")
        flags = [] if database == _SHARED else [f"--database={database}"]
        pending = catalog.query(
            """select id, script from weir_proposals join weir_scripts on proposal = id
            where role = %s and starts_with(script, %s)
            and (state = 'approved' or state = 'open' and ends_at > now()) order by id""",
            self.role,
            self._heading,
        )
        same = [number for number, text in pending if text == script]
        for number in (number for number, text in pending if text != script):
            logger.warning(
                f"Proposal {number} has other changes of this project. If it is out of date, "
                f"withdraw it with: {' '.join(['weir vote no', str(number), *flags])}"
            )
        if same:
            return f"Proposal {same[0]} for {self.role} already has these changes."
        logger.debug("Proposing:\n{}", script)
        opened = self._sign(script, flags)
        return f"Opened proposal {opened['id']} for {self.role}. Its state is {opened['state']}."

    def _sign(self, script: str, database: list[str]) -> Any:
        """Proposes in the session's database. In any other, the script would be disclosed."""
        program = os.environ.get("WEIR_BINARY", "weir")
        flags = [f"--{name}={value}" for name, value in self._vote.items()] + database
        env = os.environ | {"WEIR_DATABASE": _SHARED}
        with tempfile.TemporaryDirectory() as directory:
            file = Path(directory, "script.sql")
            file.write_bytes(script.encode())
            command = [program, "vote", "propose", *flags, f"--for={self.role}", f"--script={file}"]
            try:
                done = subprocess.run(
                    [*command, "--output=json"],
                    capture_output=True,
                    encoding="utf-8",
                    check=False,
                    env=env,
                )
            except OSError as error:
                raise DbtRuntimeError(
                    f"Cannot run {program}, which signs the proposal: {error}. Put it on the "
                    "PATH, or set WEIR_BINARY."
                ) from error
        if done.returncode:
            reason = (done.stderr + done.stdout).strip()
            with suppress(ValueError, KeyError):
                refusal = json.loads(reason)
                reason = f"{refusal['message']}\n{refusal.get('hint', '')}"
            raise DbtRuntimeError(f"The proposal for {self.role} was not opened: {reason}")
        return json.loads(done.stdout)[0]


class JointCatalog(Catalog):
    """Plans changes to relations that the session may read, but not create or change."""

    def __init__(self, connections: WeirConnectionManager, proposal: Proposal) -> None:
        super().__init__(connections)
        self._proposal = proposal

    def scratch(self, beside: Name) -> Name:
        [(schema,)] = self.query("select current_schema()")
        return super().scratch(Name(schema, beside.name))

    def rejection(self, sql: str) -> psycopg2.Error | None:
        return None  # the network tries the whole script when it is proposed

    def definition_after(self, statement: str, name: Name) -> Definition:
        try:
            return super().definition_after(statement, name)
        except psycopg2.Error as error:
            if error.pgcode in _MISSING and self._proposal.statements:
                return Definition([], [], None, {})  # differs from every view
            raise

    def grants(self, name: Name, config: Mapping[str, list[str]]) -> list[str]:
        """Returns the statements that apply the config `grants`, as weir__apply_grants would."""
        if not config:
            return []
        current = set(
            self.query(
                """select lower(privilege_type), lower(grantee)
                from information_schema.role_table_grants
                where table_schema = %s and table_name = %s and grantee <> grantor""",
                *name,
            )
        )
        wanted = {(p.lower(), role.lower()) for p, roles in config.items() for role in roles}
        if not self._new_relations_are_public():
            members = self.query(
                "select lower(unnest(members)) from weir_joint_roles where role = %s",
                self._proposal.role,
            )
            current -= {("select", member) for (member,) in members} - wanted  # they need no grant
        elif "select" not in map(str.lower, config):
            current.discard(("select", "public"))
        elif not self.kind(name):
            current.add(("select", "public"))

        def role(grantee: str) -> str:
            return grantee if grantee == "public" else identifier(grantee)

        return [f"grant {p} on {name} to {role(r)}" for p, r in sorted(wanted - current)] + [
            f"revoke {p} on {name} from {role(r)}" for p, r in sorted(current - wanted)
        ]

    def _new_relations_are_public(self) -> bool:
        """Is true before protocol version 5."""
        [(default,)] = self.query(
            "select acldefault('r', oid)::text from pg_roles where rolname = current_user"
        )
        return ",=r/" in default
