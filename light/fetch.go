package light

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"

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

// StatementMax is how many bytes of rows one statement may fetch; more is 54000.
const StatementMax = 64 << 20

// firstRows is how many entries are fetched at once where the answer needs the first rows alone.
const firstRows = 256

// want is a part of the state that a statement needs.
type want struct {
	id    rangeID
	about string            // for messages: "the catalog", "usage"
	path  *access.Path      // of rows that need not be read to the end; nil: all are needed
	def   *catalog.Relation // of the path
	log   *stream           // of a stream

	fresh  bool // the nodes are asked even if there is a copy
	brief  bool // no more than joinedWhole rows are needed for now
	got    copied
	partly bool // more of it is to come under the same root
	done   bool
}

// waits reports whether no more of it is needed for now.
func (w *want) waits() bool { return w.done || w.brief && len(w.got.rows) >= joinedWhole }

// fetch gets what is wanted of one state, from copies as far as their units have not changed since.
func (l *Light) fetch(ctx context.Context, at *lightclient.Head, wants []*want) error {
	return (&fetching{l: l, at: at}).fetch(ctx, wants)
}

// fetch gets more of what is wanted; see Light.fetch.
func (f *fetching) fetch(ctx context.Context, wants []*want) error {
	for _, w := range wants {
		if w.partly {
			continue
		}
		if err := f.begin(w); err != nil {
			return err
		}
	}
	for {
		var open []*want
		for _, w := range wants {
			if !w.waits() {
				open = append(open, w)
			}
		}
		if len(open) == 0 {
			return nil
		}
		if err := ctx.Err(); err != nil {
			return context.Cause(ctx)
		}
		if len(open) > ranges.MaxQuestions {
			open = open[:ranges.MaxQuestions]
		}
		if err := f.ask(ctx, open); err != nil {
			return err
		}
	}
}

// begin takes a copy that is still as its unit is.
func (f *fetching) begin(w *want) error {
	// The copy of a log is only extended, so one of a later height would keep rows that came since.
	old := f.l.copies.get(w.id)
	if old != nil && !w.fresh && (w.log == nil || old.at <= f.at.State()) {
		w.got = *old
	}
	if w.log != nil {
		w.log.begin(w)
	}
	root, ok := f.l.roots.get(f.at.State(), w.id.unit)
	if ok && root == w.got.root && w.got.bytes > 0 {
		return w.settle()
	}
	return nil
}

// fetching is what one statement has fetched so far.
type fetching struct {
	l     *Light
	at    *lightclient.Head
	bytes int64
}

// ask sends one request for all that is still open. An answer has the first parts of it.
func (f *fetching) ask(ctx context.Context, open []*want) error {
	q := &ranges.Request{Height: f.at.State()}
	var trees, logs []*want
	for _, w := range open {
		if w.log != nil {
			q.Logs, logs = append(q.Logs, w.log.question(w)), append(logs, w)
		} else {
			q.Trees, trees = append(q.Trees, w.question()), append(trees, w)
		}
	}
	body, asked := q.Append(nil), append(trees, logs...)
	var took int64
	err := f.l.Nodes.Ask(ctx, func(ctx context.Context, n *lightclient.Node) error {
		b, err := n.Client.Ask(ctx, http.MethodPost, api.PathRanges, body)
		if err != nil {
			return err
		}
		took = int64(len(b))
		bad := "ranges"
		err = ranges.Check(b, func(a *ranges.Answer) (err error) {
			bad, err = f.take(a, asked)
			return err
		})
		return lightclient.Judge(err, "rows of "+bad, f.at.State(), b)
	})
	if err != nil {
		return nobody(err)
	}
	if f.bytes += took; f.bytes > StatementMax {
		return tooMuch(asked)
	}
	return nil
}

// nobody says that no node gave an answer that holds. What a node has refused for a reason of its
// own is told as it is.
func nobody(err error) error {
	if !errors.Is(err, lightclient.ErrNobody) {
		return err
	}
	out := &pgwire.Error{SQLState: "58000", Message: lightclient.ErrNobody.Error()}
	e, ok := errors.AsType[*api.Error](err)
	if ok && e.SQLState == "42501" { // what programs go by where a right is missing
		out.SQLState, out.Hint = e.SQLState, lightclient.Plain(e.Hint)
	}
	if ok {
		out.Detail = "The last one said: " + lightclient.Plain(e.Message)
	} else {
		out.Detail = lightclient.Plain(err.Error())
	}
	return out
}

func tooMuch(asked []*want) error {
	w := asked[len(asked)-1]
	narrow, keep := "weir_offset of a stream", ""
	if w.def != nil && len(w.def.Key) > 0 {
		narrow = fmt.Sprintf("column %q of %q", w.def.Columns[w.def.Key[0]].Name, w.def.Name)
	}
	if w.def != nil && w.def.Stored() {
		keep = fmt.Sprintf(" Or start weir light with --keep %s, which has all its rows at hand.",
			w.def.Name)
	}
	return &pgwire.Error{
		SQLState: "54000",
		Message:  fmt.Sprintf("the statement needs more than %d MiB of rows", StatementMax>>20),
		Hint: "Create a materialized view that has the answer, or ask for fewer rows: restrict " +
			narrow + "." + keep,
	}
}

