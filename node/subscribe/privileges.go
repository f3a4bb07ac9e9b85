package subscribe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"weir/node/pgwire"
	"weir/node/session"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
)

// Guarded is a Source for one subscriber, whose changefeeds end when it loses the privilege to read
// them. Privileges are checked against the newest state whenever the height advances, so that no
// rows are delivered after a revocation. A changefeed that is behind also ends at the first height
// at which its subscriber lacked them.
type Guarded struct {
	Source
	Node session.Node
	// MayRead returns an error if the subscriber may not read p under the privileges of now.
	MayRead func(now session.State, p plan.Node) error
	// CheckFeed is session.Sessions.CheckFeed. A changefeed also ends when that fails.
	CheckFeed func(ctx context.Context, relations []uint32) error
}

// PrivilegeHistory is implemented by the state of a full node.
type PrivilegeHistory interface {
	// NextPrivilegeChange returns the first height above after, and up to last, whose block may have
	// changed who can read what. It returns 0 if there is none.
	NextPrivilegeChange(after, last int64) (int64, error)
}

// openAt is Open for a query that was bound to the state at which the changefeed starts.
func (g Guarded) openAt(ctx context.Context, start session.State, r Request) (Changefeed, error) {
	if err := g.mayFollow(start, r.Query); err != nil {
		return nil, err
	}
	return g.Open(ctx, r)
}

// Open implements Source.
func (g Guarded) Open(ctx context.Context, r Request) (Changefeed, error) {
	now, err := g.Node.Newest(ctx, 0)
	if err != nil {
		return nil, err
	}
	if err := g.mayFollow(now, r.Query); err != nil {
		return nil, err
	}
	checked := &fresh{source: g, relations: plan.Inputs(r.Query), upTo: r.UpTo}
	if err := checked.check(ctx); err != nil {
		return nil, err
	}
	f, err := g.Source.Open(ctx, r)
	if err != nil {
		return nil, err
	}
	if early, ok := f.(interface{ Start() int64 }); ok && early.Start() < r.After {
		// It retracts rows of that height, at which the view may have had another query.
		then, err := g.Node.At(ctx, early.Start())
		if err == nil {
			err = g.checkAccess(then, r.Query)
		}
		if err != nil {
			f.Close()
			return nil, err
		}
	}
	checked.Changefeed = &guarded{
		Changefeed: f, source: g, query: r.Query, keyed: r.Keyed, bound: r.Catalog, checked: r.Catalog,
		functions: r.Functions, resumable: r.Resumable, allColumns: r.AllColumns, upTo: r.UpTo,
		passed: r.After,
	}
	return checked, nil
}

// checkFollowable refuses a query whose result for a row can change although the row has not:
// because of a routine, or of a policy.
func checkFollowable(q *session.Query) error {
	if q.Varying != "" {
		return session.ClientError(sql.VaryingPolicies("a changefeed", q.Varying))
	}
	if q.CallsRoutines {
		return &pgwire.Error{
			SQLState: "0A000", Hint: "Subscribe to a materialized view of the query inside it.",
			Message: "a query that calls a routine which executes statements cannot be followed",
		}
	}
	return nil
}

// mayFollow is MayRead for whole rows, on all columns of which the changes depend.
func (g Guarded) mayFollow(now session.State, query plan.Node) error {
	return g.MayRead(now, plan.WithWholeRows(query))
}

// checkAccess returns an error, which names the height of now, if the subscriber may not read
// query.
func (g Guarded) checkAccess(now session.State, query plan.Node) error {
	err := session.ClientError(g.mayFollow(now, query))
	if e, ok := errors.AsType[*pgwire.Error](err); ok {
		ended := *e
		ended.Message = fmt.Sprintf("%s at height %d", e.Message, now.Height())
		return &ended
	}
	return err
}

type guarded struct {
	Changefeed
	source        Guarded
	query         plan.Node
	functions     []catalog.Name // see Request
	checkedHeight int64          // newest height at which privileges were checked
	passed        int64          // the privileges of all heights up to this one allow the query
	ended         error

	bound   *catalog.Catalog // catalog against which the query was bound
	checked *catalog.Catalog // catalog of the last chunk that checkAt checked; initially bound
	changed bool             // a relation that the query reads was dropped or redefined after checked
	keyed   bool             // see Request
	stale   bool             // checkPlan has failed for the newest state

	resumable, allColumns bool // see Request
	upTo                  int64
}

