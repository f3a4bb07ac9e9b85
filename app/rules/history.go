package rules

import (
	"encoding/hex"
	"slices"
	"strings"

	"weir/stream/catalog"
	"weir/stream/value"
)

// Formula is an earlier text of a view or a function.
type Formula struct {
	SQL       string
	Height    int64 // at which it was defined, or 0 if it is older than the history
	Approvers []string
}

// The columns of weir_definitions.
const (
	historyHeight, historySchema, historyOwner, historyChange      = 1, 4, 6, 7
	historyText, historyMeaning, historyProposal, historyApprovers = 8, 9, 12, 13
)

// earlierFormulas is what the earlier formulas of a definition mean for others.
type earlierFormulas struct {
	firstCutover int64  // the height of the oldest FROM WINDOW or FROM HEIGHT among them, or 0
	superseded   []byte // the meanings of those that no later one contains, in hexadecimal
}

// setHistory finds the formulas in effect, with the changes that have led to them. Unless since is
// 0, those that were in effect at any time from that height on count too.
func (d *definition) setHistory(since int64) (out earlierFormulas) {
	rows := d.effectiveChanges()
	if len(rows) == 0 {
		return out
	}
	last := rows[len(rows)-1]
	d.Schema, d.Height = last[historySchema].S, last[historyHeight].I
	d.Approvers, d.Proposals, d.Earlier = textsOf(last[historyApprovers]), nil, nil
	// The text of a table or a type grows with each ALTER, which leaves the earlier statements valid.
	grows := d.object.Data() && d.Collective() && last[historyOwner].S == d.Owner
	approvers, present := textsOf(last[historyApprovers]), true
	handedOver := false // whoever approves a handover approves all formulas that are then in effect
	for i, change := range slices.Backward(rows) {
		if !handedOver {
			d.approve(change)
			approvers = common(approvers, textsOf(change[historyApprovers]))
			handedOver = i > 0 && rows[i-1][historyOwner].S != change[historyOwner].S
		}
		if grows || change[historyChange].S == "alter" {
			continue
		}
		text, height := change[historyText].S, change[historyHeight].I
		if !present {
			d.Earlier = append(d.Earlier, Formula{text, height, approvers})
		}
		switch present = false; {
		case i == 0:
			return out
		case isView(d.object) && cutoverClause(text) != "":
			out.firstCutover = height
		case height == out.firstCutover: // version 4 does not record whether it took effect
		case since > 0 && height >= since && (isView(d.object) || isInlined(d.object)):
			out.superseded, handedOver = append(out.superseded, rows[i-1][historyMeaning].S...), false
		default:
			return out
		}
		if !handedOver {
			approvers = textsOf(rows[i-1][historyApprovers])
		}
	}
	return out
}

func (r *Rule) approve(change []value.Datum) {
	r.Approvers = common(r.Approvers, textsOf(change[historyApprovers]))
	if p := change[historyProposal]; !p.IsNull() && !slices.Contains(r.Proposals, p.I) {
		r.Proposals = slices.Insert(r.Proposals, 0, p.I)
	}
}

func common(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(s string) bool { return !slices.Contains(b, s) })
}

func isView(o catalog.Object) bool { return o.Relation != nil && o.Relation.Kind == catalog.View }

// isInlined reports whether the plans that use an object contain a copy of its formula.
func isInlined(o catalog.Object) bool {
	return o.Function != nil || o.Relation != nil && o.Relation.Kind == catalog.PlainView
}

// effectiveChanges omits the changes of a materialized view that are about a query which has not
// replaced its own. Other objects change at once, but some also without a statement, as when
// training ends.
func (d *definition) effectiveChanges() (rows [][]value.Datum) {
	if !isView(d.object) {
		return d.changes
	}
	revertTo := func(meaning string) {
		for len(rows) > 0 && rows[len(rows)-1][historyMeaning].S != meaning {
			rows = rows[:len(rows)-1]
		}
	}
	for _, change := range d.changes {
		if change[historyChange].S == "cancel" {
			revertTo(change[historyMeaning].S)
		} else {
			rows = append(rows, change)
		}
	}
	meaning := d.object.Meaning()
	revertTo(hex.EncodeToString(meaning[:]))
	return rows
}

