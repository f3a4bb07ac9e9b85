package auditlog

import (
	"slices"
	"strings"
	"testing"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
)

func TestLimitsOnRejectedTransactions(t *testing.T) {
	drop := func(bytes, n int) []string {
		return slices.Repeat([]string{"DROP" + strings.Repeat(" ", bytes-4)}, n)
	}
	const full = MaxRejectedBytes / MaxRejectedStatementBytes
	for name, c := range map[string]struct {
		texts              []string
		logged, suppressed int
	}{
		"longest statement":  {drop(MaxRejectedStatementBytes, 1), 1, 0},
		"statement too long": {drop(MaxRejectedStatementBytes+1, 1), 0, 1},
		"most bytes":         {drop(MaxRejectedStatementBytes, full), full, 0},
		"too many bytes":     {append(drop(MaxRejectedStatementBytes, full), "x"), full, 1},
		"most events":        {drop(4, MaxRejectedEvents), MaxRejectedEvents, 0},
		"too many events":    {drop(4, MaxRejectedEvents+1), MaxRejectedEvents, 1},
		"after a long write": {[]string{"INSERT " + strings.Repeat("x", MaxRejectedBytes), "DROP"}, 1, 0},
	} {
		var applied, rejected Block
		for _, text := range c.texts {
			one := &tx.Tx{Header: &weirv1.Header{Operations: []*weirv1.Operation{tx.StatementOp(text)}}}
			applied.Applied(one, make([]tx.OpResult, 1))
			rejected.Rejected(one, tx.RejectSQL("42501", "denied"))
		}
		counts := map[string]int{}
		for _, e := range rejected.Events() {
			counts[e.Kind] += max(1, e.Count)
		}
		if counts[Transaction] != c.logged || counts[Suppressed] != c.suppressed {
			t.Errorf("%s: %v", name, counts)
		}
		if got := applied.Events(); len(got) != c.logged+c.suppressed || got[len(got)-1].Error != "" {
			t.Errorf("%s: applied transactions were limited: %v", name, got)
		}
	}
}
