import pyarrow as pa
import pytest

import weir


@pytest.mark.filterwarnings("error::weir.WeirWarning")
def test_a_row_is_traced_to_signed_rows_and_proven(net, plain, verified, create):
    con, name = verified, create("STREAM", "meter int, kwh int")
    con.execute(
        f"CREATE MATERIALIZED VIEW {name}_used AS"
        f" SELECT meter, sum(kwh) AS kwh FROM {name} GROUP BY meter"
    )
    con.execute(
        f"CREATE MATERIALIZED VIEW {name}_bills AS SELECT meter, 3 * kwh AS due FROM {name}_used"
    )
    con.write(name, pa.table({"meter": [7, 8, 7], "kwh": [1, 10, 100]}))
    question = f"SELECT * FROM {name}_bills WHERE meter = $1"

    claimed = plain.why(question, [7])
    assert not claimed.checked
    assert claimed.proof is None
    (bill,) = claimed.rows
    assert bill.values == {"meter": "7", "due": "303"}
    assert [(row.offset, row.values["kwh"]) for row in bill.sources()] == [(0, "1"), (2, "100")]
    assert all(len(row.signing_key) == 64 for row in bill.sources())

    proven = con.why(question, [7], proof=True)
    assert proven.rows == claimed.rows
    assert any("signatures" in sentence for sentence in proven.checked)
    assert weir.verify(proven.proof, net.genesis).lineage.rows == claimed.rows

    with pytest.raises(weir.NotSupportedError, match="not a materialized view"):
        con.why(f"SELECT * FROM {name}")
