package check

import (
	"errors"
	"fmt"
	"slices"

	"weir/internal/txt"
	"weir/ledger/eventlog"
	"weir/ledger/layout"
	"weir/ledger/proof"
	"weir/ledger/store"
	"weir/ledger/tree"
)

// Difference is one thing in which two ledgers differ.
type Difference struct {
	Unit Unit
	// Key of a tree or of an operator's state; of a log, nil.
	Key []byte
	// A and B are the values, or the leaves; nil where there is none.
	A, B []byte
	// Note says what differs when it is no value.
	Note string
}

// Side is one of two states that are compared: a store, and a version that it keeps whole.
type Side struct {
	Store   store.KV
	Height  uint64
	Version Version
}

// Version is what a ledger has at a height.
type Version interface {
	Units() []proof.UnitRoot // ascending
	Tree(u Unit) *tree.Tree
	Log(u Unit) *eventlog.Log
}

// root is the root of a unit, zero if there is none.
func (s *Side) root(u Unit) Hash {
	units := s.Version.Units()
	i, ok := slices.BinarySearchFunc(units, u, func(e proof.UnitRoot, u Unit) int {
		return e.Unit.Compare(u)
	})
	if !ok {
		return Hash{}
	}
	return units[i].Root
}

// states reads the record of the last checkpoint up to the height, nil if there is none.
func (s *Side) states() (*layout.Record, error) {
	heights, err := layout.Checkpoints(s.Store)
	if err != nil {
		return nil, err
	}
	i, ok := slices.BinarySearch(heights, s.Height)
	if !ok {
		i--
	}
	if i < 0 {
		return nil, nil
	}
	return layout.Opener{KV: s.Store}.Record(heights[i])
}

// Diff finds in what two states differ, up to most entries of each unit; most is at least 1. It
// compares hashes from the top and goes only where they differ. States of operators are as of the
// last checkpoint up to the height. What a store cannot give is a Fault, or an error.
func Diff(a, b Side, most int) ([]Difference, error) {
	d := differ{a: a, b: b, most: most}
	var states []Unit // whose roots differ
	x, y := a.Version.Units(), b.Version.Units()
	for len(x) > 0 || len(y) > 0 {
		switch {
		case len(y) == 0 || len(x) > 0 && x[0].Unit.Compare(y[0].Unit) < 0:
			d.only(x[0].Unit, "first")
			x = x[1:]
		case len(x) == 0 || y[0].Unit.Compare(x[0].Unit) < 0:
			d.only(y[0].Unit, "second")
			y = y[1:]
		default:
			if x[0].Root != y[0].Root && x[0].Unit.IsState() {
				states = append(states, x[0].Unit)
			} else if x[0].Root != y[0].Root {
				if err := d.unit(x[0].Unit); err != nil {
					return nil, fmt.Errorf("unit %x: %w", x[0].Unit[:], err)
				}
			}
			x, y = x[1:], y[1:]
		}
	}
	before := len(d.found)
	if err := d.states(); err != nil {
		return nil, fmt.Errorf("states of operators: %w", err)
	}
	for _, u := range states {
		if len(d.found) == before {
			d.note(u, "the same entries are stored in different pages")
		}
	}
	return d.found, nil
}

type differ struct {
	a, b  Side
	most  int
	found []Difference
}

func (d *differ) note(u Unit, format string, args ...any) {
	d.found = append(d.found, Difference{Unit: u, Note: txt.Sprintf(format, args...)})
}

// unit compares a unit that both have, with different roots.
func (d *differ) unit(u Unit) error {
	n := 0
	visit := func(key, a, b []byte) bool {
		d.found = append(d.found, Difference{
			Unit: u, Key: slices.Clone(key), A: slices.Clone(a), B: slices.Clone(b),
		})
		n++
		return n < d.most
	}
	switch {
	case u.IsTree():
		tree.Diff(d.a.Version.Tree(u), d.b.Version.Tree(u), visit)
	case u.IsLog():
		return d.log(u)
	case u.IsPageID():
		of := u.PageIDOf()
		if d.a.root(of) == d.b.root(of) {
			d.note(u, "the same entries are divided into pages differently")
		}
	}
	return nil
}

// only notes a unit that one side has alone. States of operators are compared with their journals.
func (d *differ) only(u Unit, side string) {
	if !u.IsState() {
		d.note(u, "only the %s ledger has it", side)
	}
}

// log finds the first leaf in which two logs differ.
func (d *differ) log(u Unit) error {
	x, y := d.a.Version.Log(u), d.b.Version.Log(u)
	lo, hi := uint64(0), min(x.Size(), y.Size())
	for lo < hi { // the first lo leaves are equal, the first hi+1 are not or are too many
		mid := lo + (hi-lo)/2
		same, err := samePrefix(x, y, mid+1)
		if errors.Is(err, eventlog.ErrForgotten) {
			d.note(u, "%d and %d batches; the first that differs is no longer stored", x.Size(), y.Size())
			return nil
		}
		if err != nil {
			return err
		}
		if same {
			lo = mid + 1
		} else {
			hi = mid
		}
	}
	out := Difference{Unit: u, Note: fmt.Sprintf("batch %d", lo)}
	for _, e := range []struct {
		log *eventlog.Log
		to  *[]byte
	}{{x, &out.A}, {y, &out.B}} {
		leaf, err := e.log.Leaf(lo)
		if err != nil && !errors.Is(err, eventlog.ErrRange) {
			return err
		}
		*e.to = slices.Clone(leaf)
	}
	d.found = append(d.found, out)
	return nil
}

func samePrefix(x, y *eventlog.Log, size uint64) (bool, error) {
	a, err := x.MTH(size)
	if err != nil {
		return false, err
	}
	b, err := y.MTH(size)
	return err == nil && a == b, err
}
