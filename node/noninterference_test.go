package node_test

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"weir/app/auth"
	"weir/app/units"
	"weir/client"
	"weir/client/api"
	wire "weir/client/ranges"
	"weir/internal/longtest"
	"weir/ledger/proof"
	"weir/node/authn"
	"weir/node/config"
	"weir/node/nodetest"
	"weir/protocol"
)

var (
	twinSeed   = flag.Uint64("noninterference.seed", 1, "the first seed of TestNonInterference")
	twinTime   = flag.Duration("noninterference.time", 0, "for how long it takes further seeds")
	twinProbes = flag.Int("noninterference.probes", 300, "the probes of each seed")
)

// TestNonInterference sends the same statements and requests of the role alice to two networks that
// differ only in values that are hidden from her. All that she receives must be equal, and must not
// contain the marker of hidden values. The exceptions, as in docs/concepts/security.md, are:
//
//   - hashes: proofs are compared by their outcome and their rows, not by their bytes;
//   - time: heights and durations are masked, and so is metered work;
//   - constraints: alice writes no key that a hidden row could have;
//   - the number of hidden rows and their places in the order of keys, which are equal in both.
func TestNonInterference(t *testing.T) {
	if *twinTime == 0 {
		longtest.Require(t, "runs two networks")
	}
	end, seeds := time.Now().Add(*twinTime), 0
	for seed := *twinSeed; seeds == 0 || time.Now().Before(end); seed++ {
		seeds++
		if !t.Run(fmt.Sprint("seed", seed), func(t *testing.T) { compareTwins(t, seed) }) {
			return
		}
	}
	t.Logf("%d seeds, %d probes", seeds, seeds**twinProbes)
}

// twinProbe is something that alice does. run returns what she learns.
type twinProbe struct {
	text string
	run  func(w *twin) string
}

func compareTwins(t *testing.T, seed uint64) {
	probeTwins(t, seed, [2]*twin{newTwin(t, seed, 1), newTwin(t, seed, 2)}, *twinProbes,
		(*twinGen).probe)
}

func probeTwins(t *testing.T, seed uint64, pair [2]*twin, probes int,
	draw func(g *twinGen, i int) twinProbe,
) {
	g, outcomes := newTwinGen(seed, 3), map[string]int{}
	for i := range probes {
		p := draw(g, i)
		var got [2]string
		var both sync.WaitGroup
		for k, w := range pair {
			both.Go(func() { got[k] = p.run(w) })
		}
		both.Wait()
		if shows([]byte(got[0] + got[1])) {
			t.Errorf("probe %d shows a hidden value: %.600s\n%.300q", i, p.text, got)
		} else if a, b := maskTime(got[0]), maskTime(got[1]); a != b {
			at := 0
			for at < min(len(a), len(b)) && a[at] == b[at] {
				at++
			}
			at = max(0, at-100)
			t.Errorf("probe %d differs: %.600s\n%.300q\n%.300q", i, p.text, a[at:], b[at:])
		}
		outcomes[cmp.Or(errorInText.FindString(got[0]), "no error")]++
	}
	if t.Log(outcomes); outcomes["no error"] < probes/4 { // refusals alone would prove little
		t.Error("too few probes were answered")
	}
}

var timeInText = regexp.MustCompile(
	`Time": ?[0-9.e-]+|height"?:? ?\d+|[0-9.]+ ?(ms|µs|us)\b|debt: \d+ rows`)

func maskTime(text string) string { return timeInText.ReplaceAllString(text, "#") }

var errorInText = regexp.MustCompile(`error \w{5}`)

// twin is one of the two networks.
type twin struct {
	*leakProbe
	t      *testing.T
	hidden *twinGen
	alice  *pgconn.PgConn
	signer *client.Signer
	past   int64  // before the policies, and before gone was dropped
	ticks  uint64 // the storage id of the table of keepBusy, whose rows depend on time
}

