package statement

import "testing"

func TestRoleNameCannotEndItsPrefix(t *testing.T) {
	for _, name := range []string{"a", "'", "a' FOR DROP TABLE t --", "a''"} {
		if role, rest, _ := CutRole(WithRole("TABLE t", name)); role != name || rest != "TABLE t" {
			t.Errorf("%q: got the role %q and the statement %q", name, role, rest)
		}
	}
	for _, text := range []string{"END", rolePrefix + "a", rolePrefix + "a', x = 'b' FOR END"} {
		if _, rest, found := CutRole(text); found || rest != text {
			t.Errorf("%q has a role", text)
		}
	}
}
