package bind

import (
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
)

// Older versions accept some constructs with another meaning, in part with a notice. Notices are
// metered, and signed calls return them, so these keep their words.

// refuseMisread is unsupported for a construct that the versions with a bug accept. For these it
// returns nil, and leaves the refusal to sessions.
func (b *binder) refuseMisread(bug legacy.Bug, at int, subject, hint string) error {
	if !b.rules.Has(bug) {
		return b.unsupported(at, subject, hint)
	}
	b.info.Misread = &parse.Error{
		SQLState: stateUnsupported, Message: subject + " not supported", Hint: hint,
	}
	return nil
}

func (b *binder) legacyCharNotice(place, name string) {
	b.notice("01000", place+" of type "+txt.Quote(name)+" is treated as text: its values are "+
		"not truncated, and their trailing spaces count", "Use text, or char(n) for a column.")
}

func (b *binder) legacyStoredCharNotice(column, typ string) {
	b.notice("01000", "column "+txt.Quote(column)+" has type "+typ+
		", and its char values lose their trailing spaces", "Cast it to char(n) to keep them.")
}

func (b *binder) legacyOIDNotice() {
	b.notice("01000", `a column of type "oid" is treated as bigint: it also takes values below 0 and `+
		"above 4294967295", "Use bigint.")
}

func (b *binder) legacyPatternNotice() {
	b.notice("01000", "to_timestamp takes PostgreSQL's patterns, in which mm is the month",
		"Use parse_timestamp for a pattern of Flink.")
}

func (b *binder) legacyUTCDaysNotice() {
	b.notice("01000", "HOP and CUMULATE count days in UTC, not in the session's time zone",
		"Give them an offset, or use TUMBLE.")
}

func (b *binder) legacyUniqueNotice(u catalog.Unique) {
	b.notice("01000", "the unique constraint \""+u.Name+"\" is not copied", "Add it to the new table.")
}
