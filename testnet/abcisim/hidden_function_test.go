package abcisim

import (
	"testing"

	"weir/client/verdict"
	"weir/client/verify"
	"weir/node/evidence"
	"weir/protocol"
)

func TestProofCannotHideAFunctionThatReplacesABuiltinOne(t *testing.T) {
	hideFunction(t, "SELECT year(d) FROM t",
		"CREATE FUNCTION year(date) RETURNS int LANGUAGE sql RETURN 7")
	hideFunction(t, "SELECT ewma(1, 0.5) OVER (ORDER BY d) FROM t",
		"CREATE AGGREGATE ewma(x float8, a float8) RETURNS float8 LANGUAGE sql RETURN sum(x * a)")
}

func hideFunction(t *testing.T, text, create string) {
	x := Restarting(t, protocol.Newest)
	x.Block(nil) // a script declares no work in the first block
	x.MustExec("CREATE TABLE t (d date PRIMARY KEY); INSERT INTO t VALUES ('2026-01-01')")
	x.Query(text) // with an honest proof
	builtin := queryAs(t, x.Snapshot(), text, x.reading())
	x.MustExec(create)
	e, err := evidence.Of(x.Snapshot(), builtin, text)
	if err != nil {
		t.Fatal(err)
	}
	s := newSigner()
	e.ChainID, e.Chain.Final, e.Overloads, e.Rules = "sim", s.sign(x.Snapshot()), nil, nil
	file, err := verify.Build(e)
	if err == nil {
		_, err = verify.Verify(file, s.root(), verify.Options{})
	}
	if err != nil {
		t.Fatal(err)
	}
	if _, err := verdict.VerifyWithRoot(file, s.root(), verify.Options{}); err == nil {
		t.Errorf("%s is accepted for the plan of the built-in function", text)
	}
}
