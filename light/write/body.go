package write

import (
	"context"
	"errors"
	"sync"

	"weir/app/auth"
	"weir/app/lane"
	"weir/app/tx"
	"weir/client/api"
	"weir/light"
	"weir/node/session"
	"weir/node/writepath"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol/legacy"
)

// A transaction is valid for about as many blocks as are produced in validSeconds, within these
// bounds.
const (
	validSeconds   = 60
	minValidBlocks = 100
	maxValidBlocks = 900 // below the network's limit of 1,000, since a node may lag behind this state
)

// body is a signed transaction with its journal entry and the state against which it was built.
type body struct {
	*tx.Tx
	*entry
	v       light.Verified
	notices []api.Notice // unverified notices from a node, once applied
}

// sign builds one transaction from jobs, continuing from the current positions of their lanes, and
// signs and journals it. A transaction that the verified state would reject is never sent.
func (s *Sender) sign(ctx context.Context, jobs []*job, work uint64) (*body, error) {
	v, err := s.l.Verified(ctx, s.wrote.Load())
	if err != nil {
		return nil, err
	}
	m, err := auth.CheckMember(v.Roles(), s.key(), jobs[0].Role)
	if err != nil {
		return nil, withKeyHint(err)
	}
	h := &weirv1.Header{
		Role: jobs[0].Role, Quota: work, Signer: s.Key.Public(),
		ValidUntil: uint64(v.Height() + s.rate.blocks(v.Height(), v.Now())),
	}
	payloads, err := s.operations(ctx, v, m, h, jobs)
	if err != nil {
		return nil, err
	}
	id := jobs[0].TxnID
	if id == 0 {
		id = s.ids.Next(h.ValidUntil, 0, 0)
	} else if last := writepath.ValidUntil(id); last <= uint64(v.Height()) {
		return nil, writepath.IDExpired(maxValidBlocks)
	} else {
		h.ValidUntil = min(h.ValidUntil, last)
	}
	if h.Nonce = id; v.Rules().Has(legacy.GuessableRandomValues) {
		h.Nonce = session.SecretNonce(id)
	}
	d, err := v.Domain(ctx)
	if err != nil {
		return nil, err
	}
	tx.Pack(h, v.TxLimits())
	stopped := func() bool { return ctx.Err() != nil }
	if m.Stamp > 0 && !tx.Stamp(h, d, int(m.Stamp), stopped) {
		return nil, context.Cause(ctx)
	}
	raw, err := writepath.Sign(s.Key.Signer(ctx), d, h, payloads)
	if err != nil {
		return nil, err
	}
	t, err := tx.Decode(raw, v.TxLimits())
	if err != nil {
		return nil, err
	}
	t.Stamp = tx.StampOf(raw, d, v.TxLimits())
	if m, err = auth.CheckBody(v.Roles(), t); err == nil {
		err = m.CheckRows(v.Roles(), t.Rows(), v.Now())
	}
	if err != nil {
		return nil, err
	}
	b := &body{Tx: t, entry: entryOf(id, t), v: v}
	b.entry.Database = databaseOf(v)
	if err := s.checkAmbiguous(ctx, b); err != nil {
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

// databaseOf returns the value of entry.Database for a state.
func databaseOf(v light.Verified) string {
	if db := v.Head().Database; db != nil {
		return db.ChainID()
	}
	return ""
}

// checkAmbiguous rejects a batch while an earlier one with identical rows could still apply at the
// same lane position, because the network's record would then match both. The journal includes
// batches from before a crash.
func (s *Sender) checkAmbiguous(ctx context.Context, b *body) error {
	for _, e := range s.journal.overlapping(b.entry) {
		f, err := light.TxStatusOf(ctx, s.l, e.tx(), b.v.Height())
		if err != nil {
			return err
		}
		if f.Rejected == 0 && (f.Next == nil || f.Next.Code != tx.CodeExpired) {
			return tx.Rejectf(tx.CodeSeqConflict, "an earlier batch with equal rows may yet apply")
		}
		s.journal.markEnded(e)
	}
	return nil
}

// withKeyHint adds a hint to a rejection caused by a key that does not belong to the role.
func withKeyHint(err error) error {
	if rej := tx.AsReject(err); rej != nil && rej.Code == tx.CodeKeyNotInRole {
		rej.Hint = "Connect as a role that the key of weir light --key belongs to."
	}
	return err
}

// operations appends the operations of jobs to a header and returns their payloads.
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
			Close: jobs[0].closes, Whole: !jobs[0].closes,
		}
		if r.N > 0 {
			spec.Hold = s.lane(jobs[0].Role, r.Relation).hold(jobs)
			spec.SetRows(v.Rules(), r.Cols, r.N)
			payloads = append(payloads, spec.Payload)
		} else if head.Closed {
			return nil, errClosed
		}
		h.Operations = append(h.Operations, tx.AppendOp(spec))
	}
	h.Operations = append(h.Operations, writepath.StatementOps(&jobs[0].Write)...)
	h.Operations = append(h.Operations, jobs[0].SideEffects.Ops()...)
	writepath.SetLocalRun(h, jobs[0].LocalRun)
	return payloads, nil
}

