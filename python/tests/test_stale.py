import pytest

import weir
from weir.testing import Network


def test_stale_rows_are_read_only_on_request():
    with Network() as net:
        net.connect().execute(
            f"CREATE SERVER north FOREIGN DATA WRAPPER weir OPTIONS (trust '1:{'AB' * 32}');"
            "CREATE TABLE rates (network text, eur int) FROM NETWORK north TABLE rates;"
            "GRANT SELECT ON rates TO PUBLIC"
        )
        for options in ({}, {"trust": None}):
            strict, lenient = net.connect(**options), net.connect(allow_stale=True, **options)
            for read in (strict.query, strict.prove):
                with pytest.raises(weir.errors.UnavailableError, match="is stale"):
                    read("TABLE rates")
            assert lenient.query("SELECT count(*) FROM rates").rows == [(0,)]
            with pytest.warns(weir.WeirWarning, match="north is waiting"):  # the proof states it
                assert weir.verify(lenient.prove("TABLE rates"), net.genesis).rows == []
