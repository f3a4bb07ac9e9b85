package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"weir/app"
	"weir/app/auth"
	"weir/app/registry"
	"weir/app/units"
	"weir/client/api"
	"weir/ledger"
	"weir/node/backup"
	"weir/node/config"
	"weir/node/home"
	"weir/node/private"
	"weir/node/replication"
	"weir/node/session"
	"weir/protocol/feature"
)

// openingWait is how long a client waits for a database that all members have accepted, while they
// register their keys and this node executes its first block.
const openingWait = 10 * time.Second

// databases runs the private databases of the organisations for which a node acts.
type databases struct {
	shared *assembly
	keys   *private.KeyFolder

	granted *atomic.Int64 // databases_mib in bytes, or 0 while the node has no database

	outdated atomic.Bool // a database has been closed that should run

	mu      sync.Mutex
	running map[uint32]*database // by id
	failed  map[uint32]*failure  // until the database is dropped, or the node restarted
}

// failure is why a database has stopped on this node.
type failure struct {
	database string
	cause    error
}

func newDatabases(shared *assembly, granted *atomic.Int64) *databases {
	return &databases{
		shared: shared, granted: granted, keys: private.NewKeyFolder(shared.opts.Home),
		running: map[uint32]*database{}, failed: map[uint32]*failure{},
	}
}

// DatabasesFolder returns the folder that has one for each private database of a home, named by
// its id. All but publications and slots can be derived again from the network and the keys.
func DatabasesFolder(dir string) string { return filepath.Join(home.Data(dir), "databases") }

// Snapshot implements private.Network.
func (d *databases) Snapshot() *app.Snapshot { return d.shared.app.Snapshot() }

// Append implements private.Network.
func (d *databases) Append(org string, rows session.Rows) func(context.Context) error {
	return d.shared.gate.Append(org, rows)
}

// CatchingUp implements private.Network.
func (d *databases) CatchingUp() bool { return d.shared.chain.CatchingUp() }

// ActsFor implements private.Network.
func (d *databases) ActsFor(org string) bool {
	var unreadable error // then the node acts for nobody
	defer app.Recover(&unreadable)
	m, err := auth.CheckMember(d.Snapshot().Reader(units.KindAuth), d.shared.key, org)
	return err == nil && m.Gateway != "" && m.Org == org
}

func (d *databases) registry() registry.Registry {
	return registry.Registry{Overlay: d.Snapshot().Reader(units.KindAuth)}
}

// run opens and closes databases as the network's blocks say, until ctx ends.
func (d *databases) run(ctx context.Context) error {
	defer func() {
		for _, db := range d.list() {
			db.close()
		}
	}()
	var seen ledger.Hash
	for hub, height := d.shared.hub, int64(0); hub.Reach(ctx, height) == nil; height++ {
		s := d.Snapshot()
		if s == nil {
			continue
		}
		root, _ := s.Version.Root(units.System(units.KindAuth))
		changed := root != seen && s.Rules().Supports(feature.PrivateDatabases) ||
			d.outdated.Swap(false)
		if height, seen = s.Height(), root; changed {
			if err := d.reconcile(ctx); err != nil {
				return err
			}
		}
		all := d.list()
		for _, db := range all {
			db.notice(s, changed)
		}
		d.divideMemory(all)
	}
	return nil
}

// activeFor is how long a database keeps its memory after its last entry. Readers cause entries
// too.
const activeFor = time.Minute

// divideMemory gives a sixteenth of databases_mib to the idle databases, and the rest to the
// others.
func (d *databases) divideMemory(all []*database) {
	total := cmp.Or(d.shared.opts.Ledger.DatabasesMiB, config.DefaultLedger().DatabasesMiB) << 20
	isActive, active := func(db *database) bool { return time.Since(db.active) < activeFor }, 0
	for _, db := range all {
		if isActive(db) {
			active++
		}
	}
	for _, db := range all {
		if isActive(db) {
			db.chain.LimitMemory((total - total/16) / active)
		} else {
			db.chain.LimitMemory(total / 16 / (len(all) - active))
		}
	}
	d.granted.Store(int64(min(1, len(all)) * total))
}

