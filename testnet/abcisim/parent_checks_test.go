package abcisim

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/dml"
	"weir/protocol"
)

// readyLoad returns a network with a load of 20 new rows for the table c, after the given number of
// steps that check their parents, or all of them if that is negative.
func readyLoad(t *testing.T, existing string, merge bool, checks int) jobNet {
	x := jobNet{Script: Restarting(t, protocol.Newest)}
	x.MustExec(`CREATE TABLE p (id bigint PRIMARY KEY, u int UNIQUE, v int);
		INSERT INTO p SELECT g, -g, 0 FROM generate_series(0, 30) g;
		CREATE TABLE c (id int PRIMARY KEY, a int REFERENCES p ON DELETE CASCADE,
			b int REFERENCES p (u), self int REFERENCES c)` + existing)
	run := func(options string, most int) {
		for ready := false; !ready && most != 0; most-- {
			r := x.commit(nil, "COPY c FROM 'load:7' WITH (step 8"+options+")", nil)
			ready = dml.JobState(r.Returned[0][0].S) == dml.JobReady
		}
	}
	run(", statement 'INSERT INTO c SELECT g, g, -g / 2, 1 FROM generate_series(1, 20) g'", -1)
	if merge {
		run("", -1)
	}
	run(", parents", checks)
	x.Restart()
	return x
}

// TestCheckedParentsMustStillExist changes the parents between the steps that check them and the
// statement that attaches their load, in each of the ways in which it can be attached.
func TestCheckedParentsMustStillExist(t *testing.T) {
	for _, c := range []struct{ write, state string }{
		{"UPDATE p SET v = 1; INSERT INTO p VALUES (31); DELETE FROM p WHERE id = 25", ""},
		{"DELETE FROM p WHERE id = 15; INSERT INTO p VALUES (15)", ""},
		{"DELETE FROM p WHERE id = 15", "23503"},
		{"UPDATE p SET u = NULL WHERE id = 3", "23503"},
		{"TRUNCATE p, c", "40001|55000"},
	} {
		for _, merge := range []bool{false, true} {
			for _, checks := range []int{1, -1} {
				x := readyLoad(t, "; INSERT INTO c VALUES (0, 30)", merge, checks)
				x.MustExec(c.write)
				x.attaches(fmt.Sprint(c.write, merge, checks), c.state)
			}
		}
	}
}

func (x jobNet) attaches(what, states string) {
	x.t.Helper()
	x.Block([][]byte{x.sign("COPY c FROM 'load:7'")})
	switch rej := x.LastBlock.Txs[0].Rejected; {
	case rej == nil && states == "":
		x.requireNoJobs()
	case rej == nil || rej.SQLState == "" || !strings.Contains(states, rej.SQLState):
		x.t.Errorf("%s: %v, want %q", what, rej, states)
	}
}

func TestStepsFindMissingParents(t *testing.T) {
	x := readyLoad(t, "", false, 1)
	x.MustExec("DELETE FROM p WHERE id = 12")
	got := x.Exec("COPY c FROM 'load:7' WITH (step 8, parents)", true)
	if !strings.Contains(got, "23503") {
		t.Errorf("a step without a parent: %s", got)
	}
}

// A merge copies rows of the table, which may be deleted with their parents before the check.
func TestStepsIgnoreDeletedChildren(t *testing.T) {
	x := readyLoad(t, "; INSERT INTO c VALUES (0, 30)", true, 0)
	x.MustExec("DELETE FROM p WHERE id = 30")
	x.MustExec("COPY c FROM 'load:7' WITH (step 99, parents)")
	x.attaches("a merge", "")
}

func TestMergeCanFollowACheck(t *testing.T) {
	x := readyLoad(t, "; INSERT INTO c VALUES (0, 30)", false, -1)
	x.MustExec("COPY c FROM 'load:7' WITH (step 99)")
	x.MustExec("DELETE FROM p WHERE id = 15")
	x.attaches("a merge", "23503")
	x.MustExec("INSERT INTO p VALUES (15)")
	x.MustExec("COPY c FROM 'load:7' WITH (step 99, parents)")
	x.attaches("a merge that was checked again", "")
}
