package session

import (
	"fmt"

	"weir/node/pgwire"
	"weir/node/plancache"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
)

// checkContinuous deals with an INSERT that reads a stream. In Flink that is a job that keeps
// running, whereas here it runs once. It gets a notice, or an error within a statement set, since
// only Flink's users write those.
func (s *session) checkContinuous(raw *plancache.Raw, b *bound) error {
	insert, ok := b.stmt.(*sql.Insert)
	if !ok || insert.Rows != nil {
		return nil
	}
	for _, id := range plan.Inputs(insert.Source) {
		input := b.state.Catalog().ByID(id)
		if input == nil ||
			input.Kind != catalog.Stream && !(s.statementSet && input.Kind == catalog.View) {
			continue
		}
		query := "SELECT ..."
		if lo, hi, ok := sql.InsertSource(raw.Text); ok {
			query = raw.Text[lo:hi]
		}
		view := fmt.Sprintf("In place of table %q, use CREATE MATERIALIZED VIEW %s AS %s", insert.Name,
			sql.Written(b.state.Catalog(), b.state.Catalog().ByID(insert.Target)), query)
		if s.statementSet {
			return &pgwire.Error{
				SQLState: "0A000", Hint: view,
				Message: fmt.Sprintf("a statement set cannot keep inserting the rows of %q", input.Name),
			}
		}
		insert.Notices = append(insert.Notices, sql.Notice{
			SQLState: "01000", Hint: view,
			Message: fmt.Sprintf("INSERT reads stream %q once: to follow its new rows, use "+
				"CREATE MATERIALIZED VIEW", input.Name),
		})
		break
	}
	return nil
}
