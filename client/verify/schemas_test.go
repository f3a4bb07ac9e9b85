package verify_test

import (
	"fmt"
	"slices"
	"testing"

	"weir/client/verify"
	"weir/client/verify/refusal"
	"weir/stream/catalog"
)

// TestNamesFormat checks that the name resolution data has a canonical encoding and a bounded size.
func TestNamesFormat(t *testing.T) {
	schemas := func(n int) (out []verify.Schema) {
		for i := range n {
			out = append(out, verify.Schema{Name: fmt.Sprintf("s%03d", i)})
		}
		return out
	}
	missing := func(n int) (out []verify.Missing) {
		for i := range n {
			out = append(out, verify.Missing{Name: catalog.Name{Schema: uint32(i), Name: "t"}})
		}
		return out
	}
	path := func(n int) []string { return slices.Repeat([]string{"a"}, n) }
	with := func(schemas []verify.Schema, missing []verify.Missing) verify.Names {
		return verify.Names{Path: path(1), Schemas: schemas, Missing: missing}
	}
	turned := missing(2)
	slices.Reverse(turned)
	for about, c := range map[string]struct {
		names verify.Names
		code  refusal.Code // 0 if it can be encoded
	}{
		"all at their limits": {
			verify.Names{
				Path: path(verify.MaxPath), Schemas: schemas(verify.MaxSchemas),
				Missing: missing(verify.MaxMissing),
			}, 0,
		},
		"no path":            {verify.Names{}, refusal.Malformed},
		"a longer path":      {verify.Names{Path: path(verify.MaxPath + 1)}, refusal.TooLarge},
		"more schemas":       {with(schemas(verify.MaxSchemas+1), nil), refusal.TooLarge},
		"more names":         {with(nil, missing(verify.MaxMissing+1)), refusal.TooLarge},
		"a schema twice":     {with(slices.Repeat(schemas(1), 2), nil), refusal.Malformed},
		"names out of order": {with(nil, turned), refusal.Malformed},
	} {
		e := newWorld(t, 3).evidence(t, 1024, 1)
		e.Names = &c.names
		file, err := verify.Build(e)
		if refusal.CodeOf(err) != c.code {
			t.Errorf("%s: %v", about, err)
		}
		if err != nil {
			continue
		}
		back, err := verify.Decode(file)
		if err != nil || len(back.Names.Missing) != len(c.names.Missing) ||
			file[8] != verify.FormatNames {
			t.Errorf("%s: %+v, %v", about, back, err)
		}
	}
}
