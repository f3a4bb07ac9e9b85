package light

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"weir/app/tx"
	"weir/client/api"
	"weir/client/lightclient"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
	"weir/node/httpapi"
	"weir/node/httpquery"
	"weir/node/memory"
	"weir/node/session"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/fn/texts"
	"weir/stream/plan"
)

// httpBackend serves a node's HTTP API and console from verified states. It has no state of its
// own.
//
// Queries go through sessions, like those of the PostgreSQL protocol. Proof files are produced by a
// node and verified here before they are returned. Information that cannot be proven is fetched
// from a node and attributed to it.
type httpBackend struct {
	Follower *lightclient.Follower
	Node     *Light
	MaxLag   time.Duration
	Sessions *session.Sessions
	Version  string
	PG       int    // port of the PostgreSQL listener, or 0
	Genesis  []byte // the trusted genesis file; nil if the trust root is a header

	MaxProofMemory int64 // as in Light
}

var _ httpapi.Backend = (*httpBackend)(nil)

// Status implements httpapi.Inspector. It omits the fields that only a full node knows.
func (d *httpBackend) Status(ctx context.Context) (*api.Status, error) {
	s, err := d.newest(ctx)
	if err != nil {
		return nil, err
	}
	h := &s.Head().Header
	st := &api.Status{
		ChainID: h.ChainID, GenesisHash: d.genesis(), Height: s.Height(), AppHash: h.AppHash,
		BlockTime: s.Head().Now, Header: fmt.Sprintf("%d:%s", h.Height, h.Hash()), Moniker: "light",
		Peers: s.Head().Witnesses, Version: d.Version, ProtocolVersion: int64(s.Rules().Version()),
		Disk: []api.DiskPart{}, SessionsPort: d.PG, OriginHash: d.origin(),
	}
	if db := s.Head().Database; db != nil {
		st.GenesisHash, st.OriginHash, st.Network = db.Hash[:], nil, s.Head().Network
	}
	return st, nil
}

func (d *httpBackend) genesis() api.Hex {
	if g := d.Follower.Root.Genesis; g != nil {
		return g.Hash[:]
	}
	return nil
}

func (d *httpBackend) origin() api.Hex {
	if g := d.Follower.Root.Genesis; g != nil && g.Predecessor != nil {
		origin := g.Origin()
		return origin[:]
	}
	return nil
}

func (d *httpBackend) newest(ctx context.Context) (*state, error) {
	s, err := d.Node.Newest(ctx, 0)
	if err != nil {
		return nil, httpquery.Error(err)
	}
	return stateOf(s), nil
}

// find returns the newest state, and the relation that a request names in it.
func (d *httpBackend) find(ctx context.Context, name string) (*state, *catalog.Relation, error) {
	s, err := d.newest(ctx)
	if err != nil {
		return nil, nil, err
	}
	def, err := session.Find(ctx, s, name)
	if err == nil && def == nil {
		return nil, nil, &api.Error{
			Code: tx.CodeUnknownRelation, SQLState: "42P01",
			Message: fmt.Sprintf("relation %q does not exist", name), Status: http.StatusNotFound,
		}
	}
	return s, def, httpquery.Error(err)
}

// httpError converts the failure of a request to the nodes into an error for HTTP clients.
func httpError(err error) error { return httpquery.Error(toSQLError(noNodeError(err))) }

// AppHash implements httpapi.Inspector.
func (d *httpBackend) AppHash(ctx context.Context, height int64) (*api.AppHash, error) {
	var head *lightclient.Head
	var err error
	if height == 0 {
		head, err = d.Follower.Newest(ctx, 0, d.MaxLag)
	} else {
		head, err = d.Follower.At(ctx, height)
	}
	if err != nil {
		return nil, httpError(err)
	}
	return &api.AppHash{Height: head.State(), AppHash: head.Header.AppHash}, nil
}

// Relation implements httpapi.Inspector.
func (d *httpBackend) Relation(ctx context.Context, name string) (*api.Relation, error) {
	s, def, err := d.find(ctx, name)
	if err != nil {
		return nil, err
	}
	if stored := s.stored[def.ID]; stored != nil {
		def = stored // writers must send ciphertext
	}
	out := httpquery.Relation(def)
	out.BatchRows = session.BatchRows(s.Catalog(), def, s.TxLimits())
	out.WideNumerics = s.TxLimits().Rules.Supports(feature.WideNumerics)
	return &out, nil
}

// Query implements httpapi.Querier.
func (d *httpBackend) Query(ctx context.Context, text string, params ...*string) (
	*api.Result, error,
) {
	r, err := httpquery.EvaluateAny(ctx, d.Sessions, restrictToSystem, text, params)
	if err != nil {
		return nil, httpquery.Error(err)
	}
	return r.HeldText(ctx)
}

