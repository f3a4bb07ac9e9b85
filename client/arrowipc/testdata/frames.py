"""The pyarrow side of the tests.

`frames.py read` prints the fields and values of the stream on standard input. `frames.py write`
evaluates one pyarrow expression per line, and prints each as a stream in hexadecimal.
"""

import datetime
import decimal
import sys
import uuid

import pyarrow as pa


def read() -> None:
    table = pa.ipc.open_stream(sys.stdin.buffer).read_all()
    table.validate(full=True)
    for field, column in zip(table.schema, table.columns, strict=True):
        if pa.types.is_temporal(field.type) and not pa.types.is_interval(field.type):
            column = column.cast(pa.int32() if field.type == pa.date32() else pa.int64())
        print(field.type, "|", *column.to_pylist())


def write() -> None:
    names = {"pa": pa, "a": pa.array, "dt": datetime, "D": decimal.Decimal, "uuid": uuid}
    for line in sys.stdin:
        table = pa.table({"c": eval(line, names)})
        sink = pa.BufferOutputStream()
        with pa.ipc.new_stream(sink, table.schema) as stream:
            stream.write_table(table, max_chunksize=2)
        print(sink.getvalue().to_pybytes().hex())


{"read": read, "write": write}[sys.argv[1]]()
