"""Estimators of the real libraries, whose scores in SQL are compared with their own."""

import json
import os
import random
import subprocess
import warnings

import libraries
import numpy as np
import pandas as pd
import pytest

import weir
from weir import _estimators
from weir._sidecar import executable

pytestmark = pytest.mark.long
if os.environ.get("WEIR_LONG_TESTS") != "1":  # the imports take seconds
    pytest.skip("set WEIR_LONG_TESTS=1", allow_module_level=True)
xgboost, lightgbm, skl2onnx = libraries.require("xgboost", "lightgbm", "skl2onnx")

from scipy import sparse  # noqa: E402
from sklearn import (  # noqa: E402
    base,
    calibration,
    cluster,
    compose,
    decomposition,
    ensemble,
    impute,
    linear_model,
    naive_bayes,
    neural_network,
    pipeline,
    preprocessing,
    svm,
    tree,
    utils,
)

SEEDS = range(*map(int, os.environ.get("WEIR_TEST_SEEDS", "0,10").split(",")))
ROWS, TRAINED = 300, 240
TREES = {"n_estimators": 12, "n_jobs": 1}
LEAVES = TREES | {"verbose": -1, "min_child_samples": 3, "min_data_per_group": 3}


def data(seed=0, nulls=False):
    """Returns features and a target that depends on all of them."""
    r = np.random.default_rng(seed)
    x = pd.DataFrame(
        {
            "Net price": r.normal(size=ROWS).round(2),
            "count": r.integers(0, 4, ROWS),
            "city": r.choice(["Ulm", "Rome", "Oslo", "a'b"], ROWS),
            "month": r.integers(1, 13, ROWS),
        }
    )
    y = x["Net price"] + x["count"] + 2 * (x.city == "Rome") + 3 * (x.month % 2)
    if nulls:
        for column in "Net price", "city":
            x[column] = x[column].mask(r.random(ROWS) < 0.1)
    return x, (y + r.normal(size=ROWS)).to_numpy()


def scores(con, rows, function="predict_all"):
    def literal(value):
        if pd.isna(value):
            return "NULL"
        return f"$${value}$$" if isinstance(value, str) else f"{float(value)!r}::float8"

    rows = np.asarray(rows, dtype=object)
    calls = ", ".join(f"{function}(m, {', '.join(map(literal, row))})" for row in rows)
    return np.array(con.query(f"SELECT {calls}").rows[0], dtype=float).reshape(len(rows), -1)


def assert_agrees(con, model, rows, want=None):
    if want is None:
        methods = "predict_proba", "decision_function", "predict"
        want = getattr(model, next(m for m in methods if hasattr(model, m)))(rows)
    want = want.reshape(len(want), -1)
    if len(getattr(model, "classes_", [])) == 2:
        want = want[:, -1:]
    got = scores(con, rows, "predict" if want.shape[1] == 1 else "predict_all")
    np.testing.assert_allclose(got, want, rtol=2e-5, atol=2e-5)


@pytest.fixture
def con(plain):
    with warnings.catch_warnings(action="ignore"):
        yield plain


def load(con, model, **options):
    return con.import_model("m", model, replace=True, **options)


def labels(r, y, names):
    """Returns a target for a regressor or a classifier, and whether it is the latter."""
    classes = r.choice([0, 2, 3])
    codes = np.digitize(y, np.quantile(y, np.linspace(0, 1, classes + 1)[1:-1]))
    return (np.array(r.choice(names))[codes], True) if classes else (y, False)


def categorical(r, x, kinds):
    months = {
        "integers": x.month,
        "codes": x.month - 1,
        "negative": x.month - 6,
        "large": x.month * 10**8,
        "fractions": x.month / 4,
        "booleans": x.month % 2 == 0,
    }[r.choice(kinds)]
    cities = pd.Categorical(x.city, ["Ulm", "Oslo", "a'b", "Rome"], ordered=r.random() < 0.5)
    return x.assign(city=cities, month=pd.Categorical(months, ordered=r.random() < 0.5))


