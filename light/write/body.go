package write

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"weir/app/auth"
	"weir/app/lane"
	"weir/app/tx"
	"weir/client/api"
	"weir/light"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/node/writepath"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/catalog"
	"weir/stream/value"
)

// Blocks for which a transaction is signed: as many as come in a minute.
const (
	validSeconds = 60
	fewestBlocks = 100
	mostBlocks   = 900 // below the network's 1,000: a node may be behind this state
)

// body is a signed transaction, with the state that it was signed by.
type body struct {
	*tx.Tx
	*entry
	v    light.Verified
	said []api.Notice // by a node, once it is applied
}

// sign makes one body of some jobs, behind what is in their lanes. What the verified state refuses
// never leaves this machine.
func (s *Sender) sign(ctx context.Context, jobs []*job, work uint64) (*body, error) {
	v, err := s.l.Verified(ctx, s.wrote.Load())
	if err != nil {
		return nil, err
	}
	m, err := auth.CheckMember(v.Roles(), s.key(), jobs[0].Role)
	if err != nil {
		return nil, hinted(err)
	}
	h := &weirv1.Header{
		Role: jobs[0].Role, Quota: work, Signer: s.Key.Public(),
		ValidUntil: uint64(v.Height() + s.speed.blocks(v.Height(), v.Now())),
	}
	payloads, err := s.operations(ctx, v, m, h, jobs)
	if err != nil {
		return nil, err
	}
	id := jobs[0].Number
	if id == 0 {
		id = s.ids.Next(h.ValidUntil, 0, 0)
	} else if last := writepath.ValidUntil(id); last <= uint64(v.Height()) {
		return nil, writepath.IDExpired(mostBlocks)
	} else {
		h.ValidUntil = min(h.ValidUntil, last)
	}
	h.Nonce = id
	d, err := v.Domain(ctx)
	if err != nil {
		return nil, err
	}
	tx.Pack(h, v.TxLimits())
	stopped := func() bool { return ctx.Err() != nil }
	if m.Stamp > 0 && !tx.Stamp(h, d, int(m.Stamp), stopped) {
		return nil, context.Cause(ctx)
	}
	raw, err := tx.Sign(s.Key.Private, d, h, payloads)
	if err != nil {
		return nil, err
	}
	t, err := tx.Decode(raw, v.TxLimits())
	if err != nil {
		return nil, err
	}
	t.Stamp = tx.StampOf(raw, d, v.TxLimits())
	if m, err = auth.CheckBody(v.Roles(), t); err == nil && v.Rules().Members {
		err = m.CheckRows(v.Roles(), t.Rows(), v.Now())
	}
	if err != nil {
		return nil, err
	}
	b := &body{Tx: t, entry: entryOf(id, t), v: v}
	if err := s.clear(ctx, b); err != nil {
		return nil, err
	}
	if err := s.journal.add(b.entry); err != nil {
		return nil, err
	}
	for _, j := range jobs {
		j.Signed(b.signedTx())
	}
	return b, nil
}

// clear refuses a batch as long as an earlier one with equal rows may take its place in the lane:
// one record would stand for both. The journal has those from before a crash, too.
func (s *Sender) clear(ctx context.Context, b *body) error {
	for _, e := range s.journal.like(b.entry) {
		f, err := light.TxStatusOf(ctx, s.l, e.tx(), b.v.Height())
		if err != nil {
			return err
		}
		if f.Rejected == 0 && (f.Next == nil || f.Next.Code != tx.CodeExpired) {
			return tx.Rejectf(tx.CodeSeqConflict, "an earlier batch with equal rows may yet apply")
		}
		s.journal.forget(e)
	}
	return nil
}

// hinted adds what to do to the refusal of a key.
func hinted(err error) error {
	if rej := tx.AsReject(err); rej != nil && rej.Code == tx.CodeKeyNotInRole {
		rej.Hint = "Connect as a role that the key of weir light --key belongs to."
	}
	return err
}

