"""The exceptions of the package. Each has an SQLSTATE, which determines its class."""

from collections.abc import Mapping
from typing import Any, Protocol


class _Rejection(Protocol):
    """The weir.Outcome of a rejected call, which has no rows.

    That class raises these exceptions, so this module cannot import it.
    """

    sqlstate: str
    height: int
    verified: bool
    notices: list[str]
    proof: bytes | None

    @property
    def applied(self) -> bool: ...


class WeirWarning(UserWarning):
    """Rows are late or rejected, a value may be unintended, or a result may lack rows."""


class Error(Exception):
    """The base class of all errors."""

    sqlstate: str
    message: str
    hint: str | None
    detail: str | None = None
    context: str | None = None
    """The routines and lines in which the error was raised."""
    outcome: _Rejection | None = None
    """If a block has rejected a call: its weir.Outcome, with the height, notices and proof."""
    position: int | None = None
    """The character of the statement at which the error was found, from 1."""
    committed: int | None = None
    """After a failed write: at least this many rows, counted from the first, are committed."""

    def __init__(self, sqlstate: str, message: str, hint: str | None = None) -> None:
        super().__init__(sqlstate, message, hint)
        self.sqlstate, self.message, self.hint = sqlstate, message, hint

    def __str__(self) -> str:
        text = f"{self.message} (SQLSTATE {self.sqlstate})"
        if self.committed is not None:
            text += f". Rows known to be committed: {self.committed}"
        return printable(f"{text}. {self.hint}" if self.hint else text)


class InterfaceError(Error):
    """The object is closed, or belongs to another process."""


class DataError(Error):
    """A value or an argument does not fit."""


class IntegrityError(Error):
    """A constraint is violated."""


class ProgrammingError(Error):
    """The statement is wrong, or names something that does not exist."""


class RoutineError(Error):
    """A routine has raised an exception of the class P0, as RAISE EXCEPTION does by default."""


class NotSupportedError(Error):
    """Weir does not support the request."""


class TranslationError(NotSupportedError):
    """A Python function cannot be translated to SQL."""

    file: str
    line: int


class AuthorizationError(Error):
    """The key, the token or the role is not accepted."""


class VerificationError(Error):
    """A proof is invalid, or a node has lied."""

    reason: str | None = None
    """The rule that failed, such as "proof", "signature", "chain", "sql" or "fork"."""


class OperationalError(Error):
    """The request has failed for a reason outside the program."""


class ConflictError(OperationalError):
    """Another program has written conflicting rows."""


class UnavailableError(OperationalError):
    """No node can be reached, or the nodes are too far behind."""


class RequestTimeoutError(UnavailableError):
    """No answer arrived in time."""


class OutcomeUnknownError(OperationalError):
    """A write was sent, and may or may not commit."""


class SidecarError(OperationalError):
    """The child process that signs and verifies could not start, or has died."""


_CLASSES: dict[str, type[Error]] = {
    "08": UnavailableError,
    "08003": InterfaceError,
    "08007": OutcomeUnknownError,
    "08P01": ProgrammingError,
    "0A": NotSupportedError,
    "21": DataError,
    "22": DataError,
    "23": IntegrityError,
    "25": ProgrammingError,
    "28": AuthorizationError,
    "2B": ProgrammingError,
    "3F": ProgrammingError,
    "40": ConflictError,
    "42": ProgrammingError,
    "42501": AuthorizationError,
    "42804": DataError,
    "57014": RequestTimeoutError,
    "57P01": UnavailableError,
    "57P03": UnavailableError,
    "P0": RoutineError,
    "XX001": VerificationError,
}


def from_json(body: Mapping[str, Any]) -> Error:
    """Returns the exception for an error of a node or of the sidecar."""
    state = str(body["sqlstate"])
    kind = _CLASSES.get(state) or _CLASSES.get(state[:2], OperationalError)
    error = kind(state, str(body["message"]), body.get("hint"))
    error.position, error.committed = body.get("position"), body.get("committed")
    error.detail, error.context = body.get("detail"), body.get("context")
    if isinstance(error, VerificationError):
        error.reason = body.get("reason")
    return error


def printable(text: str) -> str:
    """Replaces the characters with which a node could control a terminal."""
    return "".join(c if c.isprintable() else "?" for c in text)
