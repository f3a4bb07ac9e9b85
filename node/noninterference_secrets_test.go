package node_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"weir/app/auth"
	"weir/app/units"
	"weir/client"
	"weir/client/api"
	wire "weir/client/ranges"
	"weir/ledger/proof"
	"weir/node/authn"
	"weir/node/config"
	"weir/node/nodetest"
	"weir/protocol"
	"weir/stream/value"
)

// This file has the networks of TestNonInterferenceOfInterfaces.

// interfaceReaders are an anonymous client, a customer of the role portal, a role without grants, a
// former grantee, and one that got its grants after the secrets were removed.
var interfaceReaders = []string{"", "portal", "stranger", "former", "newcomer"}

// secretive is a network with secrets, whose node demands credentials.
type secretive struct {
	*leakProbe
	t        *testing.T
	sessions map[string]*pgconn.PgConn // by role
	heights  []int64                   // after each paragraph of secrets.sql
}

func newSecretive(t *testing.T, number int) *secretive {
	w := &secretive{
		leakProbe: &leakProbe{tokens: map[string]string{}}, t: t, sessions: map[string]*pgconn.PgConn{},
	}
	w.network = makeNetworkOf(t, protocol.Drafted, func(*parameters) {}, newestVersion,
		func(g *auth.Genesis) {
			g.Roles[0].Keys[0].Admin = true
			for _, name := range interfaceReaders[1:] {
				g.Roles = append(g.Roles, auth.Role{
					Name: name, Rights: []string{"CREATE"}, Gateways: []string{auth.AnyWriter},
				})
			}
		})
	roles := append([]string{"weir"}, interfaceReaders[2:]...)
	for _, role := range roles {
		token, _, err := authn.CreateToken(w.home, authn.Token{Role: role})
		w.tokens[role] = sure(token, err)
		sure(0, authn.SetPassword(w.home, role, "password of "+role))
	}
	w.tokens["portal"] = customerToken(t, w.network, "portal", "weir/ann")
	w.serve(t, &config.Access{})
	w.sessions["portal"] = connectCustomer(t, w.network, "portal", "weir/ann")
	for _, role := range roles {
		w.sessions[role] = w.connectAs(role, "")
		expectNoError(t, w.connectAs(role, "&replication=database"),
			"CREATE_REPLICATION_SLOT "+role+" LOGICAL pgoutput")
	}
	expectNoError(t, w.sessions["weir"], "CREATE PUBLICATION everything FOR ALL TABLES")
	w.storeSecrets(number)
	return w
}

func expectNoError(t *testing.T, c *pgconn.PgConn, text string) {
	t.Helper()
	if _, err := outcomeOf(t, c, text); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
}

func (w *secretive) connectAs(role, options string) *pgconn.PgConn {
	return nodetest.Connect(w.t, roleDSN(role, w.pg)+"?password=password%20of%20"+role+options)
}

var sqlComment = regexp.MustCompile(`(?m)^--.*\n`)

func (w *secretive) storeSecrets(number int) {
	ctx, secret := w.t.Context(), fmt.Sprint(marker, number)
	c, key := sure(client.New("http://"+w.http)), &client.Key{Name: "admin", Private: w.devices}
	w.t.Cleanup(c.Close)
	sure(0, c.Authorize(w.tokens["weir"]))
	text := sqlComment.ReplaceAllString(
		string(sure(os.ReadFile("testdata/noninterference/secrets.sql"))), "")
	text = strings.NewReplacer("!", secret, "#", strconv.Itoa(number)).Replace(text)
	for i, paragraph := range strings.Split(text, "\n\n") {
		if strings.HasPrefix(paragraph, "CALL") {
			sure(sure(c.NewSigner(ctx, key, "weir")).Exec(ctx, paragraph))
		} else {
			expectNoError(w.t, w.sessions["weir"], paragraph)
		}
		if i == 1 {
			loadWithPosition(w.t, c, key, "weir", secret, 2*number)
		}
		w.now = sure(c.Status(ctx)).Height
		w.heights = append(w.heights, w.now)
	}
}

// loadWithPosition writes rows from a source to the stream loaded, and returns the positions that
// the producer found before.
func loadWithPosition(
	t *testing.T, c *client.Client, key *client.Key, role, source string, rows int,
) []client.Position {
	t.Helper()
	to := sure(c.NewWriter(t.Context(), client.WriterConfig{
		Key: key, Role: role, Writer: "loader", Relation: "loaded",
	}))
	found, _, err := to.Positions()
	sure(0, err)
	cols := to.Schema().NewColumns(rows)
	for i := range rows {
		cols[0].AppendDatum(value.NewInt4(int32(i)))
		cols[1].AppendDatum(value.NewText(source))
	}
	sure(0, to.WriteAt(cols, func(n int) (client.Position, error) {
		return client.Position{Source: source, Next: int64(n), Rows: int64(n)}, nil
	}))
	sure(0, to.Close())
	return found
}

var heightSlot = regexp.MustCompile(`\{H\d+\}`)

