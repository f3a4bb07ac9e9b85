package light

import (
	"context"
	"errors"
	"fmt"
	"time"

	"weir/app/protocol"
	"weir/client/api"
	"weir/client/lightclient"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/node/answers"
	"weir/node/httpapi"
	"weir/node/session"
	"weir/node/subscribe"
)

// FORMER PACKAGE door answers the HTTP API of a node from verified states, with the console.
//
//	a program, a browser ──> Door ──> session.Sessions, records ──> what is proven
//	                           └────> a node, for what nobody can prove: shown as its word
//
// Files that a node makes are verified before anybody gets them. It holds no state of its own.

// httpState is a verified state.
type httpState interface {
	txStatusState
	Head() *lightclient.Head
	Rules() protocol.Rules
	// Ends are the offsets that the next rows of streams will take.
	Ends(ctx context.Context) (map[uint32]uint64, error)
}

// door answers the HTTP API of a node from verified states.
type door struct {
	Follower *lightclient.Follower
	Node     session.Node // gives a State each time
	MaxLag   time.Duration
	Sessions *session.Sessions
	Changes  subscribe.Source
	Version  string
	PG       int                   // port of the PostgreSQL wire, 0: none
	Genesis  []byte                // the file that is trusted; nil: a header is
	Refusal  func(err error) error // what a caller sees of an error of all nodes
}

var _ httpapi.Backend = (*door)(nil)

// Status implements httpapi.Inspector. What only a node of the network knows is left out.
func (d *door) Status(ctx context.Context) (*api.Status, error) {
	s, err := d.newest(ctx)
	if err != nil {
		return nil, err
	}
	h := &s.Head().Header
	return &api.Status{
		ChainID: h.ChainID, GenesisHash: d.genesis(), Height: s.Height(), AppHash: h.AppHash,
		BlockTime: s.Head().Now, Header: fmt.Sprintf("%d:%s", h.Height, h.Hash()), Moniker: "light",
		Peers: s.Head().Witnesses, Version: d.Version, ProtocolVersion: int64(s.Rules().Version),
		Disk: []api.DiskPart{}, SessionsPort: d.PG,
	}, nil
}

func (d *door) genesis() api.Hex {
	if g := d.Follower.Root.Genesis; g != nil {
		return g.Hash[:]
	}
	return nil
}

func (d *door) newest(ctx context.Context) (httpState, error) {
	s, err := d.Node.Newest(ctx, 0)
	if err != nil {
		return nil, answers.Error(err)
	}
	return s.(httpState), nil
}

// AppHash implements httpapi.Inspector.
func (d *door) AppHash(ctx context.Context, height int64) (*api.AppHash, error) {
	var head *lightclient.Head
	var err error
	if height == 0 {
		head, err = d.Follower.Newest(ctx, 0, d.MaxLag)
	} else {
		head, err = d.Follower.At(ctx, height)
	}
	if err != nil {
		return nil, answers.Error(d.Refusal(err))
	}
	return &api.AppHash{Height: head.State(), AppHash: head.Header.AppHash}, nil
}

// Relation implements httpapi.Inspector.
func (d *door) Relation(ctx context.Context, name string) (*api.Relation, error) {
	s, err := d.newest(ctx)
	if err != nil {
		return nil, err
	}
	def := s.Catalog().Find(name)
	if def == nil {
		return nil, unknown(name)
	}
	out := answers.Relation(def)
	return &out, nil
}

// Query implements httpapi.Querier.
func (d *door) Query(ctx context.Context, text string) (*api.Result, error) {
	out, err := answers.Query(ctx, d.Sessions, text)
	if err != nil {
		return nil, answers.Error(err)
	}
	return out, nil
}

// CheckFresh implements httpapi.FreshnessChecker.
func (d *door) CheckFresh(ctx context.Context, want httpapi.Freshness) (
	context.Context, string, error,
) {
	return answers.CheckFresh(ctx, d.Sessions, want)
}

// Prove implements httpapi.Querier: a node makes the file, and it is verified here before anybody
// gets it.
func (d *door) Prove(ctx context.Context, text string) (file []byte, err error) {
	return d.verified(ctx, "evidence", func(ctx context.Context, n *lightclient.Node) ([]byte, error) {
		return n.Client.Prove(ctx, text)
	}, func(file []byte) error {
		rep, err := verify.Verify(file, d.Follower.Root, verify.Options{})
		if err == nil && rep.SQL != text {
			err = errors.New("it is the answer to another question")
		}
		return err
	})
}

// Consistency implements httpapi.Querier.
func (d *door) Consistency(ctx context.Context, stream string, from int64) ([]byte, error) {
	return d.verified(ctx, "evidence", func(ctx context.Context, n *lightclient.Node) ([]byte, error) {
		return n.Client.Consistency(ctx, stream, from)
	}, func(file []byte) error {
		_, err := verify.VerifyConsistency(file, d.Follower.Root, verify.Options{})
		return err
	})
}

// verified gets a file from the first node whose file holds.
func (d *door) verified(
	ctx context.Context, about string,
	get func(ctx context.Context, n *lightclient.Node) ([]byte, error), judge func(file []byte) error,
) (file []byte, err error) {
	err = d.Follower.Nodes.Ask(ctx, func(ctx context.Context, n *lightclient.Node) error {
		b, err := get(ctx, n)
		if err != nil {
			return err
		}
		if err := judge(b); err != nil {
			return &lightclient.Lie{About: about, File: b, Why: err}
		}
		file = b
		return nil
	})
	if known, ok := errors.AsType[*api.Error](err); ok {
		return nil, known // what the node refused
	}
	if err != nil {
		return nil, answers.Error(d.Refusal(err))
	}
	return file, nil
}

// Above implements httpapi.Historian. Whoever asks verifies what comes back.
func (d *door) Above(ctx context.Context, height, trust int64) (b []byte, err error) {
	err = d.Follower.Nodes.Ask(ctx, func(ctx context.Context, n *lightclient.Node) (err error) {
		b, err = n.Client.Above(ctx, height, trust)
		return err
	})
	return b, answers.Error(err)
}

// Report implements httpapi.Historian.
func (d *door) Report(ctx context.Context, attack []byte) (out *api.Reported, err error) {
	err = d.Follower.Nodes.Ask(ctx, func(ctx context.Context, n *lightclient.Node) (err error) {
		out, err = n.Client.Report(ctx, attack)
		return err
	})
	return out, answers.Error(err)
}

// Follow implements httpapi.Feed with the states that are verified here: on a busy network about
// one a second.
func (d *door) Follow(ctx context.Context, after int64, deliver func(api.Block) error) error {
	if after < 0 {
		s, err := d.Follower.Newest(ctx, 0, d.MaxLag)
		if err != nil {
			return err
		}
		after = s.State()
	}
	for {
		h, err := d.Follower.Next(ctx, after)
		if err != nil {
			return err
		}
		after = h.State()
		err = deliver(api.Block{
			Height: after, AppHash: h.Header.AppHash, Time: h.Now, Hash: h.Header.LastBlockID.Hash,
			Proposer: h.Proposer[:], Proven: signers(h),
		})
		if err != nil {
			return err
		}
	}
}

// signers are the validators whose signatures prove a header.
func signers(h *lightclient.Head) (out []api.Hex) {
	for i := range h.Commit.Signatures {
		if s := &h.Commit.Signatures[i]; s.Flag == comet.FlagCommit {
			out = append(out, s.Address[:])
		}
	}
	return out
}
