package node

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"weir/app"
	"weir/app/columns"
	"weir/app/registry"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/ledger/store"
	"weir/node/backup"
	"weir/node/home"
	"weir/node/private"
	"weir/node/session"
	"weir/node/submit"
)

// What one database has beside its part of databases_mib. Its queries and transactions use the
// node's memory.
const (
	databaseStoreBytes = 2 << 20 // for the block cache, and for a memtable
	databaseOpenTables = 16
	// databaseCacheBytes applies until the chain has set a limit. It also sizes the cache of operator
	// state, which cannot be resized.
	databaseCacheBytes = 16 << 20
)

// database is a private database on this node. It has the parts of a node, with a private.Chain in
// place of consensus.
type database struct {
	*assembly
	def    *registry.Database
	chain  *private.Chain
	ctx    context.Context // ends when the database is closed
	cancel func()

	running sync.WaitGroup
	closed  sync.Once
	// Owned by databases.run.
	leaves uint64    // of its stream, when the chain was last notified
	active time.Time // when that had grown

	// connecting has the root of the auth unit at which each sub-role has last passed checkConnect.
	connecting sync.Map

	served sync.Once
	api    http.Handler
}

// open opens the store and the sessions of a database.
func (d *databases) open(ctx context.Context, def *registry.Database) (_ *database, err error) {
	shared, first := d.shared, d.registry().Epoch(def.ID, 1)
	folder := filepath.Join(DatabasesFolder(shared.opts.Home), strconv.FormatUint(uint64(def.ID), 10))
	n := &assembly{
		opts: shared.opts, hub: submit.NewHub(), chain: shared.chain, count: newNodeMetrics(),
		channels: &session.Channels{}, network: shared, folder: folder, databases: d,
		gen: &home.Genesis{
			Domain: tx.Domain{ChainID: first.ChainID(), GenesisHash: first.Hash}, Initial: 1,
			File: shared.gen.File,
		},
	}
	n.opts.Log = n.opts.Log.With("database", def.Name)
	if n.gen.AppState, err = private.Genesis(def, first); err != nil {
		return nil, err
	}
	db := &database{assembly: n, def: def}
	db.ctx, db.cancel = context.WithCancel(ctx)
	n.private = db
	if err := db.openApp(); err != nil {
		db.cancel()
		return nil, err
	}
	follower, err := private.NewFollower(def, n.app, n.kv, d.keys.Find)
	if err == nil {
		db.chain = private.NewChain(db.ctx, follower, d, n.opts.Log)
		n.sub = submit.New(n.app, n.hub, freshChain{db.chain, shared.sessions})
		err = n.openWrites(db.ctx)
	}
	if err != nil {
		db.cancel()
		return nil, errors.Join(err, n.app.Close())
	}
	n.count.node.Store(n)
	return db, nil
}

func (db *database) openStore(folder string) (*store.Store, error) {
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return nil, err
	}
	return store.Open(db.network.kv.Backend(), home.StoreName, folder, store.Options{
		CacheSize: databaseStoreBytes, MemTableSize: databaseStoreBytes, OpenFiles: databaseOpenTables,
	})
}

func (db *database) openApp() (err error) {
	if db.kv, err = db.openStore(db.folder); err != nil {
		return err
	}
	conf := db.opts.application(db.ctx)
	conf.Domain, conf.Derived, conf.Store = db.gen.Domain, true, db.kv
	conf.Executor, conf.Wants = db.network.executor, db.hub.Waits
	conf.OnCommit = told(db.channels, db.count.committed(db.hub))
	conf.Retain = func(needed int64) int64 { return needed }
	conf.CacheBytes, conf.StateBytes = databaseCacheBytes, databaseCacheBytes
	conf.Columns = columns.Options{Log: db.opts.Log}
	conf.Windows, conf.SnapshotBlocks = nil, 0
	db.admin = (&adminActs{
		audit: db.network.admin.audit, database: db.def.Name, since: db.databases.Snapshot().TimeMicros,
		onErasure: func(backup.Erasure) { // backups have only the network's heights
			top := db.databases.Snapshot().Height()
			db.network.admin.noteErasure(backup.Erasure{Height: top, Relation: db.def.Name}, top)
		},
	}).watch(&conf)
	if db.app, err = app.New(conf); err != nil {
		return errors.Join(err, db.kv.Close())
	}
	return nil
}

// follow starts the background work. If the chain fails, it calls failed in a new goroutine.
func (db *database) follow(failed func(error)) {
	db.running.Go(func() { db.sub.Run(db.ctx) })
	db.running.Go(func() { db.relay.Run(db.ctx) })
	db.running.Go((&private.Compactor{
		Chain: db.chain, Execute: db.databases.execute, Scratch: db.scratch,
	}).Run)
	db.running.Go(func() {
		var err error
		defer func() {
			if p := invariant.Contain(recover()); p != nil {
				db.opts.Log.Error("the database has stopped on this node", "err", p, "stack", p.Stack)
				err = fmt.Errorf("internal error: %w", p)
			}
			if err != nil && !errors.Is(err, private.ErrDropped) {
				go failed(err)
			}
		}()
		err = db.chain.Run()
	})
}

// scratch calls use with an empty store.
func (db *database) scratch(use func(store.KV) error) error {
	folder := filepath.Join(db.folder, "scratch")
	if err := os.RemoveAll(folder); err != nil { // a crash has left it
		return err
	}
	kv, err := db.openStore(folder)
	if err != nil {
		return err
	}
	return errors.Join(use(kv), kv.Close(), os.RemoveAll(folder))
}

// notice wakes the chain if a block of the network concerns it.
func (db *database) notice(network *app.Snapshot, registryChanged bool) {
	leaves := db.leaves
	if log := network.Version.Log(units.Log(db.def.Stream)); log != nil {
		db.leaves = log.Size()
	}
	if db.leaves != leaves {
		db.active = time.Now()
	}
	if registryChanged || db.leaves != leaves {
		db.chain.Notify()
	}
}

// ready reports whether the database has a state.
func (db *database) ready() bool { return db.app.Snapshot() != nil && db.ctx.Err() == nil }

func (db *database) close() {
	db.closed.Do(func() {
		db.cancel()
		db.gate.Close()
		db.running.Wait()
		db.closeSessions()
		if err := errors.Join(db.app.Drain(), db.kv.Close()); err != nil {
			db.opts.Log.Error("cannot close the database", "err", err)
		}
	})
}