// errClosed is returned for a job that closes a lane that is already closed.
var errClosed = errors.New("the lane is closed")

// writable rejects rows that would not be stored as the user intends.
func writable(v light.Verified, r session.Rows) error {
	def := v.Catalog().ByID(r.Relation)
	if def == nil {
		return tx.Rejectf(tx.CodeUnknownRelation, "relation %d does not exist", r.Relation)
	}
	return v.CheckTarget(r.Relation)
}

// writer returns the writer name that the key uses for a role. If the role allows any name, it is
// one that is unique to this machine.
func (s *Sender) writer(m auth.Member) string {
	if len(m.Writers) == 0 || len(m.Writers) == 1 && m.Writers[0] == auth.AnyWriter {
		return s.journal.writer
	}
	return m.Writers[0]
}

// blockRate estimates how fast blocks are produced.
type blockRate struct {
	mu           sync.Mutex
	height, time int64 // of the state in which the first transaction was signed
}

// blocks returns the number of blocks for which a new transaction is valid.
func (s *blockRate) blocks(height, now int64) int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.height == 0 {
		s.height, s.time = height, now
	}
	passed := max(now-s.time, 1_000_000)
	return min(max((height-s.height)*validSeconds*1_000_000/passed, minValidBlocks), maxValidBlocks)
}

// firstWork returns the work that the first transaction for a job declares.
func (s *Sender) firstWork(j *job) uint64 {
	v, err := s.l.Verified(s.ctx, 0)
	if err != nil {
		return 0
	}
	return writepath.InitialWork(&j.Write, v.Rules(), v.TxLimits().Work)
}

// declareMore raises the declared work after b was rejected for declaring too little, and reports
// whether the job can be signed again. If it cannot, *err is set to the reason.
func declareMore(work *uint64, b *body, j *job, err *error) bool {
	if b == nil {
		return false
	}
	rej := writepath.RaiseWork(&j.Write, work, b.v.TxLimits())
	if rej != nil {
		*err = rej
	}
	return rej == nil
}

// entryOf returns the journal entry for a transaction.
func entryOf(id uint64, t *tx.Tx) *entry {
	e := &entry{
		ID: id, Nonce: t.Header.GetNonce(), Until: t.Header.GetValidUntil(), Signer: t.Header.GetSigner(),
		Body: t.Body[:], Laneless: t.Laneless,
	}
	for i := range t.Batches {
		b := &t.Batches[i]
		e.Batches = append(e.Batches, batch{
			Role: b.Lane.Role, Writer: b.Lane.Writer, Relation: b.Lane.Relation, First: b.FirstSeq,
			Rows: b.Rows, Hash: b.PayloadHash[:], Previous: b.Previous[:],
		})
	}
	return e
}
