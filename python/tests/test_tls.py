"""A network from weir init --tls, which asks for a token."""

import contextlib
import re
import socket
import subprocess
import time

import pytest

import weir
from weir._sidecar import executable


def free_address(_):
    with socket.socket() as s:
        s.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{s.getsockname()[1]}"


@pytest.mark.long
def test_tls_and_token(tmp_path):
    def command(*args):
        return [executable(), *args, "--home", tmp_path]

    subprocess.run(command("init", "--tls", "node.example"), check=True, capture_output=True)
    config = tmp_path / "config/weir.toml"
    for file in (config, config.with_name("config.toml")):
        file.write_text(re.sub(r"(127\.0\.0\.1|0\.0\.0\.0):\d+", free_address, file.read_text()))
    url = "https://" + re.search(r'^\s*http = "(.*)"', config.read_text(), re.MULTILINE)[1]
    token = subprocess.check_output(command("token", "create", "--role", "weir"), text=True)
    options = {"tls_ca": tmp_path / "config/tls.pem", "key": "weir", "home": tmp_path}

    with subprocess.Popen(command("start", "--stop-at-eof"), stdin=subprocess.PIPE) as node:
        with weir.connect(url, token=token, **options) as con:
            while node.poll() is None:
                with contextlib.suppress(weir.UnavailableError):
                    con.execute("CREATE STREAM s (n int)")
                    break
                time.sleep(0.05)
        for n, trust in enumerate([None, tmp_path / "config/genesis.json"], 1):
            with weir.connect(url, token=token, trust=trust, **options) as con:
                con.write("s", {"n": [1, 2][:n]}, source="log")
                assert con.query("SELECT max(n) FROM s WHERE n > $1", [0]).rows == [(n,)]
                assert len(next(con.subscribe("s"))) == n
            with (
                weir.connect(url, token="weir_wrong", trust=trust, **options) as con,
                pytest.raises(weir.AuthorizationError),
            ):
                con.query("TABLE s")
            with (
                weir.connect(url, token=token, trust=trust, home=tmp_path) as con,
                pytest.raises(weir.UnavailableError, match="certificate"),
            ):
                con.query("TABLE s")


def test_a_token_is_never_sent_in_the_clear():
    with pytest.raises(weir.AuthorizationError, match="https"):
        weir.connect("http://node.example", token="weir_secret")  # connect contacts no node
