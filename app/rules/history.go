package rules

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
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
	historyHeight, historyKind, historySchema, historyName   = 1, 3, 4, 5
	historyOwner, historyChange, historyText, historyMeaning = 6, 7, 8, 9
	historyRole, historyProposal, historyApprovers           = 11, 12, 13
)

// EndedReads returns what follows the meaning in a row of weir_definitions that ends a formula: the
// ids of the objects that it has read.
func EndedReads(ids []uint32) string {
	return "/" + strings.Trim(fmt.Sprint(slices.Compact(slices.Sorted(slices.Values(ids)))), "[]")
}

// endedReads decodes EndedReads. Protocol version 4 has not recorded them.
func endedReads(change []value.Datum) (ids []uint32, recorded bool) {
	_, list, recorded := strings.Cut(change[historyMeaning].S, "/")
	for text := range strings.FieldsSeq(list) {
		id, err := strconv.ParseUint(text, 10, 32)
		ids, recorded = append(ids, uint32(id)), recorded && err == nil
	}
	return ids, recorded
}

func meaningOf(change []value.Datum) string {
	meaning, _, _ := strings.Cut(change[historyMeaning].S, "/")
	return meaning
}

// earlierFormulas is what the earlier formulas of a definition mean for others.
type earlierFormulas struct {
	firstCutover int64  // the height of the oldest FROM WINDOW or FROM HEIGHT among them, or 0
	superseded   []byte // the meanings of those that no later one contains, in hexadecimal
	// ends are the changes that have replaced them.
	ends [][]value.Datum
	// detachments are the changes since which a formula in effect keeps copies of other objects.
	detachments [][]value.Datum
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
	grows := !d.Formula && d.Collective() && last[historyOwner].S == d.Owner
	approvers, present := textsOf(last[historyApprovers]), true
	handedOver := false // to approve a handover is to approve all formulas that are then in effect
	rebound := false    // a later change has ended the copies of this formula
	for i, change := range slices.Backward(rows) {
		if !handedOver {
			d.approve(change)
			approvers = common(approvers, textsOf(change[historyApprovers]))
			handedOver = i > 0 && rows[i-1][historyOwner].S != change[historyOwner].S
		}
		if change[historyChange].S == "alter" {
			copied, recorded := endedReads(change)
			if rebound = rebound || recorded && len(copied) == 0; recorded && !rebound {
				out.detachments = append(out.detachments, change)
			}
			continue
		}
		if rebound = false; grows {
			continue
		}
		text, height := change[historyText].S, change[historyHeight].I
		if !present {
			d.Earlier = append(d.Earlier, Formula{text, height, approvers})
		}
		switch present = false; {
		case i == 0:
			return out
		case d.isView() && cutoverClause(text) != "":
			out.firstCutover = height
		case height == out.firstCutover: // version 4 does not record whether it took effect
		case since > 0 && height >= since && (d.isView() || d.isInlined()):
			out.superseded, handedOver = append(out.superseded, meaningOf(rows[i-1])...), false
		default:
			return out
		}
		out.ends = append(out.ends, change)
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

func (r *Rule) isView() bool { return r.Kind == "materialized view" }

// isInlined reports whether the plans that use an object contain a copy of its formula.
func (r *Rule) isInlined() bool { return r.Formula && !r.isView() && r.Kind != "sequence" }

// effectiveChanges omits the changes of a materialized view that are about a query which has not
// replaced its own. Other objects change at once, but some also without a statement, as when
// training ends.
func (d *definition) effectiveChanges() (rows [][]value.Datum) {
	if !d.isView() {
		return d.changes
	}
	revertTo := func(meaning string) {
		for len(rows) > 0 && meaningOf(rows[len(rows)-1]) != meaning {
			rows = rows[:len(rows)-1]
		}
	}
	for _, change := range d.changes {
		if change[historyChange].S == "cancel" {
			revertTo(meaningOf(change))
		} else {
			rows = append(rows, change)
		}
	}
	if !d.Former {
		meaning := d.object.Meaning()
		revertTo(hex.EncodeToString(meaning[:]))
	}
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

// EarlierQueries returns a comment with the queries that a materialized view applies to earlier
// periods, or "". changes are its rows of weir_definitions, in the order of their key.
func EarlierQueries(view *catalog.Relation, changes [][]value.Datum) string {
	if view.Options.Get(catalog.OptionCutover) == "" {
		return ""
	}
	o := catalog.Object{Relation: view}
	d := definition{Rule: Rule{Kind: o.Kind(), Formula: true}, object: o, changes: changes}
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
