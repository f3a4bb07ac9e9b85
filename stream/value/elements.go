package value

import (
	"bytes"
	"strings"
)

// The time to decode a document, an array or a row depends on the number of its parts more than on
// its length: "0, " becomes a node of a tree, and one bit a NULL element. Protocol version 3
// therefore meters such values in elements. One takes some 60 ns, as an element of an array does.
const (
	// JSONElements is what a member of a document counts as.
	JSONElements = 7
	// ElementBytes is the length that counts as one more element.
	ElementBytes = 16
)

// arrayHeadBytes is more than the kind, the dimensions and the length of an array can take.
const arrayHeadBytes = 16 * (1 + MaxDims)

// Elements returns the metered size of the documents, arrays and rows among the values. Other
// values count as 0. It does not parse documents, so a comma or bracket in a string counts too.
func Elements(values ...Datum) int64 { return elementsWithin(0, values) }

// elementsWithin is Elements for values that are nested in the given number of rows.
func elementsWithin(depth int, values []Datum) (n int64) {
	for i := range values {
		d := &values[i]
		if d.Kind < JSONB {
			continue
		}
		n += int64(len(d.S) / ElementBytes)
		switch d.Kind {
		case Record:
			fields := RecordValues(*d)
			n += int64(len(fields)) + elementsWithin(depth+1, fields)
			if depth > 0 { // the text form of each enclosing row doubles these characters
				n += int64(strings.Count(d.S, `"`)+strings.Count(d.S, `\`)) << depth / 4
			}
			continue
		case Array:
			if ArrayElem(*d) == Record {
				n += int64(ArrayLen(*d)) + elementsWithin(depth+1, ArrayElems(*d))
				continue
			}
			if n += int64(ArrayLen(*d)); ArrayElem(*d) != JSONB {
				continue
			}
		}
		n += JSONElements *
			int64(strings.Count(d.S, ",")+strings.Count(d.S, "[")+strings.Count(d.S, "{"))
	}
	return n
}

// ElementsAt returns Elements of value i, without copying a document or an array.
func (v *Vec) ElementsAt(i int) int64 {
	switch {
	case v.Type.Kind < JSONB || v.IsNull(i):
		return 0
	case v.Type.HoldsRows():
		return Elements(v.Datum(i))
	}
	b := v.Text(i)
	n := len(b) / ElementBytes
	if v.Type.Kind == Array {
		head := Datum{Kind: Array, S: string(b[:min(len(b), arrayHeadBytes)])}
		if n += ArrayLen(head); ArrayElem(head) != JSONB {
			return int64(n)
		}
	}
	return int64(n + JSONElements*
		(bytes.Count(b, []byte{','})+bytes.Count(b, []byte{'['})+bytes.Count(b, []byte{'{'})))
}

// Elements returns the sum of ElementsAt for the first rows of the column.
func (v *Vec) Elements(rows int) (n int64) {
	if v.Type.Kind < JSONB {
		return 0
	}
	for i := range rows {
		n += v.ElementsAt(i)
	}
	return n
}

// TextBytes returns the total length of the variable-length values. They may share their memory, so
// a row can be far too large to encode.
func TextBytes(values []Datum) (n int) {
	for i := range values {
		n += values[i].VarBytes()
	}
	return n
}
