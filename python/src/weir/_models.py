"""The models of a network, and the files and objects from which they are imported."""

import dataclasses
import os
import re
import string
import threading
import time
from collections.abc import Callable
from typing import Any, Literal, Protocol

from weir import _cancel, errors
from weir._keys import StrPath

_POLL_SECONDS = 0.2
_IDENTIFIER = r'\s*("(?:[^"]|"")+"|[^\W\d][\w$]*)\s*'
_NAME = re.compile(rf"(?:{_IDENTIFIER}\.)?{_IDENTIFIER}")
_FOLD = str.maketrans(string.ascii_uppercase, string.ascii_lowercase)


class _XGBoostEstimator(Protocol):
    def get_booster(self) -> Any: ...


class _XGBoostBooster(Protocol):
    def save_raw(self) -> Any: ...


class _LightGBMEstimator(Protocol):
    @property
    def booster_(self) -> Any: ...


class _LightGBMBooster(Protocol):
    def model_to_string(self) -> str: ...


Fitted = _XGBoostEstimator | _XGBoostBooster | _LightGBMEstimator | _LightGBMBooster
ModelSource = StrPath | bytes | Fitted
"""The path or the bytes of a model file, or a fitted model of XGBoost or LightGBM."""


@dataclasses.dataclass(frozen=True)
class Model:
    """A row of weir_models."""

    schema: str
    name: str
    owner: str
    state: Literal["training", "ready", "failed"]
    kind: str
    """The algorithm, or imported."""
    task: str | None
    inputs: list[str]
    outputs: list[str] | None
    version: str | None
    """The SHA-256 of the model in hexadecimal, once it is ready."""
    passes: int | None
    max_passes: int | None
    """Training ends after this many passes, or earlier if it converges."""
    error: str | None


@dataclasses.dataclass(frozen=True)
class ModelUse:
    """A model or a WebAssembly module on which a proven result depends."""

    version: str
    view: str | None
    """The materialized view that calls it, or None for the query itself."""
    recomputed: bool
    """Whether the verifier has run it. Otherwise only the validators have."""


LIST_MODELS = (
    f"SELECT {', '.join(field.name for field in dataclasses.fields(Model))}"
    " FROM weir_models ORDER BY schema, name"
)


def serialize(model: ModelSource) -> StrPath | bytes:
    """Returns a fitted model in its library's file format, without importing that library."""
    if isinstance(model, str | os.PathLike | bytes | bytearray | memoryview):
        return model
    if hasattr(model, "get_booster"):
        model = model.get_booster()
    elif hasattr(model, "booster_"):
        model = model.booster_
    if hasattr(model, "save_raw"):
        return bytes(model.save_raw())
    if hasattr(model, "model_to_string"):
        return model.model_to_string().encode()
    raise errors.DataError(
        "22023",
        f"a {type(model).__name__} is neither a model file nor a fitted XGBoost or LightGBM model",
        "Convert other models to ONNX, and pass the path or the bytes of that file.",
    )


def split_name(name: str) -> list[str]:
    """Parses name or schema.name by the rules of SQL."""
    match = _NAME.fullmatch(name)
    if not match:
        raise errors.ProgrammingError(
            "42602", f"{name!r} is not a name", "Write name or schema.name, as in SQL."
        )
    parts = filter(None, match.groups())
    return [p[1:-1].replace('""', '"') if p[0] == '"' else p.translate(_FOLD) for p in parts]


def find(models: list[Model], name: str) -> Model:
    parts = split_name(name)
    found = [m for m in models if [m.schema, m.name][-len(parts) :] == parts]
    if not found:
        raise errors.ProgrammingError("42704", f"model {name} does not exist")
    if len(found) > 1:
        raise errors.ProgrammingError(
            "42725", f"several schemas have a model {name}", "Write schema.name."
        )
    return found[0]


def wait(
    poll: Callable[[], Model], progress: Callable[[Model], object] | None, timeout: float | None
) -> Model:
    deadline = None if timeout is None else time.monotonic() + timeout
    previous = None
    while True:
        model = poll()
        if progress and model != previous:
            progress(model)
        previous = model
        if model.state == "ready":
            return model
        if model.state == "failed":
            raise errors.DataError("22000", f"training of {model.name} has failed: {model.error}")
        if deadline is not None and time.monotonic() >= deadline:
            raise errors.RequestTimeoutError("57014", f"model {model.name} is still in training")
        cancelled = threading.Event()
        with _cancel.interruptible(cancelled.set):
            cancelled.wait(_POLL_SECONDS)
