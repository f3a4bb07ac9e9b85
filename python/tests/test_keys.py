"""Key files that hold no plain private key."""

import os
import subprocess

import pytest

import weir
from weir._sidecar import executable


def test_an_encrypted_key_writes(net, plain, create, tmp_path):
    stream, path = create("STREAM", "n int"), tmp_path / "key.json"
    net.key.save(path)
    environment = {**os.environ, "WEIR_KEY_PASSPHRASE": "sésame"}
    subprocess.run([executable(), "keys", "encrypt", path], env=environment, check=True)
    with pytest.raises(weir.AuthorizationError, match="WEIR_KEY_PASSPHRASE"):
        weir.Key.load(path)
    with pytest.raises(weir.AuthorizationError, match="passphrase is wrong"):
        weir.Key.load(path, passphrase="other")
    key = weir.Key.load(path, passphrase="sésame")
    assert key.public == net.key.public
    with pytest.raises(weir.AuthorizationError, match="cannot be saved"):
        key.save(tmp_path / "copy.json")
    with net.connect(key=key, trust=None) as con:
        con.write(stream, [{"n": 1}])
    assert plain.query(f"SELECT n FROM {stream}").rows == [(1,)]