def draw_xgboost(r, x, y):
    y, classifies = labels(r, y, [[0, 1, 2]])
    options = TREES | r.choice(
        [
            {},
            {"booster": "dart", "rate_drop": 0.2},
            {"num_parallel_tree": 2, "subsample": 0.7},
            {"missing": r.choice([0, 2, -999])},
            {"max_cat_to_onehot": 20},
        ]
    )
    x, fit = categorical(r, x, ["integers", "codes", "negative", "large"]), {}
    if r.random() < 0.5:
        options |= {"early_stopping_rounds": 2, "learning_rate": 0.9}
        fit = {"eval_set": [(x[TRAINED:], y[TRAINED:])], "verbose": False}
    if not classifies:
        y = y - y.min() + 1
        options["objective"] = r.choice(["reg:squarederror", "count:poisson", "reg:gamma"])
    kind = xgboost.XGBClassifier if classifies else xgboost.XGBRegressor
    return kind(enable_categorical=True, **options).fit(x[:TRAINED], y[:TRAINED], **fit), x


def draw_lightgbm(r, x, y):
    y, classifies = labels(r, y, [[0, 1, 2], [-1, 1, 5], ["no", "yes", "maybe"]])
    options = LEAVES | r.choice(
        [{}, {"boosting_type": "dart"}, {"zero_as_missing": True}, {"use_missing": False}]
    )
    kinds = ["integers", "codes", "negative", "large", "fractions", "booleans"]
    x, fit = categorical(r, x, kinds), {}
    if r.random() < 0.5:
        options["learning_rate"] = 0.9
        stop = lightgbm.early_stopping(2, verbose=False)
        fit = {"eval_set": [(x[TRAINED:], y[TRAINED:])], "callbacks": [stop]}
    kind = lightgbm.LGBMClassifier if classifies else lightgbm.LGBMRegressor
    return kind(**options).fit(x[:TRAINED], y[:TRAINED], **fit), x


def draw_pipeline(r, x, y):
    y, classifies = labels(r, y, [[0, 1, 2], [1, 2, 3], ["no", "yes", "maybe"]])
    small = {"n_estimators": 5, "max_depth": 4, "random_state": 0}
    final = r.choice(
        [
            (linear_model.Ridge(), linear_model.LogisticRegression()),
            (
                linear_model.Lasso(0.01),
                calibration.CalibratedClassifierCV(linear_model.LogisticRegression(), cv=2),
            ),
            (
                tree.DecisionTreeRegressor(random_state=0),
                tree.DecisionTreeClassifier(random_state=0),
            ),
            (ensemble.RandomForestRegressor(**small), ensemble.RandomForestClassifier(**small)),
            (
                ensemble.GradientBoostingRegressor(**small),
                ensemble.GradientBoostingClassifier(**small),
            ),
            (
                ensemble.HistGradientBoostingRegressor(max_iter=5),
                ensemble.HistGradientBoostingClassifier(max_iter=5),
            ),
            (
                neural_network.MLPRegressor(hidden_layer_sizes=4, max_iter=9, random_state=0),
                neural_network.MLPClassifier(4, max_iter=9, random_state=0),
            ),
            (xgboost.XGBRegressor(**TREES), lightgbm.LGBMClassifier(**LEAVES)),
        ]
    )[classifies]
    scaler = r.choice([preprocessing.StandardScaler(), preprocessing.MinMaxScaler(), "passthrough"])
    encoder = r.choice(
        [
            preprocessing.OneHotEncoder(),
            preprocessing.OneHotEncoder(handle_unknown="ignore", drop="first"),
            preprocessing.OneHotEncoder(handle_unknown="infrequent_if_exist", max_categories=3),
            preprocessing.OrdinalEncoder(encoded_missing_value=-2),
            preprocessing.OrdinalEncoder(
                handle_unknown="use_encoded_value", unknown_value=-1, encoded_missing_value=9
            ),
        ]
    )
    numbers = impute.SimpleImputer(
        strategy=r.choice(["mean", "median"]), add_indicator=r.random() < 0.3
    )
    texts = r.choice(
        [
            impute.SimpleImputer(strategy="most_frequent"),
            impute.SimpleImputer(strategy="constant"),
            "passthrough",
        ]
    )
    columns = compose.make_column_transformer(
        (pipeline.make_pipeline(numbers, scaler), ["Net price", "count"]),
        (pipeline.make_pipeline(texts, encoder), ["city"]),
        (encoder, ["month"]),
        sparse_threshold=0 if "Hist" in type(final).__name__ else r.choice([0, 1]),
    )
    return pipeline.make_pipeline(columns, final).fit(x[:TRAINED], y[:TRAINED]), x


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("draw", [draw_xgboost, draw_lightgbm, draw_pipeline])
def test_a_drawn_estimator_agrees_on_rows_that_the_import_has_not_seen(con, draw, seed):
    r = random.Random(seed)
    model, x = draw(r, *data(seed, nulls=r.random() < 0.7))
    try:
        load(con, model, examples=x[:TRAINED] if draw is draw_pipeline or seed % 2 else None)
    except weir.DataError as error:
        if "does not show which features" not in error.message:  # the only necessary refusal
            raise
        load(con, model, examples=x[:1])
    assert_agrees(con, model, x[TRAINED:])


