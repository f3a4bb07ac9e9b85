import concurrent.futures
import datetime as dt
import stat
import sys
import types
import warnings
from decimal import Decimal, localcontext

import numpy as np
import pandas as pd
import polars as pl
import pyarrow as pa
import pytest

import weir
from weir._frames import CHUNK_ROWS, parts


def numbers(count, first=0):
    return pa.table({"n": pa.array(range(first, first + count), pa.int64())})


def test_every_kind_of_frame(plain, create):
    stream = create("STREAM", "n int, t text")
    table = pa.table({"t": ["a", None], "n": [1, 2]})
    frames = [
        table,
        table.to_batches()[0],
        table.to_reader(),
        table.cast(pa.schema({"t": pa.string_view(), "n": pa.uint8()})),
        table.to_pandas().set_index("n"),
        pd.DataFrame({"n": [1.0, 2.0], "t": pd.Categorical(["a", None])}, index=[7, 9]),
        pl.DataFrame(table),
        table.to_pydict(),
        [{"n": 1, "t": "a"}, {"n": 2}],
        iter(table.to_pylist()),
    ]
    assert [plain.write(stream, frame).rows for frame in frames] == [2] * len(frames)
    assert plain.write(stream, []).rows == plain.write(stream, table[:0]).rows == 0
    rows = plain.query(f"SELECT n, t FROM {stream} ORDER BY weir_offset").rows
    assert rows == [(1, "a"), (2, None)] * len(frames)


def test_a_frame_that_does_not_fit_writes_nothing(plain, create):
    stream = create(
        "STREAM", "n int NOT NULL, price numeric(6,2), day date, at timestamp, code varchar(2)"
    )
    berlin = dt.timezone(dt.timedelta(hours=1))
    for frame, kind, state in [
        ({"n": [1, 2**31]}, weir.DataError, "22003"),
        ({"n": [1, 2**70]}, weir.DataError, "22003"),
        ({"n": [1, 1.5]}, weir.DataError, "22P02"),
        ({"n": [1.5]}, weir.DataError, "22003"),
        ({"n": ["one"]}, weir.DataError, "22P02"),
        ({"n": [True]}, weir.DataError, "42804"),
        ({"n": [1, None]}, weir.IntegrityError, "23502"),
        ({"price": [1]}, weir.IntegrityError, "23502"),
        ({"n": [1], "price": [Decimal("1.005")]}, weir.DataError, "22003"),
        ({"n": [1], "day": [dt.datetime(2026, 1, 1, 12)]}, weir.DataError, "22008"),
        ({"n": [1], "at": [dt.datetime(2026, 1, 1, tzinfo=berlin)]}, weir.DataError, "22008"),
        ({"n": [1], "code": ["abc"]}, weir.DataError, "22001"),
        ({"n": [1], "code": [12]}, weir.DataError, "42804"),
        ({"n": [1], "other": [1]}, weir.ProgrammingError, "42703"),
        ({"n": [1, 2], "code": ["a"]}, weir.DataError, "22000"),
        ([{"n": 1}, {"n": 2, "price": "x"}], weir.DataError, "22P02"),
        ({"n": 1}, weir.DataError, "42804"),
        ([(1, 2)], weir.DataError, "42804"),
        ("file.csv", weir.DataError, "42804"),
    ]:
        with pytest.raises(kind) as caught:
            plain.write(stream, frame)
        assert (caught.value.sqlstate, caught.value.committed) == (state, 0), frame
    long = pa.concat_tables([numbers(CHUNK_ROWS + 1), numbers(1, 2**40)])
    with pytest.raises(weir.DataError, match=f"row {CHUNK_ROWS + 2}:"):
        plain.write(stream, long)
    assert plain.query(f"SELECT count(*) FROM {stream}").rows == [(0,)]


def test_an_omitted_column_does_not_lose_its_default(either, create):
    table = create("TABLE", "n int PRIMARY KEY, t text DEFAULT 'x'")
    with pytest.raises(weir.NotSupportedError, match="default"):
        either.write(table, [{"n": 1, "t": "a"}, {"n": 2}])
    assert either.write(table, [{"n": 1, "t": None}]).rows == 1


