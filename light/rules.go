package light

import (
	"context"
	"errors"
	"slices"

	"weir/app/rules"
	"weir/app/units"
	"weir/ledger/proof"
	"weir/node/pgwire"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
)

// CheckStatement implements session.StatementChecker. It applies Light.Demand to the objects that a
// proof file of the query would name, so both have the same hash of their rules. What a write
// returns or leaves in a temporary table has no such rules.
func (s *state) CheckStatement(text string, stmt sql.Statement) error {
	if s.l.Demand.Empty() {
		return nil
	}
	q, _ := stmt.(*sql.Select)
	switch st := stmt.(type) {
	case *sql.Copy:
		q = st.Query
	case *sql.Explain:
		if st.Analyze {
			q = st.Select
		}
	}
	switch {
	case sql.Returns(stmt) != nil || q != nil && len(q.Parts) > 0:
		return demandError(errors.New("the rows that a write returns have no definitions"))
	case q == nil:
		return nil
	case slices.ContainsFunc(slices.Concat(plan.Inputs(q.Plan), q.Views), catalog.IsTemporary):
		return demandError(errors.New("nobody has approved a temporary relation"))
	case q.CallsRoutines && q.Command == "":
		return errDemandAndRoutine
	}
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	named := slices.Concat(plan.Inputs(q.Plan), q.Views, rules.Overloads(s.catalog, q.Callable))
	return s.checkRules(ctx, named, text, q.Plan)
}

// errDemandAndRoutine refuses queries whose text is only known when they run.
var errDemandAndRoutine = &pgwire.Error{
	SQLState: "0A000", Hint: "Query the relations directly, or through a view.",
	Message: "with --rules or --approved-by, a query cannot call a routine that runs queries",
}

// checkRules returns an error unless the definitions behind a query, which names some objects, meet
// Light.Demand. Drivers and tools need the system tables, so one that reads no others is exempt.
func (s *state) checkRules(ctx context.Context, named []uint32, text string, p plan.Node) error {
	if s.l.Demand.Empty() || !slices.ContainsFunc(named, func(id uint32) bool {
		o := s.catalog.Object(id)
		return o.Function != nil || o.Relation != nil && !o.Relation.System()
	}) {
		return nil
	}
	if !s.rules.Supports(feature.DefinitionHistory) {
		return demandError(s.l.Demand.Check(nil))
	}
	extent := min(rules.ExtentOf(s.rules), rules.Sources) // no demand concerns writers
	found, err := extent.Read(named, func(u proof.Unit, lo, hi []byte) ([]proof.Entry, error) {
		if u == units.System(units.KindCatalog) {
			return s.definitions.between(lo, hi), nil
		}
		w := entireUnit(u, "the history of definitions")
		w.id.lo, w.id.hi = string(lo), string(hi)
		err := s.l.fetch(ctx, s.at, []*rangeFetch{w})
		return w.got.rows, err
	})
	if err != nil {
		return err
	}
	found.SetQuery(text, p)
	return demandError(s.l.Demand.Check(found))
}

// demandError converts the result of verify.Demand.Check into an error for clients.
func demandError(err error) error {
	if err == nil {
		return nil
	}
	return &pgwire.Error{
		SQLState: "55000", Message: "this light node refuses the answer: " + err.Error(),
		Hint: "It was started with --rules or --approved-by. To review the definitions, prove the " +
			"query on a full node and run weir verify --show-sql.",
	}
}
