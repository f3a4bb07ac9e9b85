"""The profile, and the connection on which the adapter inspects the database."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

import psycopg2
from dbt.adapters.events.logging import AdapterLogger
from dbt.adapters.postgres.connections import PostgresConnectionManager, PostgresCredentials
from dbt_common.exceptions import DbtRuntimeError
from dbt_common.helper_types import Port
from psycopg2.extensions import STATUS_READY, TRANSACTION_STATUS_IDLE

logger = AdapterLogger("Weir")


@dataclass(kw_only=True)
class WeirCredentials(PostgresCredentials):
    # The defaults are those of weir dev.
    database: str = "weir"
    port: Port = Port(9347)  # noqa: RUF009
    password: str = ""
    # The models in the schema of this role are proposed, with these flags of weir vote propose.
    joint_role: str | None = None
    vote: dict[str, str] | None = None

    @property
    def type(self) -> str:
        return "weir"

    def __post_init__(self) -> None:
        if self.autocommit:
            raise DbtRuntimeError(
                "dbt-weir changes relations in transactions: remove autocommit from the profile"
            )


class WeirConnectionManager(PostgresConnectionManager):
    TYPE = "weir"

    def add_begin_query(self) -> None:
        if self._autocommitting():
            self.add_query("BEGIN", auto_begin=False)

    def _autocommitting(self) -> bool:
        """Reports whether the next statement would run outside a transaction.

        dbt sends COMMIT as text, which psycopg2 does not notice, so psycopg2 begins only the first
        transaction of a connection.
        """
        handle = self.get_thread_connection().handle
        idle: bool = handle.get_transaction_status() == TRANSACTION_STATUS_IDLE
        return idle and handle.status != STATUS_READY

    def query(self, sql: str, *parameters: object) -> list[tuple[Any, ...]]:
        """Runs a statement. Unlike in execute, values keep their types, and an error is raised
        as psycopg2 reports it, without ending the transaction."""
        logger.debug("{} {}", sql, parameters or "")
        with self.get_thread_connection().handle.cursor() as cursor:
            cursor.execute(sql, parameters or None)
            return list(cursor) if cursor.description else []

    @contextmanager
    def dry_run(self) -> Iterator[None]:
        """Undoes the statements of its body. They run on the node and never reach a block."""
        if self._autocommitting():
            begin, undo = "begin", "rollback"
        else:
            begin, undo = "savepoint dry_run", "rollback to dry_run; release dry_run"
        self.query(begin)
        try:
            yield
        finally:
            if not self.get_thread_connection().handle.closed:
                self.query(undo)

    def rejection(self, sql: str) -> psycopg2.Error | None:
        """Returns the error with which the database would reject statements, if any."""
        try:
            with self.dry_run():
                self.query(sql)
        except psycopg2.Error as error:
            if error.pgcode is None:  # the connection has failed
                raise
            return error
        return None