@pytest.mark.parametrize("kind", ["STREAM", "TABLE"])
def test_generated_columns_are_computed(plain, create, kind):
    relation = create(kind, "n int, twice int NOT NULL GENERATED ALWAYS AS (2 * n) STORED")
    with pytest.raises(weir.ProgrammingError, match="is generated"):
        plain.write(relation, [{"n": 2, "twice": 5}])
    plain.write(relation, [{"n": 2}])
    assert plain.query(f"SELECT n, twice FROM {relation}").rows == [(2, 4)]


def test_a_source_is_written_once(either, create):
    stream = create("STREAM", "n int")
    done = [either.write(stream, numbers(n), source="log") for n in (3, 3, 5)]
    assert [(d.rows, d.skipped) for d in done] == [(3, 0), (0, 3), (2, 3)]
    for other in numbers(5, 1), numbers(9, 1), numbers(4):
        with pytest.raises(weir.ConflictError):
            either.write(stream, other, source="log")
    assert either.query(f"SELECT n FROM {stream} ORDER BY n").rows == [(n,) for n in range(5)]


@pytest.mark.parametrize("kind", ["STREAM", "TABLE"])
def test_a_source_is_recognised_after_add_column(either, create, kind):
    relation = create(kind, "n int, t text")
    rows = [{"n": 0, "t": None}, {"n": 1, "t": "a"}]
    either.write(relation, rows, source="log")
    for added, row in [
        ("a text", {"n": 2, "a": "x"}),
        ("b int", {"n": 3}),
        ("c int NOT NULL DEFAULT 7", {"n": 4, "c": 8}),
    ]:
        either.execute(f"ALTER {kind} {relation} ADD COLUMN {added}")
        again = either.write(relation, iter(rows), source="log")
        assert (again.rows, again.skipped) == (0, len(rows))
        rows.append(row)
        assert either.write(relation, rows, source="log").rows == 1
    for changed in {"n": 0, "t": "b"}, {"n": 0, "b": 1}:
        with pytest.raises(weir.ConflictError, match="duplicates"):
            either.write(relation, [changed, *rows[1:]], source="log")
    with pytest.raises(weir.IntegrityError):
        either.write(relation, [*rows, {"n": 5}], source="log")
    stored = either.query(f"SELECT n, c FROM {relation} ORDER BY n").rows
    assert stored == [(0, 7), (1, 7), (2, 7), (3, 7), (4, 8)]


def test_a_long_source_is_recognised_after_add_column(plain, create):
    stream, count = create("STREAM", "n int"), CHUNK_ROWS + 5
    plain.write(stream, numbers(count), source="log")
    plain.execute(f"ALTER STREAM {stream} ADD COLUMN t text DEFAULT 'x'")
    assert plain.write(stream, numbers(count), source="log").skipped == count
    with pytest.raises(weir.NotSupportedError, match="default"):
        plain.write(stream, numbers(count + 1), source="log")
    assert plain.query(f"SELECT count(*) FROM {stream}").rows == [(count,)]


def test_the_fingerprint_is_that_of_earlier_releases(plain, create):
    stream = create("STREAM", "n int, t text, f float8")
    plain.write(stream, [{"n": 1, "t": "a", "f": 0.5}, {"n": 2}], source="pinned")
    marks = plain.query("SELECT mark FROM weir_positions WHERE source = 'pinned'").rows
    assert marks == [(bytes.fromhex("39e1d2d0f1f1d16a"),)]


def test_nan_outside_a_frame_gets_a_warning_before_it_is_signed(plain, create):
    stream, frame = create("STREAM", "v float8"), pd.DataFrame({"v": [1.0, None]})
    inputs = [
        frame.to_dict("records"),
        frame.to_dict("list"),
        {"V": frame.v.to_numpy("float32")},
        iter([{"v": np.float32("nan")}]),
    ]
    with warnings.catch_warnings(action="error"):
        for rows in inputs:
            with pytest.raises(weir.WeirWarning, match="NaN"):
                plain.write(stream, rows)
        for rows in frame, frame.astype(object), {"v": frame.v}, [{"v": 1.0}, {"v": None}]:
            plain.write(stream, rows)
        assert plain.query(f"SELECT count(*), avg(v) FROM {stream}").rows == [(8, 1.0)]
        plain.write(stream, pa.table({"v": [float("nan")]}))  # Arrow tells NaN from null
    with pytest.warns(weir.WeirWarning, match="NaN") as caught, plain.writer(stream) as writer:
        writer.append({"v": float("nan")})
    assert caught[0].filename == __file__
    assert plain.query(f"SELECT count(*) FROM {stream} WHERE v = 'NaN'").rows == [(2,)]