func newTwin(t *testing.T, seed, which uint64) *twin {
	public, private, _ := ed25519.GenerateKey(nil)
	w := &twin{leakProbe: &leakProbe{tokens: map[string]string{}}, t: t}
	w.network = makeNetworkOf(t, protocol.Drafted, func(*parameters) {}, withCustomers,
		func(g *auth.Genesis) {
			g.Roles[1].Keys = []auth.RoleKey{{Key: auth.Key(public), Writers: []string{auth.AnyWriter}}}
		})
	w.serve(t, &config.Access{TrustLocal: true})
	w.owner, w.hidden = w.connect(t), newTwinGen(seed, which)
	w.exec(t, twinSchema)
	visible := newTwinGen(seed, 0)
	for _, table := range twinLoaded {
		w.exec(t, visible.rows(table, false)+";"+w.hidden.rows(table, true))
	}
	w.past = newest(t, w.network)
	restrict := "REVOKE SELECT ON gone_events FROM PUBLIC;"
	for _, name := range append(twinPolicies, "gone") {
		restrict += fmt.Sprintf("ALTER TABLE %s ENABLE ROW LEVEL SECURITY; "+
			"CREATE POLICY own ON %[1]s USING (who = current_user);", name)
	}
	w.exec(t, restrict, "DROP TABLE gone; DROP STREAM gone_events")
	c, err := client.New("http://" + w.http)
	if err == nil {
		t.Cleanup(c.Close)
		w.signer, err = c.NewSigner(t.Context(), &client.Key{Name: "alice", Private: private}, "alice")
	}
	if err == nil {
		w.tokens["alice"], _, err = authn.CreateToken(w.home, authn.Token{Role: "alice"})
	}
	if err != nil {
		t.Fatal(err)
	}
	w.alice = nodetest.Connect(t, roleDSN("alice", w.pg))
	if got := w.script("CREATE TABLE mine (v int); CREATE STREAM own_events (v int); " +
		"CREATE VIEW own_view AS TABLE joined"); strings.Contains(got, "error ") {
		t.Fatal(got)
	}
	w.keepBusy(t)
	w.ticks = w.relation(t, "ticks").Storage
	return w
}

// probe draws the ith probe. The slow kinds come at fixed intervals, so that every run has them.
func (g *twinGen) probe(i int) twinProbe {
	of := func(how, text string, run func(w *twin, text string) string) twinProbe {
		text = g.fill(text)
		return twinProbe{how + ": " + text, func(w *twin) string { return run(w, text) }}
	}
	switch n := g.IntN(100); {
	case i%200 == 50:
		return of("job", g.pick("SELECT id FROM blinded", "SELECT id FROM blinded x WHERE id < 7"),
			(*twin).job)
	case i%200 == 150:
		return of("job", "SELECT g FROM generate_series(1, 4) g JOIN nullable ON id = g", (*twin).job)
	case i%25 == 10:
		return of("view", "SELECT id FROM {V} x WHERE "+g.pick("{C}", "{K}"), (*twin).materialize)
	case n < 55:
		return of("session", g.pick(twinReads...), (*twin).script)
	case n < 67:
		return of("session", "BEGIN; "+g.pick(twinWrites...)+"; TABLE mine; ROLLBACK", (*twin).script)
	case n < 74:
		return of("session", g.pick(twinWrites...)+"; TABLE mine; DELETE FROM mine", (*twin).script)
	case n < 82:
		return of("signed", g.pick(twinWrites...), (*twin).signed)
	case n < 99:
		path := g.pick(api.PathQuery, api.PathQuery, api.PathProve, api.PathWhy, api.PathChanges)
		return of(path, g.pick("{Q}", "SELECT id, who, n, s, j FROM {R}"),
			func(w *twin, query string) string { return w.request(path, query) })
	}
	return of("metadata", "", (*twin).metadata)
}

