"""The models of a network, and the files and objects from which they are imported."""

import dataclasses
import re
import string
import threading
import time
from collections.abc import Callable
from typing import Any, Literal, Protocol

from weir import _cancel, _estimators, errors
from weir._keys import StrPath
from weir._sidecar import Sidecar

_POLL_SECONDS = 0.2
_IDENTIFIER = r'\s*("(?:[^"]|"")+"|[^\W\d][\w$]*)\s*'
_NAME = re.compile(rf"(?:{_IDENTIFIER}\.)?{_IDENTIFIER}")
_FOLD = str.maketrans(string.ascii_uppercase, string.ascii_lowercase)


class Fitted(Protocol):
    def predict(self, *args: Any, **kwargs: Any) -> Any: ...


ModelSource = StrPath | bytes | Fitted
"""The path or the bytes of a model file, or a fitted model of scikit-learn, XGBoost or LightGBM."""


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


def versions(sidecar: Sidecar, model: Any) -> list[str]:
    """Returns the versions that releases have made of the bytes of a file or of a fitted model."""
    file, options = model, {}
    if not isinstance(model, bytes):
        export = _estimators.export(model, None, None)
        file, options = export.file, export.options
    return list(sidecar.call("model_versions", options, file).result["versions"])


def convert(
    sidecar: Sidecar,
    model: Any,
    examples: Any,
    predictions: Any,
    missing: float | None,
    unchecked: bool,
) -> tuple[bytes, list[str]]:
    """Converts and checks the bytes of a file or a fitted model. Returns it with its notes."""
    is_file = isinstance(model, bytes)
    if (predictions is not None) != (is_file and examples is not None):
        raise _estimators.refuse("the examples of a file, and only those, need predictions")
    if unchecked and (examples is not None or not is_file):
        raise _estimators.refuse("only a file without examples can be unchecked")
    states_missing = missing is not None
    if missing != missing:
        missing = None
    examples = None if examples is None else _estimators.select(examples)
    if is_file:
        file, options = model, {"missing": None if missing is None else [missing]}
    else:
        export = _estimators.export(model, examples, missing)
        file, options = export.file, export.options
    result, converted = sidecar.call("convert_model", options, file)
    notes = result["notes"] or []
    if result["doubt"] and examples is None:
        raise _estimators.refuse(
            f"cannot import the model: {result['doubt']}",
            "Import the whole model, or pass the training frame as examples.",
        )
    if result["may_be_sparse"] and not states_missing:
        raise _estimators.refuse(
            "cannot import the model: XGBoost does not save whether it was trained on a sparse"
            " matrix, whose zeros it takes for missing values",
            "Pass missing=0 if it was, and otherwise missing=math.nan.",
        )
    if is_file and examples is None:
        if result["format"] != "Weir" and not unchecked:
            raise _estimators.refuse(
                "cannot check the model: a file does not say everything that decides a prediction",
                "Import the fitted model, pass examples and the library's predictions for them,"
                " or waive the check with unchecked=True.",
            )
        return bytes(converted), notes
    if is_file:
        scored = _estimators.pair(examples, _estimators.select(predictions))
    else:
        scored = [] if examples is None else _estimators.score(export, examples)
        if export.frame:
            categories = {int(i): values for i, values in result["categories"].items()}
            scored += _estimators.score(export, export.frame(result["samples"], categories))
        else:
            scored += _estimators.score_variations(export, examples)
    sidecar.call("check_model", {"examples": scored}, converted)
    return bytes(converted), notes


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
