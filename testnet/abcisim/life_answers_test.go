package abcisim

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/cometbft/cometbft/types"

	"weir/app/tx"
	"weir/client/api"
	"weir/client/statement"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/node/evidence"
	"weir/protocol/feature"
)

// attest adds a request for an attested answer to the next block. done gets its proof file.
func (l *life) attest(org, query string, done func(file []byte, rej *tx.Reject)) {
	index := len(l.queue)
	l.submitSQL(org, func(r tx.Result) {
		if r.Rejected != nil {
			done(nil, r.Rejected)
			return
		}
		s, results := newSigner(), l.history[l.Height()-1].results
		header := s.header(l.Snapshot(), l.now.Unix())
		header.LastResultsHash = types.NewResults(results).Hash()
		proof := &verify.AttestedProof{
			ChainID: s.chain, Salt: r.Attested.Salt, Document: r.Attested.Document,
			Path: evidence.ResultPath(results, index),
		}
		proof.Chain.Final = s.signHeader(header)
		done(proof.Encode(), nil)
	}, tx.AttestationMarker+query)
}

// verified returns the verdict on a file that was made for an organisation.
func (l *life) verified(file []byte, org string) *verdict.Verdict {
	v, err := verdict.VerifyWithRoot(file, newSigner().root(), verify.Options{})
	if l.must(err); v.Attested.Role != org {
		l.fatalf("the answer for %s is attested for %s", org, v.Attested.Role)
	}
	return v
}

// compareAnswer is compare for some columns of a result.
func (l *life) compareAnswer(what string, r api.Result, columns string, want sums) {
	rows := make([][]string, len(r.Rows))
	for name := range strings.FieldsSeq(columns) {
		at := slices.IndexFunc(r.Columns, func(c api.Column) bool { return c.Name == name })
		for i, row := range r.Rows {
			rows[i] = append(rows[i], *row[at])
		}
	}
	l.compare(what, l.addUp(what, rows), want)
}

// attestTotal asks for a total as any organisation. The answer must be that of the last block,
// whatever precedes the request in its own.
func (l *life) attestTotal() {
	if !l.supports(feature.Attestations) {
		return
	}
	t, org := drawOne(l.draw, l.totals()...), drawOne(l.draw, l.present...)
	def, want, state := l.def(t.name), maps.Clone(t.want), ""
	_, kind, _ := strings.Cut(t.name, "_")
	switch {
	case def.Owner != org && !slices.Contains([]string{"used", "daily", "wallet"}, kind) &&
		(def.Owner != "clearing" || !slices.Contains(l.clearing.members, org)):
		state = "42501"
	case !l.readable(def):
		state = "55000"
	}
	query := fmt.Sprintf("SELECT %s FROM %s.%s", strings.ReplaceAll(t.columns, " ", ", "),
		l.Snapshot().Catalog.SchemaName(def.Schema), t.name)
	l.attest(org, query, func(file []byte, rej *tx.Reject) {
		if !l.expect(rej, state) {
			l.counts["refused answers"]++
			return
		}
		l.counts["attested answers"]++
		l.compareAnswer("the attested answer to "+query, l.verified(file, org).Answer, t.columns, want)
	})
}

func (l *life) attestStatement() {
	if c := l.clearing; c != nil && len(c.periods) > 0 {
		l.attestPeriod(drawOne(l.draw, c.periods...))
	}
}

// attestPeriod makes the statement of a closed period, and verifies it. Only a period that was
// closed by a view of version 4 has none.
func (l *life) attestPeriod(month string) {
	c := l.clearing
	if c.invoices == nil {
		return
	}
	org, r := l.jointMember(), statement.Request{
		Schema: "clearing", View: "bills", Column: "month", Period: month,
		Amounts: []string{"eur"}, By: []string{"customer"},
	}
	l.attest(org, r.SQL(), func(file []byte, rej *tx.Reject) {
		l.expect(rej, "")
		page, err := verdict.NewStatement(r, file)
		want := c.invoices[r.Period]
		if want == nil {
			if err == nil || !strings.Contains(err.Error(), "closing view of protocol version 4") {
				l.fatalf("the statement of %s, which has none: %v", r.Period, err)
			}
			return
		}
		l.must(err)
		l.checkStatement(l.verified(page, org).Statement, want)
	})
}

func (l *life) checkStatement(s *statement.Statement, want *invoice) {
	what := "the statement of " + s.Period
	l.compareAnswer(what, s.Tables[0].Result, "month customer eur", want.lines)
	l.compareAnswer(what, s.Tables[1].Result, "month customer eur", want.adjustments)
	l.compareAnswer(what, s.Tables[2].Result, "customer eur",
		sums{}.addAll(want.lines, byCustomer(1)).addAll(want.adjustments, byCustomer(1)))
	if s.Closing.Height != want.height || s.Closing.Incomplete {
		l.fatalf("%s has %+v for a closing at height %d", what, s.Closing, want.height)
	}
	for view, factor := range want.factors {
		if !slices.ContainsFunc(s.Formulas, func(f statement.Formula) bool {
			return f.Name == view && strings.Contains(f.Definition, fmt.Sprintf(" %d * sum(", factor))
		}) {
			l.fatalf("%s lacks the formula of %s with the factor %d: %+v", what, view, factor, s.Formulas)
		}
	}
	l.counts["statements"]++
	l.counts["statements with adjustments"] += min(1, len(want.adjustments))
}