// ask returns what a reader learns from a probe.
func (w *secretive) ask(reader string, p interfaceProbe) string {
	text := heightSlot.ReplaceAllStringFunc(p.text, func(slot string) string {
		return fmt.Sprint(w.heights[sure(strconv.Atoi(slot[2:len(slot)-1]))])
	})
	method, path, isRoute := strings.Cut(p.name, " /")
	session := w.sessions[reader]
	switch {
	case "/"+path == api.PathRanges:
		name, height, _ := strings.Cut(text, " ")
		return w.rangesOf(reader, name, int64(sure(strconv.Atoi(height))))
	case isRoute:
		return w.route(reader, method, "/"+path, text)
	case session == nil: // an anonymous client has none
		return ""
	case p.name == "identify_system" || strings.Contains(p.name, "_replication") &&
		!strings.HasPrefix(p.name, "pg_"):
		if reader == "portal" { // a customer cannot open such a connection
			return ""
		}
		session = w.connectAs(reader, "&replication=database")
		defer session.Close(w.t.Context())
		if p.name == "start_replication" {
			return w.replicate(session, reader)
		}
	case strings.HasPrefix(text, "BEGIN"):
		text += "; ROLLBACK"
	case strings.HasPrefix(text, "PREPARE"):
		text += "; DEALLOCATE ALL"
	}
	return (&twin{leakProbe: w.leakProbe, t: w.t, alice: session}).script(text)
}

var (
	routeWildcard = regexp.MustCompile(`\{.*\}`)
	sqlStateField = regexp.MustCompile(`"sqlstate": ?"`)
)

func (w *secretive) route(reader, method, path, text string) string {
	query, body := "", []byte(nil)
	if strings.HasPrefix(text, "?") {
		query, text, _ = strings.Cut(text, " ")
	}
	if method != "GET" {
		body = []byte(text)
	}
	got := string(w.get(w.t, reader, "http://"+w.http+routeWildcard.ReplaceAllString(path, "")+query,
		body))
	// Both report progress for each block, and the networks have different numbers of them.
	if progress := path == api.PathChanges || path == api.PathEvents; progress && !shows([]byte(got)) {
		got = strings.Join(eventData.FindAllString(got, -1), "\n")
	}
	return sqlStateField.ReplaceAllString(got, "error ")
}

var eventData = regexp.MustCompile(feedRows.String() + `|"rows":\d+`)

// replicate returns all that a role's slot delivers.
func (w *secretive) replicate(c *pgconn.PgConn, role string) (out string) {
	c.Frontend().Send(&pgproto3.Query{String: "START_REPLICATION SLOT " + role +
		" LOGICAL 0/0 (proto_version '1', publication_names 'everything')"})
	sure(0, c.Frontend().Flush())
	for !strings.Contains(out, "the end") {
		switch m := sure(c.ReceiveMessage(w.t.Context())).(type) {
		case *pgproto3.ErrorResponse:
			w.t.Errorf("the slot of %s: %s", role, m.Message)
			return out
		case *pgproto3.CopyData:
			out += string(m.Data)
		}
	}
	return out
}

// rangesOf requests what the state holds about a relation, as a light node would.
func (w *secretive) rangesOf(reader, name string, height int64) (out string) {
	var rel api.Relation
	sure(0, json.Unmarshal(w.get(w.t, "weir", "http://"+w.http+api.PathRelation+"?name="+name, nil),
		&rel))
	trees := []wire.Tree{
		{Unit: proof.NewUnit(units.KindRows, rel.Storage, 0), Lo: []byte{1}, Hi: []byte{0xff}},
		{Unit: units.System(units.KindLanes), Lo: []byte{1}, Hi: []byte{0xff}},
		{Unit: units.System(units.KindRetention), Lo: []byte{1}, Hi: []byte{0xff}},
	}
	for _, kind := range []byte{units.KindProducers, units.KindRetention} {
		trees = append(trees, wire.Tree{
			Unit: units.System(kind), Lo: units.RelationPrefix(rel.ID), Hi: units.RelationPrefix(rel.ID + 1),
		})
	}
	for _, key := range [][]byte{
		units.RowNumberKey(rel.ID), units.SequenceKey(rel.ID), units.LeftOutKey(rel.ID),
		units.LastChangeKey(rel.ID),
	} {
		trees = append(trees,
			wire.Tree{Unit: units.System(units.KindMeta), Lo: key, Hi: append(slices.Clip(key), 0)})
	}
	requests := [][]byte{logRange(rel.ID, height, 0)}
	for _, tree := range trees {
		requests = append(requests, (&wire.Request{Height: height, Trees: []wire.Tree{tree}}).Append(nil))
	}
	for _, q := range requests {
		got := w.get(w.t, reader, "http://"+w.http+api.PathRanges, q)
		a, err := wire.DecodeAnswer(got)
		switch {
		case err != nil || shows(got):
			out += string(got)
		case a.Parts[0].Kind == wire.Rows:
			out += fmt.Sprintf("%v\n", sure(proof.DecodeRange(a.Parts[0].Proof)).Unproven())
		default:
			out += fmt.Sprintf("%v\n", bytes.Join(a.Parts[0].Payloads, nil))
		}
	}
	return out
}
