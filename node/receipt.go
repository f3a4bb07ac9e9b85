package node

import (
	"strings"
	"time"

	"weir/app"
	"weir/client/api"
	"weir/node/pgwire"
)

// addRowCounts adds the numbers of late and rejected rows of one Append operation to a receipt.
func addRowCounts(out *api.Receipt, op *app.OpResult, j app.Judged) {
	out.Late, out.Rejected = out.Late+uint64(j.Late), out.Rejected+uint64(j.Rejected)
	for why, n := range j.Reasons {
		if out.Reasons == nil {
			out.Reasons = map[string]uint64{}
		}
		out.Reasons[why] += uint64(n)
	}
	if op.OnTimeFrom != nil {
		at := time.UnixMicro(*op.OnTimeFrom).UTC()
		out.OnTimeFrom = &at
	}
}

// appendNotices returns the notices that tell a session about the late and rejected rows of an
// Append. The rows are already committed, so a failure to look them up only omits the notices.
func (s sender) appendNotices(op *app.OpResult) (out []*pgwire.Error) {
	snap := s.app.Snapshot()
	def := snap.Catalog.ByID(op.Relation)
	if def == nil || op.Rows == 0 { // not an Append, or the stream has been dropped
		return nil
	}
	j, err := snap.Judged(op.Relation, op.FirstOffset, int(op.Rows))
	if err != nil {
		return nil
	}
	var r api.Receipt
	addRowCounts(&r, op, j)
	var sum api.RowOutcomes
	sum.Add(&r)
	if lines := sum.LateRows(def.Name); len(lines) > 0 {
		out = append(out, newNotice("NOTICE", lines...))
	}
	if sum.Rejected > 0 { // only in protocol versions without atomic batches
		out = append(out, newNotice("WARNING", sum.RejectedRows(def.Name)))
	}
	return out
}

// newNotice returns a notice about a successful statement. The first line is the message and the
// others are the detail.
func newNotice(severity string, lines ...string) *pgwire.Error {
	return &pgwire.Error{
		Severity: severity, SQLState: "01000", Message: lines[0], Detail: strings.Join(lines[1:], " "),
	}
}
