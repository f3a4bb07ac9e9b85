"""Write forecasts.json: what other libraries compute for the forecasting functions.

    pip install numpy pandas scikit-learn statsmodels
    python forecasts.py

The file was written with pandas 3.1.2, scikit-learn 1.9.1 and statsmodels 0.15.0. The data is in the
public domain, as statsmodels bundles it: Longley's employment figures (J. W. Longley, 1967), the
flow of the Nile (G. W. Cobb, 1978), CO2 at Mauna Loa (C. D. Keeling and T. P. Whorf, 2004) and sea
surface temperatures (NOAA).
"""

import json
from pathlib import Path

import numpy as np
import pandas as pd
from numpy.typing import ArrayLike
from sklearn.linear_model import LinearRegression
from statsmodels import datasets
from statsmodels.api import OLS, add_constant
from statsmodels.regression.rolling import RollingOLS
from statsmodels.tsa.holtwinters import ExponentialSmoothing, HoltWintersResults

cases: list[dict[str, object]] = []


def case(library: str, table: pd.DataFrame, select: str, want: ArrayLike) -> None:
    """Record a query over the table, whose rows are numbered t, and all its numbers in order."""
    rows = ",".join(
        "(" + ",".join("NULL" if pd.isna(v) else str(v) for v in row) + ")"
        for row in table.reset_index(drop=True).itertuples()
    )
    query = f"SELECT {select} FROM (VALUES {rows}) AS v (t, {', '.join(table.columns)})"
    if "OVER" in select:
        query += " ORDER BY t"
    numbers = [None if np.isnan(v) else float(v) for v in np.ravel(want)]
    cases.append({"library": library, "query": query, "want": numbers})


def regressions() -> None:
    table = datasets.longley.load_pandas().data
    table.columns = list("yabcdef")
    x, y = table[list("abcdef")], table.y
    call = "linreg(y, a, b, c, d, e, f)"
    case("statsmodels", table, call, OLS(y, add_constant(x)).fit(method="qr").params)
    fit = LinearRegression().fit(x[["a", "c"]], y)
    case("scikit-learn", table, "linreg(y, a, c)", [fit.intercept_, *fit.coef_])
    rolling = RollingOLS(y, add_constant(x[["c"]]), 5, min_nobs=2, expanding=True)
    want = rolling.fit(method="lstsq", params_only=True).params.to_numpy(copy=True)
    want[0] = y[0], 0  # one row determines no slope
    case("statsmodels", table, "linreg(y, c) OVER (ORDER BY t ROWS 4 PRECEDING)", want)


def averages_and_scores() -> None:
    table = (
        datasets.co2.load_pandas().data[:40].rename(columns={"co2": "x"})
    )  # has gaps
    mean = table.x.ewm(alpha=0.3, adjust=False, ignore_na=True).mean()
    case("pandas", table, "ewma(x, 0.3) OVER (ORDER BY t)", mean)
    case("pandas", table, "ewma(x, 0.3 ORDER BY t)", mean.iloc[-1])
    before = table.x.shift().expanding(2)
    scores = (table.x - before.mean()) / before.std()
    case("pandas", table, "anomaly(x) OVER (ORDER BY t)", scores)
    case("pandas", table, "anomaly(x ORDER BY t)", scores.dropna().iloc[-1])
    table = pd.DataFrame({"x": datasets.nile.load_pandas().data.volume[:40]})
    before = table.x.shift().rolling(10, min_periods=2)
    scores = (table.x - before.mean()) / before.std()
    case("pandas", table, "anomaly(x) OVER (ORDER BY t ROWS 10 PRECEDING)", scores)


def seasonal_fit(x: np.ndarray) -> HoltWintersResults:
    level = x[:12].mean()
    return ExponentialSmoothing(
        x[12:],
        trend="add",
        seasonal="add",
        seasonal_periods=12,
        initialization_method="known",
        initial_level=level,
        initial_trend=0,
        initial_seasonal=x[:12] - level,
    ).fit(0.4, 0.1, 0.3, optimized=False)


def forecasts() -> None:
    x = datasets.elnino.load_pandas().data.iloc[:4, 1:].to_numpy().ravel()
    table, fit = pd.DataFrame({"x": x}), seasonal_fit(x)
    frame = "ORDER BY t ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING"
    call = f"holt_winters(x, 0.4, 0.1, 0.3, 12) OVER ({frame})"
    case("statsmodels", table, call, [*[np.nan] * 12, *fit.fittedvalues])
    call = "holt_winters(x, 0.4, 0.1, 0.3, 12, 17 ORDER BY t)"
    case("statsmodels", table, call, fit.forecast(17)[-1])
    fit = ExponentialSmoothing(
        x[1:],
        trend="add",
        initialization_method="known",
        initial_level=x[0],
        initial_trend=0,
    ).fit(0.4, 0.1, optimized=False)
    case("statsmodels", table, "holt_winters(x, 0.4, 0.1 ORDER BY t)", fit.forecast(1))


regressions()
averages_and_scores()
forecasts()
lines = ",\n".join(json.dumps(c) for c in cases)
Path(__file__).with_suffix(".json").write_text(f"[\n{lines}\n]\n")
