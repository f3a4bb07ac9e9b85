"""Fitted models: what they know beyond their files, and their predictions for sample rows.

The libraries are imported only by the functions that need them, which a fitted model has led to.
"""

import dataclasses
import math
import numbers
import warnings
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from weir import errors

MAX_EXAMPLES = 10_000
"""Of more examples than this, an evenly spaced selection is scored."""
_VARIED_ROWS = 4

Example = dict[str, list[Any]]
"""The inputs of a row and the library's prediction, as the sidecar takes them."""


@dataclasses.dataclass
class Export:
    """A fitted model as a file, with the options of its conversion."""

    file: bytes
    options: dict[str, Any]
    predict: Callable[[Any], Any]
    """Returns the library's values or probabilities for a frame or an array."""
    frame: Callable[[list[list[Any]], Mapping[int, list[Any]]], Any] | None = None
    """Makes the argument of `predict` from rows, and from the categories of their columns."""


def refuse(message: str, hint: str | None = None) -> errors.DataError:
    return errors.DataError("22023", message, hint)


def export(model: Any, examples: Any, missing: float | None) -> Export:
    model = getattr(model, "best_estimator_", model)
    if hasattr(model, "get_booster") or hasattr(model, "save_raw"):
        return _xgboost(model, examples, missing)
    if hasattr(model, "booster_") or hasattr(model, "model_to_string"):
        return _lightgbm(model, examples, missing)
    if not hasattr(model, "get_params") or not hasattr(model, "predict"):
        raise refuse(
            f"a {type(model).__name__} is neither a model file nor a fitted model of scikit-learn,"
            " XGBoost or LightGBM",
            "Convert other models to ONNX, and pass the path or the bytes of that file.",
        )
    if examples is None:
        raise refuse(
            f"a {type(model).__name__} can be converted only with examples",
            "Pass some of the training rows to import_model: examples=X.",
        )
    from weir import _sklearn

    return _sklearn.export(model, examples, missing)


def _xgboost(model: Any, examples: Any, missing: float | None) -> Export:
    import numpy as np

    booster = model.get_booster() if hasattr(model, "get_booster") else model
    # XGBoost takes the absent entries of a sparse matrix for missing values.
    extra = [v for v in (missing, 0 if is_sparse(examples) else None) if v is not None]
    given = [getattr(model, "missing", None), *extra]
    absent = sorted({float(v) for v in given if v is not None and not math.isnan(v)})

    def predict(rows: Any) -> Any:
        import xgboost

        named = hasattr(rows, "columns")
        if extra and named:
            rows = rows.mask(rows.isin(extra))
        elif extra and not is_sparse(rows):
            rows = np.where(np.isin(rows, extra), np.nan, rows)
        if model is not booster:
            return getattr(model, "predict_proba", model.predict)(rows, validate_features=named)
        matrix = xgboost.DMatrix(rows, enable_categorical=True)
        return booster.predict(matrix, validate_features=named)

    def frame(rows: list[list[Any]], categories: Mapping[int, list[Any]]) -> Any:
        # Integer categories must have the type that they had in training.
        typed = dict(categories)
        if any(isinstance(values[0], numbers.Real) for values in categories.values()):
            stored = booster.get_categories(export_to_arrow=True)
            types = [] if stored.empty() else [array for _, array in stored.to_arrow()]
            for i, values in categories.items():
                if not isinstance(values[0], str):
                    dtype = types[i].type.to_pandas_dtype() if types else np.int64
                    typed[i] = list(np.array(values, dtype))
        return _frame(rows, typed, booster.feature_names)

    options = {
        "missing": absent or None,
        "all_rounds": model is booster,
        "categories": _categories(examples),
    }
    return Export(bytes(booster.save_raw()), options, predict, frame)


def _lightgbm(model: Any, examples: Any, missing: float | None) -> Export:
    booster = getattr(model, "booster_", model)

    def predict(rows: Any) -> Any:
        return getattr(model, "predict_proba", model.predict)(rows)

    def frame(rows: list[list[Any]], categories: Mapping[int, list[Any]]) -> Any:
        # The booster's own lists tell booleans and integers from floats.
        typed = dict(zip(sorted(categories), booster.pandas_categorical or [], strict=True))
        return _frame(rows, typed, booster.feature_name())

    options = {
        "missing": None if missing is None else [missing],
        "categories": _categories(examples),
    } | class_options(model)
    return Export(booster.model_to_string().encode(), options, predict, frame)