// take verifies an answer, all of it, and only then keeps what it has. It names what does not
// prove.
func (f *fetching) take(a *ranges.Answer, asked []*want) (bad string, err error) {
	if len(a.Parts) == 0 || len(a.Parts) > len(asked) {
		return "ranges", refusal.New(refusal.Incomplete, "%d of %d questions are answered",
			len(a.Parts), len(asked))
	}
	hash := proof.Hash(f.at.Header.AppHash)
	var units *proof.Units
	if len(a.Units) > 0 {
		if units, err = proof.DecodeUnits(a.Units); err != nil {
			return "roots", refusal.New(refusal.Proof, "the proof of units: %v", err)
		}
	}
	next := make([]want, len(a.Parts))
	for i := range a.Parts {
		next[i] = *asked[i]
		w, part := &next[i], &a.Parts[i]
		if err := w.take(part, units, hash); err != nil {
			return w.about, err
		}
	}
	for i := range next {
		w := asked[i]
		*w = next[i]
		w.got.at = f.at.State()
		f.l.roots.put(w.got.at, w.id.unit, w.got.root)
		if w.done {
			c := w.got
			f.l.copies.put(w.id, &c)
		}
	}
	return "", nil
}

// question asks for the rows of a tree that are still missing.
func (w *want) question() ranges.Tree {
	q := ranges.Tree{Unit: w.id.unit, Lo: []byte(w.id.lo), Hi: []byte(w.id.hi)}
	if w.path != nil {
		q.Most = firstRows
	}
	if w.brief {
		q.Most = joinedWhole
	}
	switch {
	case w.partly:
		q.Lo = w.got.end
		q.Most *= 4
	case w.got.end != nil: // move on what is there, and see then whether it is enough
		q.Known, q.Hi = &ranges.Known{Height: w.got.at, Root: w.got.root}, w.got.end
	}
	return q
}

// take verifies one part.
func (w *want) take(p *ranges.Part, units *proof.Units, hash proof.Hash) error {
	switch p.Kind {
	case ranges.Gone:
		return &api.Error{SQLState: "55000", Message: fmt.Sprintf(
			"this node no longer has the rows of %s", w.about)}
	case ranges.Absent:
		return w.absent(p, hash)
	}
	if units == nil {
		return refusal.New(refusal.Proof, "the root of %s is missing", w.about)
	}
	root, err := units.Root(hash, w.id.unit)
	if err != nil {
		return refusal.New(refusal.Proof, "the root of %s: %v", w.about, err)
	}
	if p.Kind == ranges.Unchanged {
		if root != w.got.root || w.partly || w.got.bytes == 0 {
			return refusal.New(refusal.Proof, "%s has changed", w.about)
		}
		return w.settle()
	}
	if w.partly && root != w.got.root {
		return refusal.New(refusal.Proof, "the parts of %s are from two states", w.about)
	}
	if w.log != nil {
		return w.log.take(w, p, root)
	}
	if p.Kind == ranges.Changes && w.got.end != nil && !w.partly {
		return w.move(p, root)
	}
	if p.Kind != ranges.Rows {
		return refusal.New(refusal.Malformed, "the answer is one to another question")
	}
	return w.rows(p, root)
}

// absent verifies that there is no such unit, which has no rows then.
func (w *want) absent(p *ranges.Part, hash proof.Hash) error {
	if err := proof.VerifyAbsent(p.Proof, hash, w.id.unit); err != nil {
		return refusal.New(refusal.Proof, "it is not proven that there is no %s: %v", w.about, err)
	}
	w.got, w.done = copied{end: []byte(w.id.hi), bytes: 1, next: w.got.next}, true
	return nil
}

// rows verifies a range of keys that follows what is there.
func (w *want) rows(p *ranges.Part, root proof.Hash) error {
	lo, hi := []byte(w.id.lo), []byte(w.id.hi)
	if w.partly {
		lo = w.got.end
	} else {
		w.got = copied{bytes: 1}
	}
	r, err := proof.DecodeRange(p.Proof)
	if err != nil {
		return refusal.New(refusal.Proof, "%v", err)
	}
	if bytes.Compare(p.End, hi) > 0 {
		return refusal.New(refusal.Incomplete, "the answer is one to another question")
	}
	entries, err := r.Verify(root, lo, p.End)
	if err != nil {
		return refusal.New(refusal.Incomplete, "%v", err)
	}
	if bytes.Compare(p.End, lo) <= 0 && !bytes.Equal(p.End, hi) {
		return refusal.New(refusal.Incomplete, "the range goes no further")
	}
	w.got.root, w.got.end = root, p.End
	w.got.rows = append(w.got.rows[:len(w.got.rows):len(w.got.rows)], entries...)
	for _, e := range entries {
		w.got.bytes += entrySize(e)
	}
	return w.settle()
}

// move applies what has changed since the state that the copy is of.
func (w *want) move(p *ranges.Part, root proof.Hash) error {
	d, err := proof.DecodeDifference(p.Proof)
	if err != nil {
		return refusal.New(refusal.Proof, "%v", err)
	}
	changes, err := d.Verify(w.got.root, root, []byte(w.id.lo), w.got.end)
	if err != nil {
		return refusal.New(refusal.Incomplete, "%v", err)
	}
	next := copied{root: root, end: w.got.end, bytes: w.got.bytes}
	next.rows, next.bytes = w.got.rows.apply(changes, next.bytes)
	w.got = next
	return w.settle()
}

// settle decides whether more is to be asked for, now that what is there holds for this state.
func (w *want) settle() (err error) {
	if w.log == nil {
		w.done, err = w.enough()
	} else {
		_, more := w.log.next(w)
		w.done = !more
	}
	w.partly = !w.done
	return err
}

// enough reports whether the answer needs no more than what is there.
func (w *want) enough() (bool, error) {
	if w.path == nil || w.got.end == nil {
		return bytes.Equal(w.got.end, []byte(w.id.hi)), nil
	}
	end, err := verify.End(w.path, w.def, func(visit func(key, value []byte) bool) {
		w.got.rows.Scan(nil, nil, visit)
	})
	if err != nil {
		return false, refusal.New(refusal.Row, "%v", err)
	}
	return bytes.Compare(end, w.got.end) <= 0, nil
}
