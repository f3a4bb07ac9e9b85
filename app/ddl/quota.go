package ddl

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"weir/app/auth"
	"weir/app/blind"
	"weir/app/tx"
	"weir/app/units"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// minDependencies is the least share of an organisation. Below it, DDL need not read the roles.
const minDependencies = 1024

// maxDependencies limits the dependencies of all relations, which DDL pays to follow. Without a
// limit, one member could make that unaffordable.
func maxDependencies(views uint32) uint64 { return 32 * uint64(max(views, 4096)) }

// checkDependencies rejects a statement that raises an organisation's dependencies above its share.
func (d *Runner) checkDependencies(before *catalog.Catalog) *tx.Reject {
	after, together := d.s.Catalog(), func(string) string { return "" }
	if d.s.X.Rules.Has(legacy.UnlimitedDependencies) ||
		after.Dependencies(together)[""] <= minDependencies {
		return nil
	}
	d.s.ChargeCatalog(1)
	shares := d.shares()
	had, has := before.Dependencies(shares.Org), after.Dependencies(shares.Org)
	for _, org := range slices.Sorted(maps.Keys(has)) {
		limit := max(minDependencies, shares.Of(org, maxDependencies(d.s.X.Params.Views)))
		if has[org] > had[org] && uint64(has[org]) > limit {
			rej := tx.RejectSQL("53400", fmt.Sprintf("the organisation's views and tables would have %d "+
				"dependencies, more than its limit of %d", has[org], limit))
			rej.Hint = "Drop views that read many relations, or raise the parameter views by a vote."
			return rej
		}
	}
	return nil
}

// The limits below are those of a whole network. Half of each is reserved for the organisations
// according to their shares, and the other half is first come, first served. No member can thus
// make the DDL of another fail, unless that one has used up what is reserved for it.

// MaxRelations limits the relations of a network, including derived ones such as <view>_errors.
// Each block and each statement visits some of them.
func MaxRelations(views uint32) int { return 8 * int(max(views, 4096)) }

// MaxDefinitionBytes limits the sum of DefinitionBytes, and so the memory of compiled definitions.
func MaxDefinitionBytes(views uint32) int { return (8 << 10) * int(max(views, 4096)) }

// MaxIndexes limits the indexes of a network, for each of which DDL pays as for a relation.
func MaxIndexes(views uint32) int { return MaxRelations(views) / 2 }

// DefinitionBytes is the size of a relation's text, plan, options, expressions, comments and
// columns. It covers all that another role's DDL may have to search.
func DefinitionBytes(def *catalog.Relation) int {
	const columnBytes = 24
	n := len(def.SQL) + len(def.Plan) + columnBytes*len(def.Columns)
	for i := range def.Checks {
		n += len(def.Checks[i].Expr)
	}
	for i := range def.Columns {
		c := &def.Columns[i]
		n += len(c.Default) + len(c.Fill) + len(c.Type.Fields)
	}
	for i := range def.Comments {
		n += len(def.Comments[i].Text)
	}
	for _, o := range def.Options {
		n += len(o.Value)
	}
	for _, u := range def.Uniques {
		n += len(u.Where)
		for _, k := range u.Keys {
			n += len(k.Expr)
		}
	}
	return n
}

// usage is how much of one limit each role uses.
type usage map[string]int

func (u usage) total() (n int) {
	//weir:unordered a sum has no order
	for _, used := range u {
		n += used
	}
	return n
}

func (u usage) byOrganisation(shares auth.Shares) usage {
	out := usage{}
	//weir:unordered sums have no order
	for role, used := range u {
		out[shares.Org(role)] += used
	}
	return out
}

// quota is a limit of the network, and the plural of what it counts.
type quota struct {
	what  string
	limit int
}

func (q quota) unreserved() int { return q.limit - q.limit/2 }

// check rejects a change of usage that takes an organisation beyond its reserve, and what the
// others have left of the unreserved half.
func (q quota) check(before, after usage, shares auth.Shares) *tx.Reject {
	had, has := before.byOrganisation(shares), after.byOrganisation(shares)
	excess := func(org string) int { return max(0, has[org]-int(shares.Of(org, uint64(q.limit/2)))) }
	orgs, taken := slices.Sorted(maps.Keys(has)), 0
	for _, org := range orgs {
		taken += excess(org)
	}
	for _, org := range orgs {
		if over := min(excess(org), taken-q.unreserved()); over > 0 && has[org] > had[org] {
			rej := tx.RejectSQL("53400", fmt.Sprintf("the organisation would have %d %s, but only %d "+
				"of the network's limit of %d are left for it", has[org], q.what, has[org]-over, q.limit))
			rej.Hint = "Drop objects that are no longer needed."
			return rej
		}
	}
	return nil
}