func (d *databases) list() (list []*database) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, db := range d.running {
		list = append(list, db)
	}
	return list
}

// reconcile runs exactly the databases that this node should.
func (d *databases) reconcile(ctx context.Context) (err error) {
	defer app.Recover(&err)
	r, wanted := d.registry(), map[uint32]*registry.Database{}
	if !r.Used() {
		return nil
	}
	for _, db := range r.Databases() {
		if db.Erased > 0 { // the backups of outsiders have its entries too
			d.shared.admin.noteErasure(backup.Erasure{Height: db.Erased, Relation: db.Name},
				d.Snapshot().Height())
		}
	}
	for _, org := range r.Acceptors() {
		if !d.ActsFor(org) {
			continue
		}
		if _, registered := r.Signer(org); !registered {
			go d.register(ctx, org)
		}
		for _, name := range r.Accepted(org) {
			if db := r.Database(name); db.Epoch > 0 && db.Has(org) {
				wanted[db.ID] = db
			}
		}
	}
	for _, db := range d.list() {
		if wanted[db.def.ID] == nil {
			d.stop(db, nil)
		}
	}
	d.mu.Lock()
	maps.DeleteFunc(d.failed, func(id uint32, _ *failure) bool { return wanted[id] == nil })
	d.mu.Unlock()
	for id, def := range wanted {
		d.mu.Lock()
		known := d.running[id] != nil || d.failed[id] != nil
		d.mu.Unlock()
		if !known {
			d.start(ctx, def)
		}
	}
	return d.deleteDropped(r)
}

// register gives an organisation its first database key. Several attempts do no harm.
func (d *databases) register(ctx context.Context, org string) {
	id, err := d.keys.First(org)
	if err == nil {
		err = d.execute(ctx, org, id.Registration())
	}
	if _, registered := d.registry().Signer(org); registered {
		if id != nil && d.registry().Recipient(id.Signer()) == nil {
			_ = d.keys.SetAside(id) // the log names the missing key in any case
		}
	} else if err != nil && ctx.Err() == nil {
		d.shared.opts.Log.Error("cannot register the database key", "organisation", org, "err", err)
		time.AfterFunc(openingWait, func() { d.register(ctx, org) })
	}
}

// execute runs a statement of an organisation in the shared database.
func (d *databases) execute(ctx context.Context, org, statement string) error {
	_, err := d.shared.gate.Write(ctx, session.Write{Role: org, Statements: []string{statement}})
	return err
}

func (d *databases) start(ctx context.Context, def *registry.Database) {
	db, err := d.open(ctx, def)
	d.mu.Lock()
	defer d.mu.Unlock()
	if err != nil {
		d.failed[def.ID] = &failure{def.Name, err}
		d.shared.opts.Log.Error("cannot open a database", "database", def.Name, "err", err)
		return
	}
	d.running[def.ID] = db
	db.follow(func(err error) {
		if !errors.Is(err, private.ErrBehind) {
			d.stop(db, err)
			return
		}
		db.opts.Log.Warn("the database starts again from its snapshot", "reason", err)
		db.close()
		d.stop(db, removeDerived(db.folder))
		d.outdated.Store(true)
	})
}

// removeDerived deletes what the folder of a database has, except its publications and slots.
func removeDerived(folder string) error {
	entries, err := os.ReadDir(folder)
	for _, e := range entries {
		if e.Name() != replication.FileName {
			err = errors.Join(err, os.RemoveAll(filepath.Join(folder, e.Name())))
		}
	}
	return err
}