@pytest.mark.parametrize(
    "model",
    [
        ensemble.RandomForestRegressor(5, random_state=0),
        ensemble.ExtraTreesClassifier(5, random_state=0),
        ensemble.HistGradientBoostingRegressor(max_iter=5),
        calibration.CalibratedClassifierCV(linear_model.LogisticRegression(), cv=2),
        linear_model.PoissonRegressor(),
        cluster.KMeans(3, random_state=0),
        pipeline.make_pipeline(decomposition.PCA(2), linear_model.Ridge()),
        pipeline.make_pipeline(preprocessing.PolynomialFeatures(), linear_model.Ridge()),
    ],
    ids=lambda model: repr(model)[:50],
)
def test_estimators_of_numbers_agree(con, model):
    x, y = data(nulls=utils.get_tags(model).input_tags.allow_nan)
    x, y = x.drop(columns="city"), y > 3 if base.is_classifier(model) else abs(y)
    model.fit(x[:TRAINED], y[:TRAINED])
    assert load(con, model, examples=x[:TRAINED]).inputs == list(x.columns)
    assert_agrees(con, model, x[TRAINED:])


@pytest.mark.parametrize(
    "model",
    [
        ensemble.AdaBoostRegressor(n_estimators=3),
        ensemble.IsolationForest(n_estimators=3),
        naive_bayes.GaussianNB(),
        linear_model.RidgeClassifier(),
        svm.LinearSVC(),
        pipeline.make_pipeline(preprocessing.FunctionTransformer(np.abs), linear_model.Ridge()),
    ],
    ids=lambda model: repr(model)[:50],
)
def test_other_families_are_refused(con, model):
    x, y = data()
    x = x.drop(columns="city")
    with pytest.raises(weir.DataError, match=r"unsupported|cannot convert"):
        load(con, model.fit(x, y > 3), examples=x)


def stopped_early(x, y, **options):
    model = xgboost.XGBRegressor(enable_categorical=True, learning_rate=0.9, n_jobs=1, **options)
    return model.fit(x[:TRAINED], y[:TRAINED], eval_set=[(x[TRAINED:], y[TRAINED:])], verbose=False)


def test_a_booster_that_has_lost_its_categories_is_not_scored_by_codes(con, tmp_path):
    x, y = data()
    x = x.astype({"city": "category", "month": "category"})
    model = stopped_early(x, y, early_stopping_rounds=3)
    sliced = model.get_booster()[: model.best_iteration + 1]
    best = stopped_early(x, y, callbacks=[xgboost.callback.EarlyStopping(rounds=3, save_best=True)])
    for kept in sliced, best:
        load(con, kept)
        assert_agrees(con, model, x[TRAINED:])
    stored = json.loads(sliced.save_raw("json"))
    del stored["learner"]["gradient_booster"]["model"]["cats"]  # as in the slices of XGBoost 3.2
    lost = xgboost.Booster(model_file=bytearray(json.dumps(stored).encode()))
    with pytest.raises(weir.DataError, match='categories of "city", "month"'):
        load(con, lost)
    load(con, lost, examples=x)
    assert_agrees(con, model, x[TRAINED:])

    load(con, model.get_booster())
    everything = xgboost.DMatrix(x[TRAINED:], enable_categorical=True)
    assert_agrees(con, model, x[TRAINED:], model.get_booster().predict(everything))
    model.save_model(tmp_path / "m.json")
    with pytest.raises(weir.DataError, match="cannot check the model"):
        load(con, tmp_path / "m.json")
    load(con, tmp_path / "m.json", unchecked=True)
    assert_agrees(con, model, x[TRAINED:])


