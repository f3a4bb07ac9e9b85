// Package collation implements language-specific sorting and case mapping for COLLATE in ad hoc
// queries. Importing it registers its collations with the function library.
//
// It implements the Unicode Collation Algorithm with CLDR's tailorings through golang.org/x/text.
// It adds script reordering, which that library lacks, and a newer pinyin order. It offers only the
// languages that the tests compare with PostgreSQL's ICU collations.
//
// Its results depend on the version of that library, so they must never affect the replicated state
// or a proof. The binder uses it only if sql.Options.Collations is set.
package collation
