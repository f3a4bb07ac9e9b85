package light

import (
	"context"
	"slices"

	"weir/app/rules"
	"weir/app/units"
	"weir/ledger/proof"
	"weir/node/pgwire"
	"weir/protocol/feature"
	"weir/stream/plan"
	"weir/stream/sql"
)

// CheckQuery implements session.QueryChecker. It applies Light.Demand to the objects that a proof
// file of the query would name, so both have the same hash of their rules.
func (s *state) CheckQuery(q *sql.Select) error {
	if s.l.Demand.Empty() {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	named := slices.Concat(plan.Inputs(q.Plan), q.Views, rules.Overloads(s.catalog, q.Callable))
	return s.checkRules(ctx, named)
}

// checkRules returns an error unless the definitions behind the objects meet Light.Demand.
// Drivers and tools need the system tables, so a query that reads no others is exempt.
func (s *state) checkRules(ctx context.Context, named []uint32) (err error) {
	if s.l.Demand.Empty() || !slices.ContainsFunc(named, func(id uint32) bool {
		o := s.catalog.Object(id)
		return o.Function != nil || o.Relation != nil && !o.Relation.System()
	}) {
		return nil
	}
	var found *rules.Rules
	if s.rules.Supports(feature.DefinitionHistory) {
		found, err = rules.Read(named, func(u proof.Unit, lo, hi []byte) ([]proof.Entry, error) {
			if u == units.System(units.KindCatalog) {
				return s.definitions.between(lo, hi), nil
			}
			w := entireUnit(u, "the history of definitions")
			w.id.lo, w.id.hi = string(lo), string(hi)
			err := s.l.fetch(ctx, s.at, []*rangeFetch{w})
			return w.got.rows, err
		})
	}
	if err != nil {
		return err
	}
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
