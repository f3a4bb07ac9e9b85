// Package sqlquote quotes names and strings for SQL text, as Weir reads it and as PostgreSQL does
// with standard_conforming_strings.
//
// It always quotes. Whether a name may stay bare depends on a list of keywords, so parse.QuoteIdent
// and texts.QuoteIdent decide that, for Weir's grammar and for PostgreSQL's quote_ident.
//
// The output must never change, because validators store and hash text that contains it. The
// package must never import another package of Weir, so that clients can use it.
package sqlquote
