package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"
	"time"

	"weir/app"
	"weir/app/tx"
	"weir/client/api"
	"weir/consensus"
	"weir/ledger/eventlog"
	"weir/ledger/store"
	"weir/node/authn"
	"weir/node/evidence"
	"weir/node/home"
	"weir/node/httpapi"
	"weir/node/httpquery"
	"weir/node/monitor"
	"weir/node/session"
	"weir/node/submit"
	"weir/protocol/feature"
)

// Version is what this binary calls itself.
const Version = "0.3.0"

// backend is the node behind the HTTP API.
type backend struct {
	origin   []byte // see api.Status.OriginHash
	app      *app.App
	hub      *submit.Hub
	chain    *consensus.Node
	domain   tx.Domain
	sessions *session.Sessions
	prover   *evidence.Prover
	sub      *submit.Submitter
	attester *submit.Attester
	count    *nodeMetrics
	home     string
	kv       *store.Store
	moniker  string
	pg       int        // port of the PostgreSQL wire, 0: none
	forking  sync.Mutex // held by the one plan or preview that has a fork
}

var (
	_ httpapi.Backend      = (*backend)(nil)
	_ httpapi.ArrowQuerier = (*backend)(nil)
	_ httpapi.Attester     = (*backend)(nil)
	_ httpapi.Headers      = (*backend)(nil)
)

// Submit implements httpapi.Submitter.
func (b *backend) Submit(ctx context.Context, raw []byte) (*api.Receipt, error) {
	begun := time.Now()
	r, err := b.sub.Submit(ctx, raw)
	if err != nil {
		return nil, err
	}
	b.count.decided(begun, r.Rejected)
	out := &api.Receipt{Hash: r.Hash[:]}
	if rej := r.Rejected; rej != nil {
		out.Code, out.SQLState, out.Message = rej.Code, rej.SQLState, rej.Message
		out.Hint, out.Expected, out.Operation = rej.Hint, rej.Expected, rej.Operation
		out.Detail, out.Context = b.detailOf(ctx, rej), rej.Context
		for _, n := range rej.Notices {
			out.Notices = append(out.Notices, httpquery.Notice(n))
		}
		return out, nil
	}
	appends := 0
	for i, op := range r.Ops {
		out.Height, out.Resend = max(out.Height, op.Height), op.Resend
		for _, n := range op.Notices {
			out.Notices = append(out.Notices, httpquery.Notice(n))
		}
		if op.Checking != 0 {
			out.Notices = append(out.Notices, api.Notice{
				SQLState: "00000", Message: "the rows of the table are still being checked",
				Hint: "The constraints are gone again if a row breaks them.",
			})
		}
		if op.Relation != 0 {
			appends++
			out.FirstOffset = &r.Ops[i].FirstOffset
		}
		if op.Relation == 0 || op.Rows == 0 { // no Append, or one that only closes its lane
			continue
		}
		j, err := b.app.Snapshot().Judged(op.Relation, op.FirstOffset, int(op.Rows))
		if err != nil && !errors.Is(err, eventlog.ErrForgotten) {
			return nil, err
		}
		addRowCounts(out, &op, j)
	}
	for i := 0; i < len(r.Ops) && appends == 0 && !out.Resend; i++ {
		out.Counts = append(out.Counts, max(r.Ops[i].Rows, 0))
	}
	switch {
	case len(r.Ops) == 1:
		out.FirstOffset = &r.Ops[0].FirstOffset
	case appends > 1:
		out.FirstOffset = nil
	}
	return out, nil
}

