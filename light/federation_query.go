package light

import (
	"slices"
	"strings"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/sql/bind"
	"weir/stream/sql/parse"
	"weir/stream/sql/rewrite"
)

// federatedState is one verified state of each member. A query is cut into fragments that read one
// relation each. The members answer those, and the rest runs over their answers.
type federatedState struct {
	*federatedCatalog
	f      *federation
	states []*state
}

var _ session.State = (*federatedState)(nil)

// Catalog implements pgcatalog.State.
func (s *federatedState) Catalog() *catalog.Catalog { return s.catalog }

// Status implements pgcatalog.State. A member checks the status of a view when it reads it.
func (s *federatedState) Status(uint32) (catalog.Status, bool) { return catalog.Status{}, false }

// Indexes implements pgcatalog.State.
func (s *federatedState) Indexes(uint32) []*catalog.Index { return nil }

// StepLimits implements pgcatalog.State.
func (s *federatedState) StepLimits() (rows, debt uint64) { return 0, 0 }

// Keeps implements pgcatalog.State.
func (s *federatedState) Keeps(uint32) (entries, limit, late uint64) { return 0, 0, 0 }

// Height implements session.State. It is the sum of the members' heights, so that it grows whenever
// one of them does.
func (s *federatedState) Height() (sum int64) {
	for _, m := range s.states {
		sum += m.Height()
	}
	return sum
}

// Now implements session.State with the latest block time of any member.
func (s *federatedState) Now() (now int64) {
	for _, m := range s.states {
		now = max(now, m.Now())
	}
	return now
}

// TxLimits implements session.State.
func (s *federatedState) TxLimits() tx.Limits { return s.states[0].TxLimits() }

// Path implements session.State.
func (s *federatedState) Path(string) ([]string, error) { return nil, nil }

// MayRead implements session.State. The nodes enforce read privileges when rows are fetched.
func (s *federatedState) MayRead(string, plan.Node) error { return nil }

// ValidateRows implements session.State.
func (s *federatedState) ValidateRows(session.Rows) (int, error) { return 0, nil }

// Executors implements session.State.
func (s *federatedState) Executors(p plan.Node) []engine.Executor {
	return s.states[0].Executors(p)
}

// Notices implements session.State.
func (s *federatedState) Notices(p plan.Node) (out []*pgwire.Error, err error) {
	err = s.eachScan(p, func(member int, p plan.Node) error {
		notices, err := s.states[member].Notices(p)
		for _, n := range notices {
			n = attributed(s.f.names[member], n)
			if !slices.ContainsFunc(out, func(o *pgwire.Error) bool { return o.Message == n.Message }) {
				out = append(out, n)
			}
		}
		return err
	})
	return out, err
}

// CheckErased returns an error if rows that a plan reads have been erased since this state.
func (s *federatedState) CheckErased(p plan.Node) error {
	return s.eachScan(p, func(i int, p plan.Node) error { return s.states[i].CheckErased(p) })
}

// eachScan calls visit with the member's plan for each scan of a foreign table.
func (s *federatedState) eachScan(p plan.Node, visit func(int, plan.Node) error) (err error) {
	plan.Walk(p, func(n plan.Node) {
		if scan, ok := n.(*plan.Scan); ok && err == nil && s.origins[scan.Relation].def != nil {
			member := s.origins[scan.Relation].member
			if n, err = s.translate(scan); err == nil {
				err = visit(member, n)
			}
			err = s.f.failed(member, err)
		}
	})
	return err
}

// translate returns a scan as a plan over its member's catalog. The binder expands plain views and
// subtracts corrections.
func (s *federatedState) translate(scan *plan.Scan) (plan.Node, error) {
	o := s.origins[scan.Relation]
	var items []string
	for _, c := range o.def.Columns {
		item := parse.QuoteIdent(c.Name)
		if plan.HasEnum(c.Type) {
			item += "::text"
		}
		if !c.Hidden {
			items = append(items, item)
		}
	}
	from := s.of[o.member]
	raws, err := sql.Parse("SELECT " + strings.Join(items, ", ") + " FROM " + sql.Written(from, o.def))
	if err != nil {
		return nil, err
	}
	st, err := sql.Bind(raws[0], from, sql.Options{Collations: true})
	if err != nil {
		return nil, err
	}
	out := &plan.Project{Input: st.(*sql.Select).Plan}
	if sort, ok := out.Input.(*plan.Sort); ok && sort.Limit < 0 && sort.Offset == 0 {
		out.Input = sort.Input
	}
	visible := plan.Visible(out.Input.Schema())
	for i, c := range scan.Columns {
		out.Exprs = append(out.Exprs, expr.Column{Index: visible[c], T: scan.Fields[i].Type})
		out.Names = append(out.Names, scan.Fields[i].Name)
	}
	return out, nil
}

