package liar

import (
	"bufio"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/client"
	"weir/client/api"
	"weir/internal/proxytest"
	"weir/node/nodetest"
)

// Kind is a kind of question.
type Kind string

// The kinds of question, and what a client answers for each.
const (
	Query       Kind = "query"       // the first value of the result
	Current     Kind = "current"     // likewise, for clients that know the network's height
	Lineage     Kind = "lineage"     // the number of rows in the complete lineage
	Scan        Kind = "scan"        // the number of rows of the relation
	Consistency Kind = "consistency" // nothing
	Agreed      Kind = "agreed"      // as for Query, but under the demand for Question.Rules
	Call        Kind = "call"        // a procedure's OUT value, or its proven SQLSTATE
	Rows        Kind = "rows"        // the sum of the column n, from rows that are read by key
	Feed        Kind = "feed"        // the change of that sum in a changefeed
	Group       Kind = "group"       // as for Rows, of those whose key begins with Question.Customer
	Deep        Kind = "deep"        // as for Lineage, in the source of a link, without any note

	// These are Query, Lineage and Rows under the demand for the approval of Question.ApprovedBy.
	Approved        Kind = "approved"
	ApprovedLineage Kind = "approved lineage"
	ApprovedRows    Kind = "approved rows"

	// These are Query for clients that let the node select a customer's rows.
	Own     Kind = "own"
	Subject Kind = "subject" // for those of them that know her subject, as from her token

	// SelfContained is Query for clients that verify the rows themselves, even if Attested is set.
	SelfContained Kind = "self-contained"
)

// Question is what a client is to ask the node, with verification.
type Question struct {
	Kind    Kind   `json:"kind"`
	URL     string `json:"url"`
	Genesis string `json:"genesis"` // the path of the genesis file
	Home    string `json:"home"`    // an empty directory, in which no node has been banned yet
	Subject string `json:"subject"` // a query, a relation or a procedure
	From    int64  `json:"from"`    // the older height of a consistency proof or a changefeed
	To      int64  `json:"to"`      // the last height of a changefeed
	Rules   string `json:"rules"`   // the hash of the definitions that the client has agreed to
	Key     string `json:"key"`     // the path of a key of the role weir

	ApprovedBy string `json:"approved_by"`
	Customer   string `json:"customer"` // a subject
	Token      string `json:"token"`    // the path of her token
	Links      string `json:"links"`    // the path of a links.toml
	// Attested asks for a file to hand on, where a client could also read through a range proof.
	Attested bool `json:"attested"`
}

// Node is a network of one validator behind a proxy that lies on request.
type Node struct {
	Honest *nodetest.Network
	URL    string

	operator *nodetest.Operator // writes in place of conn, if the version is not writable

	t      *testing.T
	client *client.Client
	conn   *pgconn.PgConn
	common Question // all but the kind, the subject and the home
	token  string   // of a customer, for whom all clients read, so that they need no credentials
	lies   []lie
	active atomic.Pointer[lie]
	told   atomic.Int32
}

// lie is a well-formed answer to another question than the one about its subject.
type lie struct {
	name    string
	kind    Kind
	subject string
	truth   string // the honest answer, or refused
	// proof returns the file to send. A lie without one replaces parameters of the request.
	proof      prover
	parameters map[string]string
	reply      replier  // takes the place of both
	attested   attester // likewise
	// correctable is set if the answer also proves the truth, which a client may then return.
	correctable bool
}

// replier answers a request. It can pass requests to the honest node.
type replier = func(request []byte, honest func([]byte) []byte) (status int, answer any)

const refused = "(refused)"

// Start runs a node until the test ends. It has protocol version 2, on which a prover has the most
// choices.
func Start(t *testing.T) *Node {
	network, operator := nodetest.StartOld(t, 2)
	n := standBefore(t, network)
	n.operator = operator
	n.lies = n.prepare()
	return n
}

func standBefore(t *testing.T, network *nodetest.Network) *Node {
	n := &Node{t: t, Honest: network}
	n.conn = n.connect("weir")
	proxy := proxytest.New(t, n.Honest.URL())
	proxy.ErrorHandler = func(http.ResponseWriter, *http.Request, error) {} // the client has gone
	honest := n.hurry(proxy)
	var err error
	n.client, err = client.New(n.serve(honest))
	n.must(err)
	n.URL = n.serve(func(w http.ResponseWriter, r *http.Request) {
		if n.token != "" && slices.Contains(reads, r.URL.Path) {
			r.Header.Set("Authorization", "Bearer "+n.token)
		}
		if l := n.active.Load(); l != nil && r.URL.Path == routes[l.kind] {
			n.tell(l, w, r, honest)
		} else {
			honest(w, r)
		}
	})
	n.common = Question{URL: n.URL, Genesis: network.GenesisFile()}
	return n
}

func (n *Node) connect(role string) *pgconn.PgConn {
	conn, err := pgconn.Connect(n.t.Context(), n.Honest.DSN(role))
	n.must(err)
	n.t.Cleanup(func() { _ = conn.Conn().Close() })
	return conn
}

func (n *Node) serve(h http.HandlerFunc) (url string) {
	server := httptest.NewServer(h)
	n.t.Cleanup(func() {
		server.CloseClientConnections()
		server.Close()
	})
	return server.URL
}

// noChange is a write without any effect, which versions that are not writable also take.
const noChange = "CREATE SCHEMA IF NOT EXISTS public"

