"""Trust roots, and offline verification of proof files."""

import base64
import datetime
import os
import re
from collections.abc import Sequence
from pathlib import Path

from weir import errors
from weir._database import private_name
from weir._keys import StrPath
from weir._models import Model, ModelSource, versions
from weir._result import Proof, read_table
from weir._sidecar import Sidecar

Trust = StrPath | bytes
"""The path or the exact bytes of genesis.json, or "HEIGHT:HASH" of a header."""

_HEADER = re.compile(r"[0-9]+:[0-9a-fA-F]{64}")
_VERSION = re.compile(r"[0-9a-fA-F]{64}")


def read_file(source: StrPath | bytes, what: str) -> bytes:
    if isinstance(source, bytes | bytearray | memoryview):
        return bytes(source)
    try:
        return Path(source).expanduser().read_bytes()
    except OSError as error:
        raise errors.OperationalError("58P01", f"cannot read {what}: {error}") from error


def read_model(model: ModelSource) -> ModelSource:
    """Returns the bytes of a file, and a fitted model as it is."""
    if isinstance(model, str | os.PathLike | bytes | bytearray | memoryview):
        return read_file(model, "the model")
    return model


def trust_root(trust: Trust) -> dict[str, str]:
    if isinstance(trust, str) and _HEADER.fullmatch(trust):
        return {"header": trust}
    return {"genesis": base64.b64encode(read_file(trust, "the trust root")).decode()}


def memory_limit(mib: int | None) -> int | None:
    if mib is not None and not (isinstance(mib, int) and 0 < mib < 2**32):
        raise errors.DataError("22023", "max_memory_mib must be a positive integer")
    return mib


def verify(
    file: StrPath | bytes,
    trust: Trust,
    *,
    database: str | None = None,
    max_age: float | datetime.timedelta | None = None,
    models: Sequence[Model | ModelSource] | None = None,
    max_memory_mib: int | None = None,
    rules: str | Sequence[str] | None = None,
    approved_by: str | Sequence[str] | None = None,
    allow_ambiguous: bool = False,
) -> Proof:
    """Verifies a proof file, including its SQL, without contacting any node.

    Returns the query and its complete result. Raises VerificationError if the file proves nothing,
    or if its header is older than `max_age` seconds. `max_memory_mib` limits the rows that the
    verifier holds at once; the default is 2,048 MiB.

    The file must be from the private database that `database` names, or else from the shared one.

    With `models`, it also raises unless the result depends on exactly these models and WebAssembly
    modules. Each is a `Model`, a version, a file, or a fitted model of XGBoost or LightGBM.

    With `rules`, it raises unless `Proof.rules.hash` is one of these. With `approved_by`, it raises
    unless each of these organisations owns or has approved the definitions behind the result. For a
    deep proof, `SERVER/HASH` and `SERVER/ORG` apply to the source behind that link.

    `allow_ambiguous` accepts a file of an earlier release whose prover may have chosen the result.
    """
    if isinstance(max_age, datetime.timedelta):
        max_age = max_age.total_seconds()
    if max_age is not None and not 0 < max_age < 1e9:
        raise errors.DataError("22023", "max_age must be a positive number of seconds")
    if isinstance(models, str | bytes) or not isinstance(models, Sequence | None):
        raise errors.DataError("22023", "models must be a list")
    args: dict[str, object] = {"trust": trust_root(trust), "max_age": max_age}
    args["database"] = private_name(database)
    args["max_memory_mib"] = memory_limit(max_memory_mib)
    args["rules"] = _demanded("rules", rules)
    args["approved_by"] = _demanded("approved_by", approved_by)
    args["allow_ambiguous"] = allow_ambiguous
    with Sidecar() as sidecar:
        if models is not None:
            args["models"] = [_versions(sidecar, model) for model in models]
        verdict, rows = sidecar.call("verify", args, read_file(file, "the proof"))
    return Proof(read_table(rows), verdict)


def _demanded(name: str, given: str | Sequence[str] | None) -> list[str] | None:
    if given is None:
        return None
    entries = [given] if isinstance(given, str) else given
    # An empty list must not silently accept everything.
    if not (isinstance(entries, Sequence) and entries and all(isinstance(e, str) for e in entries)):
        raise errors.DataError("22023", f"{name} must be a string, or a list of at least one")
    return list(entries)


def _versions(sidecar: Sidecar, model: Model | ModelSource) -> list[str]:
    if isinstance(model, Model):
        if model.version is None:
            raise errors.DataError("22023", f"model {model.name} has no version: it is not ready")
        return [model.version]
    if isinstance(model, str) and _VERSION.fullmatch(model):
        return [model]
    return versions(sidecar, read_model(model))
