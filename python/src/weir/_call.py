"""The outcomes of calls of procedures, and their offline verification."""

import base64
import datetime
from collections.abc import Mapping
from typing import Any

from weir import _values, errors
from weir._database import private_name
from weir._keys import StrPath
from weir._result import Result, read_table
from weir._sidecar import Reply, Sidecar
from weir._trust import Trust, read_file, trust_root


class Outcome(Result):
    """How a block has decided a call. Its only row, if any, has the OUT values.

    `height` is that block. Neither `verified` nor a proof covers `notices` or the texts of errors.
    """

    sqlstate: str
    """It is 00000 if the call was applied."""
    proof: bytes | None
    """A file for `weir.verify_call`, if one was asked for or the connection has a trust root."""

    def __init__(self, reply: Reply, verified: bool) -> None:
        outcome = reply.result["outcome"]
        notices = [notice["message"] for notice in outcome.get("notices", [])]
        super().__init__(read_table(reply.body), outcome["height"], verified, notices)
        self.sqlstate = outcome["sqlstate"]
        self.proof = base64.b64decode(outcome["proof"]) if "proof" in outcome else None
        self._code: int = outcome["code"]

    @property
    def applied(self) -> bool:
        return self._code == 0

    @property
    def values(self) -> dict[str, Any]:
        """The OUT values by name."""
        return dict(zip(self.columns, self.rows[0], strict=True)) if self.rows else {}

    def __bool__(self) -> bool:
        return self.applied  # not whether it has rows


class CallProof(Outcome):
    """What a file proves: that the key `signer` has signed `sql`, with this outcome."""

    sql: str
    search_path: list[str]
    """The schemas in which `sql` looks up names; empty for those of the role."""
    signer: str
    """The public key, in hexadecimal."""
    role: str
    time: datetime.datetime
    """The time of the header after the block."""
    relied_on: list[str]
    """The assumptions, as sentences."""

    def __init__(self, reply: Reply) -> None:
        super().__init__(reply, True)
        call = reply.result
        self.sql, self.search_path = call["sql"], call.get("search_path", [])
        self.signer, self.role, self.relied_on = call["signer"], call["role"], call["relied_on"]
        self.time = datetime.datetime.fromisoformat(call["header"]["time"])


def arguments(procedure: str, args: _values.Params, work: int | None) -> dict[str, Any]:
    """Returns a call as the sidecar takes it."""
    if work is not None and not (isinstance(work, int) and 0 < work < 2**63):
        raise errors.DataError("22023", "work must be a positive integer")
    return {"procedure": procedure, "args": _values.texts(args), "work": work}


def applied(reply: Reply, verified: bool) -> Outcome:
    """Returns the outcome of a call, or raises its rejection."""
    outcome = Outcome(reply, verified)
    if outcome.applied:
        return outcome
    texts: Mapping[str, Any] = reply.result["outcome"]
    error = errors.from_json({"message": "the call was rejected", **texts})
    error.outcome = outcome
    raise error


def verify_call(file: StrPath | bytes, trust: Trust, *, database: str | None = None) -> CallProof:
    """Verifies the proof of a call without contacting any node, or raises VerificationError.

    The proof of a rejection is valid too, so check `applied`, and that `sql` is what you expect.
    `database` is as in `verify`.
    """
    with Sidecar() as sidecar:
        args = {"trust": trust_root(trust), "database": private_name(database)}
        return CallProof(sidecar.call("verify_call", args, read_file(file, "the proof")))
