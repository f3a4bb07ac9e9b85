package evidence

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"weir/app"
	"weir/app/blind"
	"weir/client/api"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/internal/sqlquote"
	"weir/protocol"
	"weir/stream/access"
	"weir/stream/catalog"
	"weir/stream/fn/texts"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// OwnKeys maps each relation whose policies restrict a caller to the only value of its leading key
// column that the caller may read.
type OwnKeys map[uint32]value.Datum

func (own OwnKeys) relations() []uint32 { return slices.Sorted(maps.Keys(own)) }

var errForeignRange = &api.Error{
	SQLState: "42501", Message: "the proof would contain rows that policies hide from this role",
	Hint: "Compare the leading key column with the role's own value in WHERE.",
}

// ProveOwn is Prove for a query st that applies policies. The file does not depend on a role, so
// that nobody can mistake one role's rows for all rows. Instead its text selects the caller's keys,
// if necessary in WITH queries that shadow the relations.
func (p *Prover) ProveOwn(
	ctx context.Context, snap *app.Snapshot, st *sql.Select, text string, own OwnKeys,
) (file []byte, err error) {
	defer app.Recover(&err)
	if st.Role {
		return nil, verdict.Provable(st)
	}
	prove := func(text string) ([]byte, error) {
		q, err := sql.Query(text, snap.Catalog, sql.Options{
			Rules: protocol.Rules{}.OnNetwork(snap.Rules()), Path: st.Path, Collations: true,
		})
		if err != nil || !slices.Equal(q.Columns, st.Columns) ||
			!slices.Equal(plan.Inputs(q.Plan), plan.Inputs(st.Plan)) {
			return nil, errForeignRange
		}
		return p.prove(ctx, snap, q, text, nil, own)
	}
	if file, err = prove(text); errors.Is(err, errForeignRange) {
		if text, ok := own.narrow(snap.Catalog, st.Path, text); ok {
			file, err = prove(text)
		}
	}
	return file, tooLarge(err)
}

// narrow adds a WITH query for each relation that the search path finds by its name.
func (own OwnKeys) narrow(cat *catalog.Catalog, path []string, text string) (string, bool) {
	if path != nil {
		cat = cat.Along(path)
	}
	var list []string
	for _, id := range own.relations() {
		if def := cat.ByID(id); cat.Visible(def) {
			name := texts.QuoteIdent(def.Name)
			list = append(list, fmt.Sprintf("%s AS (SELECT * FROM %s WHERE %s = %s)", name, name,
				texts.QuoteIdent(def.Columns[def.Key[0]].Name), sqlquote.Literal(value.Format(own[id]))))
		}
	}
	return sql.With(text, strings.Join(list, ", "))
}

// cover reports whether the paths read only the caller's keys.
func (own OwnKeys) cover(cat *catalog.Catalog, paths []access.Path) bool {
	return !slices.ContainsFunc(paths, func(p access.Path) bool {
		key, restricted := own[p.Relation]
		return restricted && !blind.Empty(p.Lo, p.Hi) &&
			!bytes.Equal(blind.GroupOfRange(cat.ByID(p.Relation), p.Lo, p.Hi), blind.Group(key))
	})
}

// provable is a snapshot without the indexes of the relations that a file blinds.
type provable struct {
	*app.Snapshot
	e *verify.Evidence
}

// Indexes implements engine.Indexes.
func (s provable) Indexes(relation uint32) []*catalog.Index {
	if s.e.Blinds(relation) {
		return nil
	}
	return s.Snapshot.Indexes(relation)
}
