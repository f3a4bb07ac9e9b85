package bind

import (
	"testing"

	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// No scenario can show this, because a transaction has no parameters.
func TestFirstUseOfParameterIsCast(t *testing.T) {
	raws, err := parse.Parse("SELECT $1::numeric(3, 1)")
	if err != nil {
		t.Fatal(err)
	}
	arg, _ := parseDatum("1.26", value.Of(value.Numeric))
	for version, want := range map[uint32]string{2: "1.26", 3: "1.3"} {
		opts := statement.Options{Rules: protocol.For(version), Args: []value.Datum{arg}}
		st, err := Bind(raws[0], catalog.New(), opts, nil)
		if err != nil {
			t.Fatal(err)
		}
		got, fault := expr.EvalRow(st.(*statement.Select).Plan.Scalars()[0], nil, fn.Env{})
		if fault != nil || value.Format(got) != want {
			t.Errorf("version %d: got %v, %v, want %s", version, value.Format(got), fault, want)
		}
	}
}