// pushable reports whether an expression has the same value when a member evaluates it.
func pushable(e expr.Expr) bool {
	return !bind.ReadsNow(e) && !expr.Draws(e) && !expr.ReadsRole(e)
}

// fragment returns the only scan below a chain of filters, projections and aggregates, or nil.
func fragment(n plan.Node) *plan.Scan {
	switch n := n.(type) {
	case *plan.Scan:
		return n
	case *plan.Filter, *plan.Project, *plan.Aggregate:
		if !slices.ContainsFunc(n.Scalars(), func(e expr.Expr) bool { return !pushable(e) }) {
			return fragment(n.Children()[0])
		}
	}
	return nil
}

// datumBytes is the approximate size of a value.Datum.
const datumBytes = 80

// federatedQuery accounts for the answers of fragments, which stay in memory until the query ends.
type federatedQuery struct {
	*federatedState
	outer func(held int64) error
	held  int64
}

func (q *federatedQuery) watch() func(held int64) error {
	if q.outer == nil {
		return nil
	}
	before := q.held
	return func(held int64) error { return q.outer(before + held) }
}

// Query implements session.State.
func (s *federatedState) Query(p plan.Node, watch func(held int64) error) (*engine.Answer, error) {
	q := &federatedQuery{federatedState: s, outer: watch}
	p, err := q.resolve(plan.Transform(p, separateFilter))
	if err != nil {
		return nil, err
	}
	first := s.states[0]
	env := &engine.Env{BlockTime: s.Now(), MaxRows: QueryRows}
	if !first.rules.Has(legacy.UnmeteredCalls) {
		env.CallWork = int64(first.params.CallWork)
	}
	return first.answer(p, env, q.watch())
}

// separateFilter moves the conditions that a member can safely evaluate first into a filter of
// their own, so that they still narrow the range that it fetches.
func separateFilter(n plan.Node) plan.Node {
	f, ok := n.(*plan.Filter)
	if !ok || pushable(f.Pred) {
		return n
	}
	early := slices.DeleteFunc(slices.Clone(bind.Conjuncts(f.Pred)),
		func(e expr.Expr) bool { return !pushable(e) || expr.CanFail(e) })
	return f.With([]plan.Node{bind.Filtered(f.Input, early)})
}

// resolve replaces each fragment with its verified rows.
func (q *federatedQuery) resolve(n plan.Node) (_ plan.Node, err error) {
	if scan := fragment(n); scan != nil {
		member := q.origins[scan.Relation].member
		n, err = q.evaluate(member, n, scan)
		return n, q.f.failed(member, err)
	}
	children := slices.Clone(n.Children())
	for i, c := range children {
		if children[i], err = q.resolve(c); err != nil {
			return nil, err
		}
	}
	return n.With(children), nil
}

func (q *federatedQuery) evaluate(member int, n plan.Node, scan *plan.Scan) (plan.Node, error) {
	source, err := q.translate(scan)
	if err != nil {
		return nil, err
	}
	a, err := q.states[member].Query(rewrite.Apply(plan.Transform(n, func(n plan.Node) plan.Node {
		if n == scan {
			return source
		}
		return n
	})), q.watch())
	if err != nil {
		return nil, err
	}
	defer a.Close()
	if q.held += a.Size() + int64(a.Len()*len(a.Types))*datumBytes; q.outer != nil {
		if err := q.outer(q.held); err != nil {
			return nil, err
		}
	}
	return &plan.Values{Rows: a.Rows().Rows, Fields: n.Schema()}, nil
}
