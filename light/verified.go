package light

import (
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"weir/app/auth"
	"weir/app/lane"
	"weir/app/protocol"
	"weir/app/tx"
	"weir/app/units"
	"weir/client/lightclient"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/stream/access"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
	stored "weir/stream/state"
)

// Verified is a verified state, with what it takes to write to the network.
type Verified struct{ *state }

// Verified returns the newest state that is verified, which is that of a height or a later one.
func (l *Light) Verified(ctx context.Context, height int64) (Verified, error) {
	s, err := l.Newest(ctx, height)
	if err != nil {
		return Verified{}, err
	}
	return Verified{stateOf(s)}, nil
}

// VerifiedAt returns the state after a block.
func (l *Light) VerifiedAt(ctx context.Context, height int64) (Verified, error) {
	s, err := l.At(ctx, height)
	if err != nil {
		return Verified{}, err
	}
	return Verified{stateOf(s)}, nil
}

// Timed is the state with another time, which now() gives.
func (v Verified) Timed(micros int64) Verified {
	s, head := *v.state, *v.at
	head.Now = time.UnixMicro(micros)
	s.at = &head
	return Verified{&s}
}

// Engine evaluates queries; no view of it runs.
func (v Verified) Engine() *engine.Engine { return v.queries }

// FoundBy returns the state that the transactions of a block found, at the time of that block.
func (l *Light) FoundBy(ctx context.Context, height int64) (Verified, error) {
	ctx = l.Hearing(ctx)
	block, err := l.Follower.At(ctx, height)
	if err != nil {
		return Verified{}, refused(noNodeError(err))
	}
	before, err := l.Follower.At(ctx, height-1)
	if err != nil {
		return Verified{}, refused(noNodeError(err))
	}
	head := *before
	head.Now = block.Now
	s, err := l.open(ctx, &head)
	return Verified{s}, err
}

// Hearing lets the session of ctx hear of the lies that nodes tell it.
func (l *Light) Hearing(ctx context.Context) context.Context {
	return lightclient.Hearing(ctx, voiceOf(ctx).hear)
}

// Say returns what the session has not heard yet: what its answers rest on, and lies.
func (v Verified) Say() []*pgwire.Error { return v.voice.say(v.at) }

// Once reports whether the session hears something for the first time.
func (v Verified) Once(what string) bool { return v.voice.once(what) }

// Head is the header that signs the state.
func (s *state) Head() *lightclient.Head { return s.at }

// Rules are those of the next block.
func (s *state) Rules() protocol.Rules { return s.rules }

// Parameters are those of the network.
func (s *state) Parameters() auth.Parameters { return s.params }

// Roles reads roles, keys and rights.
func (s *state) Roles() auth.Reader { return s.roles }

// Opened reports whether columns of a relation are shown in clear text, not as the network has
// them.
func (s *state) Opened(relation uint32) bool { return s.stored[relation] != nil }

const aboutRecords = "records of transactions"

// Lanes reads what the network has recorded of lanes and transactions.
func (s *state) Lanes(ctx context.Context) lane.Reader {
	return entriesOf{ctx, s, units.KindLanes, aboutRecords}
}

// Ends are the offsets that the next rows of streams will take, by stream. Those that the nodes do
// not let this user read are missing.
func (s *state) Ends(ctx context.Context) (map[uint32]uint64, error) {
	var streams []*catalog.Relation
	for _, def := range s.catalog.All() {
		if def.Kind == catalog.Stream {
			streams = append(streams, def)
		}
	}
	return s.ends(ctx, streams)
}

func (s *state) ends(ctx context.Context, streams []*catalog.Relation) (map[uint32]uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, askWait)
	defer cancel()
	var wants []*rangeFetch
	all := access.Interval{From: math.MinInt64, To: math.MaxInt64}
	for _, def := range streams {
		w, err := s.wantLog(access.Span{
			Relation: def.ID, Height: all, Time: all,
			Offset: access.Interval{From: math.MaxInt64 - 1, To: math.MaxInt64}, // behind all rows
		})
		if err != nil {
			return nil, err
		}
		wants = append(wants, w)
	}
	if err := s.l.fetch(ctx, s.at, wants); err != nil {
		wants = slices.DeleteFunc(wants, func(w *rangeFetch) bool {
			// one refusal is one of the whole request
			return s.l.fetch(ctx, s.at, []*rangeFetch{w}) != nil
		})
		if len(wants) == 0 || ctx.Err() != nil {
			return nil, err
		}
	}
	out := map[uint32]uint64{}
	for _, w := range wants {
		out[w.def.ID] = uint64(w.got.next)
	}
	return out, nil
}

