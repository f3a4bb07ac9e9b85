package node_test

import (
	"context"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/client/lightclient"
	"weir/client/verify/comet"
)

func TestNodesProveTheirMembership(t *testing.T) {
	r := newRivals(t)
	a := r.alpha.mustOpen(t, "alpha", "ab")
	g, err := comet.ParseGenesis(r.genesis)
	if err != nil {
		t.Fatal(err)
	}
	ask := func(n *network, address string) (int, []byte) {
		return askNode(t, n.http+"/db/ab"+api.PathMembership+"?address="+address, "")
	}
	if status, body := ask(r.beta, r.outsider.http); status != http.StatusMisdirectedRequest {
		t.Errorf("for the address of another node: %d %q", status, body)
	}
	_, proof := ask(r.beta, r.beta.http)
	checkMembership(t, g, proof, r.beta.http)
	run(t, a, "CREATE TABLE", "CREATE TABLE t (k int PRIMARY KEY)")
	newest := r.alpha.http + "/db/ab" + api.PathWay + "?height=0&trust=0"
	if status, body := askNode(t, newest, ""); status != http.StatusOK {
		t.Errorf("the newest header does not wait for its signatures: %d %q", status, body)
	}
	checkIdle(t, g, r)

	admit := func(n *network, members *client.Members) error {
		c, _ := client.New("http://" + n.http + "/db/ab")
		defer c.Close()
		c.RequireMembers(members)
		return c.Admit(t.Context(), c.Node())
	}
	for _, members := range []*client.Members{nil, {Genesis: g}} {
		if err := admit(r.outsider, members); err == nil || !strings.Contains(err.Error(), "42501") {
			t.Errorf("the outsider: %v", err)
		}
		if err := admit(r.alpha, members); err != nil {
			t.Error(err)
		}
	}
}

// checkMembership checks that a proof holds for one database and address, and for a limited time.
func checkMembership(t *testing.T, g *comet.Genesis, proof []byte, address string) {
	m, err := comet.DecodeMembership(proof)
	if err != nil {
		t.Fatalf("%v: %q", err, proof)
	}
	last := time.UnixMicro(m.Network.Final.Header.Time.Micros()).Add(client.MaxMembershipAge)
	want := func(reason string, answer []byte, database, address string, now time.Time) {
		t.Helper()
		err := (&client.Members{Genesis: g}).Verify(t.Context(), answer, database, address, now)
		if (err == nil) != (reason == "") || err != nil && !strings.Contains(err.Error(), reason) {
			t.Errorf("got %v, want %q", err, reason)
		}
	}
	altered := func(change func(*comet.Membership)) []byte {
		m, _ := comet.DecodeMembership(proof)
		change(m)
		return m.Append(nil)
	}
	want("", proof, "ab", address, last)
	want("old", proof, "ab", address, last.Add(time.Microsecond))
	want("for the database", proof, "cd", address, last)
	want("no member has signed", proof, "ab", address+"0", last)
	for reason, change := range map[string]func(*comet.Membership){
		"no member has signed": func(m *comet.Membership) { m.Org = "weir" },
		"does not prove":       func(m *comet.Membership) { m.Database.Members[0].Org = "a" },
		"for another block":    func(m *comet.Membership) { m.Network.Final.Header.Time.Seconds++ },
	} {
		want(reason, altered(change), "ab", address, last)
	}
}

// checkIdle checks that a follower wakes a database only for a reader who needs a recent header.
func checkIdle(t *testing.T, g *comet.Genesis, r *rivals) {
	log := slog.New(slog.DiscardHandler)
	urls := []string{"http://" + r.outsider.http + "/db/ab", "http://" + r.alpha.http + "/db/ab"}
	nodes, err := lightclient.Dial(urls, client.New, t.TempDir(), log)
	if err != nil {
		t.Fatal(err)
	}
	f, err := lightclient.New(lightclient.Options{
		Root: comet.Root{Genesis: g}, Nodes: nodes, Dir: nodes.Dir, Log: log,
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	running.Go(func() { _ = f.Run(ctx) })
	newest := func(state int64) *lightclient.Head {
		h, err := f.Newest(ctx, state, time.Hour)
		if err != nil || ctx.Err() != nil {
			t.Fatalf("the database is never idle, or is not woken: %v", err)
		}
		return h
	}
	const idle = 5 * time.Second // longer than a database that is woken goes without a block
	for time.Since(newest(0).Time()) < idle {
		time.Sleep(50 * time.Millisecond)
	}
	old := newest(0)
	_, _ = f.Newest(ctx, 0, idle) // on a slow machine, the next header may be too old as well
	newest(old.State() + 1)
}
