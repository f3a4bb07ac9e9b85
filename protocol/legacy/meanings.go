package legacy

// Statements that were accepted with another meaning. See docs/sql/differences.md.
const (
	// ArrayDimensionsIgnored: jsonb_object, json_object, width_bucket and the functions that change
	// jsonb read an array of several dimensions as one list. Old views keep it.
	ArrayDimensionsIgnored = fixedIn5
	// BitsCastAsDigits: a cast of bit varying to a number reads the bits as decimal digits, and ||,
	// substring and overlay return text, whose bit_length and octet_length differ. Fix: an error for
	// the cast. Old views keep it.
	BitsCastAsDigits = fixedIn5
	// BoxArraysUseCommas: an array of box has a text form that PostgreSQL's clients cannot read. Fix:
	// declaring or building one is an error. Old objects: Such columns stay readable.
	BoxArraysUseCommas = fixedIn5
	// CharColumnsAreText: a column of type bpchar or "char", also one that a query defines, and a
	// parameter or variable of type "char" or of an array of char, is text. Fix: an error. Old
	// objects: Such columns and parameters stay text. A routine with such a variable fails until it
	// is replaced.
	CharColumnsAreText = fixedIn5
	// CollateLosesPadding: COLLATE makes a char value a text without trailing spaces. Fix: an error,
	// except in the ORDER BY of a query. Old views keep it.
	CollateLosesPadding = fixedIn5
	// CommentTargetUnchecked: a comment on a sequence is discarded, and one on a sequence, schema or
	// policy that does not exist is accepted.
	CommentTargetUnchecked = fixedIn5
	// FlinkSpellingsMisread: INTERVAL '5' MINUTES at the end of a select item is five seconds, and
	// to_timestamp reads the minutes of a Java pattern as the month. Fix: an error. Old views keep it.
	FlinkSpellingsMisread = fixedIn5
	// LikeCopiesSequence: LIKE in CREATE TABLE accepts a sequence.
	LikeCopiesSequence = fixedIn5
	// NationalLiteralIsText: the trailing spaces of N'a ' are significant. Old views keep it.
	NationalLiteralIsText = fixedIn5
	// NegativeIntervalIsPM: to_char writes PM for some negative intervals. Old views keep it.
	NegativeIntervalIsPM = fixedIn5
	// OIDColumnsUnchecked: a column of type oid takes any bigint. Fix: a new column gets a CHECK
	// constraint, and other uses of the type are errors. Old objects: Their columns stay unchecked.
	OIDColumnsUnchecked = fixedIn5
	// QuotedNameLosesReturn: a carriage return in a quoted name is read as a line feed. Fix: an error.
	// Test: stream/sql/parse.TestCarriageReturnInAName
	QuotedNameLosesReturn = fixedIn5
	// RangeDaysIgnoreOldChanges: a RANGE offset over timestamptz counts a day as 24 hours in a zone
	// that last changed its clocks before 2000. Fix: an error. Old views keep it.
	RangeDaysIgnoreOldChanges = fixedIn5
	// FiltersIgnoreClockChanges: a materialized view can compare the local time of now(), or now()
	// plus days, in a zone that changes its clocks, and then differs from its query for an hour.
	// Fix: an error. Old views keep it.
	FiltersIgnoreClockChanges = fixedIn5
	// SpuriousZoneNotice: HOP and CUMULATE warn that they count days in UTC in a zone such as GMT.
	SpuriousZoneNotice = fixedIn5
	// StorageArgumentsUnchecked: SET STORAGE, SET COMPRESSION and CLUSTER ON accept any name.
	StorageArgumentsUnchecked = fixedIn5
	// TableAsRoundsLaterRows: CREATE TABLE AS keeps the modifier of unary +, of an aggregate in a
	// materialized view, and of an array or function over an aggregate. Old objects: Columns keep it.
	TableAsRoundsLaterRows = fixedIn5
)