// systemOnly is a state in which only the system catalogs can be read.
type systemOnly struct{ *state }

func restrictToSystem(s session.State) session.State {
	if _, ok := s.(*federatedState); ok {
		return s // it has no privileges of its own that a session could bypass
	}
	return systemOnly{stateOf(s)}
}

// Query implements session.State.
func (s systemOnly) Query(p plan.Node, watch func(held int64) error) (*engine.Answer, error) {
	if err := httpquery.RefuseRelations(p); err != nil {
		return nil, err
	}
	return s.state.Query(p, watch)
}

// BeginRead implements session.RoutineReader.
func (systemOnly) BeginRead(context.Context, string) (session.ReadTxn, error) {
	return nil, session.ErrNoRoutines
}

// QueryArrow implements httpapi.ArrowQuerier.
func (d *httpBackend) QueryArrow(ctx context.Context, w io.Writer, q api.Query) error {
	r, err := httpquery.EvaluateAny(ctx, d.Sessions, restrictToSystem, q.SQL, q.Params)
	if err != nil {
		return httpquery.Error(err)
	}
	defer r.Rows.Free()
	return r.WriteArrow(w)
}

// CheckFresh implements httpapi.FreshnessChecker.
func (d *httpBackend) CheckFresh(ctx context.Context, want httpapi.Freshness) (
	context.Context, error,
) {
	return httpquery.CheckFresh(ctx, d.Sessions, want)
}

// Prove implements httpapi.Querier. A node produces the proof file, which is verified here before
// it is returned.
func (d *httpBackend) Prove(ctx context.Context, text string, params ...*string) ([]byte, error) {
	return d.ProveAs(ctx, api.SelfContained, text, params...)
}

// ProveAs implements httpapi.Attester.
func (d *httpBackend) ProveAs(
	ctx context.Context, form api.ProofForm, text string, params ...*string,
) ([]byte, error) {
	text, err := httpquery.Inline(ctx, d.Sessions, text, params)
	if err != nil {
		return nil, httpquery.Error(err)
	}
	q, err := d.Sessions.BindQuery(ctx, text)
	if err != nil {
		return nil, httpquery.Error(err)
	}
	asked := verdict.Question{SQL: text, Form: form, Subject: d.Sessions.Subject}
	file, _, err := d.proven(ctx, q, asked)
	return file, err
}

// proven returns a verified proof file that answers a question, from which q was bound. The search
// path and the height are those of q, so that the node has no choice.
func (d *httpBackend) proven(ctx context.Context, q *session.Query, asked verdict.Question) (
	file []byte, rep *verify.Report, err error,
) {
	asked.SearchPath, asked.MinHeight = q.Path, q.State.Height()
	asked.AllowStale = api.AllowsStale(ctx)
	ctx = api.WithSearchPath(ctx, searchPathOf(q))
	about := "evidence"
	if asked.Lineage {
		about = "lineage"
	}
	file, err = d.verified(ctx, about, func(ctx context.Context, n *lightclient.Node) ([]byte, error) {
		if !asked.Lineage {
			return n.Client.ProveAs(ctx, asked.Form, asked.SQL)
		}
		l, err := n.Client.Why(ctx, asked.SQL, api.WhyOptions{Proof: true, Complete: asked.Complete})
		if err != nil {
			return nil, err
		}
		return l.Proof, nil
	}, func(file []byte) error {
		// Verification evaluates whichever query the file contains, so compare that first.
		if e, err := verify.Decode(file); err == nil && e.SQL != asked.SQL {
			return errors.New("the proof file is for a different query")
		}
		v, proven, err := d.verifyReport(ctx, file)
		if rep = proven; err != nil {
			return err
		}
		return asked.Check(v)
	})
	if err == nil { // the file can be of a later height than q
		if err := demandError(d.Node.Demand.Check(rep.Rules)); err != nil {
			return nil, nil, httpquery.Error(err)
		}
	}
	return file, rep, err
}

// searchPathOf returns the search path under which a query was bound, for a request to a node.
func searchPathOf(q *session.Query) api.SearchPath {
	if q.Path == nil {
		return api.SearchPath{List: catalog.PublicName}
	}
	list := make([]string, len(q.Path))
	for i, schema := range q.Path {
		list[i] = texts.QuoteIdent(schema)
	}
	return api.SearchPath{List: strings.Join(list, ",")}
}

