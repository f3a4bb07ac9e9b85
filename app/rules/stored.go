package rules

import (
	"crypto/sha256"
	"slices"
	"strconv"
	"strings"

	"weir/internal/canon"
	"weir/stream/catalog"
)

// reachStored adds the functions that the generated columns, defaults and checks of agreed tables,
// streams and domains call. Those of an organisation only determine the rows that it controls.
func (r *rulesReader) reachStored() {
	first := len(r.found)
	for i := 0; i < len(r.found) && r.extent >= Sources; i++ {
		d := r.found[i]
		if i >= first {
			d.embedded = d.object.Function != nil && !d.object.Function.Interpreted()
			r.reachSource(d)
		}
		if !d.object.Data() {
			continue
		}
		if d.setHistory(0); d.agreed() {
			var all []uint32
			all, d.generators = templateCalls(d.object.Relation)
			r.reach(all)
		}
	}
}

// templateCalls returns the functions in the templates of a relation, and those among them that
// generate columns. See docs/spec/catalog.md.
func templateCalls(def *catalog.Relation) (all, generators []uint32) {
	for _, o := range def.Options {
		column, isDefault := strings.CutPrefix(o.Name, "weir.default.")
		if !isDefault && !strings.HasPrefix(o.Name, "weir.check.") {
			continue
		}
		at, _ := strconv.ParseUint(column, 10, 16)
		generates := isDefault && int(at) < len(def.Columns) && def.Columns[at].Computed
		template := canon.NewReader([]byte(o.Value))
		template.Take(sha256.Size)
		for range template.Count() {
			id := template.U32()
			if all = append(all, id); generates {
				generators = append(generators, id)
			}
			for range template.Count() { // the arguments
				template.Bytes()
			}
		}
	}
	return all, generators
}

// followGenerators follows the functions of generated columns, whose stored values outlast a
// replacement. It begins where the owner got the table, since a handover approves its rows.
func (r *rulesReader) followGenerators(d *definition) {
	var since int64
	for _, change := range slices.Backward(d.history) {
		if change[historyOwner].S != d.Owner {
			break
		}
		since = max(1, change[historyHeight].I)
	}
	r.extend(d.generators, span{inlined: since})
}
