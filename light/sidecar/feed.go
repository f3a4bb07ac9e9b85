package sidecar

import (
	"bytes"
	"context"
	"errors"
	"regexp"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/client/arrowipc"
	"weir/client/changes"
	"weir/light/changefeed"
	"weir/stream/batch"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// maxSilence is how long a feed waits for a node that answers but reports no block, unless the
// connection's timeout is longer. Nodes report every 10 seconds even if nothing changes.
const maxSilence = time.Minute

// errComplete ends a feed that has reached its last height.
var errComplete = errors.New("the feed is complete")

// feed collects the events of a changefeed into blocks. It reads at most one block ahead of the
// parent.
type feed struct {
	conn   *connection
	ctx    context.Context
	stop   context.CancelCauseFunc
	blocks chan reply
	alive  chan struct{} // signals that an event has arrived

	// Only the goroutine that follows the changefeed uses the rest.
	columns []value.Field // weir_diff, then those of the relation
	batches []*batch.Batch
	notices []string
}

func newFeed(c *connection) *feed {
	f := &feed{conn: c, blocks: make(chan reply), alive: make(chan struct{}, 1)}
	f.ctx, f.stop = context.WithCancelCause(c.ctx)
	return f
}

func (f *feed) close() { f.stop(errClosed) }

type feedArgs struct {
	sqlArgs        // a query, or the name of a relation
	After    int64 `json:"after"`
	Until    int64 `json:"until"`
	Snapshot bool  `json:"snapshot"`
	Verify   bool  `json:"verify"`
}

// open starts the feed, and returns its first height and its columns.
func (f *feed) open(ctx context.Context, a feedArgs, _ []byte) (reply, error) {
	follow, err := f.follower(ctx, a)
	if err != nil {
		return reply{}, err
	}
	go func() {
		err := follow()
		if err == nil {
			err = errComplete
		}
		f.stop(err)
	}()
	select {
	case first := <-f.blocks:
		return first, nil
	case <-f.ctx.Done():
		return reply{}, context.Cause(f.ctx)
	case <-ctx.Done():
		return reply{}, ctx.Err()
	}
}

// follower returns the function that delivers the feed's events.
func (f *feed) follower(ctx context.Context, a feedArgs) (func() error, error) {
	c := f.conn
	text, err := a.text()
	if err != nil {
		return nil, err
	}
	_, err = parse.Classify(text)
	isQuery := err == nil || len(a.Literals) > 0 || beginsQuery.MatchString(text)
	if a.Verify && isQuery {
		return nil, fail("0A000", "only the changes of a relation can be verified, not of a query").
			withHint("Create a materialized view with the query, or pass verify=False.")
	}
	if a.Verify {
		spec := changefeed.Feed{
			Relation: text, From: a.After, Snapshot: a.Snapshot, Every: 1, UpTo: a.Until,
		}
		deliver := func(e *api.Changes, _ *changefeed.Proof) error { return f.deliver(e) }
		return func() error {
			return changefeed.Follow(f.ctx, c.verifier.Follower, spec, deliver)
		}, c.catchUp(ctx)
	}
	status, err := c.direct.Status(ctx)
	if err != nil {
		return nil, err
	}
	spec := changes.Feed{
		Relation: text, From: changes.Position{Height: a.After, Snapshot: a.Snapshot},
		UpTo: a.Until, Network: status.History(),
	}
	if isQuery {
		spec.Relation, spec.Query = "", text
	}
	return func() error { return changes.Follow(f.ctx, c.direct, spec, f.deliver) }, nil
}

// beginsQuery recognises a query that this release cannot parse, which the node then explains.
var beginsQuery = regexp.MustCompile(`(?i)^[\s(]*(SELECT|WITH|TABLE)\s`)

// deliver takes an event, and hands a block to the parent once it is whole.
func (f *feed) deliver(e *api.Changes) error {
	select {
	case f.alive <- struct{}{}:
	default:
	}
	f.notices = append(f.notices, e.Warnings...)
	if e.Columns != nil {
		f.setColumns(e.Columns)
	}
	if err := f.add(e.Changes); err != nil {
		return err
	}
	if !e.Whole && e.Columns == nil {
		return nil
	}
	var rows bytes.Buffer // stays empty for a block that does not change the relation
	if len(f.batches) > 0 || e.Snapshot || e.Columns != nil {
		if err := arrowipc.WriteAll(&rows, f.columns, nil, f.batches...); err != nil {
			return err
		}
	}
	block := fields{"height": e.Height, "snapshot": e.Snapshot, "notices": f.notices}
	f.batches, f.notices = nil, nil
	select {
	case f.blocks <- reply{block, rows.Bytes()}:
		return nil
	case <-f.ctx.Done():
		return context.Cause(f.ctx)
	}
}

func (f *feed) setColumns(columns []api.Column) {
	f.columns = []value.Field{{Name: "weir_diff", Type: value.Of(value.Int8)}}
	for _, c := range columns {
		t, err := client.ParseType(c.Type)
		if err != nil {
			t = value.Of(value.Text) // a record, whose fields the feed does not describe
		}
		f.columns = append(f.columns, value.Field{Name: c.Name, Type: t})
	}
}

// add parses the text of changed rows.
func (f *feed) add(rows []api.RowChange) error {
	if len(rows) == 0 {
		return nil
	}
	b := &batch.Batch{Len: len(rows)}
	for _, c := range f.columns {
		b.Cols = append(b.Cols, value.NewVec(c.Type, len(rows)))
	}
	for _, r := range rows {
		if len(r.Row) != len(f.columns)-1 {
			return fail(stateUnreachable, "the node sent a row with the wrong number of columns")
		}
		b.Cols[0].AppendInt(r.Diff)
		for i, text := range r.Row {
			d, c := value.NullDatum, f.columns[i+1]
			if text != nil {
				var fault *value.Error
				if d, fault = (value.Settings{}).ParseLossless(*text, c.Type); fault != nil {
					return fail(fault.SQLState, "column %q of the feed: %s", c.Name, fault.Msg)
				}
			}
			b.Cols[i+1].AppendDatum(d)
		}
	}
	f.batches = append(f.batches, b)
	return nil
}

// dispatch waits for the next block. A feed that fails because the node is silent stays open, and
// goes on reconnecting.
func (f *feed) dispatch(ctx context.Context, _ *request) (reply, error) {
	c := f.conn
	for heard := time.Now(); ; {
		select {
		case block := <-f.blocks:
			return block, nil
		case <-f.alive:
			heard = time.Now()
		case <-f.ctx.Done():
			if err := context.Cause(f.ctx); err != errComplete {
				return reply{}, err
			}
			return reply{result: fields{"complete": true}}, nil
		case <-time.After(c.timeout):
			if silence := time.Since(heard); silence >= maxSilence {
				return reply{}, fail("57P03", "no block was reported for %v", silence.Round(time.Second))
			}
			if _, err := bounded(c, c.ping)(ctx, struct{}{}, nil); err != nil {
				return reply{}, err
			}
		}
	}
}

// ping checks that some node answers.
func (c *connection) ping(ctx context.Context, _ struct{}, _ []byte) (reply, error) {
	_, err := c.direct.Status(ctx)
	return reply{}, err
}