// Status implements httpapi.Inspector.
func (b *backend) Status(ctx context.Context) (*api.Status, error) {
	st, err := b.prover.Chain.Status()
	if err != nil {
		return nil, err
	}
	if b.prover.Database != nil { // clients take a node without an address for a light node
		network, err := b.chain.Status()
		if err != nil {
			return nil, err
		}
		st.ValidatorAddress, st.Peers = network.ValidatorAddress, network.Peers
	}
	out := &api.Status{
		ChainID: b.domain.ChainID, GenesisHash: b.domain.GenesisHash[:], Moniker: b.moniker,
		Validator: st.ValidatorAddress, Peers: st.Peers, CatchingUp: st.CatchingUp,
		Version: Version, CheckpointHeight: b.app.Durable(), SessionsPort: b.pg,
		RoundTripSeconds: b.chain.RoundTrip().Seconds(), OriginHash: b.origin, Signer: b.chain.Signer(),
	}
	if db := b.prover.Database; db != nil {
		out.Network = db.Network.Domain.ChainID
	}
	var peers []consensus.Peer
	out.NodeID, peers = b.chain.Connections()
	for _, p := range peers {
		out.Connections = append(out.Connections, api.Peer(p))
	}
	if st.Hash != nil {
		out.Header = fmt.Sprintf("%d:%X", st.Height, st.Hash)
	}
	if j := st.Joining; j.Chunks > 0 || j.Waits != "" {
		out.Joining = &api.Joining{
			Height: j.Height, Chunks: j.Chunks, Done: j.Applied, Waits: j.Waits,
		}
	}
	if s := b.app.Snapshot(); s != nil {
		hash := s.AppHash()
		out.Height, out.AppHash = s.Height(), hash[:]
		out.BlockTime = time.UnixMicro(s.TimeMicros).UTC()
		out.ProtocolVersion = int64(s.Rules().Version())
	}
	txs, bytes := b.app.PoolLen()
	out.PoolTxs, out.PoolBytes = txs, int64(bytes)
	oldest, err := b.app.Ledger().Oldest()
	if err != nil {
		return nil, err
	}
	out.OldestHeight, out.OldestBlock = int64(oldest), st.Base
	if !b.seesBlocks(ctx) {
		return out, nil // the sizes would show how private relations grow
	}
	c := b.app.Ledger().Cache()
	out.Cache = api.CacheStatus{Pages: c.Pages, Bytes: c.Bytes, Budget: c.Budget, Loads: c.Loads}
	u := b.app.StateUsage()
	out.ViewState = &api.ViewState{
		Memory: int64(u.Memory), Held: int64(u.Held), Disk: int64(u.Disk), Budget: int64(u.Limit),
		Reads: u.Reads, WaitSeconds: float64(u.WaitedMicros) / 1e6, NearLimit: u.NearLimit,
	}
	if b.prover.Database != nil {
		return out, nil
	}
	parts, err := home.Usage(b.home, b.kv)
	if err != nil {
		return nil, err
	}
	for _, p := range parts {
		out.Disk = append(out.Disk, api.DiskPart{Part: p.Name, Bytes: p.Bytes})
	}
	return out, nil
}

// AppHash implements httpapi.Inspector.
func (b *backend) AppHash(_ context.Context, height int64) (*api.AppHash, error) {
	s := b.app.Snapshot()
	if s == nil || height > s.Height() {
		return nil, notFound("height %d has not been committed yet", height)
	}
	if height == 0 {
		height = s.Height()
	}
	hash, ok := b.app.HashAt(height)
	if !ok {
		return nil, notFound("height %d is no longer kept", height)
	}
	return &api.AppHash{Height: height, AppHash: hash[:]}, nil
}

// Header implements httpapi.Inspector.
func (b *backend) Header(_ context.Context, height int64) (*api.Header, error) {
	if b.prover.Database != nil {
		return nil, notFound("a private database has no headers for light clients of CometBFT")
	}
	h, err := b.chain.Header(height)
	if errors.Is(err, consensus.ErrNoBlock) {
		return nil, notFound("this node does not have block %d", height)
	}
	if err != nil {
		return nil, err
	}
	return &api.Header{
		ChainID: b.domain.ChainID, Oldest: h.Oldest, Newest: h.Newest,
		LightBlock: h.LightBlock, Parameters: h.Parameters,
	}, nil
}

func notFound(format string, args ...any) error {
	return &api.Error{
		SQLState: "42704", Message: fmt.Sprintf(format, args...), Status: http.StatusNotFound,
	}
}

// Relation implements httpapi.Inspector.
func (b *backend) Relation(ctx context.Context, name string) (*api.Relation, error) {
	s := b.app.Snapshot()
	if s == nil {
		return nil, notFound("the network has no block yet")
	}
	def, err := app.Find(s, b.prover.Gateway, name)
	if api.SearchPathOf(ctx) != (api.SearchPath{}) {
		def, err = session.Find(ctx, &state{Snapshot: s, app: b.app, key: b.prover.Gateway}, name)
	}
	if err != nil {
		return nil, apiError(err)
	}
	if def == nil {
		return nil, &api.Error{
			Code: tx.CodeUnknownRelation, SQLState: "42P01",
			Message: fmt.Sprintf("relation %q does not exist", name), Status: http.StatusNotFound,
		}
	}
	out := httpquery.Relation(def)
	out.BatchRows = session.BatchRows(s.Catalog, def, s.TxLimits())
	out.WideNumerics = s.TxLimits().Rules.Supports(feature.WideNumerics)
	return &out, nil
}

// Lane implements httpapi.Inspector.
func (b *backend) Lane(ctx context.Context, id api.LaneID) (*api.Lane, error) {
	rel, err := b.Relation(ctx, id.Relation)
	// The lanes of a role have the hashes of all its customers, and of relations beyond a token's.
	c := authn.CallerOf(ctx)
	inScope := c.Relations == nil || slices.Contains(c.Relations, id.Relation)
	if err == nil && (c.Role != id.Role || c.Subject != "" || !inScope) {
		err = b.mayReadHashes(ctx, rel.ID)
	}
	if err != nil {
		return nil, err
	}
	s := b.app.Snapshot()
	head, err := s.Lane(tx.Lane{Role: id.Role, Writer: id.Writer, Relation: rel.ID})
	if err != nil {
		return nil, err
	}
	out := &api.Lane{LastSeq: head.LastSeq, Height: s.Height()}
	if head.LastHash != [32]byte{} {
		out.LastPayloadHash = head.LastHash[:]
	}
	return out, nil
}