def test_names_match_in_any_case_unless_that_is_ambiguous(plain, create):
    stream = create("STREAM", 'id int, doc jsonb, "aB" int, "Ab" int')
    plain.write(stream, [{"ID": 1, "Doc": {"a": 1}, "Ab": 2}])
    plain.write(stream, pd.DataFrame({"ID": [3], "aB": [4]}).set_index("ID"))
    for rows, state in ([{"ab": 1}], "42703"), ([{"id": 1, "ID": 2}], "42701"):
        with pytest.raises(weir.ProgrammingError) as caught:
            plain.write(stream, rows)
        assert caught.value.sqlstate == state
    stored = plain.query(f"TABLE {stream} ORDER BY id").rows
    assert stored == [(1, '{"a": 1}', None, 2), (3, None, 4, None)]


def test_a_named_writer_resumes(either, create):
    stream = create("STREAM", "n int")
    with either.writer(stream, "meter") as writer:
        writer.append({"n": 0})
        with pytest.raises(weir.DataError):
            writer.append({"n": "bad"})
        writer.write(numbers(2, 1))
    with pytest.raises(weir.InterfaceError):
        writer.append({"n": 9})
    with either.writer(stream, "meter") as writer:
        assert writer.position == 3
        writer.append({"n": 3})
        assert (writer.flush().rows, writer.position) == (1, 4)
    rows = either.query(f"SELECT n FROM {stream} ORDER BY weir_offset").rows
    assert rows == [(n,) for n in range(4)]


def test_equal_rows_of_concurrent_writers_are_all_kept(plain, create):
    stream = create("STREAM", "n int")
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        list(pool.map(lambda _: plain.write(stream, [{"n": 1}]), range(9)))
    assert plain.query(f"SELECT count(*) FROM {stream}").rows == [(9,)]


def test_a_frame_without_a_source_is_atomic(plain, create):
    stream = create("STREAM", "n int, t text")

    def failing():
        yield from ({"n": n} for n in range(8000))
        raise OSError("unplugged")

    for frame in numbers(8193), {"t": ["x" * 1000] * 1000}:
        with pytest.raises(weir.Error, match="has no source") as caught:
            plain.write(stream, frame)
        assert caught.value.sqlstate == "54000"
    with pytest.raises(OSError, match="unplugged"):
        plain.write(stream, failing())
    plain.write(stream, numbers(8192))
    query = f"SELECT count(*), count(DISTINCT weir_height) FROM {stream}"
    assert plain.query(query).rows == [(8192, 1)]


def test_keys_of_a_table(plain, create):
    table = create("TABLE", "n int PRIMARY KEY, t text")
    plain.write(table, [{"n": 1, "t": "old"}])
    with pytest.raises(weir.IntegrityError) as caught:
        plain.write(table, [{"n": 2, "t": "new"}, {"n": 1, "t": "new"}])
    assert (caught.value.sqlstate, caught.value.committed) == ("23505", 0)
    plain.write(table, [{"n": 1, "t": "new"}], replace=True)
    assert plain.query(f"TABLE {table}").rows == [(1, "new")]


def test_rows_of_a_frame_do_not_make_each_other_late(plain, create):
    stream = create("STREAM", "at timestamp, WATERMARK FOR at AS at")
    descending = pa.array(range(CHUNK_ROWS + 10, 0, -1)).cast(pa.timestamp("s"))
    assert plain.write(stream, pa.table({"at": descending}), source="times").late == 0
    with pytest.warns(weir.WeirWarning, match="late") as caught:
        assert plain.write(stream, {"at": [dt.datetime(1970, 1, 1)]}, on_late="keep").late == 1
    assert caught[0].filename == __file__