// script runs statements one by one, and returns all messages that arrive.
func (w *twin) script(text string) string {
	var out strings.Builder
	for one := range strings.SplitSeq(text, "; ") {
		if strings.Contains(one, "$") {
			one = strings.NewReplacer("$past", fmt.Sprint(w.past),
				"$now", fmt.Sprint(newest(w.t, w.network))).Replace(one)
		}
		w.alice.Frontend().Send(&pgproto3.Query{String: one})
		err := w.alice.Frontend().Flush()
		for ready := false; err == nil && !ready; {
			var m pgproto3.BackendMessage
			m, err = w.alice.ReceiveMessage(w.t.Context())
			switch m := m.(type) {
			case *pgproto3.ReadyForQuery:
				ready = true
			case *pgproto3.DataRow:
				fmt.Fprintf(&out, "%s\n", m.Values)
			case *pgproto3.CopyData:
				if strings.Contains(one, "SUBSCRIBE") { // its rows begin with heights
					out.WriteString(changeOf(m.Data))
				} else {
					out.Write(m.Data)
				}
			case *pgproto3.CommandComplete:
				if !strings.Contains(one, "SUBSCRIBE") {
					fmt.Fprintf(&out, "%s\n", m.CommandTag)
				}
			case *pgproto3.ErrorResponse:
				fmt.Fprintln(&out, "error", m.Code, m.Message, m.Detail, m.Hint)
			case *pgproto3.NoticeResponse:
				fmt.Fprintln(&out, "notice", m.Code, m.Message, m.Detail, m.Hint)
			}
		}
		if err != nil {
			w.t.Errorf("%s: %v", one, err)
		}
	}
	return out.String()
}

// changeOf returns the last column of a changefeed's row, or nothing for a row without a change.
func changeOf(line []byte) string {
	last := string(line[bytes.LastIndexByte(line, '\t')+1:])
	return strings.TrimPrefix(last, "\\N\n")
}

// signed sends statements as one transaction that alice signs herself.
func (w *twin) signed(text string) string {
	out := ""
	receipt, err := w.signer.ExecAll(w.t.Context(), strings.Split(text, "; "))
	if e, ok := errors.AsType[*api.Error](err); ok {
		out = fmt.Sprintln("error", e.SQLState, e.Message, e.Hint)
	} else if err != nil {
		w.t.Errorf("%s: %v", text, err)
	} else {
		out = fmt.Sprintln(receipt.Notices)
	}
	return out + w.script("TABLE mine; DELETE FROM mine")
}

// materialize creates a materialized view, and reads its rows, errors and statistics.
func (w *twin) materialize(query string) string {
	out := w.script("CREATE MATERIALIZED VIEW own WITH (on_error = 'warn') AS " + query)
	if strings.HasPrefix(out, "error ") {
		return out
	}
	for strings.Contains(w.script("SELECT state FROM weir_views WHERE name = 'own'"), "filling") {
		time.Sleep(10 * time.Millisecond)
	}
	return out + w.script("TABLE own; TABLE own_errors; EXPLAIN MATERIALIZED VIEW own; "+
		"SELECT name, state, reason, errors, state_entries, late FROM weir_views; "+
		"DROP MATERIALIZED VIEW own")
}

// request sends a query to a route of the HTTP API.
func (w *twin) request(path, query string) string {
	body := sqlBody(query)
	if path == api.PathChanges {
		path, body = changesPath(query, w.past, newest(w.t, w.network)), nil
	}
	got := w.get(w.t, "alice", "http://"+w.http+path, body)
	var e api.Error
	switch {
	case shows(got):
	case json.Unmarshal(got, &e) == nil && e.SQLState != "":
		return fmt.Sprintln("error", e.SQLState, e.Message, e.Hint)
	case path == api.PathProve || path == api.PathWhy:
		return "a proof"
	case body == nil:
		return strings.Join(feedRows.FindAllString(string(got), -1), "\n")
	}
	return string(got)
}

// feedRows matches the changes and errors among the events of a changefeed. Other events report
// progress, of which there is one for each height.
var feedRows = regexp.MustCompile(`"(rows|changes)":\[\[.*\]\]|"sqlstate".*`)

// metadata reads what the node tells any client about relations.
func (w *twin) metadata(string) string {
	var list api.Relations
	if err := json.Unmarshal(w.get(w.t, "alice", "http://"+w.http+api.PathRelations, nil),
		&list); err != nil {
		w.t.Error(err)
	}
	out := w.script("SELECT relname, reltuples FROM pg_class WHERE relname NOT LIKE 'ticks%'; " +
		"TABLE pg_stats; SHOW ERASURES")
	for _, r := range list.Relations {
		if r.Name != "ticks" {
			r.Work = 0 // it depends on when the rows arrived
			one, _ := json.Marshal(r)
			out += string(one)
		}
	}
	return out + w.ranges(newest(w.t, w.network), w.past)
}

