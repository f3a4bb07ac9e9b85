package sink

import "weir/client/api"

// columns converts the columns of a changefeed to those of a relation.
func columns(of []api.Column) []api.RelationColumn {
	out := make([]api.RelationColumn, len(of))
	for i, c := range of {
		out[i] = api.RelationColumn{Name: c.Name, Type: c.Type}
	}
	return out
}

// withFeedColumns returns the relation's definition with the columns of a changefeed, which may
// start at a height at which the relation had different ones.
func withFeedColumns(now *api.Relation, feed []api.Column) *api.Relation {
	out := *now
	out.Columns, out.Key = columns(feed), nil
	at := map[string]int{}
	for i, c := range feed {
		at[c.Name] = i
	}
	for _, c := range now.Columns {
		if i, ok := at[c.Name]; ok && feed[i].Type == c.Type {
			out.Columns[i].NotNull = c.NotNull
		}
	}
	for _, k := range now.Key {
		i, ok := at[now.Columns[k].Name]
		if !ok {
			out.Key = nil
			break
		}
		out.Key = append(out.Key, i)
	}
	return &out
}

// retype applies JSONBAsText to the columns of rel, and returns rel.
func (o *Options) retype(rel *api.Relation) *api.Relation {
	for i, c := range rel.Columns {
		if o.JSONBAsText && c.Type == "jsonb" {
			rel.Columns[i].Type = "text"
		}
	}
	return rel
}
