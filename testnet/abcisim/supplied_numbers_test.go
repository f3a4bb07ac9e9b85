package abcisim

import (
	"strings"
	"testing"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
)

// sendWithNumbers sends a statement that carries sequence values.
func (x *Script) sendWithNumbers(text string, list ...tx.Numbers) string {
	op := tx.StatementOp(text)
	tx.Bring(op.GetStatement(), list)
	return x.Send([]*weirv1.Operation{op}, nil)
}

func TestCallerCannotChooseSequenceValuesOfADefiner(t *testing.T) {
	x := NewScript(t, "orgs=(alpha, beta)")
	x.Block(nil)
	x.SignAs("alpha")
	x.MustExec(`CREATE SEQUENCE serials; CREATE TABLE tickets (n bigint);
		CREATE PROCEDURE issue() SECURITY DEFINER LANGUAGE sql AS
			$$ INSERT INTO tickets VALUES (nextval('serials')), (-currval('serials')) $$;
		CREATE PROCEDURE copy_last() SECURITY DEFINER LANGUAGE sql AS
			$$ INSERT INTO tickets VALUES (currval('serials')) $$;
		GRANT EXECUTE ON PROCEDURE issue, copy_last TO beta; CALL issue()`)
	id := x.Snapshot().Catalog.Find("alpha.serials").ID
	x.SignAs("beta")
	x.sendWithNumbers("CALL alpha.issue()", tx.Numbers{Sequence: id, Epoch: 1, First: 1, Count: 1})
	got := x.sendWithNumbers("CALL alpha.copy_last()", tx.Numbers{Sequence: id, First: 77})
	if !strings.Contains(got, "55000") {
		t.Errorf("currval: %s", got)
	}
	x.SignAs("alpha")
	got = x.Query("SELECT array_agg(n ORDER BY n) FROM alpha.tickets")
	if !strings.Contains(got, "{-2,-1,1,2}") {
		t.Errorf("the tickets are %s", got)
	}
}

func TestVoterCannotChooseCurrvalOfAScript(t *testing.T) {
	x := NewScript(t, "orgs=(alpha, beta)")
	x.Block(nil)
	x.SignAs("alpha")
	x.MustExec(`CALL propose($$CREATE ROLE clearing JOINT (alpha, beta);
		CREATE SEQUENCE s; CREATE TABLE t (n bigint)$$)`)
	x.SignAs("beta")
	x.MustExec("CALL vote(1, true)")
	got := x.sendWithNumbers("CALL propose('INSERT INTO t VALUES (lastval())', role => 'clearing')",
		tx.Numbers{Sequence: x.Snapshot().Catalog.Find("clearing.s").ID, First: 77})
	if !strings.Contains(got, "55000") {
		t.Errorf("got %s", got)
	}
}
