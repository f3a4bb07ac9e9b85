"""Other engines read what weir export writes."""

import datetime
import uuid
from decimal import Decimal

import pyarrow as pa
import pyarrow.parquet as pq
import pytest
from lake import all_types, export, run

REASON = "it runs in the environment of scripts/peers.d/spark.sh"
StaticTable = pytest.importorskip("pyiceberg.table", reason=REASON).StaticTable
duckdb = pytest.importorskip("duckdb", reason=REASON)


def files(scan):
    return [task.file.file_path.removeprefix("file://") for task in scan.plan_files()]


def test_types(net, create, plain, tmp_path):
    export(net, all_types(create, plain), tmp_path)
    table = StaticTable.from_metadata(str(tmp_path))
    values, nulls = table.scan().to_arrow().to_pylist()
    assert list(values.values()) == [
        *(1, True, -3, 9007199254740993, 1.5, -2.25),
        *map(Decimal, ("-12.34", "5.678", "-123456789012345678901.2345")),
        *("1.50", "é", b"\x00\xff", datetime.date(2026, 3, 4), datetime.time(8, 0, 1)),
        datetime.datetime(2026, 3, 4, 8),
        datetime.datetime(2026, 3, 4, 7, tzinfo=datetime.UTC),
        *("1 mon 2 days", uuid.UUID(int=7), '{"k": 1}', [1, None], ["1.0", "2"]),
    ]
    assert set(nulls.values()) == {2, None}
    del values["tz"]  # DuckDB needs pytz to return it
    read = duckdb.execute("SELECT * EXCLUDE tz FROM read_parquet(?)", [files(table.scan())])
    assert read.fetchone() == tuple(values.values())
    for condition in ("n4 = -12.34", "n16 < -1.0000", "t = 'é'", "day = '2026-03-04'", "s = -3"):
        assert len(table.scan(condition).to_arrow()) == 1
    for condition in ("n4 > -12.34", "t < 'é'", "ts > '2026-03-04T08:00:00'", "id IS NULL"):
        assert files(table.scan(condition)) == []


@pytest.mark.parametrize("kind", ["TABLE", "STREAM"])
def test_sums_and_time_travel(net, create, plain, tmp_path, kind):
    name = create(kind, "id bigint, kwh numeric(10,3)")
    sums, query = {}, "SELECT count(*), sum(id), sum(kwh) FROM "
    for ids in (range(40_000), range(40_000, 40_010)):
        plain.write(name, {"id": list(ids), "kwh": [i / 8 for i in ids]}, source=str(ids))
        result = export(net, name, tmp_path)
        sums[result["height"]] = tuple(plain.query(query + name).rows[0])
    table = StaticTable.from_metadata(result["metadata"])
    assert table.current_snapshot().summary["weir.app-hash"].lower() == result["app_hash"].lower()
    for height, expected in sums.items():
        scan = table.scan(snapshot_id=height)
        assert len(scan.to_arrow()) == expected[0]
        assert duckdb.execute(query + "read_parquet(?)", [files(scan)]).fetchone() == expected
    assert len(files(table.scan("id = 7"))) == 1 < len(files(table.scan()))

    verify = ("verify", tmp_path, "--trust", net.genesis, "--remember=false")
    assert run(*verify)["rows"] == 40_010
    file = files(table.scan())[0]
    rows = pq.read_table(file)
    pq.write_table(rows, file)
    with pytest.raises(RuntimeError, match="not encoded as weir export"):
        run(*verify)
    kwh = rows["kwh"].to_pylist()
    kwh[7] += 1
    pq.write_table(rows.set_column(1, rows.field(1), pa.array(kwh, rows.field(1).type)), file)
    with pytest.raises(RuntimeError, match=r'in row 8.* column \\?"kwh\\?" is \\?"1.875'):
        run(*verify)
