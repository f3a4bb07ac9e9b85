"""Write scikit-learn's bundled data sets, and the quality that scikit-learn reaches on them.

Row i belongs to fold i % 3. A score is the mean over all rows, each predicted by the model that was
fitted to the other folds: the squared error, or the logarithmic loss. For k-means it is the mean
squared distance of one fit to all rows. README.md credits the data.
"""

import gzip
import json
from pathlib import Path

import numpy as np
from sklearn import cluster, datasets, ensemble, linear_model, metrics, model_selection
from sklearn.impute import SimpleImputer
from sklearn.pipeline import make_pipeline

HERE = Path(__file__).parent
TREES = {
    "max_iter": 40,
    "max_depth": 3,
    "max_leaf_nodes": None,
    "early_stopping": False,
}


def score(kind, x, y, classify):
    if kind == "kmeans":
        fit = cluster.KMeans(len(set(y)), n_init=10, random_state=0)
        return fit.fit(SimpleImputer().fit_transform(x)).inertia_ / len(x)
    if kind == "linear":
        estimator = make_pipeline(SimpleImputer(), linear_model.Ridge())
    elif kind == "logistic":
        logistic = linear_model.LogisticRegression(solver="newton-cholesky", tol=1e-10)
        estimator = make_pipeline(SimpleImputer(), logistic)
    elif classify:
        estimator = ensemble.HistGradientBoostingClassifier(**TREES)
    else:
        estimator = ensemble.HistGradientBoostingRegressor(**TREES)
    folds = model_selection.PredefinedSplit(np.arange(len(x)) % 3)
    method = "predict_proba" if classify else "predict"
    predicted = model_selection.cross_val_predict(
        estimator, x, y, cv=folds, method=method
    )
    return (metrics.log_loss if classify else metrics.mean_squared_error)(y, predicted)


def main():
    cases = []
    for name, kinds in {
        "diabetes": ["linear", "boosted_trees"],
        "breast_cancer": ["logistic", "kmeans", "boosted_trees"],
        "wine": ["logistic", "kmeans", "boosted_trees"],
        "digits": ["kmeans"],
    }.items():
        classify = name != "diabetes"
        x, y = getattr(datasets, "load_" + name)(return_X_y=True)
        text = "".join(",".join(f"{v:.6g}" for v in row) + "\n" for row in np.c_[x, y])
        (HERE / f"{name}.csv.gz").write_bytes(gzip.compress(text.encode(), mtime=0))
        x = np.loadtxt(text.splitlines(), delimiter=",")[:, :-1]
        for nulls in (False, True) if name != "digits" else (False,):
            if nulls:
                x.flat[::17] = np.nan
            case = {"Data": name, "Nulls": nulls, "Classify": classify}
            cases += [
                {**case, "Kind": k, "Score": score(k, x, y, classify)} for k in kinds
            ]
    lines = ",\n".join(json.dumps(case) for case in cases)
    (HERE / "scores.json").write_text(f"[\n{lines}\n]\n")


if __name__ == "__main__":
    main()