// stop closes a database. The others and the network go on.
func (d *databases) stop(db *database, cause error) {
	d.mu.Lock()
	if cause != nil {
		d.failed[db.def.ID] = &failure{db.def.Name, cause}
	}
	d.mu.Unlock()
	db.close()
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.running[db.def.ID] == db {
		delete(d.running, db.def.ID)
	}
}

// deleteDropped deletes the folders of dropped databases. That of a database that the organisation
// has only left stays.
func (d *databases) deleteDropped(r registry.Registry) error {
	folder := DatabasesFolder(d.shared.opts.Home)
	entries, err := os.ReadDir(folder)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	for _, e := range entries {
		if id, other := strconv.ParseUint(e.Name(), 10, 32); other == nil && r.Dropped(uint32(id)) {
			err = errors.Join(err, os.RemoveAll(filepath.Join(folder, e.Name())))
		}
	}
	return err
}

// exists reports whether a name is that of a private database.
func (d *databases) exists(name string) bool {
	var unreadable error // the shared database will report it
	defer app.Recover(&unreadable)
	return d.Snapshot() != nil && d.registry().Database(name) != nil
}

// claims reports whether a name is or was that of a private database. The clients of a dropped one
// must not reach the shared database because their role has the same name.
func (d *databases) claims(name string) bool {
	var unreadable error // the shared database will report it
	defer app.Recover(&unreadable)
	return d.exists(name) || d.Snapshot() != nil && d.registry().HasNamed(name)
}

// find returns a database for a client. A node serves one only to the members for which it acts,
// so a member that leaves keeps no access through the nodes of the others.
func (d *databases) find(ctx context.Context, name, role string) (_ *database, err error) {
	defer app.Recover(&err)
	ctx, cancel := context.WithTimeout(ctx, openingWait)
	defer cancel()
	for ; ; time.Sleep(10 * time.Millisecond) {
		def, err := d.admit(name, role)
		if err != nil {
			return nil, err
		}
		d.mu.Lock()
		db, failed := d.running[def.ID], d.failed[def.ID]
		d.mu.Unlock()
		if failed != nil {
			err = failed.cause
		} else if db != nil {
			if err = db.chain.Stalled(); err == nil && db.ready() {
				return db, nil
			}
		}
		if err != nil && !errors.Is(err, private.ErrAwaitingKeys) {
			return nil, unavailable(name, "has stopped on this node: "+err.Error(), "See the node's log.")
		} else if err != nil && ctx.Err() != nil {
			return nil, unavailable(name, "is starting: "+err.Error(), "Try again.")
		} else if ctx.Err() != nil {
			return nil, unavailable(name, "is starting",
				"Try again. Each member needs a running node once, to register its database key.")
		}
	}
}

// admit checks that a role may use a database on this node, and that all members have accepted it.
func (d *databases) admit(name, role string) (*registry.Database, error) {
	if !d.exists(name) {
		return nil, &api.Error{
			Status: http.StatusNotFound, SQLState: "3D000",
			Message: fmt.Sprintf("database %q does not exist", name),
		}
	}
	r := d.registry()
	def := r.Database(name)
	of, err := auth.LoadMembership(r, role)
	if err != nil {
		return nil, err
	}
	if def == nil || !def.Has(of.Org) || !d.ActsFor(of.Org) {
		return nil, &api.Error{
			Status: http.StatusForbidden, SQLState: "42501",
			Message: fmt.Sprintf("permission denied for database %q", name),
			Hint:    "Only the roles of its members can connect, each to a node of its own organisation.",
		}
	}
	if missing := def.Without(def.HasAccepted).All(); len(missing) > 0 {
		return nil, unavailable(name, "has not been accepted by "+strings.Join(missing, ", "),
			"Each member accepts by running the same CREATE DATABASE.")
	}
	return def, nil
}

func unavailable(name, reason, hint string) error {
	return &api.Error{
		Status: http.StatusServiceUnavailable, SQLState: "57P03", Hint: hint,
		Message: fmt.Sprintf("database %q %s", name, reason),
	}
}
