package project

import (
	"strings"
	"testing"
)

func TestMembersAreReplacedOnlyInListsOfRoles(t *testing.T) {
	const text = `-- TO :members
SELECT a[1:members], a[:members], x::members, ', :members', JSON_OBJECT('to':members);
CREATE ROLE r JOINT (@); GRANT SELECT ON t TO r, @; GRANT SELECT ON t TO r, @;
REVOKE ALL ON t FROM @; GRANT ALL ON t TO :membership`
	got, line := WithMembers(strings.ReplaceAll(text, "@", ":members"), []string{"a", "B-c"})
	if want := strings.ReplaceAll(text, "@", `"a", "B-c"`); got != want || line != 3 {
		t.Errorf("line %d of\n%s", line, got)
	}
}
