package client

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"math"
	"sync"
	"time"

	"weir/app/tx"
	"weir/client/api"
	"weir/internal/backoff"
	"weir/internal/sqlquote"
	"weir/stream/row"
	"weir/stream/value"
)

// DefaultInFlight is how many batches of a lane are under way at once: about three blocks, so that
// each is full although a batch stays for two. A node keeps up to MaxInFlight that overtook an
// earlier one.
const DefaultInFlight = 32

// MaxInFlight lets one writer fill the blocks of a network with long round trips.
const MaxInFlight = 64

// fullPayload is how many bytes of payload a load gives to a batch: two fit a block.
const fullPayload = 400 << 10

// maxPayload is the longest payload that fits a transaction of 512 KiB beside its header. It
// counts before packing: how rows are cut must not depend on how well they pack.
const maxPayload = 480 << 10

// WriterConfig says whose lane a Writer owns.
type WriterConfig struct {
	Key      *Key
	Role     string
	Writer   string // the producer's name within the role
	Relation string
	InFlight int // 0 means DefaultInFlight; at most MaxInFlight
	// Replace lets rows for a table take the place of those with their keys. Without it the network
	// refuses a batch in which a key is taken.
	Replace bool
	// Whole makes a stream refuse a batch with an invalid row, as a table does. Without it the row
	// goes to <stream>_rejected. The writer fails only after the earlier batches are acknowledged.
	Whole bool
	// Patience is how long a batch that nobody decides is sent again; 0 means DefaultPatience.
	Patience time.Duration
	// Acknowledged, if set, is called for every batch once its block is committed, with its
	// number of rows. Calls do not overlap but may come out of order.
	Acknowledged func(r *api.Receipt, rows int)
	// Committed, if set, is called with a position once all rows before it are committed, in order.
	Committed func(Position)
	// Submitter, if set, submits the batches. The writer's own client then only reads.
	Submitter *Client
}

// Writer sends signed batches of one lane to a stream or a table, each exactly once. Only one
// goroutine may call it, and only one Writer may own a lane at a time.
//
//	Write -> [ number, encode, pack, sign ] -> in flight, at most n -> receipts
//	              ^ blocks when n are under way
type Writer struct {
	signer *Signer
	config WriterConfig
	schema *Schema
	seq    uint64            // of the last row that was taken
	last   [tx.HashSize]byte // payload hash of the last batch that was taken
	placed *positionLane     // lane of the positions; nil until Positions
	hold   int64             // see Hold
	taken  uint64            // batches so far; numbers them from 1
	full   int               // rows like the last ones that make a full payload; 0 before the first
	places chan struct{}     // one per batch under way
	ctx    context.Context   // ends when a batch has failed for good
	fail   context.CancelCauseFunc
	wg     sync.WaitGroup

	told    sync.Mutex          // one call of Acknowledged at a time
	mu      sync.Mutex          // of what follows
	sending map[uint64]bool     // the numbers of the batches under way
	behind  map[uint64]Position // of batches, until Committed has heard of them
	done    chan struct{}       // closed and replaced when one is done
	sent    context.Context     // see round
	recall  context.CancelFunc
}

// NewWriter finds the relation and the lane's state, and returns a writer that goes on where the
// lane stands. ctx bounds the writer's whole life.
func (c *Client) NewWriter(ctx context.Context, cfg WriterConfig) (*Writer, error) {
	if cfg.InFlight == 0 {
		cfg.InFlight = DefaultInFlight
	}
	if cfg.InFlight < 1 || cfg.InFlight > MaxInFlight {
		return nil, fmt.Errorf("%d batches in flight, but it must be 1 to %d", cfg.InFlight, MaxInFlight)
	}
	signer, err := c.NewSigner(ctx, cfg.Key, cfg.Role)
	if err != nil {
		return nil, err
	}
	// Before any row is read, so that none is refused for the limits of an old version.
	if !signer.rules.Writable() {
		return nil, refusal(tx.NeedsUpgrade(signer.rules))
	}
	if cfg.Patience > 0 {
		signer.SetPatience(cfg.Patience)
	}
	rel, err := c.Relation(ctx, cfg.Relation)
	if err != nil {
		return nil, err
	}
	schema, err := NewSchema(rel)
	if err != nil {
		return nil, err
	}
	lane, err := c.Lane(ctx, api.LaneID{
		Role: cfg.Role, Writer: cfg.Writer, Relation: cfg.Relation,
	})
	if err != nil {
		return nil, err
	}
	w := &Writer{
		signer: signer, config: cfg, schema: schema, seq: lane.LastSeq, last: hashOf(lane),
		places: make(chan struct{}, cfg.InFlight), sending: map[uint64]bool{}, done: make(chan struct{}),
		behind: map[uint64]Position{},
	}
	w.ctx, w.fail = context.WithCancelCause(ctx)
	return w, nil
}