def test_an_invalid_row_ends_a_write_unless_it_is_diverted(either, create):
    stream, numbers = create("STREAM", "n int CHECK (n > 0)"), [*range(1, 9000), -1, 9000]
    with pytest.raises(weir.IntegrityError, match="known to be committed: 0"):
        either.write(stream, {"n": [1, -1]})
    assert not either.query(f"TABLE {stream}").rows
    for _ in range(2):
        with pytest.raises(weir.IntegrityError, match=f"not written.*{stream}_rejected") as caught:
            either.write(stream, {"n": numbers}, source="file")
    [(stored,)] = either.query(f"SELECT count(*) FROM {stream}")
    assert 0 < caught.value.committed == stored < 9000
    with pytest.raises(weir.IntegrityError), either.writer(stream) as writer:
        writer.append({"n": -2})
    with pytest.warns(weir.WeirWarning, match="rejected"):
        rest = either.write(stream, {"n": numbers}, source="file", on_invalid="divert")
    assert (rest.skipped, rest.rejected) == (stored, 1)
    assert either.query(f"SELECT count(*) FROM {stream}").rows == [(9000,)]
    assert either.query(f"SELECT n FROM {stream}_rejected").rows == [(-1,)]


def test_late_rows_fail_every_write_of_their_source_until_they_are_kept(either, create):
    stream = create("STREAM", "at timestamp, WATERMARK FOR at AS at")
    either.write(stream, {"at": ["2026-01-02"]})
    frame = {"at": ["2026-01-01", "2026-01-03"]}
    for _ in range(2):
        with pytest.raises(weir.DataError, match="1 of the rows came after") as caught:
            either.write(stream, frame, source="file")
        assert caught.value.committed == 2
    with pytest.raises(weir.DataError, match="came after"):
        either.writer(stream, source="file").close()
    assert either.write(stream, frame, source="file", on_late="keep").skipped == 2
    assert either.write(stream, frame, source="file").skipped == 2
    with pytest.raises(weir.DataError, match=r"came after.*known to be committed: 2"):
        either.write(stream, {"at": ["2026-01-01", "2026-01-04"]})
    assert either.write(stream, {"at": ["2026-01-05"]}).rows == 1
    assert either.query(f"SELECT count(*) FROM {stream}").rows == [(6,)]
    for option in "on_late", "on_invalid":
        with pytest.raises(weir.DataError, match=f'{option} must be "fail" or'):
            either.write(stream, frame, **{option: "ignore"})


def test_late_rows_before_an_invalid_one_are_reported_once_that_is_corrected(plain, create):
    stream = create("STREAM", "n int CHECK (n > 0), at timestamp, WATERMARK FOR at AS at")
    plain.write(stream, {"at": ["2026-01-02"]})
    times = ["2026-01-01"] + ["2026-01-03"] * 9000
    with pytest.raises(weir.IntegrityError):
        plain.write(stream, {"at": times, "n": [1] * 9000 + [0]}, source="file")
    with pytest.raises(weir.DataError, match="1 of the rows came after"):
        plain.write(stream, {"at": times, "n": [1] * 9001}, source="file")


def test_a_frame_is_recognised_while_another_thread_imports_pandas(monkeypatch):
    frame = pa.table({"n": [1]})
    monkeypatch.setitem(sys.modules, "pandas", types.ModuleType("pandas"))
    assert list(parts(frame, {})) == [[frame]]


def test_a_value_is_stored_exactly_or_refused(plain, create):
    nanos = np.datetime64("2026-01-01T00:00:00.000000001")
    cases = [
        ("numeric(5,2)", [0.004]),
        ("real", [0.1 + 0.2]),
        ("real", [2**24 + 1]),
        ("float8", [2**53 + 1]),
        ("float8", [0.5, 2**53 + 1]),
        ("float8", [0.5, Decimal("0.12345678901234567890123")]),
        ("float8[]", [[0.5, 2**53 + 1]]),
        ("int", [1.5]),
        ("timestamp", [nanos]),
        ("timestamp", [pd.Timestamp(nanos)]),
        ("timestamp(0)", [dt.datetime(2026, 1, 1, microsecond=1)]),
        ("date", [dt.date(2026, 1, 1), dt.datetime(2026, 1, 1, 8)]),
        ("date", ["2026-01-01 08:00"]),
        ("varchar(2)", ["abc"]),
    ]
    stream = create("STREAM", ", ".join(f"c{i} {kind}" for i, (kind, _) in enumerate(cases)))
    for i, (_, values) in enumerate(cases):
        for column in values, pd.Series(values, dtype=object):
            with pytest.raises(weir.DataError):
                plain.write(stream, {f"c{i}": column})


