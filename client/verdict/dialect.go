package verdict

import (
	"bytes"
	"slices"

	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// dialects has the rules under which each dialect binds a query. Released entries must never
// change: a change of plans needs a new protocol version, and a new dialect that has it.
var dialects = map[verify.Dialect]protocol.Rules{
	verify.Dialect01: protocol.For(2),
	verify.Dialect02: protocol.For(3),
	verify.Dialect03: protocol.For(4),
}

// DialectOf returns the dialect for a proof of q, which is text bound under the newest rules. It is
// that of release 0.2 if its verifiers know the network's version and read the text alike.
func DialectOf(q *sql.Select, text string, cat *catalog.Catalog, r protocol.Rules) verify.Dialect {
	older := dialects[verify.Dialect02]
	if r.Version() > older.Version() {
		return verify.NewestDialect
	}
	encode := func(q *sql.Select) []byte { return plan.EncodeAs(plan.NewestCodec, q.Plan) }
	old, err := sql.Query(text, cat, sql.Options{Rules: older, Path: q.Path})
	if err != nil || !bytes.Equal(encode(old), encode(q)) ||
		!slices.Equal(old.Callable, q.Callable) || !slices.Equal(old.Missing, q.Missing) {
		return verify.NewestDialect
	}
	return verify.Dialect02
}

// lastProtocolOf01 is the newest protocol version that release 0.1 can serve.
const lastProtocolOf01 = 2

// verifyQuery verifies the proof of a query, including its text. The prover chooses the dialect, so
// an older one is ambiguous unless the file also proves the same answer in the newest.
func verifyQuery(file []byte, root comet.Root, o verify.Options) (*verify.Report, error) {
	o.CheckText = checkSQL
	rep, err := verify.Verify(file, root, o)
	if err != nil || rep.Dialect == verify.NewestDialect {
		return rep, err
	}
	now, err := verifyInNewestDialect(file, root, o, rep)
	if err == nil && sameRows(&now.Answer, &rep.Answer) {
		rep.Ambiguities = now.Ambiguities
	} else {
		rep.Ambiguities = append(rep.Ambiguities, "the query is read as release "+rep.Dialect.String()+
			" read it, and may have another answer today")
	}
	return rep, nil
}

// verifyInNewestDialect verifies a file again, with the plan that its text has today. That fails if
// the plan needs other rows than the file has.
func verifyInNewestDialect(file []byte, root comet.Root, o verify.Options, old *verify.Report) (
	*verify.Report, error,
) {
	network := protocol.For(uint32(old.Protocol))
	q, err := bindText(old, dialects[verify.NewestDialect].OnNetwork(network))
	if err != nil {
		return nil, err
	}
	e, err := verify.Decode(file)
	if err != nil {
		return nil, err
	}
	today := plan.EncodeAs(e.PlanCodec, q.Plan)
	if bytes.Equal(today, e.Plan) {
		return old, nil
	}
	e.Dialect, e.Plan = verify.NewestDialect, today
	if file, err = verify.Build(e); err != nil {
		return nil, err
	}
	return verify.Verify(file, root, o)
}

func sameRows(a, b *verify.Answer) bool {
	return slices.EqualFunc(a.Rows, b.Rows, func(x, y []value.Datum) bool {
		return slices.EqualFunc(x, y, func(x, y value.Datum) bool {
			return x.IsNull() == y.IsNull() && (x.IsNull() || value.Format(x) == value.Format(y))
		})
	})
}
