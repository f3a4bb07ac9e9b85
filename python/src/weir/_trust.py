"""Trust roots, and offline verification of proof files."""

import base64
import datetime
import re
from pathlib import Path

from weir import errors
from weir._keys import StrPath
from weir._result import Proof, read_table
from weir._sidecar import Sidecar

Trust = StrPath | bytes
"""The path or the exact bytes of genesis.json, or "HEIGHT:HASH" of a header."""

_HEADER = re.compile(r"[0-9]+:[0-9a-fA-F]{64}")


def read_file(source: StrPath | bytes, what: str) -> bytes:
    if isinstance(source, bytes | bytearray | memoryview):
        return bytes(source)
    try:
        return Path(source).expanduser().read_bytes()
    except OSError as error:
        raise errors.OperationalError("58P01", f"cannot read {what}: {error}") from error


def trust_root(trust: Trust) -> dict[str, str]:
    if isinstance(trust, str) and _HEADER.fullmatch(trust):
        return {"header": trust}
    return {"genesis": base64.b64encode(read_file(trust, "the trust root")).decode()}


def verify(
    file: StrPath | bytes, trust: Trust, *, max_age: float | datetime.timedelta | None = None
) -> Proof:
    """Verifies a proof file, including its SQL, without contacting any node.

    Returns the query and its complete result. Raises VerificationError if the file proves nothing,
    or if its header is older than `max_age` seconds.
    """
    if isinstance(max_age, datetime.timedelta):
        max_age = max_age.total_seconds()
    if max_age is not None and not 0 < max_age < 1e9:
        raise errors.DataError("22023", "max_age must be a positive number of seconds")
    args = {"trust": trust_root(trust), "max_age": max_age}
    with Sidecar() as sidecar:
        verdict, rows = sidecar.call("verify", args, read_file(file, "the proof"))
    return Proof(read_table(rows), verdict)
