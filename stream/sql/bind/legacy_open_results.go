package bind

import (
	"slices"

	"weir/stream/sql/statement"
)

// The notices of older versions for what version 5 refuses.

// noticeOnce adds a warning, unless the statement already has it.
func (b *binder) noticeOnce(message, hint string) {
	b.PaySearch(len(b.info.Notices))
	if !slices.ContainsFunc(b.info.Notices, func(n statement.Notice) bool {
		return n.Message == message
	}) {
		b.notice("01000", message, hint)
	}
}

func (b *binder) noticeEarlySessions() {
	b.notice("01000", "a late row can miss open results of this view, because its sessions close "+
		"independently of the rest of the query", sessionsHint)
}
