"""Uses parameters, Arrow, proofs and changefeeds at the URL of a full or light node."""

import http.client
import json
import subprocess
import sys
import tempfile
import urllib.error
import urllib.parse
import urllib.request
from decimal import Decimal

import pyarrow as pa

url, weir, genesis = sys.argv[1:]
ARROW = "application/vnd.apache.arrow.stream"


def post(path, sql, *params, accept="application/json"):
    body = json.dumps({"sql": sql, "params": params}).encode()
    return urllib.request.urlopen(urllib.request.Request(url + path, body, {"Accept": accept}))


def rows(sql, *params):
    return json.load(post("/v1/query", sql, *params))["rows"]


def refusal(sql, *params, **options):
    try:
        post("/v1/query", sql, *params, **options)
    except urllib.error.HTTPError as e:
        return json.load(e)["sqlstate"]


def table(sql, *params):
    return pa.ipc.open_stream(post("/v1/query", sql, *params, accept=ARROW)).read_all()


QUOTED = "it's \\ $2 --"
assert rows("SELECT $1::numeric, $2::bool, $3::int, $4", 10**30 + 1, True, None, QUOTED) == [
    [str(10**30 + 1), "t", None, QUOTED]
]
assert rows("SELECT id FROM orders WHERE id = ANY($1) ORDER BY id DESC LIMIT $2", "{1,2}", 1) == [["2"]]
assert refusal("SELECT $1::int") == refusal("SELECT 1", 1) == "08P01"
assert refusal("SELECT $1::int", "x") == "22P02"
assert refusal("SELECT $1::int[]", [1]) == "22023"
assert refusal("SELECT '24:00'::time", accept=ARROW) == "22008"
assert rows("SELECT current_schema, relname FROM pg_class WHERE relname = $1", "orders") == [
    ["public", "orders"]
]
assert len({row[1] for row in rows("SELECT id, random() FROM orders ORDER BY random()")}) == 2

total = table("SELECT sum(amount) AS total FROM orders WHERE id >= $1", 1)
assert total.to_pylist() == [{"total": Decimal("318.58")}]
assert int(total.schema.metadata[b"weir.height"]) > 0
assert table("SELECT * FROM orders WHERE false").column_names == ["id", "note", "amount", "size"]

SERIES = "(SELECT a * 1000 + b AS g FROM generate_series(0, 139) a, generate_series(1, 1000) b) s"
long = table(f"SELECT g, nullif(g % 3, 0)::text AS t FROM {SERIES} ORDER BY g")
assert long.schema.metadata[b"weir.rows"] == b"140000"
assert long["g"].to_pylist() == list(range(1, 140001))
assert long["t"].to_pylist() == [str(g % 3) if g % 3 else None for g in range(1, 140001)]
try:
    table(f"SELECT g, CASE g WHEN 70000 THEN time '24:00' END FROM {SERIES} ORDER BY g")
except urllib.error.HTTPError:
    raise
except (OSError, pa.ArrowException, http.client.HTTPException):
    pass
else:
    raise AssertionError("an error in the second record batch went unnoticed")

# Enums compare in the order of their labels, so 'large' is above 'small'.
proof = post(
    "/v1/prove",
    "SELECT amount, $3::int[] AS a FROM orders WHERE note = $1 AND size > $2 AND $4::int IS NULL",
    QUOTED, "small", "{5}", None,
)
with tempfile.NamedTemporaryFile() as file:
    file.write(proof.read())
    file.flush()
    verdict = subprocess.check_output([weir, "verify", "--trust", genesis, file.name], text=True)
assert "316.08" in verdict and "it''s" in verdict, verdict

feed = urllib.parse.urlencode({"query": "SELECT amount FROM orders WHERE id = $1", "params": "[2]"})
ticket = json.load(urllib.request.urlopen(f"{url}/v1/tickets?{feed}", b""))["ticket"]
request = urllib.request.Request(
    f"{url}/v1/changes?{feed}&snapshot=1&ticket={ticket}",
    headers={"Accept": "application/x-ndjson", "Origin": "https://shop.example"},
)
with urllib.request.urlopen(request) as events:
    assert events.headers["Access-Control-Allow-Origin"] == "https://shop.example"
    changes = next(e["changes"] for e in map(json.loads, events) if "changes" in e)
assert changes == [{"diff": 1, "row": ["2.50"]}]
