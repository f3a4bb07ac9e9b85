package auth

import (
	"weir/app/tx"
	"weir/internal/bitset"
)

// Columns has the positions of the columns on which a role has a privilege. They change only with
// MoveColumns: a table never uses the position of a dropped column again.
type Columns struct{ Select, Insert, Update bitset.Set }

// hasColumns is set in the first byte of an entry that ends with Columns.
const hasColumns = 1 << 7

// For returns the columns for one of Select, Insert and Update, and none for any other right.
func (c Columns) For(right Rights) bitset.Set {
	switch right {
	case Select:
		return c.Select
	case Insert:
		return c.Insert
	case Update:
		return c.Update
	}
	return ""
}

// Rights returns the privileges that apply to at least one column.
func (c Columns) Rights() (out Rights) {
	for _, right := range []Rights{Select, Insert, Update} {
		if c.For(right) != "" {
			out |= right
		}
	}
	return out
}

func (c Columns) union(o Columns) Columns {
	return Columns{c.Select.Union(o.Select), c.Insert.Union(o.Insert), c.Update.Union(o.Update)}
}

func (c Columns) without(o Columns) Columns {
	return Columns{c.Select.Without(o.Select), c.Insert.Without(o.Insert), c.Update.Without(o.Update)}
}

// withoutRights removes privileges from all columns.
func (c Columns) withoutRights(rights Rights) Columns {
	return c.without(Columns{c.For(rights & Select), c.For(rights & Insert), c.For(rights & Update)})
}

func (c Columns) append(b []byte) []byte {
	for _, set := range []bitset.Set{c.Select, c.Insert, c.Update} {
		b = append(append(b, byte(len(set))), set...)
	}
	return b
}

// decodeColumns is the inverse of append, for a value that is not empty.
func decodeColumns(b []byte) (c Columns, rest []byte, ok bool) {
	for _, set := range []*bitset.Set{&c.Select, &c.Insert, &c.Update} {
		if len(b) == 0 || int(b[0]) >= len(b) {
			return c, nil, false
		}
		end := 1 + int(b[0])
		if *set, b = bitset.Set(b[1:end]), b[end:]; !set.Valid() {
			return c, nil, false
		}
	}
	return c, b, c != Columns{}
}

// GrantColumns adds privileges on columns.
func GrantColumns(st State, relation uint32, role string, c Columns) error {
	if _, err := AddGrant(st, relation, role, 0, nil, tx.DefaultLimits()); err != nil {
		return err
	}
	g, err := LoadGrant(st, relation, role)
	if err != nil {
		return err
	}
	g.Columns = g.Columns.union(c)
	saveGrant(st, relation, role, g)
	return nil
}

// RevokeColumns takes privileges on columns away. Those on the whole relation stay.
func RevokeColumns(st State, relation uint32, role string, c Columns) error {
	g, err := LoadGrant(st, relation, role)
	if left := g.Columns.without(c); left != g.Columns {
		g.Columns = left
		saveGrant(st, relation, role, g)
	}
	return err
}

// eachGrant visits the grants on a relation, in the order of their roles.
func eachGrant(st Directory, relation uint32, visit func(role string, g Grant)) error {
	prefix := GrantPrefix(relation)
	for _, key := range st.Keys(prefix) {
		role := string(key[len(prefix):])
		g, err := LoadGrant(st, relation, role)
		if err != nil {
			return err
		}
		visit(role, g)
	}
	return nil
}

// MoveColumns lets the privileges on the columns of a relation follow them to their new places. The
// place of a dropped column is -1.
func MoveColumns(st Directory, relation uint32, places []int) error {
	return eachGrant(st, relation, func(role string, g Grant) {
		if g.Columns == (Columns{}) {
			return
		}
		for _, set := range []*bitset.Set{&g.Columns.Select, &g.Columns.Insert, &g.Columns.Update} {
			var moved []int
			for from, to := range places {
				if to >= 0 && set.Has(from) {
					moved = append(moved, to)
				}
			}
			*set = bitset.Of(moved...)
		}
		saveGrant(st, relation, role, g)
	})
}

// ColumnsOn returns the privileges of a role on the columns of a relation, by grants to it, to its
// groups and to PUBLIC. The empty role is anonymous. Privileges on the whole relation do not count.
func ColumnsOn(r Reader, relation uint32, role string) (out Columns, err error) {
	grantees, err := Groups(r, role)
	if grantees = append(grantees, Everybody); role != "" {
		grantees = append(grantees, role)
	}
	for i := 0; i < len(grantees) && err == nil; i++ {
		var g Grant
		g, err = LoadGrant(r, relation, grantees[i])
		out = out.union(g.Columns)
	}
	return out, err
}
