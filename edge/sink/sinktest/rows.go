package sinktest

import (
	"context"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"testing"

	"weir/client"
	"weir/client/api"
	"weir/node/httpapi"
	"weir/node/session"
	"weir/node/subscribe"
	"weir/node/subscribe/feedtest"
	"weir/stream/value"
)

// Rows models the contents of a table t (id bigint PRIMARY KEY, v text).
type Rows struct{ values map[int64]string }

// NewRows returns an empty model.
func NewRows() *Rows { return &Rows{map[int64]string{}} }

// Change applies random inserts, updates and deletes to the model, and returns them.
func (rows *Rows) Change(r *rand.Rand) (all []feedtest.Change) {
	row := func(weight, id int64, v string) feedtest.Change {
		d := []value.Datum{value.NewInt8(id), value.NewText(v)}
		return feedtest.Change{Table: "t", Weight: weight, Row: d}
	}
	for id := range int64(30) {
		if r.IntN(5) > 0 {
			continue
		}
		old, exists := rows.values[id]
		if exists {
			all = append(all, row(-1, id, old))
			delete(rows.values, id)
		}
		if !exists || r.IntN(3) > 0 {
			v := fmt.Sprint("v", r.IntN(1000))
			all = append(all, row(1, id, v))
			rows.values[id] = v
		}
	}
	return all
}

// Count returns the multiplicity of each row, by its text id=v.
func (rows *Rows) Count() map[string]int64 {
	out := map[string]int64{}
	for id, v := range rows.values {
		out[fmt.Sprintf("%d=%s", id, v)] = 1
	}
	return out
}

// backend serves the requests of a sink other than the changefeed.
type backend struct {
	httpapi.Backend
	n *feedtest.Network
}

func (b *backend) Status(ctx context.Context) (*api.Status, error) {
	s, err := b.n.Newest(ctx, 0)
	if err != nil {
		return nil, err
	}
	genesis := sha256.Sum256(fmt.Appendf(nil, "%p", b.n))
	return &api.Status{Height: s.Height(), ChainID: "test", GenesisHash: genesis[:]}, nil
}

func (b *backend) Relation(ctx context.Context, name string) (*api.Relation, error) {
	s, err := b.n.Newest(ctx, 0)
	if err != nil {
		return nil, err
	}
	def := s.Catalog().Find(name)
	if def == nil {
		return nil, &api.Error{
			Status: http.StatusNotFound, SQLState: "42P01", Message: "relation does not exist",
		}
	}
	out := &api.Relation{ID: def.ID, Name: def.Name, Kind: "table", Key: def.Key}
	for _, c := range def.Columns {
		out.Columns = append(out.Columns, api.RelationColumn{Name: c.Name, Type: c.Type.String()})
	}
	return out, nil
}

// Handler returns the HTTP API of a network.
func Handler(n *feedtest.Network) http.Handler {
	d := subscribe.Endpoint{Sessions: &session.Sessions{Node: n}, Source: n}
	return httpapi.New(&backend{n: n}, httpapi.Options{Routes: []httpapi.Route{d.Route()}})
}

// Serve serves a network's HTTP API until the test ends, and returns its URL.
func Serve(t testing.TB, n *feedtest.Network) string {
	t.Helper()
	srv := httptest.NewServer(Handler(n))
	t.Cleanup(srv.Close)
	return srv.URL
}

// Client serves a network until the test ends, and returns a client for it.
func Client(t testing.TB, n *feedtest.Network) *client.Client {
	t.Helper()
	c, err := client.New(Serve(t, n))
	must(t, err)
	t.Cleanup(c.Close)
	return c
}

// Many returns count inserts.
func Many(count int) (all []feedtest.Change) {
	for id := range int64(count) {
		d := []value.Datum{value.NewInt8(id), value.NewText("v")}
		all = append(all, feedtest.Change{Table: "t", Weight: 1, Row: d})
	}
	return all
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
