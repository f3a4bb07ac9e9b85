"""Writes recording.json.gz. The arguments are the registry's URL and the files of records."""

import base64
import gzip
import json
import sys
import urllib.request
from pathlib import Path

topics, registry = {}, {}


def fetch(path):
    if path not in registry:
        registry[path] = json.load(urllib.request.urlopen(sys.argv[1] + path))
        for ref in registry[path].get("references") or []:
            fetch(f"/subjects/{ref['subject']}/versions/{ref['version']}")


for name in sys.argv[2:]:
    for line in Path(name).read_text().splitlines():
        topic, *pair = line.split()
        topics.setdefault(topic, []).append(pair)
        for b in (base64.b64decode(text) for text in pair if text != "-"):
            if b[0] == 0:
                fetch(f"/schemas/ids/{int.from_bytes(b[1:5], 'big')}")
tables = {name: Path(name + ".txt").read_text() for name in ("kinds", "notes")}
text = json.dumps({"Topics": topics, "Registry": registry, "Tables": tables}, indent=1)
Path("recording.json.gz").write_bytes(gzip.compress(text.encode(), mtime=0))
