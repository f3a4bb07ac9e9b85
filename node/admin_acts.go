package node

import (
	"errors"
	"sync"

	"weir/app"
	"weir/app/tx"
	"weir/node/auditlog"
	"weir/node/backup"
	"weir/node/home"
	"weir/node/pgwire"
)

// adminActs finds the administrative acts in blocks and sessions. It writes them to the audit log,
// and tells backups of erasures.
type adminActs struct {
	opts    *Options
	genesis *home.Genesis
	audit   *auditlog.Log
	erased  chan struct{}
	noting  sync.Mutex
	// onErasure is called for a block with an ERASE.
	onErasure func(backup.Erasure)
	// A private database has a name. It replays its blocks in the background, and those from before
	// the network's time since were logged before the restart.
	database string
	since    int64

	mu      sync.Mutex
	pending map[[32]byte]*tx.Tx // of the block that is being executed
	live    bool                // the replay at startup has ended
	events  []auditlog.Event    // of the last block
}

// watchAdminActs opens the audit log, and hooks into the application of the shared database.
func watchAdminActs(o *Options, genesis *home.Genesis, conf *app.Config) *adminActs {
	a := &adminActs{
		opts: o, genesis: genesis, audit: auditlog.Open(o.Home, o.Audit, o.Log),
		erased: make(chan struct{}, 1),
	}
	a.onErasure = func(e backup.Erasure) { a.noteErasure(e, e.Height) }
	return a.watch(conf)
}

// watch hooks into an application.
func (a *adminActs) watch(conf *app.Config) *adminActs {
	a.pending = map[[32]byte]*tx.Tx{}
	next := conf.OnCommit
	conf.Delivered = a.delivered
	conf.OnCommit = func(c *app.Committed) {
		a.committed(c) // before the client is acknowledged
		next(c)
	}
	return a
}

func (a *adminActs) delivered(t *tx.Tx) {
	if t.Laneless {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.pending[t.Hash] = t
	}
}

func (a *adminActs) committed(c *app.Committed) {
	a.mu.Lock()
	defer a.mu.Unlock()
	block := auditlog.Block{Height: c.Height}
	var erasures []backup.Erasure
	for _, result := range c.Txs {
		switch t := a.pending[result.Hash]; {
		case t == nil:
		case result.Rejected != nil:
			block.Rejected(t, result.Rejected)
		case result.Ops[0].Resend:
		case block.Applied(t, result.Ops) && erasures == nil:
			erasures = backup.Erasures(t, c.Height)
		}
	}
	a.events = block.Events()
	clear(a.pending)
	fresh := a.live || a.database != "" && c.TimeMicros >= a.since
	if fresh {
		a.record()
	}
	if erasures != nil && (fresh || a.database == "") {
		a.onErasure(erasures[0])
	}
}

// replayed ends the replay at startup. Its blocks were logged before the restart, except perhaps
// the last one.
func (a *adminActs) replayed() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.live = true
	a.record()
}

func (a *adminActs) record() {
	for _, e := range a.events {
		e.Database = a.database
		a.audit.Record(e)
	}
}

// noteErasure tells backups of an erasure. top is the network's height.
func (a *adminActs) noteErasure(e backup.Erasure, top int64) {
	a.noting.Lock()
	defer a.noting.Unlock()
	if err := backup.NoteErasure(a.opts.Home, a.genesis, e, top); err != nil {
		a.opts.Log.Error("cannot record an ERASE for weir restore: take a backup now", "err", err)
	}
	select {
	case a.erased <- struct{}{}:
	default:
	}
}

// statement records who is behind a statement, since its transaction names only the gateway's key.
func (a *adminActs) statement(client, role, text string, err error) {
	for _, action := range auditlog.Administrative(text) {
		e := auditlog.Event{
			Kind: auditlog.Statement, Protocol: "postgresql", Client: client, Role: role,
			Database: a.database, Action: action,
		}
		if failure, ok := errors.AsType[*pgwire.Error](err); ok {
			e.Error = "SQLSTATE " + failure.SQLState
		} else if err != nil {
			e.Error = "failed"
		}
		a.audit.Record(e)
	}
}
