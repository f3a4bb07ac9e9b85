package light

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"weir/app/blind"
	"weir/client/api"
	"weir/client/lightclient"
	"weir/client/ranges"
	"weir/client/verify"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
	"weir/node/pgwire"
	"weir/stream/access"
	"weir/stream/catalog"
)

// StatementMax limits the bytes that one statement may fetch. Exceeding it fails with SQLSTATE
// 54000.
const StatementMax = 64 << 20

// firstRows is the number of entries to request initially when a query needs only the first rows of
// a range.
const firstRows = 256

// rangeFetch tracks the fetching of one range that a statement needs.
type rangeFetch struct {
	id    rangeID
	about string            // name for messages, such as "the catalog" or "usage"
	path  *access.Path      // set if the scan can stop early; nil if all rows are needed
	def   *catalog.Relation // the relation that path reads
	log   *streamFetch      // set for a stream

	skipCache bool // bypass the cache
	limited   bool // stop for now after maxEagerJoinRows rows
	got       verifiedRange
	partial   bool // got is incomplete, and the rest must have the same root
	done      bool
}

// backward reports whether the range is fetched from its last key down. got.end is then the key
// from which on the rows are known, and the cache is not used.
func (w *rangeFetch) backward() bool { return w.path != nil && w.path.Backward }

// satisfied reports whether no more rows of the range are needed for now.
func (w *rangeFetch) satisfied() bool {
	return w.done || w.limited && len(w.got.rows) >= maxEagerJoinRows
}

// fetch fetches ranges of the state at one header. Cached ranges are reused if their units have not
// changed.
func (l *Light) fetch(ctx context.Context, at *lightclient.Head, wants []*rangeFetch) error {
	return (&fetcher{l: l, at: at}).fetch(ctx, wants)
}

// fetch starts or continues fetching ranges; see Light.fetch.
func (f *fetcher) fetch(ctx context.Context, wants []*rangeFetch) error {
	for _, w := range wants {
		if w.partial {
			continue
		}
		if err := f.begin(w); err != nil {
			return err
		}
	}
	for {
		var open []*rangeFetch
		for _, w := range wants {
			if !w.satisfied() {
				open = append(open, w)
			}
		}
		if len(open) == 0 {
			return nil
		}
		if err := ctx.Err(); err != nil {
			return context.Cause(ctx)
		}
		if err := f.request(ctx, open[:min(len(open), ranges.MaxQuestions)]); err != nil {
			return err
		}
	}
}

// begin initialises w from the cache. No request is needed if the cached range is sufficient and
// its root is known to be current.
func (f *fetcher) begin(w *rangeFetch) error {
	// A cached log range can only be extended, so one from a later height would include rows that are
	// too new.
	old := f.l.cache.get(w.id)
	if old != nil && !w.skipCache && !w.backward() && (w.log == nil || old.at <= f.at.State()) {
		w.got = *old
	}
	if w.log != nil {
		w.log.begin(w)
	}
	root, ok := f.l.roots.get(f.at.State(), w.id.unit)
	if ok && root == w.got.root && w.got.bytes > 0 {
		return w.updateDone()
	}
	return nil
}

// fetcher fetches the ranges of one statement and accounts for their size.
type fetcher struct {
	l     *Light
	at    *lightclient.Head
	bytes int64
}

// request sends one request for the incomplete ranges. The response may cover only the first few.
func (f *fetcher) request(ctx context.Context, open []*rangeFetch) error {
	q := &ranges.Request{Height: f.at.State()}
	var trees, logs []*rangeFetch
	for _, w := range open {
		if w.log != nil {
			q.Logs, logs = append(q.Logs, w.log.request(w)), append(logs, w)
		} else {
			q.Trees, trees = append(q.Trees, w.treeRequest()), append(trees, w)
		}
	}
	body, asked := q.Append(nil), append(trees, logs...)
	var size int64
	err := f.l.Nodes.Ask(ctx, func(ctx context.Context, n *lightclient.Node) error {
		b, err := n.Client.Ask(ctx, http.MethodPost, api.PathRanges, body)
		if err != nil {
			return err
		}
		size = int64(len(b))
		bad := "ranges"
		err = ranges.Check(b, func(a *ranges.Answer) (err error) {
			bad, err = f.accept(a, asked)
			return err
		})
		return lightclient.AsInvalidResponse(err, "rows of "+bad, f.at.State(), b)
	})
	if err != nil {
		return noNodeError(err)
	}
	if f.bytes += size; f.bytes > StatementMax {
		return fetchLimitError(asked)
	}
	return nil
}

