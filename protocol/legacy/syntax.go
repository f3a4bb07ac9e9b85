package legacy

// The parser.
const (
	// ThreePartNamesMisread: database.schema.table is read as a table named like the database.
	// Test: stream/sql/parse.TestLegacySyntax
	ThreePartNamesMisread = fixedIn2 | screened
	// VerticalTabEscape: \v in E'...' is a vertical tab, and not the letter as in PostgreSQL 15.
	// Test: stream/sql/parse.TestLegacySyntax
	VerticalTabEscape = fixedIn2 | screened
	// ShortStatements: a text is limited to 64 KiB and 16,384 tokens.
	// Test: stream/sql/parse.TestLegacySyntax
	ShortStatements = fixedIn2 | screened
	// RisingWaveSyntaxRejected: * EXCEPT, IGNORE NULLS and FLUSH are syntax errors.
	// Test: stream/sql/parse.TestLegacySyntax
	RisingWaveSyntaxRejected = fixedIn2 | screened
	// ByteEscapesMisread: \303 and \xc3 in E'...' are code points instead of bytes, and an escape can
	// produce NUL or invalid UTF-8.
	// Test: stream/sql/parse.TestLegacySyntax
	ByteEscapesMisread = fixedIn3
	// ShortFloatIsDouble: float(8) to float(24) are double precision instead of real.
	// Test: stream/sql/parse.TestLegacySyntax
	ShortFloatIsDouble = fixedIn3
	// SubstringSwapsArguments: SUBSTRING(s FOR n FROM i) exchanges n and i.
	// Test: stream/sql/parse.TestLegacySyntax
	SubstringSwapsArguments = fixedIn3
	// InnerOrderByOverwritten: below the top level, the ORDER BY after a parenthesised query replaces
	// the one inside.
	// Test: stream/sql/parse.TestLegacySyntax
	InnerOrderByOverwritten = fixedIn3
	// StreamingClausesLost: a clause such as ASOF is ignored after NULLIF, AT TIME ZONE and similar
	// syntax, and inside arrays, subscripts and RETURNING.
	// Test: stream/sql/parse.TestLegacySyntax
	StreamingClausesLost = fixedIn3
	// SystemTimeMisattached: a misplaced or repeated FOR SYSTEM_TIME applies to another join, or
	// replaces its clause.
	// Test: stream/sql/parse.TestLegacySyntax
	SystemTimeMisattached = fixedIn3
	// ClauseExpressionsCutShort: EXTRACT(... FROM ...) in a streaming clause, and ARRAY[a, b] or ALL
	// (...) in a row pattern, are syntax errors.
	// Test: stream/sql/parse.TestLegacySyntax
	ClauseExpressionsCutShort = fixedIn3
	// WatermarkIgnoresClauses: DISTINCT, OFFSET and the like are ignored in the expression of a
	// streaming clause.
	// Test: stream/sql/parse.TestLegacySyntax
	WatermarkIgnoresClauses = fixedIn3
	// ParenthesesLoseClauses: the LIMIT after a parenthesised query discards the ORDER BY and LIMIT
	// inside.
	ParenthesesLoseClauses = fixedIn3 | rowOrder
	// DriverStatementsRejected: CREATE SCHEMA IF NOT EXISTS public, CLOSE ALL and UNLISTEN are
	// rejected.
	DriverStatementsRejected = fixedIn2 | screened
	// ExplainRejectsSettings: EXPLAIN does not know the options SETTINGS and WAL.
	ExplainRejectsSettings = fixedIn3 | screened
)
