package route

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strconv"
	"strings"

	"weir/client"
	"weir/stream/value"
)

// Routing assigns rows to parts: by Values if it has any, by Bounds if it has any, and otherwise by
// hash. Values and bounds are written as the text of SQL literals.
type Routing struct {
	Column string
	Parts  []string            // names; their order matters only with Bounds
	Values map[string][]string // the keys of each part
	Bounds []string            // ascending; Bounds[i] is the lowest key of Parts[i+1]
	// Default is the part for NULL and for keys that Values omits. Without it, such a row is an error.
	Default string
}

// ErrNoPart reports a key that the routing assigns to no part.
var ErrNoPart = errors.New("no part is assigned")

// Check validates all that does not depend on the type of the column.
func (r Routing) Check() error {
	switch {
	case r.Column == "" || len(r.Parts) == 0:
		return errors.New("a routing needs a column and at least one part")
	case len(r.Values) > 0 && len(r.Bounds) > 0:
		return errors.New("a routing has either values or bounds, not both")
	case len(r.Bounds) > 0 && len(r.Bounds) != len(r.Parts)-1:
		return fmt.Errorf("%d parts need %d bounds, not %d", len(r.Parts), len(r.Parts)-1, len(r.Bounds))
	case r.Default != "" && r.hashed():
		return errors.New("routing by hash has no default part: remove it, or add values or bounds")
	}
	for i, name := range r.Parts {
		if name == "" || slices.Contains(r.Parts[:i], name) {
			return fmt.Errorf("each part needs a name of its own, which %q is not", name)
		}
	}
	named := slices.Sorted(maps.Keys(r.Values))
	if r.Default != "" {
		named = append(named, r.Default)
	}
	for _, name := range named {
		if !slices.Contains(r.Parts, name) {
			return fmt.Errorf("%q is not one of the parts %s", name, strings.Join(r.Parts, ", "))
		}
	}
	return nil
}

func (r Routing) hashed() bool { return len(r.Values) == 0 && len(r.Bounds) == 0 }

// Router is a Routing for keys of one type. It is safe for concurrent use.
type Router struct {
	routing Routing
	seeds   []uint64       // by part
	listed  map[string]int // parts by encoded key
	bounds  []value.Datum
	summary string // the canonical form of the routing
}

// For returns the router for a relation, and the index of its column.
func (r Routing) For(s *client.Schema) (router *Router, column int, err error) {
	rel := s.Relation
	switch column = s.Column(r.Column); {
	case column < 0:
		return nil, 0, fmt.Errorf("%s has no column %q to route by", rel.Name, r.Column)
	case rel.Columns[column].Generated != "":
		return nil, 0, fmt.Errorf("column %q is generated: route by one that the rows supply", r.Column)
	case s.IsTable() && len(rel.Key) > 0 && !slices.Contains(rel.Key, column):
		return nil, 0, fmt.Errorf("add %q to the primary key of %s, or rows with the same key could "+
			"be in several parts", r.Column, rel.Name)
	}
	router, err = r.Compile(s.Types[column])
	return router, column, err
}

var keyKinds = []value.Kind{
	value.Bool, value.Int2, value.Int4, value.Int8, value.Numeric, value.Text, value.Bytea,
	value.UUID, value.Date, value.Timestamp, value.TimestampTZ,
}