// Producer is the name under which a key writes for a role: its own for a visitor, else name.
func (c *Client) Producer(ctx context.Context, key *Key, role, name string) string {
	own, err := c.Query(ctx, fmt.Sprintf("SELECT 1 FROM weir_keys WHERE role = %s AND key = '%x'",
		sqlquote.Literal(role), []byte(key.Public())))
	if err != nil || len(own.Rows) > 0 {
		return name
	}
	return tx.VisitorWriter(key.Public())
}

// hashOf is the payload hash of a lane's last batch, zero before the first.
func hashOf(lane *api.Lane) (h [tx.HashSize]byte) {
	copy(h[:], lane.LastPayloadHash)
	return h
}

// Schema returns the relation's columns.
func (w *Writer) Schema() *Schema { return w.schema }

// LastSeq returns the number of the last row that is in or under way; rows count from 1.
func (w *Writer) LastSeq() uint64 { return w.seq }

// Fitting is how many rows like the last ones a batch should have, at most most.
func (w *Writer) Fitting(most int) int {
	if advised := w.schema.Relation.BatchRows; advised > 0 {
		most = min(most, advised)
	}
	if w.full > 0 {
		return min(most, w.full)
	}
	return most
}

// Write takes one batch: one vector per column of the schema, all of the same length of at least
// one row. Rows that do not fit one transaction are sent as several. It returns once the batch
// is under way; waiting for a place is the back-pressure. The vectors may be reused at once. An
// error is final for the writer.
func (w *Writer) Write(cols []*value.Vec) error { return w.write(nil, cols, 0, nil) }

// write takes a batch, with the position behind its last row if there is one to keep; before are
// the rows that were taken of the same call. ops say what rows do to a table, nil: Put.
func (w *Writer) write(
	ops []row.Op, cols []*value.Vec, before int, at func(rows int) (Position, error),
) error {
	rows := cols[0].Len()
	if rows == 0 {
		return nil
	}
	payload := w.encode(ops, w.schema.Generate(cols), rows)
	w.full = max(1, fullPayload*rows/len(payload))
	if len(payload) <= maxPayload || rows == 1 {
		var p *Position
		if at != nil {
			behind, err := at(before + rows)
			if err != nil {
				return err
			}
			p = &behind
		}
		return w.take(payload, uint32(rows), false, p)
	}
	for _, part := range [][2]int{{0, rows / 2}, {rows / 2, rows}} {
		half := make([]*value.Vec, len(cols))
		for i, c := range cols {
			half[i] = c.Slice(part[0], part[1])
		}
		var todo []row.Op
		if ops != nil {
			todo = ops[part[0]:part[1]]
		}
		if err := w.write(todo, half, before+part[0], at); err != nil {
			return err
		}
	}
	return nil
}

// Hold says that rows of the same source will follow the next batches, and that none has an event
// time below micros (since 1970). The batches then do not make those rows late. 0 ends the hold,
// which the last batch must do.
func (w *Writer) Hold(micros int64) { w.hold = micros }

// WriteClose says that this producer sends no more: windows need not wait for it any longer.
// Nothing waits for the producers of a table.
func (w *Writer) WriteClose() error {
	if w.schema.IsTable() {
		return nil
	}
	return w.take(nil, 0, true, nil)
}

// Flush waits until everything that was taken is committed, or returns why it is not.
func (w *Writer) Flush() error {
	w.wg.Wait()
	return context.Cause(w.ctx)
}

// Close waits like Flush and ends the writer.
func (w *Writer) Close() error {
	err := w.Flush()
	w.fail(errors.New("the writer is closed"))
	return err
}

// take numbers a batch, or a position alone, and sends it in the background when there is a place
// for it.
func (w *Writer) take(payload []byte, rows uint32, end bool, at *Position) error {
	select {
	case w.places <- struct{}{}:
	case <-w.ctx.Done():
		return context.Cause(w.ctx)
	}
	var b body
	first := w.seq + 1
	if rows > 0 || end {
		w.add(&b, payload, rows, end)
	}
	if at != nil {
		w.addPosition(&b, at)
	}
	w.taken++
	number := w.taken
	w.begin(number, at)
	w.wg.Go(func() {
		receipt, err := w.send(number, b)
		if w.config.Whole && IsRowError(err) {
			w.awaitEarlier(number)
		}
		if err != nil {
			w.fail(fmt.Errorf("rows %d to %d of writer %s: %w", first, first+uint64(rows)-1,
				w.config.Writer, err))
		} else {
			w.acknowledge(receipt, int(rows))
		}
		w.end(number)
		w.commit()
		<-w.places
	})
	return nil
}

