"""Converts scikit-learn's estimators and pipelines with skl2onnx.

The preprocessing and the final estimator are converted separately, so that the latter can be one of
XGBoost or LightGBM, and so that each calculates with the precision that it has in the library.

Imputers and encoders have converters of their own, since those of skl2onnx round fill values and
mistake missing ones. They use two freedoms of Weir's importer: the key _NULL, and doubles as keys.
"""

import base64
import copy
import math
import warnings
from typing import Any

import numpy as np

from weir import _estimators
from weir._estimators import Export, refuse

try:
    from onnx import TensorProto, helper, numpy_helper
    from skl2onnx import convert_sklearn
    from skl2onnx.common.data_types import DoubleTensorType, FloatTensorType, StringTensorType
    from sklearn.compose import ColumnTransformer
    from sklearn.impute import SimpleImputer
    from sklearn.pipeline import Pipeline
    from sklearn.preprocessing import (
        FunctionTransformer,
        OneHotEncoder,
        OrdinalEncoder,
        PolynomialFeatures,
    )
except ImportError as error:
    raise refuse(f"cannot convert the model: {error}", "Run pip install skl2onnx.") from error

_NULL = "\0"
_UNKNOWN_TEXT, _UNKNOWN_NUMBER = "(unknown category)", -987654321.0


def export(model: Any, examples: Any, missing: float | None) -> Export:
    *steps, final = _steps(model)
    options: dict[str, Any] = {}
    features, is_text = examples, _estimators.text_columns(examples)
    if hasattr(model, "feature_names_in_"):
        options["inputs"] = model.feature_names_in_.tolist()
    if steps:
        features = _transform(steps, examples)
        if isinstance(steps[0], ColumnTransformer) or len(set(is_text)) > 1:
            names = options.get("inputs") or [f"x_{i}" for i in range(len(is_text))]
            inputs = [(name, _tensor(text, 1)) for name, text in zip(names, is_text, strict=False)]
        else:
            inputs = [("x", _tensor(is_text[0], len(is_text)))]
        options["preprocessing"] = base64.b64encode(_onnx(_chain(steps), inputs)).decode()
    if hasattr(final, "get_booster") or hasattr(final, "booster_"):
        inner = _estimators.export(final, features, missing)
        file, options = inner.file, inner.options | options
    else:
        tensor = FloatTensorType if _takes_float32(final) else DoubleTensorType
        file = _onnx(final, [("x", tensor([None, features.shape[1]]))])
        options |= _estimators.class_options(final)
        options["missing"] = None if missing is None else [missing]
    method = next(m for m in ("predict_proba", "decision_function", "predict") if hasattr(model, m))
    return Export(file, options, getattr(model, method))


def _steps(model: Any) -> list[Any]:
    model = getattr(model, "best_estimator_", model)
    if not isinstance(model, Pipeline):
        return [] if model is None or model == "passthrough" else [model]
    return [inner for _, step in model.steps for inner in _steps(step)]


def _chain(steps: list[Any]) -> Any:
    """Makes a pipeline without steps named passthrough at any depth, on which skl2onnx fails."""
    steps = [copy.copy(step) for step in steps] or [FunctionTransformer()]
    for step in steps:
        if isinstance(step, ColumnTransformer):
            step.transformers_ = [
                (name, _chain(_steps(inner)) if isinstance(inner, Pipeline) else inner, columns)
                for name, inner, columns in step.transformers_
            ]
    return Pipeline([(f"step{i}", step) for i, step in enumerate(steps)])


def _transform(steps: list[Any], rows: Any) -> Any:
    try:
        with warnings.catch_warnings(action="ignore"):
            for step in steps:
                rows = step.transform(rows)
    except Exception as error:
        raise refuse(f"the pipeline cannot transform the examples: {error}") from error
    return rows


def _takes_float32(model: Any) -> bool:
    """Most trees round their features so, and skl2onnx has few classifiers for doubles."""
    parts = [model, *model.get_params().values()]
    trees = any(type(p).__module__.startswith(("sklearn.tree", "sklearn.ensemble")) for p in parts)
    return (trees or hasattr(model, "classes_")) and not hasattr(model, "_predictors")


def _tensor(is_text: bool, width: int) -> Any:
    return (StringTensorType if is_text else DoubleTensorType)([None, width])