// Compile returns the router for keys of a type.
func (r Routing) Compile(t value.Type) (*Router, error) {
	if err := r.Check(); err != nil {
		return nil, err
	}
	if t.Read() || !slices.Contains(keyKinds, t.Kind) {
		return nil, fmt.Errorf("rows cannot be routed by a value of type %s", t)
	}
	out := &Router{routing: r, listed: map[string]int{}}
	var lines []string
	for i, name := range r.Parts {
		out.seeds = append(out.seeds, hash([]byte(name)))
		lines = append(lines, fmt.Sprintf("part %x", name))
		texts, kind := r.Values[name], "value"
		if len(r.Bounds) > 0 && i > 0 {
			texts, kind = r.Bounds[i-1:i], "bound"
		}
		for _, text := range texts {
			d, err := value.ParseLossless(text, t)
			if err != nil {
				return nil, fmt.Errorf("a %s of part %s: %s", kind, name, err.Msg)
			}
			key := string(appendKey(nil, d))
			if _, twice := out.listed[key]; twice {
				return nil, fmt.Errorf("the routing has the %s %q twice", kind, text)
			}
			out.listed[key], lines = i, append(lines, fmt.Sprintf("%s %x %x", kind, name, key))
			if kind == "bound" {
				out.bounds = append(out.bounds, d)
			}
		}
	}
	if !slices.IsSortedFunc(out.bounds, value.Compare) {
		return nil, errors.New("the bounds must be in ascending order")
	}
	slices.Sort(lines)
	out.summary = fmt.Sprintf("%x\n%x\n%s\n", r.Column, r.Default, strings.Join(lines, "\n"))
	return out, nil
}

// Part returns the index in Routing.Parts of the part that owns a key, or ErrNoPart. The key must
// be a value of the column's type, as it is stored.
func (r *Router) Part(key value.Datum) (int, error) {
	var buffer [64]byte
	encoded := appendKey(buffer[:0], key)
	if r.routing.hashed() {
		h, best, highest := hash(encoded), 0, uint64(0)
		for i, seed := range r.seeds {
			if score := mix(h ^ seed); score > highest {
				best, highest = i, score
			}
		}
		return best, nil
	}
	if i, ok := r.listed[string(encoded)]; ok {
		return i, nil
	}
	if len(r.bounds) > 0 && !key.IsNull() {
		above := func(i int) bool { return value.Compare(r.bounds[i], key) > 0 }
		return sort.Search(len(r.bounds), above), nil
	}
	if r.routing.Default != "" {
		return slices.Index(r.routing.Parts, r.routing.Default), nil
	}
	text := "NULL"
	if !key.IsNull() {
		text = strconv.Quote(value.Format(key))
	}
	return 0, fmt.Errorf("%w to %s = %s, and the routing has no default", ErrNoPart,
		r.routing.Column, text)
}

// appendKey appends an encoding that equal values share.
func appendKey(b []byte, d value.Datum) []byte {
	switch {
	case d.IsNull():
		return append(b, 0)
	case d.Kind == value.Numeric:
		return append(append(b, 1), d.D.Trim().String()...)
	case d.Kind.Class() == value.ClassInt:
		return strconv.AppendInt(append(b, 1), d.I, 10)
	}
	return append(append(b, 1), d.S...)
}

func hash(b []byte) uint64 {
	sum := sha256.Sum256(b)
	return binary.BigEndian.Uint64(sum[:])
}

// mix is the finaliser of SplitMix64.
func mix(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

const (
	suffixTag        = "@route:"
	fingerprintBytes = 8
)

// Suffix returns the end of the names of the positions in a part.
func (r *Router) Suffix(part int) string {
	sum := sha256.Sum256([]byte(r.summary + r.routing.Parts[part]))
	return suffixTag + hex.EncodeToString(sum[:fingerprintBytes])
}

// ErrChanged reports a producer that has written under another routing, or under none.
var ErrChanged = errors.New("the routing has changed")

// CheckPositions returns ErrChanged unless all positions of a producer have the suffix, which is ""
// for a producer that does not route.
func CheckPositions(list []client.Position, suffix string) error {
	for _, p := range list {
		found := p.Source[max(0, len(p.Source)-len(suffixTag)-2*fingerprintBytes):]
		if !strings.HasPrefix(found, suffixTag) {
			found = ""
		}
		if found != suffix {
			return fmt.Errorf("%w since this producer wrote %q, so resuming could duplicate or lose "+
				"rows: restore the routing, or use a new producer name for input that was never sent",
				ErrChanged, strings.TrimSuffix(p.Source, found))
		}
	}
	return nil
}
