package light

import (
	"context"
	"errors"
	"slices"
	"time"

	"weir/app/auth"
	"weir/app/lane"
	"weir/app/tx"
	"weir/app/units"
	"weir/client/lightclient"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
)

// Verified is a verified state with the additional methods that writing needs.
type Verified struct{ *state }

// Verified returns the newest verified state, which is at height or later.
func (l *Light) Verified(ctx context.Context, height int64) (Verified, error) {
	s, err := l.Newest(ctx, height)
	if err != nil {
		return Verified{}, err
	}
	return Verified{stateOf(s)}, nil
}

// VerifiedAt returns the state after the block at height.
func (l *Light) VerifiedAt(ctx context.Context, height int64) (Verified, error) {
	s, err := l.At(ctx, height)
	if err != nil {
		return Verified{}, err
	}
	return Verified{stateOf(s)}, nil
}

// WithTime returns a copy of the state in which now() returns the given time.
func (v Verified) WithTime(micros int64) Verified {
	s, head := *v.state, *v.at
	head.Now = time.UnixMicro(micros)
	s.at = &head
	return Verified{&s}
}

// Engine returns the engine for ad hoc queries. It maintains no views.
func (v Verified) Engine() *engine.Engine { return v.queries }

// StateBefore returns the state on which the block at height was executed, with that block's time.
func (l *Light) StateBefore(ctx context.Context, height int64) (Verified, error) {
	ctx = l.WithWarnings(ctx)
	block, err := l.Follower.At(ctx, height)
	if err != nil {
		return Verified{}, toSQLError(noNodeError(err))
	}
	before, err := l.Follower.At(ctx, height-1)
	if err != nil {
		return Verified{}, toSQLError(noNodeError(err))
	}
	head := *before
	head.Now = block.Now
	s, err := l.open(ctx, &head)
	return Verified{s}, err
}

// WithWarnings returns a context in which invalid responses from nodes are reported as warnings to
// the session of ctx.
func (l *Light) WithWarnings(ctx context.Context) context.Context {
	return lightclient.OnInvalidResponse(ctx, noticesOf(ctx).warn)
}

// TakeNotices returns and clears the session's pending notices: the basis of its results, and
// warnings about invalid responses.
func (v Verified) TakeNotices() []*pgwire.Error { return v.notices.take(v.at) }

// Head returns the header that signs the state.
func (s *state) Head() *lightclient.Head { return s.at }

// Rules returns the protocol rules for the next block.
func (s *state) Rules() protocol.Rules { return s.rules }

// Parameters returns the network's parameters.
func (s *state) Parameters() auth.Parameters { return s.params }

// Roles returns a reader of roles, keys and privileges.
func (s *state) Roles() auth.Reader { return s.roles }

// Opened reports whether some columns of a relation are decrypted, and so differ from the
// replicated state, or will be once their types are known.
func (s *state) Opened(relation uint32) bool {
	return s.sealed[relation] || s.stored[relation] != nil
}

const aboutRecords = "records of transactions"

// Lanes returns a reader of the network's records of lanes and transactions.
func (s *state) Lanes(ctx context.Context) lane.Reader {
	return systemReader{ctx, s, units.KindLanes, aboutRecords}
}

// Ends returns the next offset of each stream. It omits streams that the nodes do not allow this
// user to read.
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
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	var wants []*rangeFetch
	for _, def := range streams {
		w, err := s.newEndFetch(def.ID)
		if err != nil {
			return nil, err
		}
		wants = append(wants, w)
	}
	if err := s.l.fetch(ctx, s.at, wants); err != nil {
		wants = slices.DeleteFunc(wants, func(w *rangeFetch) bool {
			// One denied stream fails the entire request, so retry each separately.
			return s.l.fetch(ctx, s.at, []*rangeFetch{w}) != nil
		})
		e, ok := errors.AsType[*pgwire.Error](err)
		denied := ok && (e.SQLState == "42501" || e.SQLState == "28000")
		if len(wants) == 0 && !denied || ctx.Err() != nil {
			return nil, err
		}
	}
	out := map[uint32]uint64{}
	for _, w := range wants {
		out[w.def.ID] = uint64(w.got.next)
	}
	return out, nil
}

// Domain returns the identity of the network for which transactions are signed.
func (v Verified) Domain(ctx context.Context) (d tx.Domain, err error) {
	d.ChainID = v.at.Header.ChainID
	if db := v.at.Database; db != nil {
		d.GenesisHash = db.Hash
		return d, nil
	}
	if g := v.l.Root.Genesis; g != nil {
		d.GenesisHash = g.Hash
		return d, nil
	}
	hash, _, err := systemReader{
		ctx, v.state, units.KindMeta,
		"the meta unit",
	}.Probe(units.MetaGenesis)
	copy(d.GenesisHash[:], hash)
	return d, err
}

// Answer evaluates a plan.
func (v Verified) Answer(ctx context.Context, p plan.Node) (*engine.Answer, error) {
	env, err := v.env(ctx, p)
	if err != nil {
		return nil, err
	}
	return v.answer(p, env, nil)
}

// SetTry enables executing the statements of an explicit transaction locally before it is
// submitted. It must be called before the first session starts.
func (l *Light) SetTry(try Try) { l.try = try }

// Try begins an explicit transaction on a state; see session.OptimisticState.
type Try func(
	on Verified, role string, began int64, found bool, own session.TempRelations,
) (session.LocalTxn, error)

// Read is session.RoutineReader for a verified state.
type Read func(ctx context.Context, on Verified, role string) (session.ReadTxn, error)

// BeginRead implements session.RoutineReader.
func (s *state) BeginRead(ctx context.Context, role string) (session.ReadTxn, error) {
	if s.l.Read == nil {
		return nil, session.ErrNoRoutines
	}
	if !s.l.Demand.Empty() { // only the query itself has been checked against it
		return nil, errDemandAndRoutine
	}
	return s.l.Read(ctx, Verified{s}, role)
}

// txnState is a state on which explicit transactions can execute their statements.
type txnState struct{ *state }

var _ session.OptimisticState = txnState{}

// BeginLocal implements session.OptimisticState.
func (g txnState) BeginLocal(role string, began int64, found bool, own session.TempRelations) (
	session.LocalTxn, error,
) {
	return g.l.try(Verified(g), role, began, found, own)
}

// stateOf returns the state underlying a session.State.
func stateOf(s session.State) *state {
	if g, ok := s.(txnState); ok {
		return g.state
	}
	return s.(*state)
}

// SetValidator sets the function that validates rows before they are submitted. It must be called
// before the first session starts.
func (l *Light) SetValidator(validate func(now Verified, r session.Rows) (row int, err error)) {
	l.validate = validate
}
