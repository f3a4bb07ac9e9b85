package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app"
	"weir/app/auth"
	"weir/app/registry"
	"weir/app/tx"
	"weir/app/units"
	"weir/ledger/store"
	"weir/node/pgwire"
	"weir/node/private"
)

// A private database of a Sandbox is another Sandbox. Its transactions do not pass through the
// network's stream, because the blocks derived from that differ by a microsecond each, and the
// clock of a test stands still.

// sandboxDatabase is what the chain of a private database knows of its network.
type sandboxDatabase struct {
	def    *registry.Database
	mirror private.Mirror
	news   *registry.News // for the next block
	told   bool           // a block has had its changes
}

func (s *Sandbox) registry() registry.Registry {
	return registry.Registry{Overlay: s.chain.app.Snapshot().Reader(units.KindAuth)}
}

// Database returns a private database for a role, or the error that a node would give it as a
// *pgwire.Error. The result has the methods Dial, Role, Awaited and Admin for that database, and
// ends with s or with the database.
func (s *Sandbox) Database(ctx context.Context, name, role string) (*Sandbox, error) {
	if err := s.followRegistry(ctx); err != nil {
		return nil, err
	}
	refuse := func(state, format string) error {
		return &pgwire.Error{SQLState: state, Message: fmt.Sprintf(format, name)}
	}
	def := s.registry().Database(name)
	switch {
	case def == nil:
		return nil, refuse("3D000", "database %q does not exist")
	case def.Epoch == 0:
		return nil, refuse("57P03", "database %q has not been accepted by all its members")
	}
	db := s.databases[def.ID]
	if org, collective := db.Role(role); org == "" || !collective && !def.Has(org) {
		return nil, refuse("42501", "permission denied for database %q")
	}
	return db, nil
}

// followRegistry does what the nodes of all organisations would: it registers their keys, opens and
// closes databases, and brings those up to the network's identities and time.
func (s *Sandbox) followRegistry(ctx context.Context) error {
	for _, org := range s.registry().Acceptors() {
		if _, registered := s.registry().Signer(org); !registered {
			if err := s.Admin(ctx, org, sandboxSecret.Identity(org).Registration()); err != nil {
				return fmt.Errorf("register the database key of %s: %w", org, err)
			}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(s.databases)) {
		if db := s.databases[id]; s.registry().Dropped(id) {
			delete(s.databases, id)
			if err := db.Close(); err != nil {
				return err
			}
		}
	}
	for _, def := range s.registry().Databases() {
		if def.Epoch == 0 {
			continue
		}
		if err := s.follow(def); err != nil {
			return fmt.Errorf("database %s: %w", def.Name, err)
		}
	}
	return nil
}

func (s *Sandbox) follow(def *registry.Database) (err error) {
	network, db := s.chain.app.Snapshot(), s.databases[def.ID]
	if db != nil && db.followed == network.Height() {
		return nil
	}
	d := &sandboxDatabase{def: def}
	if db != nil {
		d.mirror = db.chain.private.mirror
	}
	if d.news, err = d.mirror.News(network, def); err != nil {
		return err
	}
	if db == nil {
		if db, err = s.newDatabase(d); err != nil {
			return err
		}
		s.databases[def.ID], db.relay.Databases = db, s.relay.Databases
	}
	db.followed = network.Height()
	return db.chain.advance(d, s.Now())
}

func (s *Sandbox) newDatabase(d *sandboxDatabase) (*Sandbox, error) {
	first := s.registry().Epoch(d.def.ID, 1)
	state, err := private.Genesis(d.def, first)
	if err != nil {
		return nil, err
	}
	var g auth.Genesis
	err = json.Unmarshal(state, &g)
	g.Parameters.IdleBlocks = sandboxIdleBlocks
	state, unwritten := json.Marshal(g)
	if err = errors.Join(err, unwritten); err != nil {
		return nil, err
	}
	config := app.Config{
		Domain:  tx.Domain{ChainID: first.ChainID(), GenesisHash: first.Hash},
		Derived: true, Window: s.config.Window,
	}
	return openSandbox(&abci.RequestInitChain{
		ChainId: first.ChainID(), AppStateBytes: state, Time: s.Now(), InitialHeight: 1,
	}, config, store.NewMemory(), s.Now(), d)
}

// advance gives a private database its news, and completes all that is due by a time.
func (c *sandboxChain) advance(d *sandboxDatabase, now time.Time) error {
	c.mu.Lock()
	c.private = d
	c.mu.Unlock()
	c.now.Store(now.UnixMicro())
	return c.settle(nil)
}

// checkWriter rejects the transactions of observers, as private.Chain does.
func (c *sandboxChain) checkWriter(raw []byte) *tx.Reject {
	c.mu.Lock()
	defer c.mu.Unlock()
	if org, _ := c.app.OrganisationOf(tx.RoleOf(raw)); c.private != nil &&
		slices.Contains(c.private.def.Observers, org) {
		return tx.RejectSQL("25006", "an observer of a database can only read")
	}
	return nil
}
