"""Answers the questions of testnet/liar on standard input, with verification."""

import json
import sys
from pathlib import Path
from typing import Any

import weir


def scan(question: dict[str, Any]) -> int:
    """Counts rows as the tasks of Spark read them."""
    from weir.spark import WeirDataSource

    source = WeirDataSource(
        {
            "url": question["url"],
            "trust": question["genesis"],
            "home": question["home"],
            "relation": question["subject"],
        }
    )
    reader = source.reader(source.schema())
    return sum(len(batch) for part in reader.partitions() for batch in reader.read(part))


def call(connection: weir.Connection, procedure: str) -> object:
    try:
        return connection.call(procedure, [None]).values["n"]
    except weir.Error as error:
        if error.outcome is None:
            raise
        return error.sqlstate


def answer(question: dict[str, Any]) -> object:
    if question["kind"] == "scan":
        return scan(question)
    trust = question["genesis"]
    key = question["key"] or None
    options = {"trust": trust, "home": question["home"], "key": key}
    if question["kind"] == "subject":
        options["token"] = Path(question["token"]).read_text()
    with weir.connect(question["url"], **options) as connection:
        if question["kind"] == "call":
            return call(connection, question["subject"])
        if question["kind"] == "lineage":
            [row] = connection.why(question["subject"], complete=True).rows
            return 1 + len(row.inputs)
        self_contained = question["kind"] == "self-contained" or not question["attested"]
        file = connection.prove(question["subject"], self_contained=self_contained)
    if question["kind"] == "agreed":
        return weir.verify(file, trust=trust, rules=question["rules"]).rows[0][0]
    if question["kind"] == "approved":
        return weir.verify(file, trust=trust, approved_by=question["approved_by"]).rows[0][0]
    try:
        proof = weir.verify(file, trust=trust)
    except weir.Error as error:
        return f"a file that does not verify: {error}"
    return proof.rows[0][0]


for line in sys.stdin:
    try:
        reply = {"answer": str(answer(json.loads(line)))}
    except weir.Error as error:
        reply = {"error": str(error)}
    print(json.dumps(reply), flush=True)
