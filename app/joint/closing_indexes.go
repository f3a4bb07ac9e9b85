package joint

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/policy"
)

// MaxPartyIndexes is the number of a policy's columns by which closed rows are indexed.
const MaxPartyIndexes = 4

// IndexStatements creates the indexes that a closing view lacks, through which a statement reads
// only one party's rows of one period. Its tables must have their policies.
func IndexStatements(cat *catalog.Catalog, name catalog.Name) []string {
	v := closingView{cat, name}
	period := v.part(periodsSuffix).Columns[0].Name
	return slices.Concat(v.indexes(closedSuffix, period), v.indexes(settledSuffix, "settled_with"))
}

func (v closingView) indexes(suffix, period string) (out []string) {
	def := v.part(suffix)
	first := slices.IndexFunc(def.Columns, func(c catalog.Column) bool { return c.Name == period })
	party := slices.DeleteFunc(v.partyColumns(def), func(c int) bool { return c == first })
	party = party[:min(len(party), MaxPartyIndexes)]
	// Each column comes first once, for conditions with OR. The others follow it, for those with AND.
	for i := range max(len(party), 1) {
		order := slices.Concat([]int{first}, party[i:], party[:i])
		same := func(c catalog.IndexColumn, at int) bool { return c.Column == at }
		if slices.ContainsFunc(v.cat.Indexes(def.ID), func(x *catalog.Index) bool {
			return slices.EqualFunc(x.Columns[:min(len(x.Columns), len(order))], order, same)
		}) {
			continue
		}
		var columns []catalog.Column
		for _, c := range order {
			columns = append(columns, def.Columns[c])
		}
		out = append(out, "CREATE INDEX ON "+v.partName(suffix)+" ("+columnList(columns)+")")
	}
	return out
}

// partyColumns returns the columns that the policies of a table read. If it is still waiting for
// its policies, they are likely to be among those of the view's key.
func (v closingView) partyColumns(def *catalog.Relation) (out []int) {
	security, read := def.RowSecurity(), []catalog.Column(nil)
	if security.Enabled && len(security.Policies) == 0 {
		read = keyColumns(v.definition())
	}
	for _, p := range security.Policies {
		if p.UsingQuery != nil {
			rebind(p.UsingQuery, def, def, func(c catalog.Column) int {
				read = append(read, c)
				return 0
			})
		}
	}
	for i, c := range def.Columns {
		reads := func(p catalog.Policy) bool { return policy.Reads(p, i) }
		if hasColumn(read, c.Name) || slices.ContainsFunc(security.Policies, reads) {
			out = append(out, i)
		}
	}
	return out
}
