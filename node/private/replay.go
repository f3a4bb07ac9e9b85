package private

import (
	"context"
	"errors"
	"fmt"

	"weir/app"
	"weir/app/statement"
	"weir/app/tx"
	"weir/client/api"
	"weir/ledger/comet"
	"weir/ledger/store"
	"weir/stream/sql"
	"weir/stream/value"
)

// Replayed is the result of replaying a database.
type Replayed struct {
	Database string  `json:"database"`
	Height   int64   `json:"height"`
	AppHash  api.Hex `json:"app_hash"`
	// Base is the height of the snapshot from which the replay has started, or 0.
	Base int64 `json:"base"`
	// Header is the one that has AppHash, as HEIGHT:HASH.
	Header  string           `json:"header"`
	Members []ReplayedMember `json:"members"`
	// Incomplete is set if the keys do not reach the last epoch, as those of a leaver.
	Incomplete bool `json:"incomplete"`

	State *app.Snapshot `json:"-"` // readable while the store is open
}

// ReplayedMember is what a replay has found about a member.
type ReplayedMember struct {
	Org string `json:"org"`
	// Signed is the newest header that it has signed as the replay derives it.
	Signed  int64  `json:"signed"`
	Queued  int    `json:"queued"` // transactions that no block has taken yet
	Skipped int64  `json:"skipped_entries"`
	Last    string `json:"last_skipped,omitempty"`
}

// Replay derives and executes a database from its start or its base, in an empty store. It trusts
// nothing else that its members have computed.
func Replay(ctx context.Context, network *app.Snapshot, name string, k Keyring, kv store.KV) (
	_ *Replayed, err error,
) {
	defer app.Recover(&err)
	r := registryOf(network)
	db := r.Database(name)
	if db == nil || db.Epoch == 0 {
		return nil, fmt.Errorf("database %q does not exist, or has not begun", name)
	}
	a, err := newApp(r.Epoch(db.ID, 1), kv, replayStateBytes)
	if err != nil {
		return nil, err
	}
	f, err := NewFollower(db, a, kv, k)
	if err == nil {
		err = f.Advance(ctx, network)
	}
	incomplete := errors.Is(err, ErrNoKey) && len(f.keys) > 0
	if err != nil && !incomplete {
		return nil, err
	} else if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	h, _, err := f.blocks.header(f.at.Newest)
	if err != nil {
		return nil, err
	}
	out := &Replayed{
		Database: name, Height: h.Height - 1, AppHash: api.Hex(h.AppHash), State: a.Snapshot(),
		Header: fmt.Sprintf("%d:%s", h.Height, h.Hash()), Incomplete: incomplete,
	}
	out.Base = f.started
	for _, org := range r.Epoch(db.ID, f.at.Epoch).Orgs() {
		m := f.at.Members[org]
		out.Members = append(out.Members, ReplayedMember{org, m.Signed, m.Queued, m.Faults, m.Fault})
	}
	return out, nil
}

// replayStateBytes limits each cache of a replay.
const replayStateBytes = 512 << 20

// newApp returns an application for a database that serves no clients.
func newApp(first *comet.Database, kv store.KV, cacheBytes int) (*app.App, error) {
	return app.New(app.Config{
		Domain: tx.Domain{ChainID: first.ChainID(), GenesisHash: first.Hash}, Derived: true, Store: kv,
		StateBytes: cacheBytes, CacheBytes: cacheBytes,
	})
}

// Query answers a query from the replayed state, as text. No privilege or policy applies.
func (r *Replayed) Query(text string) (columns []string, out [][]*string, _ error) {
	stmt, rej := statement.Bind(text, r.State.Catalog, sql.Options{Rules: r.State.Rules()})
	if rej != nil {
		return nil, nil, rej
	}
	q, ok := stmt.(*sql.Select)
	if !ok {
		return nil, nil, fmt.Errorf("%s is no query", stmt.Tag())
	}
	if err := r.State.Readable(q.Plan); err != nil {
		return nil, nil, err
	}
	rows, err := r.State.Query(q.Plan)
	if err != nil {
		return nil, nil, err
	}
	for _, c := range q.Columns {
		columns = append(columns, c.Name)
	}
	for _, row := range rows.Rows {
		cells := make([]*string, len(rows.Visible))
		for i, c := range rows.Visible {
			if !row[c].IsNull() {
				cells[i] = new(string(value.AppendText(nil, row[c])))
			}
		}
		out = append(out, cells)
	}
	return columns, out, nil
}
