package migrate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"weir/app/tx"
	"weir/app/units"
	"weir/node/pgcatalog/deparse"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// Each check of this file returns the reason why an outdated view is left to its owner, or "".

// loss checks that a view can take its next definition without losing rows, readers or a decision
// of its owner.
func (r *reviewer) loss(view, next *catalog.Relation) string {
	cat := r.today.Catalog
	if view.Kind == catalog.PlainView {
		for _, user := range cat.Users(view.ID) { // their plans contain its query
			if user.Kind != catalog.View {
				continue
			}
			if loss := r.lossAbove(user, user); loss != "" {
				return loss
			}
		}
		return r.reshaping(view, next)
	}
	for _, id := range slices.Concat(view.Inputs, next.Inputs) {
		if hasLostRows(r.today, id) {
			return "rows of " + relationName(cat, cat.Source(id)) + " have expired or been erased, so " +
				"its results cannot be computed again. FROM WINDOW corrects later periods only, and " +
				"FROM RETAINED loses what it has computed from those rows"
		}
	}
	status, _ := r.today.Status(view.ID)
	switch {
	case cat.ByID(catalog.SuccessorOf(view.ID)) != nil:
		return "an earlier replacement has not finished: see weir_views.next"
	case status.State == catalog.Suspended:
		return "it is suspended (" + status.Reason + "), and a replacement would start it again"
	case view.Options.Get(catalog.OptionCutover) != "":
		return "its earlier periods have other formulas, which a replacement without FROM WINDOW loses"
	}
	return r.reshaping(view, next)
}

// lossAbove is loss for a view that the replacement of another one rebuilds.
func (r *reviewer) lossAbove(view, next *catalog.Relation) string {
	loss := r.loss(view, next)
	if loss == "" {
		return ""
	}
	return "it would also rebuild " + relationName(r.today.Catalog, view) + ", but " + loss
}

// reshaping checks that the readers of a view get the columns and the key that they rely on.
func (r *reviewer) reshaping(view, next *catalog.Relation) string {
	was, now := view.ShownColumns(), next.ShownColumns()
	if len(was) != len(now) {
		return "it would get other columns"
	}
	for i := range was {
		a, b := view.Columns[was[i]], next.Columns[now[i]]
		if a.Name != b.Name {
			return "it would get other columns"
		}
		from, to := deparse.TypeName(a.Type, r.today.Catalog), deparse.TypeName(b.Type, r.today.Catalog)
		if from != to {
			return fmt.Sprintf("its column %s would change from %s to %s, which stops its changefeeds",
				quote(a.Name), from, to)
		}
	}
	if !slices.Equal(keyOf(view), keyOf(next)) {
		return "it would get another key, which stops its changefeeds"
	}
	return ""
}

// redefined checks that a replacement brings nothing but corrections. Before version 3, a view kept
// the body of a function that was replaced, so its text may now call another.
func (r *reviewer) redefined(o *object, next catalog.Object) string {
	view := r.today.Catalog.ByID(o.id)
	calls := slices.ContainsFunc(next.Reads(), func(id uint32) bool {
		return r.today.Catalog.FunctionByID(id) != nil
	})
	if _, recorded := view.Options.Bindings(); recorded || !calls {
		return ""
	}
	if then := r.asDefined(o); then != nil && r.samePlan(view, then) {
		return ""
	}
	return "a function that it calls may have been replaced, and it would get the new body"
}

// refusal checks that the signer may replace a view, that validators would accept that, and that it
// costs the views above nothing. Only the first is known before the network has the version.
func (r *reviewer) refusal(o *object, text string) string {
	role, foreign := r.signer.Role, ""
	if owns, _ := r.signer.Owns(r.today.Reader(units.KindAuth), o.owner); !owns {
		role, foreign = o.owner, "it belongs to "+quote(o.owner)
	}
	if r.rules != r.today.Rules() {
		return foreign
	}
	after, rej := r.try(role, text)
	if rej != nil {
		return strings.TrimSpace(fmt.Sprintf("validators would refuse it (%s): %s. %s %s", rej.SQLState,
			rej.Message, rej.Detail, rej.Hint))
	}
	before := r.today.Catalog
	for _, id := range after.Changed(before) {
		above := before.ByID(id)
		if id == o.id || above == nil || above.Kind != catalog.View {
			continue
		}
		if loss := r.lossAbove(above, after.Upcoming(id).Relation); loss != "" {
			return loss
		}
	}
	return foreign
}

// try executes a statement as a role, and returns the catalog after it. The fork stays unchanged.
func (r *reviewer) try(role, text string) (*catalog.Catalog, *tx.Reject) {
	raws, err := sql.Parse(text)
	if err != nil {
		return nil, tx.RejectSQL("42601", err.Error())
	}
	block := r.Fork.Begin()
	defer block.Abort()
	// A replacement reads no row before it is applied.
	trial, rej := block.Trial(role, func(uint32) bool { return true })
	if rej != nil {
		return nil, rej
	}
	rej = trial.Try(&raws[0])
	_, atEnd := trial.End()
	return trial.Catalog(), cmp.Or(rej, atEnd)
}

// functionReplacement returns the statements that give a function's name the new meaning. One that
// a materialized view is known to call cannot be replaced, so it makes way for a new function.
func (r *reviewer) functionReplacement(o *object, text string) string {
	if r.rules != r.today.Rules() {
		return text
	}
	if _, rej := r.try(o.owner, text); rej == nil {
		return text
	}
	return setAside(r.model, o).sql + ";\n" + strings.TrimSuffix(o.sql(""), ";\n")
}
