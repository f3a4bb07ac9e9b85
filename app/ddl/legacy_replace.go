package ddl

import (
	"strings"

	"weir/app/tx"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/value"
)

// legacyReplace is the end of replace under legacy.ReplaceRebuildsReaders: the view and all views
// above it are rebuilt.
func (d *Runner) legacyReplace(s *sql.CreateView) *tx.Reject {
	cat := d.s.Catalog()
	rebuilt := append(cat.Next().Dependents(s.Relation.ID), s.Relation)
	if rej := d.s.PayRestart(rebuilt...); rej != nil {
		return rej
	}
	if rej := d.checkRebuilt(rebuilt, s.Retained); rej != nil {
		return rej
	}
	d.warnOfResetOptions(cat.ByID(s.Relation.ID), s.Relation)
	d.noteNamed(s.Relation, s.Plan)
	d.Created, d.Regranted = append(d.Created, s.Relation.ID), append(d.Regranted, s.Relation.ID)
	if d.s.X.Rules.Supports(feature.Successors) && cat.CanSucceed(spareIDs) {
		d.succeed(s.Relation)
		return nil
	}
	d.s.Define().Replace(s.Relation)
	d.s.Defined(s.Relation)
	d.addStep(func(b Block) { b.ReplaceView(s.Relation, s.Plan) })
	return nil
}

// checkRebuilt refuses a replacement after which one of the rebuilt views would lack expired rows.
// FROM RETAINED accepts that for the signer's own views. Blocks also take it as the consent of
// other owners, so only nodes refuse it for theirs.
func (d *Runner) checkRebuilt(rebuilt []*catalog.Relation, fromRetained bool) *tx.Reject {
	if !fromRetained || d.s.InSession() { // first, so that no hint recommends FROM RETAINED in vain
		for _, def := range rebuilt {
			rej := d.checkRetained(def, false, HintForeignView)
			if rej != nil && !d.s.Member.Network && d.s.MayOwn(def) != nil {
				return rej
			}
		}
	}
	for _, def := range rebuilt {
		if rej := d.checkRetained(def, fromRetained, HintReplace); rej != nil {
			return rej
		}
	}
	return nil
}

// warnOfResetOptions names the options that change because of legacy.ReplaceResetsOptions.
func (d *Runner) warnOfResetOptions(old, def *catalog.Relation) {
	before, after := strings.ToLower(old.SQL), strings.ToLower(def.SQL)
	var names []string
	for _, name := range append(value.SettingNames(),
		catalog.OptionOnError, "allowed_lateness", "state_entries") {
		//weir:superlinear the names are short constants
		had, has := strings.Contains(before, name+" = "), strings.Contains(after, name+" = ")
		if !has && (had || old.Options.Get(name) != def.Options.Get(name)) {
			names = append(names, name)
		}
	}
	if len(names) > 0 {
		d.Notices = append(d.Notices, tx.Notice{
			SQLState: "01000",
			Message:  "materialized view " + quote(def) + " does not keep its " + strings.Join(names, ", "),
			Hint:     "Before protocol version 4, CREATE OR REPLACE must repeat them in WITH (...).",
		})
	}
}