// Consistency implements httpapi.Querier.
func (d *httpBackend) Consistency(ctx context.Context, stream string, from int64) ([]byte, error) {
	s, def, err := d.find(ctx, stream)
	if err != nil {
		return nil, err
	}
	var rep *verify.ConsistencyReport
	fetch := func(ctx context.Context, n *lightclient.Node) ([]byte, error) {
		return n.Client.Consistency(ctx, stream, from)
	}
	file, err := d.verified(ctx, "evidence", fetch, func(file []byte) (err error) {
		o := verify.Options{Database: d.Node.Database()}
		rep, err = verify.VerifyConsistency(file, d.Follower.Root, o)
		return err
	})
	if err == nil &&
		(rep.Stream.ID != def.ID || rep.Old.Height != from || rep.New.Height < s.Height()) {
		return nil, &api.Error{
			SQLState: "40001", Hint: "Try again, with the stream's schema.",
			Message: "the node has proven another stream or other heights",
		}
	}
	return file, err
}

// checkFollowed checks that the states in a verified proof file are on the followed chain, to which
// the trust period, the fork check and the witness policy apply.
func (d *httpBackend) checkFollowed(ctx context.Context, file []byte) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout) // a forged height may never be reached
	defer cancel()
	if c, err := verify.DecodeConsistency(file); err == nil {
		return errors.Join(d.Follower.CheckFollowed(ctx, &c.Old.Chain.Final.Header),
			d.Follower.CheckFollowed(ctx, &c.New.Chain.Final.Header))
	}
	header, err := verify.HeaderOf(file)
	if err != nil {
		return err
	}
	return d.Follower.CheckFollowed(ctx, header)
}

// verified returns the file from the first node whose file passes check.
func (d *httpBackend) verified(
	ctx context.Context, about string,
	get func(ctx context.Context, n *lightclient.Node) ([]byte, error), check func(file []byte) error,
) (file []byte, err error) {
	err = d.Follower.Nodes.Ask(ctx, func(request context.Context, n *lightclient.Node) error {
		b, err := get(request, n)
		if err != nil {
			return err
		}
		if err := check(b); errors.Is(err, verdict.ErrInconclusive) {
			return err // the node may be honest, so it is not banned
		} else if err != nil {
			return &lightclient.InvalidResponse{About: about, File: b, Why: err}
		}
		file = b
		return d.checkFollowed(ctx, b) // check may have used up the time of the request
	})
	if known, ok := errors.AsType[*api.Error](err); ok {
		return nil, known // pass on the node's own error
	}
	if errors.Is(err, verdict.ErrInconclusive) {
		return nil, &api.Error{SQLState: "58000", Message: err.Error()}
	}
	if err != nil {
		return nil, httpError(err)
	}
	return file, nil
}

// verifyReport verifies the proof of a query within the light node's memory for queries.
func (d *httpBackend) verifyReport(
	ctx context.Context, file []byte,
) (*verdict.Verdict, *verify.Report, error) {
	step := memory.Step{Pool: &d.Sessions.Queries.Pool}
	defer step.Close()
	o := verify.Options{MaxMemory: d.MaxProofMemory, AllowAmbiguous: true} // for Question.Check
	o.Database = d.Node.Database()
	o.Watch = func(held int64) error {
		if err := cmp.Or(ctx.Err(), step.Watch(held)); err != nil {
			return fmt.Errorf("%w: %w", verdict.ErrInconclusive, err)
		}
		return nil
	}
	v, rep, err := verdict.VerifyReport(file, d.Follower.Root, o)
	if refusal.CodeOf(err) == refusal.Evaluation {
		// An honest node proves the rows of a query that fails on them or exceeds a limit.
		err = fmt.Errorf("%w: %w", verdict.ErrInconclusive, err)
	}
	return v, rep, err
}

// Above implements httpapi.Historian. The response is forwarded unverified, since the client
// verifies it.
func (d *httpBackend) Above(ctx context.Context, height, trust int64) (b []byte, err error) {
	err = d.Follower.Nodes.Ask(ctx, func(ctx context.Context, n *lightclient.Node) (err error) {
		b, err = n.Client.Above(ctx, height, trust)
		return err
	})
	return b, httpquery.Error(err)
}

// Report implements httpapi.Historian.
func (d *httpBackend) Report(ctx context.Context, attack []byte) (out *api.Reported, err error) {
	err = d.Follower.Nodes.Ask(ctx, func(ctx context.Context, n *lightclient.Node) (err error) {
		out, err = n.Client.Report(ctx, attack)
		return err
	})
	return out, httpquery.Error(err)
}

// Follow implements httpapi.Feed. It delivers only the blocks whose headers are verified here,
// about one per second on a busy network.
func (d *httpBackend) Follow(
	ctx context.Context, after int64, deliver func(api.Block) error,
) error {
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

// signers returns the validators whose signatures prove a header.
func signers(h *lightclient.Head) (out []api.Hex) {
	for i := range h.Commit.Signatures {
		if s := &h.Commit.Signatures[i]; s.Flag == comet.FlagCommit {
			out = append(out, s.Address[:])
		}
	}
	return out
}
