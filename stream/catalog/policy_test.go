package catalog

import "testing"

func FuzzRowSecurity(f *testing.F) {
	f.Add("\x00\x00")
	f.Add(RowSecurity{Enabled: true, Policies: []Policy{
		{Name: "a", Command: ForAll, Using: []byte{1}},
		{Name: "b", Command: ForInsert, Restrictive: true, Roles: []string{"x", "y"}, Check: []byte{2}},
	}}.Encode())
	f.Add(RowSecurity{Forced: true, Policies: []Policy{
		{Name: "a", Command: ForAll, Using: []byte{1}, CheckQuery: &PolicyQuery{
			SQL: "SELECT TRUE FROM public.t WHERE (f())", Options: Options{}.WithBindings(nil),
		}},
	}}.Encode())
	f.Fuzz(func(t *testing.T, option string) {
		if s, err := DecodeRowSecurity(option); err == nil && s.Encode() != option {
			t.Errorf("%x encodes as %x", option, s.Encode())
		}
	})
}
