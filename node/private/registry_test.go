package private

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/app/members"
	"weir/app/tx"
	"weir/ledger/comet"
)

// outcome runs a statement, and returns its SQLSTATE, or else the epoch and the roster of db.
func (w *world) outcome(signer, text string) string {
	if state := w.exec(signer, strings.TrimPrefix(signer, "node/"), text); state != "" {
		return state
	}
	d := w.db()
	if d == nil {
		return "none"
	}
	return fmt.Sprint(d.Epoch, d.Members, d.Observers)
}

func TestVotesOnADatabase(t *testing.T) {
	const create, alter = "CREATE DATABASE db MEMBERS ", "ALTER DATABASE db MEMBERS "
	w := newDatabase(t, "")
	for _, step := range []struct{ signer, text, want string }{
		{"alpha", "CREATE DATABASE weir", "42P04"},
		{"alpha", "CREATE DATABASE beta", "42939"},
		{"alpha", `CREATE DATABASE "a/b"`, "42602"},
		{"alpha", "CREATE DATABASE db LOCALE 'de'", "0A000"},
		{"alpha", create + "'beta, gamma'", "22023"},
		{"alpha", create + "'alpha, nobody'", "42704"},
		{"alpha", create + "'alpha' OBSERVERS 'alpha'", "22023"},
		{"alpha", "DROP DATABASE db", "3D000"},
		{"alpha", "DROP DATABASE IF EXISTS db", "none"},

		// An offer
		{"gamma", create + "'alpha, gamma'", "0 [alpha gamma] []"},
		{"alpha", create + "'alpha, beta'", "42P04"},
		{"beta", "DROP DATABASE db", "42501"},
		{"node/alpha", "DROP DATABASE db", "none"},
		{"node/alpha", create + "'alpha, beta' ENCODING 'UTF8'", "0 [alpha beta] []"},
		{"node/alpha", create + "'alpha, beta'", "42P04"},
		{"node/beta", create + "' beta,alpha'", "1 [alpha beta] []"},

		// Neither of a pair can expel the other, or admit a third.
		{"node/alpha", alter + "'alpha'", "42501"},
		{"alpha", alter + "'alpha'", "1 [alpha beta] []"},
		{"alpha", "DROP DATABASE db", "1 [alpha beta] []"},
		{"gamma", alter + "'alpha, beta, gamma'", "42501"},
		{"alpha", alter + "'alpha, gamma'", "1 [alpha beta] []"},
		{"gamma", alter + "'alpha, gamma'", "1 [alpha beta] []"},
		{"gamma", alter + "'gamma'", "22023"},
		{"gamma", "CALL propose($$" + alter + "'alpha, beta, gamma'$$)", "42501"},
		{"alpha", alter + "'alpha' OBSERVERS 'beta'", "0A000"},

		// Newcomers need all, themselves included.
		{"alpha", alter + "'alpha, beta, gamma' OBSERVERS 'delta'", "1 [alpha beta] []"},
		{"beta", alter + "'alpha, beta, gamma' OBSERVERS 'delta'", "1 [alpha beta] []"},
		{"gamma", alter + "'alpha, beta, gamma' OBSERVERS 'delta'", "1 [alpha beta] []"},
		{"delta", alter + "'alpha, beta, gamma' OBSERVERS 'delta'", "2 [alpha beta gamma] [delta]"},
		{"delta", "DROP DATABASE db", "42501"},
		{"delta", alter + "'alpha, beta, gamma'", "3 [alpha beta gamma] []"},
		{"alpha", alter + "'alpha, beta, gamma, delta'", "0A000"},

		// Two of three can remove the third, and the network one of a pair.
		{"alpha", alter + "'alpha, beta'", "3 [alpha beta gamma] []"},
		{"beta", alter + "'alpha, beta'", "4 [alpha beta] []"},
		{"alpha", "CALL propose($$" + alter + "'alpha'$$)", "4 [alpha beta] []"},
		{"gamma", "CALL vote(1, true)", "4 [alpha beta] []"},
		{"delta", "CALL vote(1, true)", "5 [alpha] []"},
		{"node/alpha", "DROP DATABASE db", "none"},

		// An organisation that leaves the network leaves its databases.
		{"alpha", create + "'alpha, delta'", "0 [alpha delta] []"},
		{"delta", create + "'alpha, delta'", "1 [alpha delta] []"},
		{"alpha", "CALL propose('DROP ROLE delta')", "1 [alpha delta] []"},
		{"beta", "CALL vote(2, true)", "1 [alpha delta] []"},
		{"gamma", "CALL vote(2, true)", "2 [alpha] []"},
	} {
		if got := w.outcome(step.signer, step.text); got != step.want {
			t.Fatalf("%s: %s: %s, want %s", step.signer, step.text, got, step.want)
		}
	}
	if cat := w.app.Snapshot().Catalog; cat.Lookup("weir_database_2") != nil ||
		cat.Lookup("weir_database_3") == nil {
		t.Error("the streams are not those of the databases")
	}
}