// cutoverClause returns the FROM WINDOW or FROM HEIGHT of a materialized view's text, or "". The
// text is canonical, but the history may have cut it short, so it need not split into tokens.
func cutoverClause(text string) string {
	start, quote := -1, byte(0)
	for i := range len(text) {
		switch c := text[i]; {
		case quote != 0:
			if c == quote {
				quote = 0
			}
		case c == '"' || c == '\'':
			quote = c
		case hasWords(text[i:], " FROM WINDOW ") || hasWords(text[i:], " FROM HEIGHT "):
			start = i + 1
		case start >= 0 && (hasWords(text[i:], " FROM ") || hasWords(text[i:], " AS ")):
			return text[start:i]
		case hasWords(text[i:], " AS "):
			return ""
		}
	}
	return text // it ends before its query, so it may have had the clause
}

func hasWords(text, words string) bool {
	return len(text) >= len(words) && strings.EqualFold(text[:len(words)], words)
}

// copiedSince returns the objects whose earlier formulas live on in others, each with the height
// from which that is so. A closing view keeps the rows of everything below it, and the earlier
// periods of a view keep the functions and plain views that were inlined.
func (r *rulesReader) copiedSince() map[uint32]int64 {
	since := map[uint32]int64{}
	mark := func(from catalog.Object, height int64, keeps func(catalog.Object) bool) {
		seen := map[uint32]bool{}
		for left := from.Reads(); len(left) > 0; left = left[1:] {
			if id := left[0]; !seen[id] && keeps(r.seen[id]) {
				if seen[id] = true; since[id] == 0 || height < since[id] {
					since[id] = height
				}
				left = append(left, r.seen[id].Reads()...)
			}
		}
	}
	for _, d := range r.found {
		if view := r.closingView(d); view.Exists() && len(d.changes) > 0 {
			mark(view, max(1, d.changes[0][historyHeight].I), catalog.Object.Exists)
		}
	}
	for _, d := range r.found {
		if height := d.setHistory(since[d.id]).firstCutover; height > 0 {
			mark(d.object, height, isInlined)
		}
	}
	return since
}

// closingName returns the name of the closing view whose closed periods d may hold.
func (d *definition) closingName() (name catalog.Name, ok bool) {
	name = d.object.Named()
	name.Name, ok = strings.CutSuffix(name.Name, "_closed")
	return name, ok && d.isJointTable()
}

// closingView returns a view among the rules that compares the closed periods in d with their
// source, or the zero value.
func (r *rulesReader) closingView(d *definition) catalog.Object {
	name, ok := d.closingName()
	for i := 0; ok && i < len(r.found); i++ {
		o := r.found[i].object
		if n := o.Named(); isView(o) && slices.Contains(o.Relation.Inputs, d.id) &&
			n.Schema == name.Schema && o.Owner() == d.Owner &&
			(n.Name == name.Name || n.Name == name.Name+"_adjustments") {
			return o
		}
	}
	return catalog.Object{}
}

// reachSource adds the closing view, and so its source, if d holds closed periods.
func (r *rulesReader) reachSource(d *definition) {
	if name, ok := d.closingName(); ok && !r.closingView(d).Exists() {
		if view := r.relation(name); view != nil && view.Kind == catalog.View &&
			view.Owner == d.Owner && slices.Contains(view.Inputs, d.id) {
			r.reach([]uint32{view.ID})
		}
	}
}

// EarlierQueries returns a comment with the queries that a materialized view applies to earlier
// periods, or "". changes are its rows of weir_definitions, in the order of their key.
func EarlierQueries(view *catalog.Relation, changes [][]value.Datum) string {
	if view.Options.Get(catalog.OptionCutover) == "" {
		return ""
	}
	d := definition{object: catalog.Object{Relation: view}, changes: changes}
	d.setHistory(0)
	text := "The query applies only " + cutoverClause(view.SQL) + ". Earlier periods have:"
	if len(d.Earlier) == 0 {
		text += " queries that weir_definitions lacks"
	}
	for _, f := range d.Earlier {
		text += "\n" + f.SQL
	}
	return "-- " + strings.NewReplacer("\n", "\n-- ", "\r", "\r-- ").Replace(text) + "\n"
}
