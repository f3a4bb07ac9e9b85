"""Builds the wheel, installs it outside the checkout, and follows docs/guides/python.md."""

import os
import re
import socket
import subprocess
import sys
import sysconfig
import time
import venv
from pathlib import Path

import pytest

import weir
from weir._sidecar import executable

PACKAGE = Path(__file__).parents[1]


def test_the_version_is_that_of_the_executable():
    assert f"weir {weir.__version__}," in subprocess.check_output(
        [executable(), "version"], text=True
    )


@pytest.mark.long
def test_guide(tmp_path):
    pytest.importorskip("hatchling")
    pip = [sys.executable, "-m", "pip", "-q"]
    subprocess.run(
        [*pip, "wheel", "--no-deps", "--no-build-isolation", "-w", tmp_path, PACKAGE],
        env=os.environ | {"WEIR_WHEEL_BINARY": executable()},
        check=True,
    )
    env = {k: v for k, v in os.environ.items() if k not in ("WEIR_BINARY", "PYTHONPATH")}
    env["HOME"] = str(tmp_path)
    venv.create(tmp_path / "env", symlinks=True)
    python, (wheel,) = tmp_path / "env/bin/python", tmp_path.glob("*.whl")
    install = [*pip, "--python", python, "install", "--no-deps", "--no-index", wheel]
    subprocess.run(install, env=env, check=True)
    (packages,) = tmp_path.glob("env/lib/*/site-packages")
    (packages / "dependencies.pth").write_text(sysconfig.get_path("purelib"))

    with socket.socket() as first, socket.socket() as second:
        first.bind(("127.0.0.1", 0))
        second.bind(("127.0.0.1", 0))
        pg, http = (f"127.0.0.1:{s.getsockname()[1]}" for s in (first, second))
    guide = (PACKAGE.parent / "docs/guides/python.md").read_text().replace("127.0.0.1:9348", http)
    blocks = re.findall(r"^```(python|text)\n(.*?)^```", guide, re.DOTALL | re.MULTILINE)
    code = [body for kind, body in blocks if kind == "python"]
    (tmp_path / "test_guide.py").write_text("".join(b for b in code if "def test_" in b))
    (tmp_path / "guide.py").write_text("".join(b for b in code if "def test_" not in b))

    dev = [tmp_path / "env/bin/weir", "dev", "--pg", pg, "--http", http, "--stop-at-eof"]
    with subprocess.Popen(dev, env=env, stdin=subprocess.PIPE) as node:
        while node.poll() is None and not answers(f"http://{http}"):
            time.sleep(0.05)
        printed = subprocess.check_output([python, "guide.py"], cwd=tmp_path, env=env, text=True)
    assert printed == "".join(body for kind, body in blocks if kind == "text")
    subprocess.run(
        [python, "-m", "pytest", "-q", "test_guide.py"], cwd=tmp_path, env=env, check=True
    )


def answers(url):
    try:
        with weir.connect(url) as con:
            return con.query("SELECT 1").height > 0
    except weir.Error:
        return False