// Domain is the network for which transactions are signed.
func (v Verified) Domain(ctx context.Context) (d tx.Domain, err error) {
	d.ChainID = v.at.Header.ChainID
	if g := v.l.Root.Genesis; g != nil {
		d.GenesisHash = g.Hash
		return d, nil
	}
	hash, _, err := entriesOf{ctx, v.state, units.KindMeta, "the meta unit"}.Probe(units.MetaGenesis)
	copy(d.GenesisHash[:], hash)
	return d, err
}

// Answer evaluates a plan, with tables as over has them, by relation. What it fetches of tables in
// base is there then.
func (v Verified) Answer(
	ctx context.Context, p plan.Node, over map[uint32]stored.Reader, base map[uint32]*Rows,
) (*engine.Answer, error) {
	s, k := *v.state, *v.known
	s.known, k.indexes = &k, maps.Clone(k.indexes)
	for id := range over { // their indexes have not followed
		delete(k.indexes, id)
	}
	env, err := s.env(ctx, p)
	if err != nil {
		return nil, err
	}
	for id, r := range base {
		for _, c := range env.Relations.(*trees).relations[id] {
			r.have = r.have.add(c.lo, c.hi, c.rows)
		}
	}
	env.Relations = overlaid{env.Relations, over}
	return s.answer(p, env, nil)
}

type overlaid struct {
	stored.Relations
	over map[uint32]stored.Reader
}

// Relation implements stream/state.Relations.
func (o overlaid) Relation(id uint32) stored.Reader {
	if r := o.over[id]; r != nil {
		return r
	}
	return o.Relations.Relation(id)
}

// Trying lets the statements of a transaction block run before they are sent. It is to be called
// before the first session.
func (l *Light) Trying(try Try) { l.try = try }

// Try begins a transaction block over a state: see session.Ground.
type Try func(
	on Verified, role string, began int64, found bool, own session.Temporary,
) (session.Trial, error)

// ground is a state over which blocks can run their statements.
type ground struct{ *state }

var _ session.Ground = ground{}

// Try implements session.Ground.
func (g ground) Try(role string, began int64, found bool, own session.Temporary) (
	session.Trial, error,
) {
	return g.l.try(Verified(g), role, began, found, own)
}

// stateOf is the state that a session has.
func stateOf(s session.State) *state {
	if g, ok := s.(ground); ok {
		return g.state
	}
	return s.(*state)
}

// Judging lets rows be judged before they are sent. It is to be called before the first session.
func (l *Light) Judging(judge func(now Verified, r session.Rows) (row int, err error)) {
	l.judge = judge
}

// Others is what a block did beside one transaction.
type Others struct {
	Statements int             // bodies with statements
	Lanes      map[uint32]bool // relations to which lanes have written
}

// Others reads what a block did beside a transaction that it has applied: all bodies that apply
// leave records.
func (l *Light) Others(ctx context.Context, t *tx.Tx, height int64) (*Others, error) {
	ctx = l.Hearing(ctx)
	from, err := l.Follower.At(ctx, height-1)
	if err != nil {
		return nil, err
	}
	to, err := l.Follower.At(ctx, height)
	if err != nil {
		return nil, err
	}
	lo, hi := lane.AppliedKeys()
	u := units.System(units.KindLanes)
	before := &rangeFetch{
		id: rangeID{unit: u, lo: string(lo), hi: string(append(lo, 0))}, about: aboutRecords,
	}
	if err := l.fetch(ctx, from, []*rangeFetch{before}); err != nil {
		return nil, err
	}
	// The difference from no rows is those that came. Copies of others must not see that.
	w := &rangeFetch{id: rangeID{unit: u, lo: string(lo), hi: string(hi)}, about: aboutRecords}
	w.got = verifiedRange{root: before.got.root, at: from.State(), end: hi, bytes: 1}
	alone := &Light{Follower: l.Follower, copies: newRangeCache(0)}
	if err := alone.fetch(ctx, to, []*rangeFetch{w}); err != nil {
		return nil, err
	}
	out := &Others{Lanes: map[uint32]bool{}}
	for _, e := range w.got.rows {
		a, err := lane.ReadApplied(e.Key, e.Value)
		if err != nil {
			return nil, err
		}
		if a.Height != uint64(height) {
			continue
		}
		if a.Relation == 0 {
			out.Statements++
		} else {
			out.Lanes[a.Relation] = true
		}
	}
	if t.Laneless {
		out.Statements--
	}
	return out, nil
}