// catalogQuotas are the limits on what the catalog holds, in the order of catalogUsage.
func catalogQuotas(views uint32) [7]quota {
	return [...]quota{
		{"relations", MaxRelations(views)},
		{"bytes of definitions", MaxDefinitionBytes(views)},
		{"blinded relations", blind.MaxRelations},
		{"types", catalog.MaxEnums},
		{"functions", MaxFunctions},
		{"schemas", catalog.MaxSchemas},
		{"indexes", MaxIndexes(views)},
	}
}

func catalogUsage(cat *catalog.Catalog) [7]usage {
	relations, bytes, blinded := usage{}, usage{}, usage{}
	types, functions, schemas, indexes := usage{}, usage{}, usage{}, usage{}
	for all := cat.All(); len(all) > 0; { // one owner's relations mostly follow each other
		owner, n, size := all[0].Owner, 0, 0
		for ; n < len(all) && all[n].Owner == owner; n++ {
			r := all[n]
			// ERASE records its height, and must not fail on the quota.
			size += DefinitionBytes(r) - len(r.Options.Get(catalog.OptionErased))
			if next := cat.ByID(catalog.SuccessorOf(r.ID)); r.Kind == catalog.View && next != nil {
				size += DefinitionBytes(next)
			}
			if r.Blinding() != 0 {
				blinded[owner]++
			}
		}
		relations[owner], bytes[owner], all = relations[owner]+n, bytes[owner]+size, all[n:]
	}
	for _, t := range cat.Types() {
		types[t.Owner]++
	}
	for _, f := range cat.Functions("") {
		functions[f.Owner]++
	}
	for _, s := range cat.Schemas() {
		schemas[s.Owner]++
	}
	for _, x := range cat.Indexes(0) {
		indexes[cat.ByID(x.Of).Owner]++
	}
	return [...]usage{relations, bytes, blinded, types, functions, schemas, indexes}
}

// checkCatalogQuotas rejects a statement that has changed the catalog beyond a quota.
func (d *Runner) checkCatalogQuotas(before *catalog.Catalog) *tx.Reject {
	if d.s.X.Rules.Has(legacy.MemberUsesUpLimits) || d.s.Catalog() == before || d.evicts {
		return nil
	}
	d.s.ChargeCatalog(1)
	has := catalogUsage(d.s.Catalog())
	var had [len(has)]usage
	for i, q := range catalogQuotas(d.s.X.Params.Views) {
		if has[i].total() <= q.unreserved() {
			continue
		}
		if had[i] == nil {
			d.s.ChargeCatalog(1)
			had = catalogUsage(before)
		}
		if rej := q.check(had[i], has[i], d.shares()); rej != nil {
			return rej
		}
	}
	return nil
}

// checkQuota rejects a statement that has added n to a role's part of after, beyond a quota.
func (d *Runner) checkQuota(q quota, after usage, role string, n int) *tx.Reject {
	if d.s.X.Rules.Has(legacy.MemberUsesUpLimits) || after.total() <= q.unreserved() {
		return nil
	}
	before := maps.Clone(after)
	before[role] -= n
	return q.check(before, after, d.shares())
}

// takeIDs counts the ids from first to below next against the signer's organisation.
func (d *Runner) takeIDs(first, next uint32) *tx.Reject {
	if d.s.X.Rules.Has(legacy.MemberUsesUpLimits) {
		return nil
	}
	return takeIDs(d.s.System(units.KindAuth), d.s.Member.Org, first, next)
}

// takeIDs divides the upper half of MaxIDs among the organisations. Ids are never reused, so the
// lower half is the unreserved one, and needs no counters.
func takeIDs(roles auth.Store, org string, first, next uint32) *tx.Reject {
	if first = max(first, MaxIDs/2); next <= first {
		return nil
	}
	taken := next - first
	if v, found, _ := roles.Probe(auth.IDsKey(org)); found {
		taken += binary.BigEndian.Uint32(v)
	}
	if limit := auth.LoadShares(roles).WithJointRoles().Of(org, MaxIDs/2); uint64(taken) > limit {
		return tx.RejectSQL("53400",
			fmt.Sprintf("the organisation has used up its share of %d ids for objects", limit))
	}
	roles.Set(auth.IDsKey(org), binary.BigEndian.AppendUint32(nil, taken))
	return nil
}

func (d *Runner) shares() auth.Shares {
	return auth.LoadShares(d.s.System(units.KindAuth)).WithJointRoles()
}
