package sqldiff

import "strings"

// ProveWith makes the tester call check for each query that Weir has answered outside a
// transaction. A verifier has its own evaluator, whose results sessions never see.
func (t *Tester) ProveWith(check func(sql string) error) { t.weir.prove = check }

func (r *run) checkProof(sql string, weir *result) error {
	if r.weir.prove == nil || weir.err != nil || len(weir.names) == 0 || r.weir.TxStatus() != idle {
		return nil
	}
	// A known defect: a proof lacks the relations in an argument that an inlined function ignores.
	if err := r.weir.prove(sql); err != nil &&
		!(r.routines && strings.Contains(err.Error(), "does not exist (SQLSTATE 42P01")) {
		return &Difference{Kind: "proof", Weir: err.Error()}
	}
	return nil
}