def test_xgboost_takes_categories_other_than_ascii_from_the_examples(con):
    x, y = data()
    x = x.assign(city=pd.Categorical(x.city.replace("Rome", "Zürich")))
    model = xgboost.XGBRegressor(enable_categorical=True, **TREES).fit(x, y)
    with pytest.raises(weir.DataError, match="ASCII"):
        load(con, model)
    load(con, model, examples=x)
    assert_agrees(con, model, x[TRAINED:])


def test_zeros_of_a_sparse_matrix_are_missing(con):
    x, y = data()
    x = x.drop(columns="city").to_numpy()
    model = xgboost.XGBRegressor(**TREES).fit(sparse.csr_matrix(x), y)
    want = model.predict(sparse.csr_matrix(x))
    for options in {"examples": sparse.csr_matrix(x)}, {"missing": 0}:
        load(con, model, **options)
        assert_agrees(con, model, x[:50], want[:50])
    scaled = pipeline.make_pipeline(preprocessing.MaxAbsScaler(), base.clone(model))
    scaled.fit(sparse.csr_matrix(x), y)
    for doubtful, examples in (model, None), (model, x), (model.get_booster(), None), (scaled, x):
        with pytest.raises(weir.DataError, match="sparse matrix"):
            load(con, doubtful, examples=examples)
    load(con, model.fit(x, y), missing=np.nan)
    assert_agrees(con, model, x[:50])


def encoded(encoder):
    columns = compose.make_column_transformer((encoder, ["city", "month"]), sparse_threshold=0)
    return pipeline.make_pipeline(columns, tree.DecisionTreeRegressor(random_state=0))


@pytest.mark.parametrize("ordered", [False, True])
@pytest.mark.parametrize(
    "model",
    [
        xgboost.XGBRegressor(enable_categorical=True, **TREES),
        lightgbm.LGBMRegressor(**LEAVES),
        encoded(preprocessing.OneHotEncoder()),
        encoded(preprocessing.OneHotEncoder(handle_unknown="ignore")),
        encoded(preprocessing.OrdinalEncoder()),
        encoded(
            preprocessing.OrdinalEncoder(handle_unknown="use_encoded_value", unknown_value=np.nan)
        ),
    ],
    ids=["xgboost", "lightgbm", "one-hot", "one-hot ignores", "ordinal", "ordinal gives NaN"],
)
def test_an_unknown_category_fails_only_if_it_does_in_the_library(con, model, ordered):
    def categorise(rows):
        return rows[["city", "month"]].astype(pd.CategoricalDtype(ordered=ordered))

    x, y = data()
    load(con, model.fit(categorise(x), y), examples=categorise(x))
    assert "null" not in con.query("SELECT predict_why(m, 'Ulm', 1)::text").rows[0][0]
    for city, month in ("Paris", 1), ("Ulm", 13):
        row = categorise(pd.DataFrame({"city": [city], "month": [month]}))
        try:
            want = model.predict(row)
        except ValueError:
            with pytest.raises(weir.DataError, match="unknown category"):
                scores(con, row)
        else:
            assert_agrees(con, model, row, want)


def test_text_labels_that_look_like_numbers_stay_texts(con):
    x, y = data()
    x, y = x.drop(columns="city"), (np.digitize(y, [2, 4]) + 1).astype(str)
    linear = linear_model.LogisticRegression().fit(x, y)
    file = skl2onnx.to_onnx(linear, x.to_numpy(np.float32)).SerializeToString()
    for model, options in [
        (lightgbm.LGBMClassifier(**LEAVES).fit(x, y), {}),
        (linear, {}),
        (file, {"predictions": linear.predict(x)}),
    ]:
        con.execute("DROP MODEL IF EXISTS m")
        load(con, model, examples=x, **options)
        assert con.query("SELECT predict(m, 9, 3, 1)").rows[0][0] == "3"


