package plan

import (
	"cmp"
	"slices"
)

// PlainView is a plain view whose query was put in place. Its owner reads what stands in it.
type PlainView struct {
	ID    uint32
	Owner string
}

// Reading is a relation or a plain view that a plan reads, and who does.
type Reading struct {
	Relation uint32
	By       string // the owner of the plain view in which it stands; "": whoever asks
}

// Readings returns what rights a plan needs, each once, in ascending order.
func Readings(n Node) []Reading { return readings(n, true) }

// UnmergedReadings is Readings without those of KeepReadings. Blocks of protocol version 2 check
// only these.
func UnmergedReadings(n Node) []Reading { return readings(n, false) }

// KeepReadings makes a rewritten plan need all rights that it needed before. Rewriting merges equal
// subtrees, and equality ignores Scan.Through: a direct scan of a table can be replaced by one that
// runs with the rights of a view's owner.
func KeepReadings(before []Reading, n Node) {
	var holder *Scan
	Walk(n, func(n Node) {
		if s, ok := n.(*Scan); ok && holder == nil && len(s.Through) > 0 {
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
	return cmp.Or(cmp.Compare(a.By, b.By), cmp.Compare(a.Relation, b.Relation))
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
			out = append(out, Reading{v.ID, by})
			by = v.Owner
		}
		out = append(out, Reading{s.Relation, by})
		if merged {
			out = append(out, s.Merged...)
		}
	})
	slices.SortFunc(out, compareReadings)
	return slices.Compact(out)
}
