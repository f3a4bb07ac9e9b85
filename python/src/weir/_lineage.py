"""The input rows behind rows of a materialized view."""

import base64
import dataclasses
from collections.abc import Iterator, Mapping
from typing import Any


@dataclasses.dataclass
class LineageRow:
    """A row of a view, stream or table. The last four fields are set for rows of streams."""

    relation: str
    kind: str
    """One of view, stream and table."""
    values: dict[str, str | None]
    """The values by column, in PostgreSQL's text format."""
    count: int
    """How often the relation has this row."""
    inputs: list[LineageRow] = dataclasses.field(repr=False)
    """For a row of a view, the rows that it was computed from."""
    repeated: bool = False
    """Whether this row of a view occurs earlier in the lineage, where its inputs are listed."""
    producer: str | None = None
    signing_key: str | None = None
    """The producer's public key in hexadecimal, unless its transaction is no longer available."""
    offset: int | None = None
    height: int | None = None

    def sources(self) -> Iterator[LineageRow]:
        """Yields the rows of streams and tables below this row, through all views."""
        for row in self.inputs:
            if row.kind == "view":
                yield from row.sources()
            else:
                yield row


class Lineage:
    """The rows of a view that a query selects, each with its inputs."""

    rows: list[LineageRow]
    height: int
    notices: list[str]
    checked: list[str]
    """What was verified, as sentences. Empty if the lineage is only the word of a node."""
    proof: bytes | None
    """The proof file, if one was asked for. Anyone can check it with `weir.verify`."""

    def __init__(self, answer: Mapping[str, Any]) -> None:
        self.height, self.notices = answer["height"], answer.get("notices", [])
        self.checked = answer.get("checked", [])
        self.proof = base64.b64decode(answer["proof"]) if "proof" in answer else None
        self.rows = []
        levels = [self.rows]
        optional = ("repeated", "producer", "signing_key", "offset", "height")
        for line in answer["rows"]:
            values = dict(zip(line["columns"], line["values"], strict=True))
            origin = {name: line[name] for name in optional if name in line}
            row = LineageRow(line["relation"], line["kind"], values, line["count"], [], **origin)
            levels[line["depth"]].append(row)
            levels[line["depth"] + 1 :] = [row.inputs]

    def __repr__(self) -> str:
        state = "verified" if self.checked else "not verified"
        return f"<weir.Lineage: {len(self.rows)} rows at height {self.height}, {state}>"
