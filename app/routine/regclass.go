package routine

import (
	"slices"
	"strconv"
	"strings"

	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/sql"
	"weir/stream/value"
)

// regclass returns the name of the relation or index with a name or an id. It is qualified unless
// the search path finds it.
func (x *executor) regclass(d value.Datum, missingOK bool) (out value.Datum, rej *tx.Reject) {
	if d.IsNull() {
		return d, nil
	}
	path := x.path
	if path == nil {
		path = []string{catalog.PublicName}
	}
	if x.private {
		path = append(slices.Clip(path), catalog.TemporaryName)
	}
	var found named
	id, err := strconv.ParseUint(d.S, 10, 32)
	isID := err == nil && !missingOK
	if over := x.s.Planning(func(m *cost.Meter) {
		m.Pay(cost.Unit + len(d.S))
		cat := x.s.Catalog().Counting(m.PayScan).Along(path)
		if !isID {
			found, rej = x.lookUpName(cat, d.S)
		} else if r := cat.ByID(uint32(id)); r != nil {
			found = named{r, r.Name}
		}
		if found.of != nil {
			visible := findNamed(cat, found.name) == found
			out = value.NewText(sql.RegclassText(cat, found.of.Schema, found.name, visible))
		}
	}); over != nil {
		return out, over
	}
	switch {
	case rej != nil:
		return out, rej
	case found.of != nil && catalog.IsTemporary(found.of.ID):
		return out, temporaryInRoutine()
	case found.of != nil:
		return out, nil
	case isID:
		return d, nil
	case missingOK:
		return value.NullDatum, nil
	}
	return out, tx.RejectSQL("42P01", txt.Sprintf("relation %q does not exist", d.S))
}

// named is a relation, or one of its indexes if the name is another.
type named struct {
	of   *catalog.Relation // nil if there is none
	name string
}

func findNamed(cat *catalog.Catalog, name string) named {
	if r := cat.Lookup(name); r != nil {
		return named{r, name}
	}
	if index := cat.LookupIndex(name); index != nil {
		return named{cat.ByID(index.Of), name}
	}
	for _, r := range cat.All() {
		if r.Kind == catalog.Table && r.RowNumber() < 0 && catalog.KeyName(r) == name && cat.Visible(r) {
			return named{r, name}
		}
	}
	return named{}
}

func (x *executor) lookUpName(cat *catalog.Catalog, text string) (named, *tx.Reject) {
	parts := catalog.Dotted(text)
	switch {
	case x.s.InJointCode(): // anybody could change the answer by creating a relation
		rej := tx.RejectSQL("0A000", "a script or a joint routine cannot look up a relation by a text")
		rej.Hint = "Use IF EXISTS or IF NOT EXISTS, or TG_RELID in a trigger."
		return named{}, rej
	case len(parts) == 0 || len(parts) > 2:
		return named{}, tx.RejectSQL("42602", "invalid name syntax")
	case len(parts) == 2:
		if schema, ok := cat.SchemaNamed(parts[0]); ok && schema != catalog.Temporary {
			return findNamed(cat.Within(schema), parts[1]), nil
		}
	default:
		if found := findNamed(cat, parts[0]); found.of != nil {
			return found, nil
		}
	}
	if strings.HasPrefix(parts[0], "pg_") || parts[0] == "information_schema" {
		rej := tx.RejectSQL("0A000", "a routine cannot look up a system catalog or a temporary relation")
		rej.Hint = "Send a DO block through a session."
		return named{}, rej
	}
	return named{}, nil
}