def test_a_model_that_differs_is_refused_before_it_is_signed(con):
    class Doubled(xgboost.XGBRegressor):
        def predict(self, *args, **kwargs):
            return 2 * super().predict(*args, **kwargs)

    x, y = data()
    x = x.drop(columns="city")
    with pytest.raises(weir.DataError, match="differs from the library"):
        con.import_model("doubled", Doubled(**TREES).fit(x, y))
    file = bytes(xgboost.XGBRegressor(**TREES).fit(x, y).get_booster().save_raw())
    with pytest.raises(weir.DataError, match="differs from the library"):
        con.import_model("doubled", file, examples=x, predictions=y)
    with pytest.raises(weir.DataError, match="only with examples"):
        con.import_model("doubled", linear_model.Ridge().fit(x, y))
    assert "doubled" not in [m.name for m in con.models()]


def test_labels_are_kept_and_their_numbers_are_told(con, net):
    x, y = data()
    x, y = x.drop(columns="city"), np.digitize(y, [2, 4]) + 1
    model = lightgbm.LGBMClassifier(**LEAVES).fit(x, y)
    with pytest.warns(weir.WeirWarning, match='0 for "1", 1 for "2", 2 for "3"'):
        assert load(con, model).outputs == ["1", "2", "3"]
    proof = con.prove("SELECT predict(m, 1, 1, 1)")
    assert weir.verify(proof, net.genesis, models=[model]).rows
    # Weir 0.2.0 imported only the booster.
    load(con, model.booster_)
    with pytest.warns(weir.WeirWarning, match="an earlier release"):
        weir.verify(con.prove("SELECT predict(m, 1, 1, 1)"), net.genesis, models=[model])


def test_onnx_files_with_text_imputers_and_ordinal_encoders(con):
    x, y = data(nulls=True)
    x = x[["city"]].fillna("").to_numpy(dtype=object)
    imputer = impute.SimpleImputer(missing_values="", strategy="constant", fill_value="none")
    for encoder in preprocessing.OrdinalEncoder(), preprocessing.OneHotEncoder():
        model = pipeline.make_pipeline(imputer, encoder, linear_model.Ridge()).fit(x, y)
        types = [("city", skl2onnx.common.data_types.StringTensorType([None, 1]))]
        file = skl2onnx.to_onnx(model, initial_types=types).SerializeToString()
        load(con, file, examples=x, predictions=model.predict(x))
        assert_agrees(con, model, x[:50])
        assert_agrees(con, model, [[None]], model.predict([[""]]))


def test_the_command_checks_a_file_of_examples(tmp_path):
    def run(*flags):
        command = [executable(), "model", "import", "m.json", "-o", "m.model", *flags]
        done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)
        return done.returncode, done.stdout + done.stderr

    x, y = data(nulls=True)
    x = x.astype({"city": "category", "month": "category"})
    model = xgboost.XGBClassifier(enable_categorical=True, missing=2, **TREES).fit(x, y > 3)
    model.save_model(tmp_path / "m.json")
    scored = x.assign(prediction=model.predict_proba(x)[:, 1])
    scored.to_csv(tmp_path / "e.csv")
    scored.iloc[:, ::-1].to_parquet(tmp_path / "e.parquet")
    status, printed = run("--examples", "e.csv")
    assert (status, "differs" in printed, (tmp_path / "m.model").exists()) == (1, True, False)
    for name in "e.csv", "e.parquet":
        assert f"agrees with all {ROWS} examples" in run("--examples", name, "--missing", "2")[1]
    assert run()[0] == 2
    assert run("--unchecked")[0] == 0

    x = x.drop(columns="city").astype(float).to_numpy()
    xgboost.XGBRegressor(**TREES).fit(sparse.csr_matrix(x), y).save_model(tmp_path / "m.json")
    status, printed = run("--unchecked")
    assert (status, "sparse matrix" in printed) == (1, True)
    assert [run("--unchecked", "--missing", zero)[0] for zero in ("0", "nan")] == [0, 0]


def test_examples_beyond_the_limit_are_thinned():
    most = _estimators.MAX_EXAMPLES
    assert len(_estimators.select(np.zeros((most, 1)))) == most
    assert len(_estimators.select(np.zeros((most + 1, 1)))) == most // 2 + 1
