package plancache

import (
	"math"
	"reflect"
	"slices"
	"strings"
	"weak"

	"weir/node/memory"
	"weir/node/pgcatalog"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/fn"
	"weir/stream/sql"
	generic "weir/stream/sql/template"
)

// Writes and calls have the generic plans that validators use; see package stream/sql/template.

// writePrefix separates the keys of their templates from those of queries.
const writePrefix = "\x00\x00"

// ParseWrite is Parse for a write that can have a template. It returns nil for any other text,
// including one that does not parse.
func (k *Cache) ParseWrite(text string) *Raw {
	shape, ok := generic.Scan(text, false)
	if !ok {
		return nil
	}
	k.key = append(append(k.key[:0], writePrefix...), shape.Key...)
	if s := k.templates[string(k.key)]; s != nil {
		k.clock++
		s.lastUsed = k.clock
		raw := sql.Raw{Text: text[s.before : len(text)-s.after], Offset: s.before, Canonical: s.canonical}
		return &Raw{Raw: raw, template: s, queryString: text, shape: shape}
	}
	if pgcatalog.Needed(text) || pgcatalog.Plain(text) != text {
		return nil
	}
	raws, err := ParseWithin(text, k.Database, k.Memory)
	if err != nil || len(raws) != 1 {
		return nil
	}
	r := &raws[0]
	if r.Settings != nil || !reflect.ValueOf(r.Clauses).IsZero() ||
		!strings.HasPrefix(text[min(r.Offset, len(text)):], r.Text) {
		return nil
	}
	r.template, r.queryString, r.shape = &template{
		before: r.Offset, after: len(text) - r.Offset - len(r.Text), canonical: r.Canonical,
		writes: !r.Raw.ReadOnly(),
	}, text, shape
	k.insert(r.template)
	return r
}

// bindWrite returns the statement from its generic plan, or nil if it must be bound as it is.
func (r *Raw) bindWrite(cat *catalog.Catalog, o sql.Options) (stmt sql.Statement) {
	if r.Settings != nil || o.Meter != nil || len(o.ParamTypes) > 0 {
		return nil
	}
	o.Args = nil
	s := r.template
	k := s.find(cat, o)
	if k == nil {
		k = &cachedPlan{cat: weak.Make(cat), options: o}
		k.options.Barrier, k.options.RowSecurity, k.options.Path = nil, nil, slices.Clone(o.Path)
		step := memory.Step{Pool: r.Memory}
		defer step.Close()
		o.Meter = cost.New(cost.MaxWork).Watch(step.Watch)
		k.generic = generic.Bind(r.shape, cat, o)
		if cost.TickBytes*cost.Unit*o.Meter.Used() > MaxPlanBytes {
			k.generic = nil
		}
		s.add(k)
	}
	r.LacksPlan = k.generic == nil
	m := cost.New(cost.MaxWork)
	env := fn.Env{Meter: fn.NewMeter(math.MaxInt64, cost.MaxWork), Limits: fn.LimitsFor(true)}
	if m.Run(func() { stmt = k.generic.Instantiate(r.shape, env, m) }) != nil {
		return nil
	}
	r.HasPlan = stmt != nil
	return stmt
}
