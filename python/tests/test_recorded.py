"""Networks of the versions that take no writes any more, from the homes that releases have left."""

import contextlib
import io
import json
import re
import socket
import subprocess
import tarfile
import time
import urllib.request
from pathlib import Path
from types import SimpleNamespace

import pyarrow as pa
import pytest

import weir
from weir._sidecar import executable

RECORDED = Path(__file__).parents[2] / "node/testdata"


def unpack(version, home):
    """Copies a recorded home, gives it free ports, and returns the address of its HTTP API."""
    with pa.input_stream(RECORDED / version / "home.tar.zst", compression="zstd") as packed:
        archive = io.BytesIO(packed.read())
    with tarfile.open(fileobj=archive) as files:
        files.extraction_filter = lambda member, _: member
        files.extractall(home)
    config = home / "config/weir.toml"
    with contextlib.ExitStack() as held:

        def free_address(_):
            listener = held.enter_context(socket.create_server(("127.0.0.1", 0)))
            return f"127.0.0.1:{listener.getsockname()[1]}"

        for file in (config, config.with_name("config.toml")):
            file.write_text(re.sub(r"127\.0\.0\.1:\d+", free_address, file.read_text()))
    others = re.sub(r"(?m)^(\[access]|trust_local =).*", "", config.read_text())
    config.write_text(f"{others}\n[access]\ntrust_local = true\nreviewed = true\n")
    return "http://" + re.search(r'^http = "(.*)"', config.read_text(), re.MULTILINE)[1]


def current_header(url, node, home):
    """Waits for a new block. Returns a trust root, since the genesis file gets too old for one."""
    while node.poll() is None:
        with contextlib.suppress(OSError, KeyError, weir.UnavailableError):
            with urllib.request.urlopen(f"{url}/v1/status") as status:
                header = json.load(status)["header"]
            with weir.connect(url, trust=header, home=home) as con:
                con.query("SELECT 1")
            return header
        time.sleep(0.05)
    pytest.fail("the node has stopped")


@pytest.fixture(scope="module", params=["v1", "v2", "v3"])
def old(request, tmp_path_factory):
    home = tmp_path_factory.mktemp(request.param)
    url = unpack(request.param, home)
    command = [executable(), "start", "--stop-at-eof", "--home", home]
    with (
        subprocess.Popen(command, stdin=subprocess.PIPE) as node,
        weir.connect(url, trust=current_header(url, node, home), home=home) as verified,
        weir.connect(url, key="weir", home=home) as plain,
    ):
        yield SimpleNamespace(verified=verified, plain=plain, genesis=home / "config/genesis.json")


def test_an_old_network_is_read_and_verified(old):
    result = old.verified.query("SELECT meter FROM meters ORDER BY 1")
    assert result.verified
    assert result.rows == [("m1",), ("m2",), ("m3",)]
    assert len(next(old.verified.subscribe("meters"))) == 3


def test_a_proof_of_an_old_network_meets_no_demand(old):
    file = old.plain.prove("SELECT 1")
    assert weir.verify(file, old.genesis).rules is None
    with pytest.raises(weir.VerificationError, match="protocol version 4") as caught:
        weir.verify(file, old.genesis, approved_by="weir")
    assert caught.value.reason == "rules"


def test_an_old_network_refuses_writes_before_any_row_is_read(old):
    con = old.plain
    rows = iter([{"meter": "m9"}])
    for write in (
        lambda: con.write("readings", rows),
        lambda: con.writer("meters"),
        lambda: con.execute("DELETE FROM meters"),
        lambda: con.call("supports", [4]),
    ):
        with pytest.raises(weir.ProgrammingError, match="run weir upgrade") as caught:
            write()
        assert caught.value.sqlstate == "25006"
        assert "admin key" in caught.value.hint
    assert next(rows) == {"meter": "m9"}
