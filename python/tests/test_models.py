import asyncio
import dataclasses
import gzip
import hashlib
import re
import subprocess
import sys
import types
from pathlib import Path

import pytest

import weir
from weir import _models

REPOSITORY = Path(__file__).parents[2]


def model_file(name):
    return gzip.decompress((REPOSITORY / f"client/modelimport/testdata/{name}.gz").read_bytes())


def test_an_imported_model_is_required_of_a_proof(net, verified, tmp_path):
    con, path = verified, tmp_path / "model.txt"
    path.write_bytes(model_file("lightgbm_binary"))
    with pytest.raises(weir.DataError, match="cannot check the model"):
        con.import_model('public."Im""ported"', path)
    model = con.import_model('public."Im""ported"', path, unchecked=True)
    assert (model.name, model.state, model.task) == ('Im"ported', "ready", "binary")
    assert model in con.models()

    sql = f'SELECT predict("Im""ported"{", 1" * len(model.inputs)})'
    file = con.prove(sql, self_contained=True)
    assert weir.verify(file, net.genesis).models == [weir.ModelUse(model.version, None, True)]
    assert weir.verify(con.prove(sql), net.genesis, models=[model]).rows
    booster = types.SimpleNamespace(model_to_string=path.read_text)
    fitted = types.SimpleNamespace(booster_=booster)
    assert weir.verify(file, net.genesis, models=[model, model.version.upper(), path, fitted]).rows

    other = model_file("lightgbm_regression")
    for wrong in [], [other], [model, hashlib.sha256().hexdigest()]:
        with pytest.raises(weir.VerificationError, match="computed with"):
            weir.verify(file, net.genesis, models=wrong)
    with pytest.raises(weir.DataError, match="list"):
        weir.verify(file, net.genesis, models=model.version)

    with pytest.raises(weir.ProgrammingError, match="exists"):
        con.import_model('"Im""ported"', other, unchecked=True)
    replaced = con.import_model('"Im""ported"', other, unchecked=True, replace=True)
    assert replaced.task == "regression"


def test_bad_models_and_names_are_refused(plain):
    with pytest.raises(weir.DataError, match="cannot import"):
        plain.import_model("m", b"not a model")
    with pytest.raises(weir.DataError, match="neither a model file"):
        plain.import_model("m", object())
    with pytest.raises(weir.ProgrammingError, match="not a name"):
        plain.import_model("m; DROP TABLE t", b"")
    with pytest.raises(weir.ProgrammingError, match="does not exist"):
        plain.wait_for_model("absent")


def test_training_is_awaited(net):
    async def train():
        async with weir.aio.connect(net.url, key=net.key) as con:
            await con.execute(
                "CREATE MODEL line WITH (kind = 'linear', label = 'y') AS"
                " SELECT x, 2 * x AS y FROM generate_series(1, 9) AS x"
            )
            return await con.wait_for_model("LINE", progress=seen.append), await con.models()

    seen = []
    model, models = asyncio.run(train())
    assert (model.state, model.inputs, seen[-1]) == ("ready", ["x"], model)
    assert model in models

    training = dataclasses.replace(model, state="training")
    failed = dataclasses.replace(model, state="failed", error="the reason")
    seen = []
    with pytest.raises(weir.DataError, match="the reason"):
        _models.wait(iter([training, training, failed]).__next__, seen.append, None)
    assert seen == [training, failed]
    with pytest.raises(weir.RequestTimeoutError):
        _models.wait(lambda: training, None, 0)


@pytest.mark.long
def test_the_fraud_example():
    example = REPOSITORY / "python/examples/fraud.py"
    printed = subprocess.check_output([sys.executable, example], text=True)
    assert float(re.search(r"200 held-out sites: (.*)", printed)[1]) > 0.9
    assert "250 new sites are scored" in printed
    assert "view='fraud_scores', recomputed=True" in printed
    keys = re.findall(r"signed by .*, key (\w+)", printed)
    assert (len(keys), len(set(keys))) == (8, 3)
    assert re.search("refused: .*another model", printed)