@pytest.mark.parametrize("trusting", [False, True])
def test_only_a_registered_key_writes(net, plain, create, tmp_path, trusting):
    stream, role, path = create("STREAM", "n int"), f"meters_{trusting:d}", tmp_path / "key.json"
    weir.Key.generate().save(path)
    key = weir.Key.load(path)
    assert stat.S_IMODE(path.stat().st_mode) == 0o600
    with pytest.raises(FileExistsError):
        key.save(path)
    plain.execute(f"CREATE ROLE {role}; GRANT INSERT ON {stream} TO {role}")
    with net.connect(key=path, role=role, trust=net.genesis if trusting else None) as con:
        with pytest.raises(weir.AuthorizationError):
            con.write(stream, [{"n": 1}])
        with pytest.raises(weir.AuthorizationError):
            con.execute("CREATE TABLE never (n int)")
        plain.execute("CALL add_key($1, $2, 'm1')", [role, key.public])
        with pytest.raises(weir.AuthorizationError):
            con.write(stream, [{"n": 2}], name="m2")
        con.write(stream, [{"n": 3}], name="m1")
    assert plain.query(f"SELECT n, weir_producer FROM {stream}").rows == [(3, f"{role}/m1")]


def test_a_damaged_key_is_refused_without_showing_it(net, tmp_path):
    text, path = (net.home / "dev/keys/weir.json").read_text(), tmp_path / "key.json"
    for damaged in text[:-3], text.replace(net.key.public, "00" * 32):
        path.write_text(damaged)
        with pytest.raises(weir.AuthorizationError) as caught:
            weir.connect(net.url, key=path)
        assert net.key._seed.hex() not in f"{caught.value!r}{caught.value.__context__!r}"
    with weir.connect(net.url) as con, pytest.raises(weir.ProgrammingError, match="no key"):
        con.write("any", [{"n": 1}])


def test_all_calls_resolve_names_as_the_role_does(weir_network):
    con = weir_network.connect()
    con.execute("CREATE STREAM public.notes (n int); CREATE SCHEMA weir")  # of the organisation
    con.execute("CREATE STREAM notes (n int)")
    con.write("notes", {"n": [1]})
    assert con.query("SELECT count(*) FROM public.notes").rows == [(0,)]
    assert con.query("TABLE notes").rows == [(1,)]
    assert weir.verify(con.prove("TABLE notes"), trust=weir_network.genesis).rows == [(1,)]
    assert next(con.subscribe("notes")).rows == [(1, 1)]


@pytest.mark.parametrize("protocol", [4, None])
def test_a_stream_stores_no_unknown_label(protocol):
    with weir.testing.Network(protocol=protocol) as network:
        con = network.connect()
        con.execute("CREATE TYPE mood AS ENUM ('ok'); CREATE STREAM moods (m mood)")
        with pytest.raises(weir.DataError, match="angry"):
            con.write("moods", {"m": ["ok", "angry"]})
        con.write("moods", {"m": ["ok"]})
        assert con.query("TABLE moods").rows == [("ok",)]


def test_values_do_not_depend_on_their_container(plain, create):
    times = [dt.date(2024, 1, 1), dt.datetime(2024, 1, 1, 12)]
    cases = [
        *(
            ("timestamp", container(times), "2024-01-01 12:00:00")
            for container in (pd.Series, np.array, iter, lambda v: pd.Series(v, dtype="category"))
        ),
        ("float8", pd.Series([1.0, None]), None),
        ("numeric", [1, 1e23], str(10**23)),
        ("interval[]", [None, np.array([1000], "m8[ns]")], "{00:00:00.000001}"),
        ("interval", [None, np.timedelta64(2, "D")], "2 days"),
        ("interval", [None, pa.MonthDayNano([0, 0, 12345678000])], "00:00:12.345678"),
        ("jsonb", [None, {None: 1, True: 2}], '{"null": 1, "true": 2}'),
    ]
    stream = create("STREAM", ", ".join(f"c{i} {case[0]}" for i, case in enumerate(cases)))
    frame = {f"c{i}": case[1] for i, case in enumerate(cases)}
    with localcontext(prec=4):
        plain.write(stream, frame)
    texts = ", ".join(f"{name}::text" for name in frame)
    (row,) = plain.query(f"SELECT {texts} FROM {stream} WHERE weir_offset = 1")
    assert list(row) == [case[2] for case in cases]
    with pytest.raises(weir.DataError, match="cannot hold"):
        plain.write(stream, {"c7": [pd.Timedelta(nanoseconds=1500)]})
