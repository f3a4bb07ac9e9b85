package plan

import (
	"cmp"
	"slices"
)

// PlainView identifies a plain view that has been inlined into a plan. The relations in its query
// are read with the privileges of its owner.
type PlainView struct {
	ID       uint32
	Owner    string // "" for a view with security_invoker, which reads as the current user
	Policies string // as in Scan
	Named    *Named // as in Scan
}

// Reading is a read privilege that a plan requires: a relation or plain view, and the role that
// must be allowed to read it.
type Reading struct {
	Relation uint32
	By       string // the owner of the enclosing plain view, or "" for the current user
	Policies string // as in Scan
	Named    Named
}

// Readings returns the distinct read privileges that a plan requires, in ascending order.
func Readings(n Node) []Reading { return readings(n, true) }

// UnmergedReadings is like Readings, but omits those that KeepReadings added. Blocks of protocol
// version 2 check only these.
func UnmergedReadings(n Node) []Reading { return readings(n, false) }

// KeepReadings makes a rewritten plan require all privileges that it required before rewriting.
// This is needed because rewriting merges equal subtrees, and equality ignores Scan.Through, so a
// direct scan of a table may be replaced by one that runs with the privileges of a view's owner.
// Likewise, any scan may be replaced by one that needs fewer columns.
func KeepReadings(before []Reading, n Node) {
	var holder *Scan
	Walk(n, func(n Node) {
		if s, ok := n.(*Scan); ok && holder == nil && (len(s.Through) > 0 || s.Named != nil) {
			holder = s
		}
	})
	if holder == nil {
		return
	}
	after := Readings(n)
	for _, r := range before {
		if _, found := slices.BinarySearchFunc(after, r, compareReadings); !found {
			holder.Merged = append(slices.Clip(holder.Merged), r)
		}
	}
}

func compareReadings(a, b Reading) int {
	return cmp.Or(cmp.Compare(a.By, b.By), cmp.Compare(a.Relation, b.Relation),
		cmp.Compare(a.Policies, b.Policies), cmp.Compare(a.Named.order(), b.Named.order()))
}

func readings(n Node, merged bool) []Reading {
	var out []Reading
	Walk(n, func(n Node) {
		s, ok := n.(*Scan)
		if !ok {
			return
		}
		by := ""
		for _, v := range s.Through {
			out = append(out, Reading{v.ID, by, v.Policies, v.Named.Value()})
			by = v.Owner
		}
		out = append(out, Reading{s.Relation, by, s.Policies, s.Named.Value()})
		if merged {
			out = append(out, s.Merged...)
		}
	})
	slices.SortFunc(out, compareReadings)
	return slices.Compact(out)
}
