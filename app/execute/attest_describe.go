package execute

import (
	"bytes"
	"cmp"
	"errors"
	"slices"
	"strings"

	"weir/app/attestation"
	"weir/app/replicated"
	"weir/app/rules"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/ledger/proof"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// The price of reading definitions: definitionReadWork for each read, and a unit for every
// definitionUnitBytes.
const definitionReadWork, definitionUnitBytes = 16, 64

// settingCall is in the stored form of every condition that reads a custom setting.
const settingCall = "current_setting"

// addPolicies lists the policies that a query applies. It rejects the query if it or one of those
// reads a custom setting, which the caller would choose.
func (b *blockExecutor) addPolicies(d *attestation.Document, q *sql.Select) *tx.Reject {
	var reads, othersRead bool
	seen := map[plan.Reading]bool{}
	for _, read := range plan.Readings(q.Plan) {
		if read.Policies == "" {
			continue
		}
		role := cmp.Or(read.By, d.Role)
		key := plan.Reading{Relation: cmp.Or(b.relation(read.Relation).Of, read.Relation), By: role}
		b.s.Budget.Charge(int64(len(read.Policies)/definitionUnitBytes), 0)
		def := b.s.Restricting(key.Relation, role)
		if def == nil || seen[key] {
			continue
		}
		seen[key] = true
		applied := attestation.Policy{Schema: b.schemaOf(def), Relation: def.Name, Role: role}
		for _, p := range def.RowSecurity().Policies {
			if (p.Command == catalog.ForAll || p.Command == catalog.ForSelect) &&
				(len(p.Roles) == 0 || slices.Contains(p.Roles, role)) {
				applied.Names = append(applied.Names, p.Name)
				reads = reads || bytes.Contains(p.Using, []byte(settingCall)) ||
					p.UsingQuery != nil && strings.Contains(p.UsingQuery.SQL, settingCall)
			}
		}
		d.Policies = append(d.Policies, applied)
		othersRead = othersRead || strings.Contains(read.Policies, settingCall)
	}
	// The binder also reports the settings of policies that do not apply.
	if len(q.Custom) > 0 || q.ReadsSettings && (reads || !othersRead) {
		return errNotAttestable("reads a custom setting, itself or through a policy")
	}
	return nil
}

func (b *blockExecutor) schemaOf(def *catalog.Relation) string {
	return b.x.Catalog.SchemaName(def.Schema)
}

// describe adds to a document what its query has used, the caveats and the rules.
func (b *blockExecutor) describe(d *attestation.Document, q *sql.Select) {
	if d.Path = q.Path; d.Path == nil {
		d.Path = []string{catalog.PublicName}
	}
	for _, name := range value.SettingNames() {
		if name == value.TimeZone || slices.Contains(q.Settings.Changed(), name) {
			d.Settings = append(d.Settings, attestation.Setting{Name: name, Value: q.Settings.Get(name)})
		}
	}
	scanned := plan.Inputs(q.Plan)
	for _, id := range scanned {
		if def := b.relation(id); def.Of != 0 && (def.Log() || slices.Contains(q.Bases, def.Of)) {
			scanned = append(scanned, def.Of)
		}
	}
	slices.Sort(scanned)
	scanned = slices.Compact(scanned)
	named := slices.Concat(scanned, q.Views, rules.Overloads(b.x.Catalog, q.Callable))
	b.addUses(d, named)
	for _, hash := range plan.Blobs(q.Plan) {
		d.Models = append(d.Models, attestation.Model{Hash: hash})
	}
	b.addViews(d, scanned)
	b.addSources(d, scanned)
	found, err := rules.Writers.Read(named, b.readDefinitions)
	b.s.Budget.Charge(0, 0) // aborts if the budget has run out
	invariant.Check(err == nil, "the definitions behind an answer cannot be read: %v", err)
	found.SetQuery(d.SQL, q.Plan)
	d.Rules = *found
}

func (b *blockExecutor) addUses(d *attestation.Document, named []uint32) {
	for _, id := range named {
		o := b.x.Catalog.Object(id)
		if !o.Exists() {
			continue
		}
		use := attestation.Object{
			Kind: o.Kind(), Schema: b.x.Catalog.SchemaName(o.Named().Schema), Name: o.Named().Name,
			Owner: o.Owner(),
		}
		if o.Derived() {
			use.Kind = "relation"
		}
		d.Uses = append(d.Uses, use)
	}
	d.Uses = slices.Compact(d.Uses) // overloads
}

// addViews adds the omitted rows and the models of the materialized views among the scanned
// relations and below them.
func (b *blockExecutor) addViews(d *attestation.Document, scanned []uint32) {
	seen := map[uint32]bool{}
	for left := slices.Clone(scanned); len(left) > 0; left = left[1:] {
		def := b.relation(left[0])
		if def.Kind != catalog.View || seen[def.ID] {
			continue
		}
		seen[def.ID], left = true, append(left, def.Inputs...)
		if n := b.x.Status[def.ID].ErrorCount; n > 0 && def.SkipsFailedRows() { // or it has no effect
			d.Failed = append(d.Failed, b.caveat(def, n, true))
		}
		if n := replicated.LeftOut(b.meta, def.ID); n > 0 { // it counts rows that the view may hide
			d.Late = append(d.Late, b.caveat(def, n, b.s.MayReadAll(def.Inputs...) == nil))
		}
		for _, hash := range def.Options.Blobs() {
			d.Models = append(d.Models, attestation.Model{Hash: hash, View: def.Name})
		}
	}
}

// addSources adds the rows that the scanned relations have lost, and the links that feed them.
func (b *blockExecutor) addSources(d *attestation.Document, scanned []uint32) {
	var imports catalog.Imports
	for _, id := range scanned {
		def, status := b.relation(id), b.x.Status[id]
		if status == nil {
			continue
		}
		if imports.Merge(status.Imports()); len(status.CompleteFrom) > 0 {
			known := def.Kind == catalog.Stream && b.s.MayReadAll(id) == nil
			d.Expired = append(d.Expired, b.caveat(def, status.CompleteFrom[0], known))
		}
	}
	d.Links, d.LinkProblems = imports.Servers, imports.Problems
}

func (b *blockExecutor) caveat(def *catalog.Relation, n uint64, known bool) attestation.Caveat {
	c := attestation.Caveat{Schema: b.schemaOf(def), Relation: def.Name}
	if known {
		c.Number = &n
	}
	return c
}

var errBudgetGone = errors.New("the budget has run out")

// readDefinitions is the metered rules.RangeReader of the committed state.
func (b *blockExecutor) readDefinitions(u proof.Unit, lo, hi []byte) (out []proof.Entry, _ error) {
	if b.s.Budget.Take(definitionReadWork) {
		b.s.Base.Reader(u).Scan(lo, hi, func(key, value []byte) bool {
			out = append(out, proof.Entry{Key: bytes.Clone(key), Value: bytes.Clone(value)})
			return b.s.Budget.Take(int64(1 + len(value)/definitionUnitBytes))
		})
	}
	if b.s.Budget.Gone() {
		return nil, errBudgetGone
	}
	return out, nil
}
