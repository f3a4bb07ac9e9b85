package replication

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// publishedRelation is a published relation as of a height.
type publishedRelation struct {
	*catalog.Relation
	live     bool // the relation is readable
	withheld bool // the role may not read all its rows, or it is a suspended view
	truncate bool // one of its publications publishes TRUNCATE
}

// same reports whether m and o differ at most by ordinary changes of rows.
func (m publishedRelation) same(o publishedRelation) bool {
	return m.ID == o.ID && m.Version == o.Version && m.live == o.live && m.Name == o.Name &&
		m.Schema == o.Schema && m.Storage == o.Storage && !m.rebuilt(o) &&
		slices.EqualFunc(m.Uniques, o.Uniques, func(a, b catalog.Unique) bool { return a.ID == b.ID })
}

// rebuilt reports whether the rows of a relation were replaced wholesale since old: it was created,
// became readable again, was truncated or rewritten, or is a view whose columns changed.
func (m publishedRelation) rebuilt(old publishedRelation) bool {
	switch {
	case m.live && !old.live:
		return true
	case m.Kind != catalog.View:
		return m.Storage != old.Storage
	case m.Storage == 0: // protocol version 1 refills a view in place
		return m.PlanHash != old.PlanHash || m.SQL != old.SQL
	}
	return !slices.Equal(m.Key, old.Key) ||
		!slices.EqualFunc(m.Columns, old.Columns, func(a, b catalog.Column) bool {
			return a.Name == b.Name && a.Type == b.Type && a.Hidden == b.Hidden
		})
}

// truncated reports whether a table has lost its rows since old, rather than had them rewritten.
func (m publishedRelation) truncated(old publishedRelation) bool {
	return m.Kind == catalog.Table && m.Version == old.Version && m.Origin() != old.Origin()
}

// publishedRelations returns the relations of the publications in state, ordered by id. For FOR ALL
// TABLES, a relation that the role may not read is not live, so it is sent in full after a GRANT.
// So is any relation that only a later GRANT has made readable in newest. Privileges are checked
// against state, which still knows the relations that were dropped since.
func publishedRelations(
	all []Publication, state, newest session.State, role string,
) (out []publishedRelation, err error) {
	cat := state.Catalog()
	for _, p := range all {
		for _, r := range p.Of(cat) {
			i, found := slices.BinarySearchFunc(out, r.ID, func(m publishedRelation, id uint32) int {
				return cmp.Compare(m.ID, id)
			})
			err := session.ClientError(state.MayRead(role, scan(r)))
			e, ok := errors.AsType[*pgwire.Error](err)
			omitted := ok && e.SQLState == "42501" &&
				(p.All || newest.Catalog().ByID(r.ID) != nil && newest.MayRead(role, scan(r)) == nil)
			if err != nil && !omitted {
				return nil, err
			}
			if found {
				out[i].truncate = out[i].truncate || !p.NoTruncate
				continue
			}
			st, known := state.Status(r.ID)
			loading := st.Loading && r.Kind == catalog.View
			live := !omitted && (!known || st.State == catalog.Live && !loading)
			withheld := omitted || known && st.State == catalog.Suspended
			out = slices.Insert(out, i, publishedRelation{r, live, withheld, !p.NoTruncate})
		}
	}
	return out, nil
}

// noteFirstCopies records what the client can read when it connects. The first block that it is
// sent may already revoke that. advance reports any error.
func (s *stream) noteFirstCopies() {
	if all, err := s.Store.named(s.publications); err == nil {
		if published, err := publishedRelations(all, s.state, s.state, s.role); err == nil {
			s.Store.noteCopied(s.slot, published)
		}
	}
}

// checkCopies returns an error if the client has a copy of a relation whose changes are withheld,
// unless that has ended in newest. The relation is then sent again in full.
func (s *stream) checkCopies(
	all []Publication, published []publishedRelation, newest session.State,
) error {
	copied := s.Store.noteCopied(s.slot, published)
	stale := func(m publishedRelation) bool { return m.withheld && slices.Contains(copied, m.ID) }
	if !slices.ContainsFunc(published, stale) {
		return nil
	}
	latest, err := publishedRelations(all, newest, newest, s.role)
	if i := slices.IndexFunc(latest, stale); i >= 0 {
		return &pgwire.Error{
			SQLState: "55000", Message: fmt.Sprintf("the copy of %q.%q would become stale",
				newest.Catalog().SchemaName(latest[i].Schema), latest[i].Name),
			Detail: "The role lacks SELECT, a policy hides rows from it, or the view is suspended.",
			Hint: "Once that ends, the slot continues and sends the relation again in full. To go on " +
				"without it, drop the copy and use a publication that does not have the relation.",
		}
	}
	return err
}

// scan returns a plan that reads the columns that SELECT * returns.
func scan(r *catalog.Relation) plan.Node {
	out := &plan.Scan{
		Relation: r.ID, Name: r.Name, Version: r.Version, Stored: r.Stored(), AppendOnly: r.AppendOnly,
	}
	keyed := pgcatalog.ReplicaIdentity(r) == pgcatalog.IdentityKey
	for i, c := range r.Columns {
		if !c.Hidden {
			if keyed && slices.Contains(r.ShownKey(), i) {
				out.Key = append(out.Key, len(out.Columns))
			}
			out.Columns = append(out.Columns, i)
			out.Fields = append(out.Fields, plan.Field{Name: c.Name, Type: c.Type})
		}
	}
	return out
}