// Next implements Changefeed.
func (f *guarded) Next(ctx context.Context) (*Chunk, error) {
	if f.ended != nil {
		return nil, f.ended
	}
	p, err := f.Changefeed.Next(ctx)
	if errors.Is(err, io.EOF) && f.resumable { // the subscriber will resume after upTo
		err = cmp.Or(f.checkEnd(ctx), err)
	}
	if err != nil {
		return nil, f.conceal(ctx, err)
	}
	now, err := f.source.Node.Newest(context.WithoutCancel(ctx), 0) // does not block
	if err == nil && now.Height() > f.checkedHeight {
		f.checkedHeight = now.Height()
		f.changed = f.changed || redefined(f.query, f.checked, now.Catalog())
		f.stale = f.stale || f.checkPlan(now) != nil
		err = f.source.checkAccess(now, f.query)
	}
	// A stale plan may have filtered out rows, so its empty chunks are checked too.
	if err == nil && (f.stale || f.changed && p.Rows.Len > 0) {
		err = f.checkAt(ctx, now, p.Height)
	}
	if err == nil {
		err = f.checkUpTo(ctx, now, p.Height)
	}
	if err != nil {
		f.ended = err
		return nil, err
	}
	return p, nil
}

// checkUpTo checks the privileges of each height up to last at which they may have changed.
func (f *guarded) checkUpTo(ctx context.Context, now session.State, last int64) error {
	history, ok := now.(PrivilegeHistory)
	for ok && f.passed < last {
		height, err := history.NextPrivilegeChange(f.passed, last)
		if err == nil && height > 0 {
			var at session.State
			if at, err = f.source.Node.At(context.WithoutCancel(ctx), height); err == nil {
				err = f.source.checkAccess(at, f.query)
			}
		}
		if err != nil {
			return err
		}
		f.passed = cmp.Or(height, last)
	}
	return nil
}

// conceal replaces the error with which a changefeed has ended if that may result from a height
// that the subscriber could not read: a failed expression quotes its row.
func (f *guarded) conceal(ctx context.Context, ended error) error {
	if ctx.Err() != nil {
		return ended
	}
	now, err := f.source.Node.Newest(ctx, 0)
	if err != nil {
		return err
	}
	err = f.checkUpTo(ctx, now, min(cmp.Or(f.upTo, now.Height()), now.Height()))
	if e, ok := errors.AsType[*pgwire.Error](err); ok && e.SQLState == "42501" {
		return err
	}
	return ended
}

// checkEnd checks the plan at the last height of a bounded changefeed, which may have had no chunk.
func (f *guarded) checkEnd(ctx context.Context) error {
	at, err := f.source.Node.Newest(ctx, 0)
	if err != nil || f.checkPlan(at) == nil {
		return err
	}
	if at, err = f.source.Node.At(ctx, f.upTo); err != nil {
		return err
	}
	return f.checkPlan(at)
}

// checkAt checks privileges against the definitions at a chunk's own height. The newest state does
// not record who could read a dropped relation, or what a view read before it was replaced.
func (f *guarded) checkAt(ctx context.Context, now session.State, height int64) (err error) {
	at := now
	if height != now.Height() {
		if at, err = f.source.Node.At(context.WithoutCancel(ctx), height); err != nil {
			return err
		}
	}
	for _, r := range plan.Readings(f.query) {
		was, is := f.bound.ByID(r.Relation), at.Catalog().ByID(r.Relation)
		switch {
		case was == nil || was.Kind != catalog.PlainView:
		case is == nil:
			return &pgwire.Error{
				SQLState: "42P01", Message: fmt.Sprintf("view %q was dropped by height %d", was.Name, height),
			}
		case is.PlanHash != was.PlanHash || is.Owner != was.Owner || is.Invoker() != was.Invoker():
			return &pgwire.Error{
				SQLState: "55000", Hint: "Restart with a snapshot.",
				Message: fmt.Sprintf("view %q has a different query or owner at height %d", was.Name, height),
			}
		}
	}
	if err := f.checkPlan(at); err != nil {
		return err
	}
	f.checked = at.Catalog()
	f.changed = redefined(f.query, f.checked, now.Catalog())
	return f.source.checkAccess(at, f.query)
}

// redefined reports whether a relation that query reads, directly or through views, was dropped
// between the two catalogs, or is a view whose definition or owner changed.
func redefined(query plan.Node, then, now *catalog.Catalog) bool {
	if then == now {
		return false
	}
	var left []uint32
	for _, r := range plan.Readings(query) {
		left = append(left, r.Relation)
	}
	for seen := map[uint32]bool{0: true}; len(left) > 0; left = left[1:] {
		was, is := then.ByID(left[0]), now.ByID(left[0])
		if was == nil || seen[left[0]] {
			continue
		}
		if is == nil || len(was.Plan) > 0 && (is.Version != was.Version || is.Owner != was.Owner) {
			return true
		}
		seen[was.ID], left = true, append(append(append(left, was.Of), was.Inputs...), was.Uses...)
	}
	return false
}