// noNodeError converts the failure of all nodes into an SQL error, with the last node's error as
// its detail. A denial of access is passed on as such. Other errors are returned unchanged.
func noNodeError(err error) error {
	if !errors.Is(err, lightclient.ErrNobody) {
		return err
	}
	e, ok := errors.AsType[*api.Error](err)
	if ok && (e.SQLState == "42501" || e.SQLState == "28000") {
		return &pgwire.Error{
			SQLState: e.SQLState, Message: lightclient.Plain(e.Message), Hint: lightclient.Plain(e.Hint),
			Detail: "A full node refused the light node's request. Give weir light a token for a role " +
				"with SELECT, using --token.",
		}
	}
	out := &pgwire.Error{SQLState: "58000", Message: lightclient.ErrNobody.Error()}
	if ok {
		out.Detail = "The last node reported: " + lightclient.Plain(e.Message)
	} else {
		out.Detail = lightclient.Plain(err.Error())
	}
	return out
}

func fetchLimitError(asked []*rangeFetch) error {
	w := asked[len(asked)-1]
	narrow, keep := "weir_offset of a stream", ""
	if w.def != nil && len(w.def.Key) > 0 {
		narrow = fmt.Sprintf("column %q of %q", w.def.Columns[w.def.Key[0]].Name, w.def.Name)
	}
	if w.def != nil && w.def.Stored() {
		keep = fmt.Sprintf(" Or start weir light with --replicate %s to replicate all its rows locally.",
			w.def.Name)
	}
	return &pgwire.Error{
		SQLState: "54000",
		Message: fmt.Sprintf("the statement needs more than %d MiB of rows, the fixed limit of a "+
			"light node", StatementMax>>20),
		Hint: "Create a materialized view with the result, or read fewer rows: restrict " +
			narrow + "." + keep,
	}
}

// accept verifies an entire response, and only then applies and caches it. On failure, bad names
// the part whose proof is invalid.
func (f *fetcher) accept(a *ranges.Answer, asked []*rangeFetch) (bad string, err error) {
	if len(a.Parts) == 0 || len(a.Parts) > len(asked) {
		return "ranges", refusal.New(refusal.Incomplete, "the response has %d parts for %d ranges",
			len(a.Parts), len(asked))
	}
	hash := proof.Hash(f.at.Header.AppHash)
	var units *proof.Units
	if len(a.Units) > 0 {
		if units, err = proof.DecodeUnits(a.Units); err != nil {
			return "roots", refusal.New(refusal.Proof, "the proof of units: %v", err)
		}
	}
	next := make([]rangeFetch, len(a.Parts))
	for i := range a.Parts {
		next[i] = *asked[i]
		w, part := &next[i], &a.Parts[i]
		if err := w.accept(part, units, hash); err != nil {
			return w.about, err
		}
	}
	for i := range next {
		w := asked[i]
		*w = next[i]
		w.got.at = f.at.State()
		f.l.roots.put(w.got.at, w.id.unit, w.got.root)
		if w.done && !w.backward() {
			c := w.got
			f.l.cache.put(w.id, &c)
		}
	}
	return "", nil
}

// treeRequest returns the request for the missing rows of a tree range.
func (w *rangeFetch) treeRequest() ranges.Tree {
	q := ranges.Tree{Unit: w.requestedUnit(), Lo: []byte(w.id.lo), Hi: []byte(w.id.hi)}
	if w.path != nil {
		q.Most = firstRows
	}
	if w.limited {
		q.Most = maxEagerJoinRows
	}
	switch q.Backward = w.backward(); {
	case w.partial && q.Backward:
		q.Hi = w.got.end
		q.Most *= 4
	case w.partial:
		q.Lo = w.got.end
		q.Most *= 4
	case w.got.end != nil: // update the cached rows first, then check whether they suffice
		q.Known, q.Hi = &ranges.Known{Height: w.got.at, Root: w.got.root}, w.got.end
	}
	return q
}

// accept verifies one part of a response and applies it to w.
func (w *rangeFetch) accept(p *ranges.Part, units *proof.Units, hash proof.Hash) error {
	switch p.Kind {
	case ranges.Gone:
		return &api.Error{SQLState: "55000", Message: fmt.Sprintf(
			"this node no longer has the rows of %s", w.about)}
	case ranges.Absent:
		return w.acceptAbsent(p, hash)
	}
	if units == nil {
		return refusal.New(refusal.Proof, "the root of %s is missing", w.about)
	}
	if p.Kind == ranges.Blinded {
		return w.acceptBlinded(p, units, hash)
	}
	root, err := units.Root(hash, w.id.unit)
	if err != nil {
		return refusal.New(refusal.Proof, "the root of %s: %v", w.about, err)
	}
	if p.Kind == ranges.Unchanged {
		if root != w.got.root || w.partial || w.got.bytes == 0 {
			return refusal.New(refusal.Proof, "%s has changed", w.about)
		}
		return w.updateDone()
	}
	if w.partial && root != w.got.root {
		return refusal.New(refusal.Proof, "the parts of %s are from two states", w.about)
	}
	if w.log != nil {
		return w.log.accept(w, p, root)
	}
	if p.Kind == ranges.Changes && w.got.end != nil && !w.partial && !w.got.blinded {
		return w.acceptDifference(p, root)
	}
	if p.Kind != ranges.Rows {
		return refusal.New(refusal.Malformed, "the response does not match the request")
	}
	return w.acceptRows(p, root)
}