// Query implements httpapi.Querier.
func (b *backend) Query(ctx context.Context, text string, params ...*string) (*api.Result, error) {
	r, err := b.evaluate(ctx, text, params)
	if err != nil {
		return nil, err
	}
	return r.HeldText(ctx)
}

// QueryArrow implements httpapi.ArrowQuerier.
func (b *backend) QueryArrow(ctx context.Context, w io.Writer, q api.Query) error {
	r, err := b.evaluate(ctx, q.SQL, q.Params)
	if err != nil {
		return err
	}
	defer r.Rows.Free()
	return r.WriteArrow(w)
}

func (b *backend) evaluate(ctx context.Context, text string, params []*string) (
	r *httpquery.Result, err error,
) {
	defer b.count.recordQuery(monitor.HTTP, time.Now(), &err)
	if b.app.Snapshot() == nil {
		return nil, notFound("the network has no block yet")
	}
	r, err = httpquery.EvaluateAny(ctx, b.sessions, restrictToSystem(ctx), text, params)
	return r, apiError(err)
}

// Prove implements httpapi.Querier.
func (b *backend) Prove(ctx context.Context, text string, params ...*string) ([]byte, error) {
	return b.ProveAs(ctx, api.SelfContained, text, params...)
}

// ProveAs implements httpapi.Attester.
func (b *backend) ProveAs(
	ctx context.Context, form api.ProofForm, text string, params ...*string,
) (_ []byte, err error) {
	defer b.count.recordQuery(monitor.Proof, time.Now(), &err)
	if text, err = httpquery.Inline(ctx, b.sessions, text, params); err != nil {
		return nil, apiError(err)
	}
	q, err := b.sessions.BindProof(ctx, text)
	if err != nil {
		return nil, apiError(err)
	}
	if api.Alone(ctx) {
		b = b.alone()
	}
	prove, withheld := b.proveQuery, checkFailedRows(ctx, form, q)
	if form == api.Attested || form == api.AutoForm && (withheld != nil || !readsOnlyPublic(ctx, q)) {
		prove = b.attest
	} else if withheld != nil {
		return nil, apiError(withheld)
	}
	file, err := prove(ctx, q, text)
	if err != nil {
		return nil, apiError(err)
	}
	b.count.Proved(len(file))
	return file, nil
}

// Consistency implements httpapi.Querier.
func (b *backend) Consistency(ctx context.Context, stream string, from int64) ([]byte, error) {
	if rel, err := b.Relation(ctx, stream); err == nil { // otherwise the prover reports it
		if err := b.mayReadHashes(ctx, rel.ID); err != nil {
			return nil, err
		}
	}
	file, err := b.prover.Consistency(ctx, stream, from)
	if err != nil {
		return nil, apiError(err)
	}
	return file, nil
}

// Above implements httpapi.Historian.
func (b *backend) Above(ctx context.Context, height, trust int64) ([]byte, error) {
	way, err := b.prover.Above(ctx, height, trust)
	if err != nil {
		return nil, apiError(err)
	}
	return way, nil
}

// Report implements httpapi.Historian.
func (b *backend) Report(_ context.Context, attack []byte) (*api.Reported, error) {
	guilty, err := b.prover.Report(attack)
	if err != nil {
		return nil, apiError(err)
	}
	out := &api.Reported{}
	for _, address := range guilty {
		out.Guilty = append(out.Guilty, address)
	}
	return out, nil
}

// Follow implements httpapi.Feed.
func (b *backend) Follow(ctx context.Context, after int64, deliver func(api.Block) error) error {
	if after < 0 {
		if s := b.app.Snapshot(); s != nil {
			after = s.Height()
		}
	}
	for {
		c, gone, err := b.hub.Next(ctx, after)
		if err != nil {
			return err
		}
		if gone {
			return &api.Error{
				SQLState: "55000", Status: http.StatusGone,
				Message: fmt.Sprintf("blocks after %d are no longer kept", after),
			}
		}
		if !b.seesBlocks(ctx) {
			c.Rows = 0 // it counts the rows of private streams
		}
		if err := deliver(b.block(c)); err != nil {
			return err
		}
		after = c.Height
	}
}

// block is a committed block as readers of events get it.
func (b *backend) block(c submit.Summary) api.Block {
	out := api.Block{
		Height: c.Height, AppHash: c.AppHash[:], Txs: c.Txs, Rows: c.Rows,
		Time: time.UnixMicro(c.TimeMicros).UTC(),
	}
	if b.prover.Database != nil {
		return out
	}
	if h := b.chain.Attendance().Summary(c.Height); h != nil { // else it is pruned
		out.Hash, out.Proposer = h.Hash, h.Proposer
		for _, who := range h.Signed {
			out.Signed = append(out.Signed, who)
		}
	}
	return out
}

// apiError turns a refusal into the API's; other errors stay as they are.
func apiError(err error) error { return httpquery.Error(notKept(err)) }
