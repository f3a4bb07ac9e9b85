import io
import json
import random
import subprocess
import tarfile
from datetime import UTC, datetime
from decimal import Decimal
from pathlib import Path

import pyarrow as pa
import pytest

import weir
from weir._sidecar import Sidecar, executable
from weir._trust import trust_root

REPOSITORY = Path(__file__).parents[2]
# The proof of a call has no query or rows.
RECORDED = sorted(p for p in REPOSITORY.glob("node/testdata/v*/*.weir") if p.stem != "call")


def genesis_of(proof):
    with pa.input_stream(proof.parent / "home.tar.zst", compression="zstd") as packed:
        archive = io.BytesIO(packed.read())
    with tarfile.open(fileobj=archive) as home:
        return home.extractfile("config/genesis.json").read()


@pytest.mark.parametrize("path", RECORDED, ids=lambda path: path.name)
def test_recorded_proofs_hold_and_their_mutations_do_not(path):
    file, genesis = path.read_bytes(), genesis_of(path)
    proof = weir.verify(path, genesis)
    assert proof.verified
    assert proof.rows
    in_sql = file.index(proof.sql.encode())
    places = set(random.Random(1).sample(range(len(file)), 60))
    places -= set(range(in_sql, in_sql + len(proof.sql)))  # SQL ignores the case of a letter
    mutations = [file[:i] + bytes([file[i] ^ 1]) + file[i + 1 :] for i in places]
    with Sidecar() as sidecar:  # one process for all of them
        for mutation in [*mutations, file[:-1], file + b"\0", b""]:
            with pytest.raises(weir.VerificationError):
                sidecar.call("verify", {"trust": trust_root(genesis)}, mutation)


def test_the_vectors_are_decoded_but_refused_under_another_root(net):
    vectors = json.loads((REPOSITORY / "docs/spec/vectors/evidence.json").read_text())
    for vector in vectors["Evidence"][0], vectors["Consistency"]:
        with pytest.raises(weir.VerificationError) as caught:
            weir.verify(bytes.fromhex(vector["File"]), net.genesis)
        assert (caught.value.sqlstate, caught.value.reason) == ("XX001", "chain")


def test_the_sql_of_a_proof_is_checked(net, plain, create):
    table = create("TABLE", "n int PRIMARY KEY")
    plain.write(table, {"n": [1, 2]})
    file = plain.prove(f"SELECT max(n) AS m FROM {table} WHERE n > $1", [0], self_contained=True)
    assert weir.verify(file, net.genesis, max_age=3600).rows == [(2,)]
    with pytest.raises(weir.VerificationError) as caught:
        weir.verify(file.replace(b"SELECT max", b"SELECT min"), net.genesis)
    assert caught.value.reason == "sql"
    with pytest.raises(weir.VerificationError) as caught:
        weir.verify(file, net.genesis, max_age=1e-6)
    assert caught.value.reason == "stale"


@pytest.mark.parametrize("trusting", [False, True])
def test_the_proof_of_a_private_table_has_only_the_answer(net, plain, create, trusting):
    table = create("TABLE", "n int PRIMARY KEY, note text")
    plain.execute(f"REVOKE ALL ON {table} FROM PUBLIC")
    plain.write(table, {"n": [1, 2], "note": ["unselected", "neighbour"]})
    sql = f"SELECT n, 1.50 AS price FROM {table} WHERE n = 1"
    command = [executable(), "token", "create", "--role", "weir", "--home", net.home / "dev"]
    token = subprocess.check_output(command, text=True).strip()
    with net.connect(token=token, trust=net.genesis if trusting else None) as con:
        file, self_contained = con.prove(sql), con.prove(sql, self_contained=True)
    assert b"unselected" not in file
    assert b"neighbour" not in file
    proof = weir.verify(file, net.genesis, max_age=3600, approved_by="weir")
    assert (proof.sql, proof.rows) == (sql, [(1, Decimal("1.50"))])
    assert (proof.attested.role, proof.attested.subject) == ("weir", None)
    assert proof.attested.scope == "only the rows that weir may see"
    with pytest.raises(weir.VerificationError):
        weir.verify(file.replace(b"1.50", b"9.50"), net.genesis)
    assert weir.verify(self_contained, net.genesis).attested is None


def test_the_vector_of_an_attested_answer():
    vector = json.loads((REPOSITORY / "docs/spec/vectors/attestation.json").read_text())
    for name, trust in ("file", vector["genesis"].encode()), ("renewed", vector["renewed_trust"]):
        with pytest.warns(weir.WeirWarning, match="1 row that failed"):
            proof = weir.verify(bytes.fromhex(vector[name]), trust)
        assert proof.rows == [("weir/ann", 5, datetime(2026, 1, 1, tzinfo=UTC), None)]
        assert (proof.attested.subject, proof.attested.time_zone) == ("weir/ann", "Europe/Oslo")
        assert proof.attested.policies == vector["verdict"]["attested"]["policies"]


def test_a_proof_names_its_relations_and_is_dated_by_its_state(net, plain, create):
    table = create("TABLE", "n int")
    file = plain.prove(f"TABLE {table}")
    proof = weir.verify(file, net.genesis)
    assert proof.search_path == ["public"]
    assert proof.objects == [f"table public.{table}, owned by weir"]
    with Sidecar() as sidecar:
        verdict = sidecar.call("verify", {"trust": trust_root(net.genesis)}, file).result
    verdict["header"]["time"] = "2999-01-01T00:00:00Z"  # as in a renewed file
    assert weir.Proof(pa.table({}), verdict).time == proof.time


def test_the_memory_limit_can_be_set(net, plain):
    file = plain.prove("SELECT count(*) FROM generate_series(1, 20000)")
    with pytest.raises(weir.VerificationError, match=r"limit of 1 MiB.*max_memory_mib"):
        weir.verify(file, net.genesis, max_memory_mib=1)
    assert weir.verify(file, net.genesis, max_memory_mib=8192).rows == [(20000,)]
    with pytest.raises(weir.DataError):
        weir.verify(file, net.genesis, max_memory_mib=0)
    with net.connect(max_memory_mib=1) as con:
        with pytest.raises(weir.Error, match=r"limit of 1 MiB.*max_memory_mib"):
            con.prove("SELECT count(*) FROM generate_series(1, 20000)")
        assert weir.verify(con.prove("SELECT 1"), net.genesis).rows == [(1,)]