// add puts a batch into a body.
func (w *Writer) add(b *body, payload []byte, rows uint32, end bool) {
	spec := tx.Spec{
		Relation: w.schema.Relation.ID, SchemaVersion: w.schema.Relation.Version,
		Writer: w.config.Writer, FirstSeq: w.seq + 1, Rows: rows,
		Previous: w.last, Payload: payload, Close: end,
	}
	if !end {
		spec.Hold, spec.Whole = w.hold, w.config.Whole
	}
	spec.Pack(w.signer.rules)
	if w.schema.IsTable() {
		b.add(tx.ChangeOp(spec), spec.Payload)
	} else {
		b.add(tx.AppendOp(spec), spec.Payload)
	}
	w.seq += uint64(rows)
	w.last = sha256.Sum256(spec.Payload)
}

// send submits one body until the network has decided it. The same bytes go again after a lost
// connection or when there is no room. Where the network will not judge those bytes any more
// (they ran out, or were refused because an earlier batch was missing) the rows are signed
// anew: they are matched by (lane, first_seq, count, hash) whatever the signature, so they
// cannot apply twice.
func (w *Writer) send(number uint64, b body) (*api.Receipt, error) {
	wait, end := backoff.New(), time.Now().Add(w.signer.patience)
	var raw []byte // nil when it has to be signed
	for left := maxSignings; left > 0; {
		if raw == nil {
			var err error
			if raw, err = w.signer.sign(w.ctx, b); err != nil {
				return nil, refusal(err)
			}
		}
		first, turn := w.turn(number)
		round := w.round()
		receipt, err := cmp.Or(w.config.Submitter, w.signer.client).Submit(round, raw)
		switch {
		case err == nil:
			w.signer.heard(receipt.Height)
			return receipt, nil
		case w.ctx.Err() != nil:
			return nil, context.Cause(w.ctx)
		case round.Err() != nil: // the same bytes: a pool may still have them
			left, err = maxSignings, nil
		case !first && outOfTurn(err):
			raw, err = nil, w.await(turn)
		case !first && codeOf(err) == tx.CodeWaitingFull:
			err = w.await(turn)
		case crowded(err) && time.Now().Before(end):
			w.endRound()
			raw, err = nil, nil // the next block has its own work
		case transient(err) && time.Now().After(end):
			err = undecided(w.signer.patience, err)
		case transient(err):
			err = wait.Wait(w.ctx)
		case w.signer.stamps(err):
			raw, left, err = nil, left-1, nil
		case spent(err):
			raw, left = nil, left-1
			if err = wait.Wait(w.ctx); err == nil {
				err = w.signer.refresh(w.ctx)
			}
		}
		if err != nil {
			return nil, err
		}
	}
	return nil, fmt.Errorf("refused %d times, each time with a new signature", maxSignings)
}

// round is the context of what is sent now. It ends when a batch is refused for want of work in its
// block: pools drop the batches behind it without an answer, so these are sent again.
func (w *Writer) round() context.Context {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.sent == nil {
		w.sent, w.recall = context.WithCancel(w.ctx)
	}
	return w.sent
}

func (w *Writer) endRound() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.sent != nil {
		w.recall()
		w.sent = nil
	}
}

// turn reports whether no batch under way comes before this one, and returns what is closed when
// the next batch under way is done.
func (w *Writer) turn(number uint64) (first bool, done <-chan struct{}) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for other := range w.sending {
		if other < number {
			return false, w.done
		}
	}
	return true, w.done
}

// await waits for the end of another batch.
func (w *Writer) await(done <-chan struct{}) error {
	select {
	case <-done:
		return nil
	case <-w.ctx.Done():
		return context.Cause(w.ctx)
	}
}

// awaitEarlier waits for the batches before this one, whose receipts a failure would discard.
func (w *Writer) awaitEarlier(number uint64) {
	first, turn := w.turn(number)
	for !first && w.await(turn) == nil {
		first, turn = w.turn(number)
	}
	w.commit()
}

// begin notes that a batch is under way, and the position behind it.
func (w *Writer) begin(number uint64, at *Position) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sending[number] = true
	if at != nil && w.config.Committed != nil {
		w.behind[number] = *at
	}
}

// commit tells the owner of the writer the last position that has nothing under way before it.
func (w *Writer) commit() {
	w.told.Lock()
	defer w.told.Unlock()
	if p, ok := w.committed(); ok && w.ctx.Err() == nil {
		w.config.Committed(p)
	}
}

func (w *Writer) committed() (p Position, ok bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	least, last := uint64(math.MaxUint64), uint64(0)
	for number := range w.sending {
		least = min(least, number)
	}
	for number, at := range w.behind {
		if number < least {
			if number > last {
				last, p, ok = number, at, true
			}
			delete(w.behind, number)
		}
	}
	return p, ok
}

// end notes that a batch is done with, and wakes those that wait for it.
func (w *Writer) end(number uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.sending, number)
	close(w.done)
	w.done = make(chan struct{})
}

// acknowledge tells the owner of the writer about a committed batch.
func (w *Writer) acknowledge(r *api.Receipt, rows int) {
	if w.config.Acknowledged == nil {
		return
	}
	w.told.Lock()
	defer w.told.Unlock()
	w.config.Acknowledged(r, rows)
}