// acceptAbsent verifies a proof that the unit does not exist, and so has no rows.
func (w *rangeFetch) acceptAbsent(p *ranges.Part, hash proof.Hash) error {
	if err := proof.VerifyAbsent(p.Proof, hash, w.id.unit); err != nil {
		return refusal.New(refusal.Proof, "it is not proven that there is no %s: %v", w.about, err)
	}
	w.got, w.done = verifiedRange{end: []byte(w.id.hi), bytes: 1, next: w.got.next}, true
	return nil
}

// acceptRows verifies a range proof that continues from the rows already fetched.
func (w *rangeFetch) acceptRows(p *ranges.Part, root proof.Hash) error {
	from, to, direction := []byte(w.id.lo), []byte(w.id.hi), 1
	if w.backward() {
		from, to, direction = to, from, -1
	}
	if w.partial {
		from = w.got.end
	} else {
		w.got = verifiedRange{bytes: 1}
	}
	r, err := blind.DecodeAny(w.def, p.Proof, p.Kind == ranges.Blinded)
	if err != nil {
		return refusal.New(refusal.Proof, "%v", err)
	}
	if direction*bytes.Compare(p.End, to) > 0 {
		return refusal.New(refusal.Incomplete, "the response does not match the request")
	}
	lo, hi := from, p.End
	if w.backward() {
		lo, hi = hi, lo
	}
	entries, err := r.Verify(root, lo, hi)
	if err != nil {
		return refusal.New(refusal.Incomplete, "%v", err)
	}
	if bytes.Compare(hi, lo) <= 0 && !bytes.Equal(p.End, to) {
		return refusal.New(refusal.Incomplete, "the range does not advance")
	}
	w.got.blinded = p.Kind == ranges.Blinded
	if w.got.root, w.got.end = root, p.End; w.backward() {
		w.got.rows = slices.Concat(entries, w.got.rows)
	} else {
		w.got.rows = append(slices.Clip(w.got.rows), entries...)
	}
	for _, e := range entries {
		w.got.bytes += entrySize(e)
	}
	if !bytes.Equal(p.End, to) {
		w.skipCursor()
	}
	return w.updateDone()
}

// acceptDifference verifies a difference proof and applies it to the cached rows.
func (w *rangeFetch) acceptDifference(p *ranges.Part, root proof.Hash) error {
	d, err := proof.DecodeDifference(p.Proof)
	if err != nil {
		return refusal.New(refusal.Proof, "%v", err)
	}
	changes, err := d.Verify(w.got.root, root, []byte(w.id.lo), w.got.end)
	if err != nil {
		return refusal.New(refusal.Incomplete, "%v", err)
	}
	next := verifiedRange{root: root, end: w.got.end, bytes: w.got.bytes}
	next.rows, next.bytes = w.got.rows.apply(changes, next.bytes)
	w.got = next
	return w.updateDone()
}

// updateDone decides whether more rows must be fetched, given that w.got is valid for this state.
func (w *rangeFetch) updateDone() (err error) {
	if w.log == nil {
		w.done, err = w.enough()
	} else {
		_, more := w.log.next(w)
		w.done = !more
	}
	w.partial = !w.done
	return err
}

// enough reports whether the rows fetched so far suffice for the query.
func (w *rangeFetch) enough() (bool, error) {
	if w.path == nil || w.got.end == nil {
		return bytes.Equal(w.got.end, []byte(w.id.hi)), nil
	}
	end, err := verify.End(w.path, w.def, func(visit func(key, value []byte) bool) {
		if w.backward() {
			w.got.rows.descend(visit)
		} else {
			w.got.rows.Scan(nil, nil, visit)
		}
	})
	if err != nil {
		return false, refusal.New(refusal.Row, "%v", err)
	}
	if w.backward() {
		return bytes.Compare(end, w.got.end) >= 0, nil
	}
	return bytes.Compare(end, w.got.end) <= 0, nil
}