// hurry causes a block while a proof waits for its header, which on an idle network takes a second.
func (n *Node) hurry(next http.Handler) http.HandlerFunc {
	conn, mu := n.connect("weir"), new(sync.Mutex)
	return func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case api.PathProve, api.PathWhy, api.PathConsistency, api.PathCall:
			defer time.AfterFunc(20*time.Millisecond, func() {
				mu.Lock()
				defer mu.Unlock()
				_ = conn.Exec(n.t.Context(), noChange).Close() // the block comes in any case
			}).Stop()
		}
		next.ServeHTTP(w, r)
	}
}

var reads = []string{api.PathQuery, api.PathProve, api.PathRanges}

var routes = map[Kind]string{
	Query: api.PathProve, Current: api.PathProve, Lineage: api.PathWhy, Scan: api.PathRelation,
	Consistency: api.PathConsistency, Agreed: api.PathProve, Call: api.PathCall,
	Rows: api.PathRanges, Feed: api.PathRanges, Group: api.PathRanges, Deep: api.PathWhy,
	Approved: api.PathProve, ApprovedLineage: api.PathWhy, ApprovedRows: api.PathRanges,
	Own: api.PathProve, Subject: api.PathProve, SelfContained: api.PathProve,
}

func (n *Node) tell(l *lie, w http.ResponseWriter, r *http.Request, honest http.Handler) {
	if l.attested != nil {
		n.tellAttested(l, w, r, honest)
		return
	}
	if l.reply != nil {
		n.replyTo(l, w, r, honest)
		return
	}
	if l.proof == nil {
		n.told.Add(1)
		r = r.Clone(r.Context())
		parameters := r.URL.Query()
		for name, value := range l.parameters {
			parameters.Set(name, value)
		}
		r.URL.RawQuery = parameters.Encode()
		honest.ServeHTTP(w, r)
		return
	}
	body, err := build(r.Context(), l.proof)
	if err == nil && r.URL.Path == api.PathWhy {
		body, err = json.Marshal(api.Lineage{Proof: body})
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	n.told.Add(1)
	_, _ = w.Write(body)
}

func (n *Node) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

// Exec runs statements on the honest node.
func (n *Node) Exec(statements ...string) {
	n.t.Helper()
	if n.operator != nil {
		n.operator.Exec(statements...)
		return
	}
	for _, s := range statements {
		n.must(n.conn.Exec(n.t.Context(), s).Close())
	}
}

// Check asks each question of some kinds twice: ask must return the truth while the node is honest,
// and an error while it lies.
func (n *Node) Check(t *testing.T, ask func(Question) (string, error), kinds ...Kind) {
	t.Helper()
	defer n.active.Store(nil)
	answered := map[string]bool{}
	for _, l := range n.lies {
		if !slices.Contains(kinds, l.kind) {
			continue
		}
		if n.active.Store(nil); !answered[string(l.kind)+l.subject] {
			answered[string(l.kind)+l.subject] = true
			got, err := ask(n.question(t, &l))
			if err != nil && l.truth != refused || err == nil && got != l.truth {
				t.Errorf("%s: the honest node's answer is %q, %v, want %s", l.subject, got, err, l.truth)
			}
		}
		n.told.Store(0)
		n.active.Store(&l)
		got, err := ask(n.question(t, &l))
		if t.Logf("%s: %v", l.name, err); err == nil && (!l.correctable || got != l.truth) {
			t.Errorf("%s: the lie is accepted, with the answer %q", l.name, got)
		} else if n.told.Load() == 0 {
			t.Errorf("%s: the client failed before the lie was told: %v", l.name, err)
		}
	}
}

// CheckUnaffected is for clients that leave the node no choice, because they resolve names and
// evaluate queries themselves. ask must return the truth even while the node would lie.
func (n *Node) CheckUnaffected(t *testing.T, ask func(Question) (string, error), kinds ...Kind) {
	t.Helper()
	defer n.active.Store(nil)
	for _, l := range n.lies {
		if !slices.Contains(kinds, l.kind) || l.truth == refused {
			continue
		}
		n.active.Store(&l)
		if got, err := ask(n.question(t, &l)); err != nil || got != l.truth {
			t.Errorf("%s: the answer is %q, %v, want %s", l.name, got, err, l.truth)
		}
	}
}

func (n *Node) question(t *testing.T, l *lie) Question {
	q := n.common
	q.Kind, q.Subject, q.Home = l.kind, l.subject, t.TempDir()
	return q
}

// CheckProgram is Check for a client in another language. The program reads a Question as JSON from
// each line, and writes a line with {"answer": text} or {"error": text}.
func (n *Node) CheckProgram(t *testing.T, program *exec.Cmd, kinds ...Kind) {
	t.Helper()
	program.Stderr = os.Stderr
	in, inErr := program.StdinPipe()
	out, outErr := program.StdoutPipe()
	if err := errors.Join(inErr, outErr, program.Start()); err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := errors.Join(in.Close(), program.Wait()); err != nil {
			t.Error(err)
		}
	}()
	replies := json.NewDecoder(bufio.NewReader(out))
	n.Check(t, func(q Question) (string, error) {
		var reply struct{ Answer, Error string }
		if err := errors.Join(json.NewEncoder(in).Encode(q), replies.Decode(&reply)); err != nil {
			t.Fatalf("%s: %v", q.Subject, err)
		}
		if reply.Error != "" {
			return "", errors.New(reply.Error)
		}
		return reply.Answer, nil
	}, kinds...)
}
