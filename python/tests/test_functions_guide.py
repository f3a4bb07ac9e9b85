"""Follows docs/guides/python-functions.md."""

import re
import runpy
from pathlib import Path

GUIDE = Path(__file__).parents[2] / "docs/guides/python-functions.md"


def test_guide(weir_network, tmp_path, capsys):
    guide = GUIDE.read_text().replace("http://127.0.0.1:9348", weir_network.url)
    guide = guide.replace("~/.weir/dev/config/genesis.json", str(weir_network.genesis))
    guide = guide.replace('key="weir"', f'key="weir", home={str(weir_network.home)!r}')
    blocks = re.findall(r"^```(python|text)\n(.*?)^```", guide, re.DOTALL | re.MULTILINE)
    program = tmp_path / "guide.py"
    program.write_text("".join(body for kind, body in blocks if kind == "python"))
    runpy.run_path(str(program))["con"].close()
    assert capsys.readouterr().out == "".join(body for kind, body in blocks if kind == "text")