def _onnx(model: Any, inputs: list[tuple[str, Any]]) -> bytes:
    converters = {
        SimpleImputer: _imputer,
        OrdinalEncoder: _ordinal,
        OneHotEncoder: _one_hot,
        PolynomialFeatures: _polynomial,
    }
    try:
        with warnings.catch_warnings(action="ignore"):
            graph = convert_sklearn(
                model,
                initial_types=inputs,
                target_opset={"": 18, "ai.onnx.ml": 3},
                custom_conversion_functions=converters,
                custom_shape_calculators=dict.fromkeys(converters, _shape),
            )
    except Exception as error:
        reason = str(error).strip().partition("\n")[0]
        raise refuse(f"skl2onnx cannot convert the {type(model).__name__}: {reason}") from error
    ensembles = [node for node in graph.graph.node if node.op_type.startswith("TreeEnsemble")]
    if len(ensembles) == 1:
        _restore_splits(model, ensembles[0])
    return bytes(graph.SerializeToString())


def _restore_splits(model: Any, ensemble: Any) -> None:
    """Adds what skl2onnx loses: the side of NaN in forests, and the last digits of the thresholds
    of histogram boosting, which lie exactly between values that rounded data can have."""
    lists = {attribute.name: attribute for attribute in ensemble.attribute}
    places = list(zip(lists["nodes_treeids"].ints, lists["nodes_nodeids"].ints, strict=True))
    if hasattr(model, "_predictors"):
        nodes = [tree.nodes for iteration in model._predictors for tree in iteration]
        exact = numpy_helper.from_array(np.array([nodes[t][n]["num_threshold"] for t, n in places]))
        lists["nodes_values"].CopyFrom(helper.make_attribute("nodes_values_as_tensor", exact))
        return
    trees: list[Any] = [getattr(e, "tree_", None) for e in getattr(model, "estimators_", [model])]
    if all(hasattr(tree, "missing_go_to_left") for tree in trees):
        sides = [tree.missing_go_to_left for tree in trees]
        left = [int(sides[t][n] == 1) for t, n in places]
        lists["nodes_missing_value_tracks_true"].ints[:] = left


def _shape(operator: Any) -> None:
    step = operator.raw_operator
    is_text = isinstance(step, SimpleImputer) and _is_text(operator.inputs[0])
    operator.outputs[0].type = _tensor(is_text, len(step.get_feature_names_out()))


def _is_text(variable: Any) -> bool:
    return isinstance(variable.type, StringTensorType)


def _is_missing(value: Any) -> bool:
    return not isinstance(value, str | int) and (not np.isscalar(value) or value != value)


class _Graph:
    """Adds the nodes of one transformer."""

    def __init__(self, scope: Any, operator: Any, container: Any) -> None:
        self._scope, self._container, self._output = scope, container, operator.outputs[0]
        self.columns = [
            (self.node("Gather", v.full_name, self.constant(np.array([i])), axis=1), _is_text(v))
            for v in operator.inputs
            for i in range(v.type.shape[1])
        ]

    def node(self, op: str, *inputs: str, **attributes: Any) -> str:
        name: str = self._scope.get_unique_variable_name(op)
        if op.endswith("Encoder"):
            attributes |= {"op_domain": "ai.onnx.ml", "op_version": 1 + (op == "LabelEncoder")}
        self._container.add_node(op, list(inputs), [name], **attributes)
        return name

    def constant(self, array: Any) -> str:
        return self.node("Constant", value=numpy_helper.from_array(array))

    def lookup(self, column: int, keys: Any, values: Any, default: float) -> str:
        name, is_text = self.columns[column]
        if is_text:
            table = np.array([_NULL if _is_missing(k) else str(k) for k in keys], dtype=object)
        else:
            table = np.array([math.nan if _is_missing(k) else float(k) for k in keys])
        return self.node(
            "LabelEncoder",
            name,
            keys_tensor=numpy_helper.from_array(table),
            values_tensor=numpy_helper.from_array(np.array(values, dtype=float)),
            default_tensor=numpy_helper.from_array(np.array([default], dtype=float)),
        )

    def one_hot(self, code: str, count: int) -> str:
        """Returns `count` indicators. Any other code refuses the row as an unknown category."""
        flags = self.node("OneHotEncoder", code, cats_int64s=list(range(count)), zeros=0)
        return self.node("Reshape", flags, self.constant(np.array([-1, count])))

    def finish(self, parts: list[str]) -> None:
        if not _is_text(self._output):
            parts = [self.node("Cast", part, to=TensorProto.DOUBLE) for part in parts]
        self._container.add_node("Concat", parts, [self._output.full_name], axis=1)


