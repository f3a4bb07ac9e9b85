package rules

import (
	"cmp"
	"encoding/hex"
	"math"
	"slices"
)

// span says which part of an object's history can have computed rows of an answer.
type span struct {
	// closed is the height from which closed periods can have rows of it, and inlined that from which
	// the earlier periods of a view can have a copy of it. Each is 0 if there is none.
	closed, inlined int64
	// until is the last height at which a formula is known to have read a former object.
	until int64
}

// earliest returns the lesser of two heights, of which 0 is none.
func earliest(a, b int64) int64 { return min(cmp.Or(a, b), cmp.Or(b, a)) }

// followEarlier gives each definition its earlier formulas, and adds the objects that only those
// read. Spans only grow, so it ends.
func (r *rulesReader) followEarlier() {
	for again := true; again; {
		again = false
		for i := 0; i < len(r.found) && r.err == nil; i++ {
			if d := r.found[i]; !d.followed {
				d.followed, again = true, true
				r.follow(d)
			}
		}
	}
}

// follow passes the span of a definition on to all that its formulas in effect read.
func (r *rulesReader) follow(d *definition) {
	reads, until := d.object.Reads(), int64(math.MaxInt64)
	if d.Former {
		reads, until = r.rewind(d)
	}
	d.past = d.setHistory(earliest(d.span.closed, d.span.inlined))
	below := span{d.span.closed, earliest(d.span.inlined, d.past.firstCutover), until}
	r.extend(reads, below)
	if d.past.firstCutover > 0 && !d.Former {
		r.extendEvaluated(d)
	}
	for _, end := range d.past.ends {
		ids, recorded := endedReads(end)
		d.Unknown, below.until = d.Unknown || !recorded, end[historyHeight].I
		r.extend(ids, below)
	}
	r.followCopies(d, below)
	r.followSources(d)
	r.followGenerators(d)
}

// followCopies follows the functions and plain views of which a detached view keeps copies, as they
// were when it was detached. Before protocol version 5, that has left only names without objects.
func (r *rulesReader) followCopies(d *definition, below span) {
	for _, change := range d.past.detachments {
		ids, _ := endedReads(change)
		for _, id := range ids {
			if o, reached := r.seen[id]; reached && !o.Exists() { // a name is bound to what was dropped
				delete(r.seen, id)
				delete(r.byID, id)
			}
		}
		height := change[historyHeight].I
		r.extend(ids, span{below.closed, earliest(below.inlined, height), height})
	}
	if d.isView() && !d.Former && !d.object.Relation.IsDetached() {
		gone := func(id uint32) bool { return !r.seen[id].Exists() }
		d.Unknown = d.Unknown || slices.ContainsFunc(d.object.Reads(), gone)
	}
}

// extendEvaluated treats the materialized views whose queries a view evaluates itself as inlined.
func (r *rulesReader) extendEvaluated(view *definition) {
	for _, id := range view.object.Reads() {
		d := r.byID[id]
		if d == nil || d.id != id || !d.isView() || slices.Contains(view.object.Relation.Inputs, id) {
			continue
		}
		if since := earliest(d.span.inlined, view.past.firstCutover); since != d.span.inlined {
			d.span.inlined, d.followed = since, false
		}
	}
}

func (r *rulesReader) extend(ids []uint32, by span) {
	for _, id := range ids {
		d := r.definitionOf(id)
		if d == nil {
			continue
		}
		was := d.span
		d.span.closed = earliest(was.closed, by.closed)
		if d.isInlined() {
			d.span.inlined = earliest(was.inlined, by.inlined)
		}
		if d.Former {
			d.span.until = max(was.until, by.until)
		}
		d.followed = d.followed && d.span == was
	}
}

// definitionOf returns the definition of an object or of its parent, or nil if it has never
// existed. One that the present formulas do not reach is added as a former one.
func (r *rulesReader) definitionOf(id uint32) *definition {
	if d, known := r.byID[id]; known {
		return d
	}
	o, reached := r.seen[id]
	if !reached {
		o = r.object(id)
	}
	if r.byID[id] = nil; o.Derived() {
		r.byID[id] = r.definitionOf(o.Relation.Of)
	} else if !reached {
		if d := r.load(id, o); o.Exists() || len(d.history) > 0 {
			d.Former, d.Final = true, false
			r.add(d)
		}
	}
	return r.byID[id]
}

// rewind takes a former object back to when it was last in use. It returns what the object then
// read, and until which height.
//
// A view goes on reading its inputs until its replacement takes effect, at a height that is not
// recorded. So their later changes by scripts count too. Others cannot reach what is still in use.
func (r *rulesReader) rewind(d *definition) (reads []uint32, until int64) {
	reads, until, d.changes = d.object.Reads(), math.MaxInt64, nil
	owner, ended := d.Owner, false
	for i, change := range d.history {
		what, late := change[historyChange].S, i > 0 && change[historyHeight].I > d.span.until
		ended = ended || what == "drop" || late && (d.isInlined() || change[historyProposal].IsNull())
		if ended && (what == "drop" || what == "replace") {
			reads, _ = endedReads(change)
			until = change[historyHeight].I
			break
		} else if ended {
			continue
		}
		if d.changes = append(d.changes, change); what != "alter" && what != "cancel" {
			d.SQL = change[historyText].S
		}
		if !late {
			d.Name, owner = change[historyName].S, change[historyOwner].S
		}
	}
	if r.setOwner(d, owner); d.isInlined() {
		until = d.span.until
	}
	return reads, until
}

// formerMeaning returns what a former object adds to the hash, and whether it decides the answer.
// Dropping the object changes neither.
func (d *definition) formerMeaning() (meaning []byte, decides bool) {
	if !d.Formula && !d.agreed() && !d.scriptedBy(d.Owner) {
		return nil, false
	}
	if len(d.changes) > 0 {
		return append([]byte(meaningOf(d.changes[len(d.changes)-1])), d.past.superseded...), true
	}
	digest := d.object.Meaning()
	return hex.AppendEncode(nil, digest[:]), true
}
