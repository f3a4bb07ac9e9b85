package joint

import (
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/stream/catalog"
)

// FinalRows rejects an action that would change or hide rows of an append-only relation.
func FinalRows(def *catalog.Relation, action string) *tx.Reject {
	rej := tx.RejectSQL("42809", txt.Sprintf("%q is append-only, and cannot %s", def.Name, action))
	rej.Hint = "Insert a row that corrects the earlier one. RESET (append_only) lets all rows be " +
		"changed, and needs every member of a joint role."
	return rej
}

// RequireAll rejects a statement that gives up the final rows of a joint role, unless it is in a
// script that each member has approved.
func (c Context) RequireAll(signer auth.Member, def *catalog.Relation) *tx.Reject {
	j, err := auth.LoadJoint(c.Auth, def.Owner)
	invariant.Check(err == nil, "joint role %q cannot be read: %v", def.Owner, err)
	if j == nil {
		return nil
	}
	return requireEach(signer, j.Members, def)
}

// CheckLeaving rejects the removal of members from a joint role that has final rows, unless they
// approve. The others could otherwise give those up without them.
func CheckLeaving(
	cat *catalog.Catalog, signer auth.Member, role string, old, now []string,
) *tx.Reject {
	for _, def := range cat.All() {
		if def.Owner == role && def.Final() {
			stays := func(org string) bool { return slices.Contains(now, org) }
			return requireEach(signer, slices.DeleteFunc(slices.Clone(old), stays), def)
		}
	}
	return nil
}

func requireEach(signer auth.Member, orgs []string, def *catalog.Relation) *tx.Reject {
	for _, org := range orgs {
		if !slices.Contains(signer.Parties, org) {
			rej := tx.RejectSQL("42501", txt.Sprintf("%q has final rows, so the statement needs the "+
				"approval of %q", def.Name, org))
			rej.Hint, rej.Needs = HintPropose(def.Owner), org
			return rej
		}
	}
	return nil
}

// CheckFinal rejects a change of definitions that changes, hides or gives up final rows. changed is
// after.Changed(before).
func (c Context) CheckFinal(
	before, after *catalog.Catalog, changed []uint32, signer auth.Member,
) (rej *tx.Reject) {
	for _, id := range changed {
		was, now := before.ByID(id), after.ByID(id)
		switch {
		case !was.Final() && !ShowsFinalPeriods(before, was):
		case now == nil || was.Owner != now.Owner || was.Final() && !now.Final():
			rej = c.RequireAll(signer, was)
		case was.Kind == catalog.View && (was.Named() != now.Named() || renamesColumn(was, now)):
			rej = c.RequireAll(signer, was)
		}
		if rej == nil && now.Final() {
			rej = checkAppendOnly(was, now)
		}
		if rej != nil {
			return rej
		}
	}
	return nil
}

// renamesColumn reports whether a view has kept its query, but not the names of its columns.
func renamesColumn(was, now *catalog.Relation) bool {
	return was.PlanHash == now.PlanHash && !slices.EqualFunc(was.Columns, now.Columns,
		func(a, b catalog.Column) bool { return a.Name == b.Name })
}

// checkAppendOnly validates the definition of an append-only relation. was may be nil.
func checkAppendOnly(was, now *catalog.Relation) *tx.Reject {
	acts := func(a catalog.Action) bool { return a != catalog.NoAction && a != catalog.Restrict }
	switch {
	case now.Linked():
		return FinalRows(now, "be linked")
	case now.Kind == catalog.Stream && (now.Corrected() || now.Retention != catalog.Retention{}):
		return FinalRows(now, "have corrections or retention")
	case slices.ContainsFunc(now.References, func(f catalog.Reference) bool {
		return acts(f.OnDelete) || acts(f.OnUpdate)
	}):
		return FinalRows(now, "have a foreign key that changes its rows")
	case !was.Final():
		return nil
	case was.Named() != now.Named():
		return FinalRows(was, "be renamed or moved")
	}
	for i, c := range now.Columns {
		if i >= len(was.Columns) {
			if len(c.Fill) > 0 || c.Computed {
				return FinalRows(was, "get a column with a value for its existing rows")
			}
		} else if old := was.Columns[i]; old.Name != c.Name || old.Type != c.Type {
			return FinalRows(was, "have a column dropped, renamed or retyped")
		}
	}
	if len(now.Conversions()) > len(was.Conversions()) { // a stream converts rows as it reads them
		return FinalRows(was, "be rewritten")
	}
	return nil
}
