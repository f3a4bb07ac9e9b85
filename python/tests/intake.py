"""Sends the rows of testnet/intake, with the library or with Spark."""

import datetime
import decimal
import re
import sys
from pathlib import Path
from urllib.parse import unquote_plus

import weir

COLUMNS = {
    "label": (str, "string"),
    "id": (int, "int"),
    "units": (int, "int"),
    "amount": (decimal.Decimal, "decimal(20, 5)"),
    "ratio": (float, "double"),
    "at": (datetime.datetime.fromisoformat, "timestamp_ntz"),
    "note": (str, "string"),
}


def parse(line):
    fields = zip(COLUMNS.items(), line.split(","), strict=True)
    return {name: read(unquote_plus(text)) if text else None for (name, (read, _)), text in fields}


def with_library(url, home, relation):
    con = weir.connect(url, trust=f"{home}/config/genesis.json", key="weir", home=home)
    return lambda rows, source: con.write(relation, rows, source=source)


def with_spark(url, home, relation):
    from pyspark.sql import SparkSession

    from weir.spark import register

    builder = SparkSession.builder.master("local[2,2]").config("spark.ui.enabled", False)
    spark = builder.getOrCreate()
    register(spark)
    schema = ", ".join(f"{name} {kind}" for name, (_, kind) in COLUMNS.items())
    options = {"url": url, "trust": f"{home}/config/genesis.json", "home": home, "key": "weir"}

    def write(rows, source):
        frame = spark.createDataFrame([tuple(row.values()) for row in rows], schema)
        sink = frame.repartition(2, "id").write.format("weir").mode("append")
        sink.save(**options, relation=relation, source=source)

    return write


def main(way, url, home, relation, path):
    write = {"library": with_library, "spark": with_spark}[way](url, home, relation)
    for piece in Path(path).read_text().strip().split("\n\n"):
        rows = [parse(line) for line in piece.splitlines()]
        try:
            write(rows, rows[0]["label"])
        except Exception as e:
            # Spark passes on only the text of a task's exception.
            if not re.search(r"(Data|Integrity)Error", f"{type(e).__mro__} {e}"):
                raise
            print("refused", rows[0]["label"], flush=True)
    print("finished")


if __name__ == "__main__":
    main(*sys.argv[1:])
