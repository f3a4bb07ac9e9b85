package verdict

import (
	"slices"

	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/protocol"
	"weir/stream/plan"
	"weir/stream/value"
)

// dialects has the rules under which each dialect binds a query. Released entries must never
// change: a change of plans needs a new protocol version, and a new dialect that has it.
var dialects = map[verify.Dialect]protocol.Rules{
	verify.Dialect01: protocol.For(2),
	verify.Dialect02: protocol.For(3),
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
	if err == nil && now.Dialect == verify.NewestDialect && sameRows(&now.Answer, &rep.Answer) {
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
	q, err := bindText(old, dialects[verify.NewestDialect])
	if err != nil {
		return nil, err
	}
	e, err := verify.Decode(file)
	if err != nil {
		return nil, err
	}
	e.Dialect, e.Plan = verify.NewestDialect, plan.EncodeAs(e.PlanCodec, q.Plan)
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
