package verdict

import (
	"bytes"
	"slices"

	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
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
	verify.Dialect04: protocol.For(5),
}

// readings returns the rules under which a dialect may have bound a query of a network. One that
// has been upgraded also computes exactly over its earlier heights.
func readings(dialect verify.Dialect, network protocol.Rules) []protocol.Rules {
	rules := dialects[dialect].In(network.Database())
	return slices.Compact([]protocol.Rules{rules.OnNetwork(network), rules})
}

// DialectOf returns the dialect for a proof of q, which is text bound under the newest rules. It is
// the oldest that reads the text alike, so that earlier verifiers keep working. Those of release
// 0.2 cannot read the files of later protocol versions in any case.
func DialectOf(q *sql.Select, text string, cat *catalog.Catalog, r protocol.Rules) verify.Dialect {
	want := plan.EncodeAs(plan.NewestCodec, q.Plan)
	readsAlike := func(rules protocol.Rules) bool {
		old, err := sql.Query(text, cat, sql.Options{Rules: rules, Path: q.Path})
		return err == nil && bytes.Equal(plan.EncodeAs(plan.NewestCodec, old.Plan), want) &&
			slices.Equal(old.Callable, q.Callable) && slices.Equal(old.Missing, q.Missing)
	}
	oldest := verify.Dialect02
	if r.Version() > dialects[oldest].Version() {
		oldest = verify.Dialect03
	}
	for dialect := oldest; dialect < verify.NewestDialect; dialect++ {
		if slices.ContainsFunc(readings(dialect, r), readsAlike) {
			return dialect
		}
	}
	return verify.NewestDialect
}

// ProvenPath returns the search path along which a file must prove that names are absent. Before
// version 5, files prove nothing for the default path, which is nil, although an enum in public can
// have the name of a type such as string.
func ProvenPath(path []string, network protocol.Rules) []string {
	if verify.ProvesAllNames(network) {
		return orPublic(path)
	}
	return path
}

// lastProtocolOf01 is the newest protocol version with proofs in the dialect of release 0.1.
// That release had only version 1, but the builds that added version 2 kept its dialect.
const lastProtocolOf01 = 2

// verifyQuery verifies the proof of a query, and refuses an ambiguous one unless o allows it.
func verifyQuery(file []byte, root comet.Root, o verify.Options) (*verify.Report, error) {
	rep, err := verifyInDialect(file, root, o)
	if err == nil && len(rep.Ambiguities) > 0 && !o.AllowAmbiguous {
		return nil, refusal.New(refusal.SQL, "the file is ambiguous: %s. Get a new proof, or, if an "+
			"earlier release made it, accept it with weir verify --allow-ambiguous", rep.Ambiguities[0])
	}
	return rep, err
}

// verifyInDialect verifies the proof of a query, including its text. The prover chooses the
// dialect, so an older one is ambiguous unless the file also proves the same answer in the newest.
func verifyInDialect(file []byte, root comet.Root, o verify.Options) (*verify.Report, error) {
	if verify.IsAttested(file) {
		return verify.VerifyAttested(file, root, o)
	}
	current := false
	o.CheckText = func(rep *verify.Report, want []byte) error {
		// Most files name an older dialect only for the sake of older verifiers. If the text has the
		// file's plan today, one binding settles both questions.
		named := rep.Dialect
		current = named == verify.Dialect03 && checkSQLIn(verify.NewestDialect, rep, want) == nil
		if current {
			rep.Dialect = named
			return nil
		}
		return checkSQL(rep, want)
	}
	rep, err := verify.Verify(file, root, o)
	if err != nil || current || rep.Dialect == verify.NewestDialect {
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
