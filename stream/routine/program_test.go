package routine

import (
	"bytes"
	"reflect"
	"testing"
)

func TestDecodeValidatesOperands(t *testing.T) {
	const fragments = 3
	last := map[rune]int{'v': 1, 'c': 0, 'f': fragments - 1, 't': 1, 'n': 1}
	for op, kinds := range operands {
		in := Instruction{Op: Op(op), Args: []int{}, Text: []string{"x"}, Place: "line 1"}
		if in.Op == Raise {
			kinds, in.Text = "f", []string{Exception, "", "", "hint"}
		}
		for _, kind := range kinds {
			in.Args = append(in.Args, last[kind])
		}
		p := &Program{Name: "f()", Variables: 2, Cursors: 1, Code: []Instruction{in}}
		valid := p.Encode()
		if got, err := Decode(valid, fragments); err != nil || !reflect.DeepEqual(got, p) {
			t.Fatalf("operation %d: got %+v, %v", op, got, err)
		}
		invalid := [][]byte{append(bytes.Clone(valid), 0)}
		for n := range valid {
			invalid = append(invalid, valid[:n])
		}
		for k := range in.Args {
			in.Args[k]++
			invalid = append(invalid, p.Encode())
			in.Args[k]--
		}
		for _, b := range invalid {
			if _, err := Decode(b, fragments); err == nil {
				t.Errorf("operation %d: %x is accepted", op, b)
			}
		}
	}
}

func FuzzDecode(f *testing.F) {
	f.Add((&Program{Variables: 1, Code: []Instruction{{Op: Assign, Args: []int{0, 0}}}}).Encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		if p, err := Decode(b, 4); err == nil && !bytes.Equal(p.Encode(), b) {
			t.Errorf("%x is encoded as %x", b, p.Encode())
		}
	})
}
