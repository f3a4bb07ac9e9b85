package abcisim

import (
	"strings"
	"testing"
)

// U+1C89 is a letter of Unicode 16, and U+1F600 an old symbol. A validator that was built with
// newer tables must store and refuse the same as release 0.3.0, to which both were no letters.
func TestResultsDoNotDependOnTheUnicodeOfTheToolchain(t *testing.T) {
	x := SingleNode(t)
	x.MustExec(`CREATE TABLE t (message text); CREATE PROCEDURE p(s text) LANGUAGE plpgsql AS $$ BEGIN
		PERFORM s::date; EXCEPTION WHEN OTHERS THEN INSERT INTO t VALUES (SQLERRM); END $$`)
	x.MustExec("CALL p('\u1c89')")
	if got := x.Query("TABLE t"); !strings.Contains(got, `type date: "\u1c89"`) {
		t.Errorf("the stored message is %+q", got)
	}
	later, old := x.Query("SELECT $\u1c89$a$\u1c89$"), x.Query("SELECT $\U0001f600$a$\U0001f600$")
	if later != old {
		t.Errorf("a later letter in a tag gives %q, and a symbol %q", later, old)
	}
}