def class_options(model: Any) -> dict[str, Any]:
    if not hasattr(model, "classes_"):
        return {}
    labels = model.classes_.tolist()
    return {
        "classes": [str(int(v)) if _is_number(v) and v == int(v) else str(v) for v in labels],
        "text_labels": isinstance(labels[0], str),
    }


def _frame(
    rows: list[list[Any]], categories: Mapping[int, list[Any]], names: Sequence[str] | None
) -> Any:
    import numpy as np

    if not categories:
        return np.array(rows, dtype=float)
    import pandas as pd

    columns: list[Any] = []
    for i, values in enumerate(zip(*rows, strict=True)):
        if i in categories:
            codes = {category: code for code, category in enumerate(categories[i])}
            index = pd.Index(np.array(categories[i]))
            columns.append(pd.Categorical.from_codes([codes.get(v, -1) for v in values], index))
        else:
            columns.append(np.array(values, dtype=float))
    return pd.DataFrame(dict(zip(names or range(len(columns)), columns, strict=True)))


def _categories(examples: Any) -> dict[int, list[Any]]:
    return {
        i: [v if _is_number(v) else str(v) for v in dtype.categories.tolist()]
        for i, dtype in enumerate(getattr(examples, "dtypes", []))
        if hasattr(dtype, "categories")
    }


def is_sparse(rows: Any) -> bool:
    return hasattr(rows, "toarray")


def _is_number(value: object) -> bool:
    return isinstance(value, numbers.Real)


def select(rows: Any) -> Any:
    """Returns at most MAX_EXAMPLES rows as a pandas frame, a sparse matrix or an array."""
    import numpy as np

    if hasattr(rows, "to_pandas"):
        rows = rows.to_pandas()
    if is_sparse(rows):
        rows = rows.tocsr()
    elif not hasattr(rows, "iloc") and not isinstance(rows, np.ndarray):
        rows = np.array(rows, dtype=object)
    step = max(1, math.ceil(rows.shape[0] / MAX_EXAMPLES)) if rows.shape else 1
    if not rows.shape or rows.shape[0] == 0:
        raise refuse("the examples must be a frame or an array with at least one row")
    return getattr(rows, "iloc", rows)[::step]


def texts(rows: Any) -> list[list[str | None]]:
    """Formats a frame or an array, with None for missing values."""
    import numpy as np

    if hasattr(rows, "iloc"):
        rows = rows.astype(object).where(rows.notna(), None)
    array = np.asarray(rows.toarray() if is_sparse(rows) else rows)
    return [list(map(_text, row)) for row in array.reshape(len(array), -1).tolist()]


def _text(value: Any) -> str | None:
    if value is None or value != value:
        return None
    return repr(float(value)) if _is_number(value) else str(value)


def pair(rows: Any, predictions: Any) -> list[Example]:
    inputs, outputs = texts(rows), texts(predictions)
    if len(inputs) != len(outputs):
        raise refuse(f"there are {len(outputs)} predictions for {len(inputs)} examples")
    return [
        {"inputs": row, "prediction": ["NaN" if v is None else v for v in prediction]}
        for row, prediction in zip(inputs, outputs, strict=True)
    ]


def score(model: Export, rows: Any) -> list[Example]:
    try:
        with warnings.catch_warnings(action="ignore"):  # about feature names and unknown categories
            predictions = model.predict(rows)
    except Exception as error:
        raise refuse(
            f"the library cannot score the examples: {error}",
            "Pass rows like those of training as examples.",
        ) from error
    return pair(rows, predictions)


def score_variations(model: Export, rows: Any) -> Iterator[Example]:
    """Scores rows with a missing value or an unknown text, as far as the library accepts them.

    Examples seldom have these, and converters often get them wrong.
    """
    first = getattr(rows, "iloc", rows)[:_VARIED_ROWS]
    if is_sparse(first):
        first = first.toarray()
    for i, is_text in enumerate(text_columns(rows)):
        for value in [math.nan, "(unknown category)"] if is_text else [math.nan]:
            if hasattr(first, "iloc"):
                varied = first.copy()
                varied.isetitem(i, [value] * len(first))
                if is_text:
                    varied.isetitem(i, varied.iloc[:, i].astype(object))
            else:
                varied = first.astype(float if first.dtype.kind in "biuf" else object)
                varied[:, i] = value
            try:
                yield from score(model, varied)
            except errors.DataError:
                continue


def text_columns(rows: Any) -> list[bool]:
    if len(rows.shape) != 2:
        raise refuse("the examples must have two dimensions")
    if is_sparse(rows):
        return [False] * int(rows.shape[1])
    table = getattr(rows, "iloc", rows)
    return [any(isinstance(v, str) for v in table[:, i]) for i in range(rows.shape[1])]