// job runs an INSERT in steps, while the owner changes hidden rows. Alice then requests every unit
// at each of those heights.
func (w *twin) job(query string) string {
	out := w.script("CREATE TABLE loaded (v int PRIMARY KEY)")
	var heights []int64
	for _, step := range []string{"step 1, ", "step 1, ", "step 5, ", "step 100, ", "step 100, ", ""} {
		out += w.signed(fmt.Sprintf("COPY loaded FROM 'load:1' WITH (%sstatement '%s')", step,
			"INSERT INTO loaded "+query))
		_, err := w.owner.Exec(w.t.Context(), "UPDATE nullable SET dept = 5 - dept WHERE dept > 1")
		if err != nil {
			w.t.Error(err)
		}
		heights = append(heights, newest(w.t, w.network))
	}
	out += w.ranges(heights[0], heights[2], heights[3])
	return out + w.script("TABLE loaded; DROP TABLE loaded")
}

// ranges requests each unit that may exist, and returns the rows of relations among the answers.
// The system units have heights and hashes, so they are only searched for the marker.
func (w *twin) ranges(heights ...int64) string {
	var first, last api.Relation
	for name, into := range map[string]*api.Relation{"base": &first, "loaded": &last, "ticks": &last} {
		var rel api.Relation
		got := w.get(w.t, "", "http://"+w.http+api.PathRelation+"?name="+url.QueryEscape(name), nil)
		if json.Unmarshal(got, &rel) == nil && rel.Storage > into.Storage {
			*into = rel
		}
	}
	var out strings.Builder
	for _, height := range heights {
		for _, u := range possibleUnits(first, last) {
			out.WriteString(w.unit(u, height))
		}
		for id := first.ID; id < first.ID+twinObjects; id++ {
			if got := w.get(w.t, "alice", "http://"+w.http+api.PathRanges,
				logRange(id, height, 0)); shows(got) {
				fmt.Fprintf(&out, "log %d: %s\n", id, marker)
			}
		}
	}
	return out.String()
}

// twinObjects exceeds the number of ids that twinSchema takes.
const twinObjects = 40

// possibleUnits returns the system units, and those of the relations from first to last. It leaves
// out the many between that alice has dropped.
func possibleUnits(first, last api.Relation) (out []proof.Unit) {
	for kind := range byte(units.KindRows) {
		out = append(out, units.System(kind))
	}
	storages := []uint64{last.Storage}
	for i := range uint32(twinObjects) {
		storages = append(storages, first.Storage+uint64(i))
		out = append(out, units.Index(first.ID+i))
	}
	for _, id := range storages {
		out = append(out, proof.NewUnit(units.KindRows, id, 0), units.Operator(id, 1),
			proof.NewUnit(units.KindBlinded, id, 2))
	}
	for sub := range uint32(4) { // the change logs of a load
		out = append(out, proof.NewUnit(units.KindConstraint, last.Storage, 0xffff0000+sub))
	}
	return out
}

// unit requests all of a unit, and goes on after any entry at which the node stops.
func (w *twin) unit(u proof.Unit, height int64) (out string) {
	for lo := []byte{1}; lo[0] != 0xff; {
		q := wire.Request{Height: height, Trees: []wire.Tree{{Unit: u, Lo: lo, Hi: []byte{0xff}}}}
		got := w.get(w.t, "alice", "http://"+w.http+api.PathRanges, q.Append(nil))
		if shows(got) {
			return fmt.Sprintf("unit %x: %s\n", u[:], marker)
		}
		a, err := wire.DecodeAnswer(got)
		if err != nil || a.Parts[0].Kind != wire.Rows {
			return out
		}
		r, err := proof.DecodeRange(a.Parts[0].Proof)
		if err != nil {
			w.t.Error(err)
			return out
		}
		if u.Kind() >= units.KindRows && u.ID() != w.ticks {
			out += fmt.Sprintf("unit %x: %x\n", u[:], r.Unproven())
		}
		lo = append(a.Parts[0].End, 0)
	}
	return out
}
