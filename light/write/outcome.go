package write

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"weir/app/tx"
	"weir/client/api"
	"weir/client/lightclient"
	"weir/light"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/value"
)

// finishJobs completes the jobs of an applied transaction with their outcomes.
func (s *Sender) finishJobs(jobs []*job, b *body, f *light.TxStatus) {
	from := uint64(0)
	for _, j := range jobs {
		offset := from
		go func() {
			j.Finish(s.outcome(j, b, f, offset))
		}()
		if len(j.Rows) > 0 {
			from += uint64(j.Rows[0].N)
		}
	}
}

// outcome returns the outcome of one job. offset is the position of its first row within the batch
// that it shares with other jobs.
func (s *Sender) outcome(j *job, b *body, f *light.TxStatus, offset uint64) (
	*session.Outcome, error,
) {
	ctx, cancel := s.context(j)
	defer cancel()
	now, err := s.l.Verified(ctx, f.Applied)
	if err != nil {
		return nil, unverifiedResult(f.Applied, err)
	}
	out := &session.Outcome{Height: f.Applied}
	for i, r := range j.Rows {
		out.Changed, out.Returned = append(out.Changed, int64(r.N)), append(out.Returned, nil)
		if i < len(f.Receipts) && f.Receipts[i].Rows > 0 { // neither a close nor evicted
			out.Notices = append(out.Notices, lateNotices(ctx, now, r, f.Receipts[i].FirstOffset+offset)...)
		}
	}
	out.Notices = append(out.Notices, now.TakeNotices()...)
	for _, n := range b.notices {
		out.Notices = append(out.Notices, &pgwire.Error{
			Severity: tx.Notice{SQLState: n.SQLState}.Severity(),
			SQLState: checkedSQLState(n.SQLState), Message: lightclient.Plain(n.Message),
			Detail: "A node reported this; it is not verified.", Hint: lightclient.Plain(n.Hint),
		})
	}
	out.Changed = append(out.Changed, j.counts...)
	out.Returned = append(out.Returned, make([][][]value.Datum, len(j.counts))...)
	return out, nil
}

// unverifiedResult returns the error for a statement that was committed but whose result is
// unknown.
func unverifiedResult(height int64, why error) error {
	return &pgwire.Error{
		SQLState: "58000",
		Message:  "the transaction is committed, but its result could not be verified",
		Detail:   fmt.Sprintf("Block %d applied it: %v.", height, why),
		Hint:     "Do not send it again.",
	}
}

// lateNotices returns a notice if some of the rows went to the stream's late rows. Errors are
// ignored, because the rows are already committed.
func lateNotices(
	ctx context.Context, v light.Verified, r session.Rows, first uint64,
) []*pgwire.Error {
	all, def := v.Catalog().All(), v.Catalog().ByID(r.Relation)
	i := slices.IndexFunc(all, func(o *catalog.Relation) bool {
		return o.Kind == catalog.Late && o.Of == r.Relation
	})
	if i < 0 || def == nil {
		return nil
	}
	raws, err := sql.Parse(fmt.Sprintf("SELECT count(*) FROM %s WHERE weir_offset BETWEEN %d AND %d",
		sql.Written(v.Catalog(), all[i]), first, first+uint64(r.N)-1))
	if err != nil {
		return nil
	}
	stmt, err := sql.Bind(raws[0], v.Catalog(), sql.Options{Rules: v.Rules()})
	if err != nil {
		return nil
	}
	a, err := v.Answer(ctx, stmt.(*sql.Select).Plan)
	if err != nil {
		return nil
	}
	lines := (&api.RowOutcomes{Late: uint64(a.Rows().Rows[0][0].I)}).LateRows(def.Name)
	if len(lines) == 0 {
		return nil
	}
	return []*pgwire.Error{{
		Severity: "NOTICE", SQLState: "01000", Message: lines[0], Detail: strings.Join(lines[1:], " "),
	}}
}
