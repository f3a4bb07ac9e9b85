package feedtest

import (
	"context"
	"fmt"
	"sync"
	"testing"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/streamtest/machine"
	"weir/stream/value"
)

// Network is a fake network of one node. Every role exists unless its name starts with "no", and
// may read every relation except one named secret.
type Network struct {
	// ChunkRows limits the rows in a chunk of a changefeed. Zero means 3.
	ChunkRows int

	mu     sync.Mutex
	states []*state // one for each height, starting at 1
	grown  chan struct{}
	low    int64 // lower heights are pruned
	open   int   // number of open changefeeds
	opened int
	closed string // relation on which all privileges were revoked
}

var _ session.Node = (*Network)(nil)

// New returns a network whose first block executes ddl.
func New(t testing.TB, ddl string) *Network {
	n := &Network{grown: make(chan struct{})}
	n.Block(t, ddl)
	return n
}

// Change is the insertion (weight +1) or deletion (weight -1) of a row of a table.
type Change struct {
	Table  string
	Weight int64
	Row    []value.Datum
}

// Block commits a block that executes ddl and then applies changes. It returns the block's height.
func (n *Network) Block(t testing.TB, ddl string, changes ...Change) int64 {
	t.Helper()
	return n.commit(t, block{ddl: ddl, changes: changes})
}

// Drop commits a block that drops a relation and the views that read it.
func (n *Network) Drop(t testing.TB, relation string) int64 {
	t.Helper()
	return n.commit(t, block{drop: relation})
}

func (n *Network) commit(t testing.TB, last block) int64 {
	t.Helper()
	n.mu.Lock()
	defer n.mu.Unlock()
	next := &state{Machine: machine.New(engine.Limits{}), height: int64(len(n.states) + 1)}
	if len(n.states) > 0 {
		next.blocks = append(next.blocks, n.states[len(n.states)-1].blocks...)
	}
	next.blocks = append(next.blocks, last)
	for _, b := range next.blocks { // replay on a new machine, so that earlier states stay immutable
		if err := b.apply(next.Machine); err != nil {
			t.Fatal(err)
		}
	}
	next.closed = n.closed
	n.states = append(n.states, next)
	close(n.grown)
	n.grown = make(chan struct{})
	return next.height
}

type block struct {
	ddl     string
	changes []Change
	drop    string // name of a relation to drop
}

func (b *block) apply(m *machine.Machine) error {
	if b.ddl != "" {
		if err := m.Exec(b.ddl); err != nil {
			return fmt.Errorf("%s: %w", b.ddl, err)
		}
	}
	rows, weights := map[string][][]value.Datum{}, map[string][]int64{}
	for _, c := range b.changes {
		rows[c.Table] = append(rows[c.Table], c.Row)
		weights[c.Table] = append(weights[c.Table], c.Weight)
	}
	in := map[string]machine.Input{}
	for name := range rows {
		in[name] = machine.Input{Rows: batch.FromRows(m.Types(name), rows[name], weights[name])}
	}
	if _, err := m.Step(in); err != nil || b.drop == "" {
		return err
	}
	gone := m.Cat.Lookup(b.drop)
	for _, r := range append(m.Cat.Dependents(gone.ID), gone) {
		if _, err := m.Cat.Drop(r.ID); err != nil {
			return err
		}
	}
	return nil
}

// Revoke commits a block that revokes everyone's privilege to read a relation.
func (n *Network) Revoke(t testing.TB, relation string) int64 {
	n.mu.Lock()
	n.closed = relation
	n.mu.Unlock()
	return n.Block(t, "")
}

// Forget prunes the heights below the given one.
func (n *Network) Forget(below int64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.low = below
}

// Feeds returns the number of changefeeds that are open, and the number ever opened.
func (n *Network) Feeds() (open, opened int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.open, n.opened
}

// reach waits for a height, and returns the newest state.
func (n *Network) reach(ctx context.Context, height int64) (*state, error) {
	for {
		n.mu.Lock()
		now, grown := n.states[len(n.states)-1], n.grown
		n.mu.Unlock()
		if now.height >= height {
			return now, nil
		}
		select {
		case <-grown:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// Newest implements session.Node.
func (n *Network) Newest(ctx context.Context, height int64) (session.State, error) {
	return n.reach(ctx, height)
}

// At implements session.Node.
func (n *Network) At(_ context.Context, height int64) (session.State, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if height < max(1, n.low) || height > int64(len(n.states)) {
		return nil, &pgwire.Error{
			SQLState: "22023", Message: fmt.Sprintf("height %d is not kept", height),
		}
	}
	return n.states[height-1], nil
}

// HasRole implements session.Node.
func (n *Network) HasRole(role string) (bool, error) {
	return len(role) < 2 || role[:2] != "no", nil
}

// state is the state of the network at one height.
type state struct {
	*machine.Machine
	height int64
	blocks []block
	closed string // relation that no role may read
}

func (s *state) Catalog() *catalog.Catalog { return s.Cat }

func (s *state) Status(id uint32) (catalog.Status, bool) {
	return catalog.Status{State: catalog.Live}, s.Cat.ByID(id) != nil
}

func (s *state) Indexes(id uint32) []*catalog.Index         { return s.Cat.Indexes(id) }
func (s *state) StepLimits() (rows, debt uint64)            { return 1, 1 }
func (s *state) Keeps(uint32) (entries, limit, late uint64) { return 0, 0, 0 }
func (s *state) Height() int64                              { return s.height }
func (s *state) Now() int64                                 { return s.height * 1_000_000 }
func (s *state) Path(string) ([]string, error)              { return nil, nil }
func (s *state) TxLimits() tx.Limits                        { return tx.DefaultLimits() }
func (s *state) ValidateRows(session.Rows) (int, error)     { return 0, nil }
func (s *state) Notices(plan.Node) ([]*pgwire.Error, error) { return nil, nil }

func (s *state) MayRead(role string, p plan.Node) error {
	for _, id := range plan.Inputs(p) {
		if def := s.Cat.ByID(id); def != nil && (def.Name == "secret" || def.Name == s.closed) {
			return &pgwire.Error{
				SQLState: "42501", Message: fmt.Sprintf("permission denied for relation %q", def.Name),
			}
		}
	}
	return nil
}

func (s *state) Query(p plan.Node, watch func(int64) error) (*engine.Answer, error) {
	a, err := s.Answer(p, watch)
	if err == nil && a.Fault != nil {
		return nil, a.Fault
	}
	return a, err
}
