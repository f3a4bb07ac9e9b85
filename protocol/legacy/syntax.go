package legacy

// The parser.
const (
	// ThreePartNamesMisread: database.schema.table is read as a table named like the database.
	// Test: stream/sql/parse.TestLegacySyntax
	ThreePartNamesMisread = fixedIn2
	// VerticalTabEscape: \v in E'...' is a vertical tab, and not the letter as in PostgreSQL 15.
	// Test: stream/sql/parse.TestLegacySyntax
	VerticalTabEscape = fixedIn2
	// ShortStatements: a text is limited to 64 KiB and 16,384 tokens.
	// Test: stream/sql/parse.TestLegacySyntax
	ShortStatements = fixedIn2
	// RisingWaveSyntaxRejected: * EXCEPT, IGNORE NULLS and FLUSH are syntax errors.
	// Test: stream/sql/parse.TestLegacySyntax
	RisingWaveSyntaxRejected = fixedIn2
	// ByteEscapesMisread: \303 and \xc3 in E'...' are code points instead of bytes, and an escape can
	// put NUL or invalid UTF-8 into a text, also in the plan of a view. Fix: such a string or name is
	// 22021. Test: stream/sql/parse.TestLegacySyntax
	ByteEscapesMisread = fixedIn3
	// ShortFloatIsDouble: float(8) to float(24) are double precision instead of real.
	// Test: stream/sql/parse.TestLegacySyntax
	ShortFloatIsDouble = fixedIn3
	// SubstringSwapsArguments: SUBSTRING(s FOR n FROM i) exchanges n and i. Fix: 0A000. Old views keep
	// it. Test: stream/sql/parse.TestLegacySyntax
	SubstringSwapsArguments = fixedIn3
	// InnerOrderByOverwritten: below the top level, the ORDER BY after a parenthesised query replaces
	// the one inside. Fix: 42601. Test: stream/sql/parse.TestLegacySyntax
	InnerOrderByOverwritten = fixedIn3
	// StreamingClausesLost: ASOF JOIN, a temporal join, MATCH_RECOGNIZE, IGNORE NULLS or * EXCEPT is
	// ignored after NULLIF, AT TIME ZONE, TRIM, POSITION, SUBSTRING, TABLE or OFFSET, and inside
	// arrays, subscripts and RETURNING. Old views keep it. Test: stream/sql/parse.TestLegacySyntax
	StreamingClausesLost = fixedIn3
	// SystemTimeMisattached: a misplaced or repeated FOR SYSTEM_TIME applies to another join, or
	// replaces its clause. Fix: 42601. Test: stream/sql/parse.TestLegacySyntax
	SystemTimeMisattached = fixedIn3
	// ClauseExpressionsCutShort: EXTRACT(... FROM ...) in a streaming clause, and ARRAY[a, b] or ALL
	// (...) in a row pattern, are syntax errors.
	// Test: stream/sql/parse.TestLegacySyntax
	ClauseExpressionsCutShort = fixedIn3
	// WatermarkIgnoresClauses: DISTINCT, OFFSET and the like are ignored in the expression of a
	// streaming clause. Fix: 42601. Test: stream/sql/parse.TestLegacySyntax
	WatermarkIgnoresClauses = fixedIn3
	// ParenthesesLoseClauses: the LIMIT after a parenthesised query discards the ORDER BY and LIMIT
	// inside. Old views keep it.
	ParenthesesLoseClauses = fixedIn3
	// DriverStatementsRejected: CREATE SCHEMA IF NOT EXISTS public, CLOSE ALL and UNLISTEN are
	// rejected.
	DriverStatementsRejected = fixedIn2
	// ExplainRejectsSettings: EXPLAIN does not know the options SETTINGS and WAL.
	ExplainRejectsSettings = fixedIn3
)