// operations adds to a header what some jobs do, and returns the payloads.
func (s *Sender) operations(
	ctx context.Context, v light.Verified, m auth.Member, h *weirv1.Header, jobs []*job,
) (payloads [][]byte, err error) {
	rows := jobs[0].Rows
	if len(jobs) > 1 {
		rows = []session.Rows{writepath.Concat(jobs)}
	}
	for _, r := range rows {
		if err := writable(v, r); err != nil {
			return nil, err
		}
		l := tx.Lane{Role: m.Role, Writer: s.writer(m), Relation: r.Relation}
		head, err := lane.Load(v.Lanes(ctx), l)
		if err != nil {
			return nil, err
		}
		spec := tx.Spec{
			Relation: r.Relation, SchemaVersion: r.Version, Writer: l.Writer,
			FirstSeq: head.LastSeq + 1, Rows: uint32(r.N), Previous: head.LastHash,
			Close: jobs[0].closes, Whole: v.Rules().WholeAppends && !jobs[0].closes,
		}
		if v.Rules().EventTime && r.N > 0 {
			spec.Hold = s.lane(jobs[0].Role, r.Relation).hold(jobs)
		}
		if r.N > 0 {
			spec.SetRows(v.Rules(), r.Cols, r.N)
			payloads = append(payloads, spec.Payload)
		} else if head.Closed {
			return nil, errClosed
		}
		h.Operations = append(h.Operations, tx.AppendOp(spec))
	}
	h.Operations = append(h.Operations, writepath.StatementOps(&jobs[0].Write)...)
	if ahead := jobs[0].Ahead; ahead != nil {
		h.Began, h.Repeatable = uint64(ahead.Began), ahead.Found
	}
	return payloads, nil
}

// errClosed is that of a job that closes a closed lane.
var errClosed = errors.New("the lane is closed")

// writable refuses rows that would not be what the user means.
func writable(v light.Verified, r session.Rows) error {
	def := v.Catalog().ByID(r.Relation)
	if def == nil {
		return tx.Rejectf(tx.CodeUnknownRelation, "relation %d does not exist", r.Relation)
	}
	if v.Opened(r.Relation) {
		return sealed(def)
	}
	for _, c := range r.Cols {
		if !v.Rules().Exact && c.Type.Kind == value.JSONB && c.HasWideJSON() {
			return tx.RejectSQL("22003", "a number in a jsonb value has more digits than this network takes")
		}
	}
	return nil
}

// sealed refuses statements over what this light node shows in clear text: validators have other
// rows.
func sealed(def *catalog.Relation) error {
	return &pgwire.Error{
		SQLState: "0A000",
		Message:  fmt.Sprintf("%q has sealed columns, which this light node only opens", def.Name),
		Hint:     "Write them with weir load --seal.",
	}
}

// writer is the name under which the key writes for a role: one that no other machine uses, if it
// may choose.
func (s *Sender) writer(m auth.Member) string {
	if len(m.Writers) == 0 || len(m.Writers) == 1 && m.Writers[0] == auth.AnyWriter {
		return s.journal.writer
	}
	return m.Writers[0]
}

// speed tells how fast blocks come.
type speed struct {
	mu           sync.Mutex
	height, time int64 // of the first state that a body was signed by
}

// blocks is how many blocks a transaction is signed for.
func (s *speed) blocks(height, now int64) int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.height == 0 {
		s.height, s.time = height, now
	}
	passed := max(now-s.time, 1_000_000)
	return min(max((height-s.height)*validSeconds*1_000_000/passed, fewestBlocks), mostBlocks)
}

// firstWork returns the work that the first transaction for a job declares.
func (s *Sender) firstWork(j *job) uint64 {
	v, err := s.l.Verified(s.ctx, 0)
	if err != nil {
		return 0
	}
	return writepath.InitialWork(&j.Write, v.Rules(), v.TxLimits().Work)
}

// declareMore reports whether a job can be signed anew with more work, after a body that had
// declared too little. Else the refusal says so.
func declareMore(work *uint64, b *body, j *job, err *error) bool {
	if b == nil {
		return false
	}
	rej := writepath.RaiseWork(&j.Write, work, b.v.TxLimits().Work)
	if rej != nil {
		*err = rej
	}
	return rej == nil
}

// entryOf is what the journal has of a transaction.
func entryOf(id uint64, t *tx.Tx) *entry {
	e := &entry{
		ID: id, Nonce: t.Header.GetNonce(), Until: t.Header.GetValidUntil(), Signer: t.Header.GetSigner(),
		Body: t.Body[:], Laneless: t.Laneless,
	}
	for i := range t.Batches {
		b := &t.Batches[i]
		e.Batches = append(e.Batches, batch{
			Role: b.Lane.Role, Writer: b.Lane.Writer, Relation: b.Lane.Relation, First: b.FirstSeq,
			Rows: b.Rows, Hash: b.PayloadHash[:],
		})
	}
	return e
}
