package migrate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"weir/app/execute"
	"weir/app/joint"
	"weir/app/link"
	"weir/app/replicated"
	"weir/app/sysunits"
	"weir/app/units"
	"weir/app/writeset"
	"weir/client/api"
	"weir/client/verify"
	"weir/node/pgcatalog/deparse"
	"weir/stream/catalog"
)

// unitReader returns a system unit of a snapshot or a trial.
type unitReader func(kind byte) *replicated.Overlay

// noteTrial adds what only a transaction that has not been applied yet can tell.
func (p *previewer) noteTrial(out *api.Preview, t *execute.Trial) {
	if out.Uses == nil {
		out.Uses = usedObjects(p.today.Catalog, t.Dependencies())
	}
	out.Cancels = append(out.Cancels, cancels(t)...)
	for _, e := range t.Erasures() {
		out.Effects = append(out.Effects, effect(p.today.Catalog, e.Stream,
			fmt.Sprintf("its rows with weir_offset from %d to %d are erased", e.Offset, e.Last-1)))
	}
}

func cancels(t *execute.Trial) (out []api.Lapse) {
	for _, l := range t.Cancelled() {
		out = append(out, api.Lapse(l))
	}
	return out
}

func usedObjects(cat *catalog.Catalog, list joint.Dependencies) (out []api.UsedObject) {
	for _, d := range list {
		if o := cat.Object(d.ID); o.Exists() {
			at := o.Named()
			name := verify.QuoteName(cat.SchemaName(at.Schema)) + "." + verify.QuoteName(at.Name)
			if o.Function != nil {
				signature := deparse.Signature(o.Function, cat.Along([]string{}))
				name += strings.Trim(strconv.QuoteToASCII(signature), `"`)
			}
			out = append(out, api.UsedObject{
				Name: name, Kind: o.Kind(), Owner: verify.QuoteName(o.Owner()), Rows: d.WatchesRows(),
			})
		}
	}
	return out
}

func effect(cat *catalog.Catalog, id uint32, text string) api.Effect {
	return api.Effect{Name: nameOf(cat, cat.Object(id)), Kind: cat.Object(id).Kind(), Effect: text}
}

// describe adds all differences from today but those of rows.
func (p *previewer) describe(out *api.Preview, after *definitions, unit unitReader) {
	before := readDefinitions(p.today.Catalog, p.today.Reader)
	var listed map[uint32]bool
	out.Definitions, listed = p.definitions(before, after)
	was, now := p.facts(before.cat, p.today.Reader), p.facts(after.cat, unit)
	all := maps.Clone(was)
	maps.Copy(all, now)
	for _, f := range slices.SortedFunc(maps.Keys(all), func(a, b fact) int {
		return cmp.Or(cmp.Compare(a.id, b.id), cmp.Compare(a.what, b.what))
	}) {
		cat := after.cat
		if !cat.Object(f.id).Exists() {
			cat = before.cat
		}
		// Of what comes or goes, and of what the SQL has, the changed definition says enough.
		both := before.cat.Object(f.id).Exists() && after.cat.Object(f.id).Exists()
		if was[f] == now[f] || listed[f.id] && (f.defined || !both) || !both && !f.defined {
			continue
		}
		out.Effects = append(out.Effects, effect(cat, f.id, fmt.Sprintf("%s: %s -> %s", f.what,
			cmp.Or(was[f], "none"), cmp.Or(now[f], "none"))))
	}
}

// fact names a property of an object.
type fact struct {
	id      uint32
	what    string
	defined bool // the SQL of a definition has it, if there is any for the object
}

// facts returns the properties of all objects that the system units hold.
func (p *previewer) facts(cat *catalog.Catalog, unit unitReader) map[fact]string {
	out := map[fact]string{}
	for _, f := range cat.Functions("") {
		if f.IsModel() {
			out[fact{f.ID, "model", true}] = fmt.Sprintf("%s of %s, with the digest %.8x",
				nameOf(cat, cat.Object(f.ID)), f.Owner, cat.Object(f.ID).Meaning())
		}
	}
	for _, r := range cat.All() {
		if r.Sequence != nil && (p.readable(r.ID) || p.readable(cmp.Or(r.Sequence.Table, r.ID))) {
			c := writeset.DecodeCounter(unit(units.KindMeta).Get(units.SequenceKey(r.ID)), r.Sequence)
			if next, left := c.Take(r.Sequence, 1); left > 0 {
				out[fact{r.ID, "next value", false}] = fmt.Sprint(next)
			}
		}
	}
	for _, g := range sysunits.Grants(unit(units.KindAuth), cat, true) {
		if o := cat.Object(g.Relation); o.Exists() && g.Role != o.Owner() && !o.Derived() {
			what := "privileges of " + grant{role: g.Role}.grantee()
			out[fact{g.Relation, what, true}] = strings.Join(g.Granted, ", ")
		}
	}
	for _, l := range link.All(unit(units.KindLinks)) {
		out[fact{l.Relation, "link to " + l.Server, false}] = fmt.Sprint(l.State)
	}
	return out
}

// committedEffects returns the differences that appear only once a change has been committed.
func (p *previewer) committedEffects() (out []api.Effect) {
	fork := p.Fork.Snapshot()
	for _, r := range fork.Catalog.All() {
		if r.Kind == catalog.Stream && p.today.Catalog.ByID(r.ID) != nil && p.readable(r.ID) &&
			!slices.Equal(p.today.Watermarks(r.ID), fork.Watermarks(r.ID)) {
			out = append(out, effect(fork.Catalog, r.ID, "its watermark moves"))
		}
	}
	return out
}
