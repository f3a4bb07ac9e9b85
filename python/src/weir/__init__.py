"""Client for Weir, streaming SQL whose answers carry their own proof.

    with weir.connect(url, trust="genesis.json", key="alice") as con:
        con.write("readings", frame)
        con.query("SELECT * FROM usage").to_pandas()

The same API for asyncio is in `weir.aio`, and a network for tests in `weir.testing`.
"""

import importlib
from types import ModuleType
from typing import TYPE_CHECKING

from weir._call import CallProof, Outcome, verify_call
from weir._connection import Connection, Receipt, connect
from weir._function import Function, function
from weir._keys import Key
from weir._lineage import Lineage, LineageRow
from weir._models import Model, ModelUse
from weir._result import Attested, Changes, Proof, Result, Rules
from weir._router import RoutedWriter, Router
from weir._subscription import Subscription
from weir._trust import verify
from weir._version import __version__
from weir._worker import Worker
from weir._writer import Writer, WriteResult
from weir.errors import (
    AuthorizationError,
    ConflictError,
    DataError,
    Error,
    IntegrityError,
    InterfaceError,
    NotSupportedError,
    OperationalError,
    OutcomeUnknownError,
    ProgrammingError,
    RequestTimeoutError,
    RoutineError,
    SidecarError,
    TranslationError,
    UnavailableError,
    VerificationError,
    WeirWarning,
)

if TYPE_CHECKING:
    from weir import aio as aio
    from weir import testing as testing
else:

    def __getattr__(name: str) -> ModuleType:
        if name in ("aio", "testing"):
            return importlib.import_module(f"weir.{name}")
        raise AttributeError(f"module 'weir' has no attribute {name!r}")


__all__ = [
    "Attested",
    "AuthorizationError",
    "CallProof",
    "Changes",
    "ConflictError",
    "Connection",
    "DataError",
    "Error",
    "Function",
    "IntegrityError",
    "InterfaceError",
    "Key",
    "Lineage",
    "LineageRow",
    "Model",
    "ModelUse",
    "NotSupportedError",
    "OperationalError",
    "Outcome",
    "OutcomeUnknownError",
    "ProgrammingError",
    "Proof",
    "Receipt",
    "RequestTimeoutError",
    "Result",
    "RoutedWriter",
    "Router",
    "RoutineError",
    "Rules",
    "SidecarError",
    "Subscription",
    "TranslationError",
    "UnavailableError",
    "VerificationError",
    "WeirWarning",
    "Worker",
    "WriteResult",
    "Writer",
    "__version__",
    "connect",
    "function",
    "verify",
    "verify_call",
]
