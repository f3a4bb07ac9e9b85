package node

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"weir/app/link"
	"weir/app/registry"
	"weir/client/verify/comet"
	"weir/node/evidence"
	"weir/node/linkrelay"
	"weir/node/private"
	"weir/protocol"
)

// sandboxSecret is the database key of all organisations of a Sandbox.
var sandboxSecret = private.Secret(sha256.Sum256([]byte("weir/sandbox/database")))

// Relay brings the links between all databases of a network up to date. It also does what
// followRegistry does.
func (s *Sandbox) Relay(ctx context.Context) error {
	for range maxSettleBlocks {
		if err := s.followRegistry(ctx); err != nil {
			return err
		}
		imported := s.relay.StepAll(ctx)
		for _, id := range slices.Sorted(maps.Keys(s.databases)) {
			imported = s.databases[id].relay.StepAll(ctx) || imported
		}
		if !imported {
			return ctx.Err()
		}
	}
	return fmt.Errorf("the links still have changes after %d imports", maxSettleBlocks)
}

// sandboxDatabases implements linkrelay.Databases for the databases of a network.
type sandboxDatabases struct{ network *Sandbox }

// ActsFor implements linkrelay.Databases.
func (sandboxDatabases) ActsFor(string) bool { return true }

// Source implements linkrelay.Databases.
func (d sandboxDatabases) Source(_ context.Context, s *link.Server, role, org string) (
	linkrelay.Source, error,
) {
	r, from := d.network.registry(), d.network
	if err := checkLinkOwner(d.network.chain.app, s, role, org); err != nil {
		return nil, err
	}
	keys := []ed25519.PrivateKey{sandboxKey("validator")}
	if s.Database != registry.SharedName {
		from, keys = d.network.databases[s.DatabaseID], nil
		for _, member := range r.Database(s.Database).Members {
			keys = append(keys, sandboxSecret.SigningKey(member))
		}
	}
	signers := registry.AsOf{Registry: r, Height: d.network.chain.app.Snapshot().Height()}.
		Signers(s.Database)
	return &sandboxSource{linkReader{from.chain.app, role}, signers, keys}, nil
}

// sandboxSource is a database of a Sandbox. It makes and signs a header when a link asks for one.
type sandboxSource struct {
	linkReader
	signers *registry.Signers
	keys    []ed25519.PrivateKey
}

// Ask implements linkrelay.Source.
func (s *sandboxSource) Ask(ctx context.Context, q *link.Request) ([]byte, error) {
	return s.ask(ctx, q, s)
}

// LinkHeaders implements ranges.LinkHeaders.
func (s *sandboxSource) LinkHeaders(_ context.Context, _ *link.Request, height int64) (
	c comet.Chain, whole bool, _ error,
) {
	if height == 0 {
		height = s.app.Snapshot().Height() + 1
	}
	v, err := s.app.Ledger().At(uint64(height - 1))
	if err != nil {
		return c, false, err
	}
	c.Final = evidence.ConvertSigned(private.SignState(s.signers, s.keys, v, protocol.Newest))
	return c, true, nil
}

// Sign implements linkrelay.Source.
func (*sandboxSource) Sign(_ context.Context, message []byte) ([]byte, error) {
	return message, nil
}

// Wake implements linkrelay.Source.
func (*sandboxSource) Wake(context.Context) {}