def _imputer(scope: Any, operator: Any, container: Any) -> None:
    graph, imputer = _Graph(scope, operator, container), operator.raw_operator
    filled, absent = [], []
    for i, (name, is_text) in enumerate(graph.columns):
        present = graph.lookup(i, [imputer.missing_values], [0], 1)
        present = graph.node("Cast", present, to=TensorProto.BOOL)
        absent.append(present)
        if not _is_missing(fill := imputer.statistics_[i]):  # or else the column is dropped
            array = np.array([str(fill)], dtype=object) if is_text else np.array([float(fill)])
            filled.append(graph.node("Where", present, name, graph.constant(array)))
    flagged = imputer.indicator_.features_ if imputer.add_indicator else []
    graph.finish(filled + [graph.node("Not", absent[i]) for i in flagged])


def _polynomial(scope: Any, operator: Any, container: Any) -> None:
    graph, parts = _Graph(scope, operator, container), []
    for powers in operator.raw_operator.powers_:
        parts.append(graph.constant(np.ones((1, 1))))
        for column in np.repeat(np.arange(len(powers)), powers):
            parts[-1] = graph.node("Mul", parts[-1], graph.columns[column][0])
    graph.finish(parts)


def _encodings(encoder: Any, column: int, is_text: bool) -> tuple[Any, Any]:
    """Returns the encoder's rows for the categories of a column, and for an unknown one or None."""

    def transform(values: Any) -> Any:
        rows = np.array([[c[0] for c in encoder.categories_]] * len(values), dtype=object)
        rows[:, column] = values
        if all(c.dtype.kind in "biuf" for c in encoder.categories_):
            rows = rows.astype(float)
        encoded = encoder.transform(rows)
        return encoded.toarray() if _estimators.is_sparse(encoded) else np.asarray(encoded)

    known = transform(encoder.categories_[column])
    if encoder.handle_unknown == "error":
        return known, None
    return known, transform([_UNKNOWN_TEXT if is_text else _UNKNOWN_NUMBER])[0]


def _ordinal(scope: Any, operator: Any, container: Any) -> None:
    graph, encoder = _Graph(scope, operator, container), operator.raw_operator
    parts = []
    for i, (_, is_text) in enumerate(graph.columns):
        known, unknown = _encodings(encoder, i, is_text)
        categories = encoder.categories_[i]
        parts.append(
            graph.lookup(i, categories, known[:, i], math.nan if unknown is None else unknown[i])
        )
        if unknown is None:
            one = graph.one_hot(graph.lookup(i, categories, [0] * len(categories), math.nan), 1)
            parts[-1] = graph.node("Mul", parts[-1], graph.node("Cast", one, to=TensorProto.DOUBLE))
        elif math.isnan(unknown[i]):
            # The importer takes a default of NaN for a refusal, unless a later lookup has another.
            parts[-1] = graph.node("Mul", parts[-1], graph.lookup(i, categories[:1], [1], 1))
    graph.finish(parts)


def _one_hot(scope: Any, operator: Any, container: Any) -> None:
    graph, encoder = _Graph(scope, operator, container), operator.raw_operator
    parts, start = [], 0

    def position(row: Any) -> int:
        """Counts from 1, and is 0 for a row of zeros, as a dropped category has."""
        return int(row[start : start + width] @ np.arange(1, width + 1))

    for i, width in enumerate(encoder._n_features_outs):
        known, unknown = _encodings(encoder, i, graph.columns[i][1])
        default = math.nan if unknown is None else position(unknown)
        code = graph.lookup(i, encoder.categories_[i], list(map(position, known)), default)
        flags = graph.one_hot(code, width + 1)
        if width:
            parts.append(graph.node("Gather", flags, graph.constant(np.arange(width) + 1), axis=1))
        start += width
    graph.finish(parts)
