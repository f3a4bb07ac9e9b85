package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/bitset"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql/statement"
)

// splitPrivileges separates the privileges on whole relations from those with a column list.
func (b *binder) splitPrivileges(list *ast.NodeList) (*ast.NodeList, []*ast.AccessPriv) {
	if !b.rules.Supports(feature.ColumnPrivileges) {
		return list, nil
	}
	var whole []ast.Node
	var onColumns []*ast.AccessPriv
	for _, n := range Items(list) {
		if p, ok := n.(*ast.AccessPriv); ok && HasItems(p.Cols) {
			onColumns = append(onColumns, p)
		} else {
			whole = append(whole, n)
		}
	}
	return ast.NewNodeList(whole...), onColumns
}

// columnPrivileges binds privileges with column lists for one relation.
func (b *binder) columnPrivileges(list []*ast.AccessPriv, r *catalog.Relation) (
	out statement.ColumnPrivileges, _ error,
) {
	at := b.raw.Offset
	for _, p := range list {
		if r.Kind == catalog.Numbers {
			return out, b.errorf(at, "0LP01", "column privileges are only valid for relations")
		}
		var columns bitset.Set
		for _, n := range Items(p.Cols) {
			b.PaySearch(len(r.Columns))
			name := LastPart(ast.NewNodeList(n))
			i := columnNamed(r.Columns, name)
			if i < 0 || r.Columns[i].Hidden {
				return out, b.errorf(at, stateNoColumn, "column %q of relation %q does not exist", name, r.Name)
			}
			columns = columns.Union(bitset.Of(i))
		}
		switch name := txt.ToUpper(p.PrivName); {
		case name == "SELECT", name == "" && r.Kind != catalog.Table:
			out.Select = out.Select.Union(columns)
		case name == "": // ALL, which then is the only item
			out.Select, out.Insert, out.Update = columns, columns, columns
		case name == "INSERT" && r.Kind == catalog.Stream:
			return out, b.unsupported(at, "INSERT on columns of a stream is",
				"A stream receives whole rows in signed batches. Grant INSERT on the stream.")
		case name == "INSERT":
			out.Insert = out.Insert.Union(columns)
		case name == "UPDATE":
			out.Update = out.Update.Union(columns)
		case name == "REFERENCES":
			return out, b.unsupported(at, "REFERENCES on columns is", "Grant it on the table.")
		default:
			return out, b.errorf(at, "0LP01", "invalid privilege type %s for column", name)
		}
	}
	return out, nil
}