// An organisation that a recovery has left out stays in its databases until a vote removes it.
func TestAbsentMemberKeepsItsPlace(t *testing.T) {
	readmit := fmt.Sprintf("CREATE ROLE delta ADMIN '%x'", sliceOf(publicOf("delta")))
	for proposal, want := range map[string]string{
		readmit:                             "4 [alpha delta] []",
		"DROP ROLE delta":                   "5 [alpha] []",
		"ALTER DATABASE db MEMBERS 'alpha'": "5 [alpha] []",
	} {
		w := newDatabase(t, "MEMBERS 'alpha, beta, delta'", "alpha", "beta", "delta")
		w.foundSuccessor()
		for _, step := range []struct{ signer, text, want string }{
			{"alpha", (&Secret{1}).Identity("alpha").Registration(), "3 [alpha beta delta] []"},
			{"alpha", "DROP DATABASE db", "3 [alpha beta delta] []"},
			{"gamma", "CREATE DATABASE other MEMBERS 'gamma, delta'", "42704"},
			{"beta", "ALTER DATABASE db MEMBERS 'alpha, delta'", "4 [alpha delta] []"},
			{"alpha", "CALL propose($$" + proposal + "$$)", "4 [alpha delta] []"},
			{"beta", "CALL vote(1, true)", ""},
		} {
			if got := w.outcome(step.signer, step.text); step.want != "" && got != step.want {
				t.Fatalf("%s: %.60s: %s, want %s", step.signer, step.text, got, step.want)
			}
		}
		w.exec("gamma", "gamma", "CALL vote(1, true)") // the proposal may have passed already
		if got := w.outcome("alpha", "DROP DATABASE IF EXISTS none"); got != want {
			t.Errorf("after %s: %s, want %s", proposal, got, want)
		}
	}
}

func TestDatabaseKeys(t *testing.T) {
	w := newWorld(t)
	first, second := (&Secret{1}).Identity("alpha"), (&Secret{2}).Identity("alpha")
	for _, step := range []struct{ signer, text, want string }{
		{"alpha", "CREATE DATABASE db", "0 [alpha] []"},
		{"beta", first.Registration(), "22023"},
		{"alpha", "CALL set_database_key(NULL, NULL, NULL)", "22023"},
		{"node/alpha", first.Registration(), "1 [alpha] []"},
		{"node/alpha", second.Registration(), "42501"},
		{"alpha", second.Registration(), "2 [alpha] []"},
		{"alpha", first.Registration(), "42710"},
	} {
		if got := w.outcome(step.signer, step.text); got != step.want {
			t.Errorf("%s: %.40s: %s, want %s", step.signer, step.text, got, step.want)
		}
	}
}

func TestLimitOfNewDatabaseKeys(t *testing.T) {
	w := newWorld(t)
	for range members.MaxKeyBurst {
		w.newSecret("alpha")
	}
	more := (&Secret{1}).Identity("alpha").Registration()
	if got := w.exec("alpha", "alpha", more); got != "53400" {
		t.Errorf("beyond the burst: SQLSTATE %q", got)
	}
	w.newSecret("beta")
	w.block(members.KeyInterval)
	w.must("alpha", more)
}

func TestLimitsOfDatabases(t *testing.T) {
	w := newWorld(t)
	create := "CREATE DATABASE " + strings.Repeat("d", comet.MaxDatabaseName)
	whole, cut := w.exec("alpha", "alpha", create), w.exec("alpha", "alpha", create+"d")
	if whole != "" || cut != "42P04" {
		t.Errorf("the longest name and one that is cut to it: SQLSTATEs %q and %q", whole, cut)
	}
	// At the limit, it is refused only because those organisations do not exist.
	for n, want := range map[int]string{comet.MaxMembers: "42704", comet.MaxMembers + 1: "54000"} {
		orgs := "alpha"
		for i := 1; i < n; i++ {
			orgs += fmt.Sprint(",org", i)
		}
		if got := w.exec("alpha", "alpha", "CREATE DATABASE db MEMBERS '"+orgs+"'"); got != want {
			t.Errorf("%d members: SQLSTATE %q", n, got)
		}
	}
	share := int(auth.LoadShares(w.registry().Overlay).Of("beta", members.MaxMemberships))
	for i := range share - 1 {
		create := tx.StatementOp(fmt.Sprint("CREATE DATABASE d", i))
		if w.pending = append(w.pending, w.sign(w.app, w.domain, "beta", "beta", create)); i%50 == 0 {
			w.block(0)
		}
	}
	if last, more := w.exec("beta", "beta", "CREATE DATABASE last"),
		w.exec("beta", "beta", "CREATE DATABASE more"); last != "" || more != "53400" {
		t.Errorf("with a share of %d: SQLSTATEs %q and %q", share, last, more)
	}
}
