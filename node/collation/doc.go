// Package collation orders texts and maps their case by the rules of a language, for COLLATE in ad
// hoc queries. Importing it registers its collations with the function library.
//
// It implements the Unicode Collation Algorithm with CLDR's tailorings through golang.org/x/text,
// and adds the reordering of scripts, which that library lacks, and a newer order of pinyin. Only
// languages that the tests compare with PostgreSQL's ICU collations are offered.
//
// Its results depend on the version of that library, so they must never reach what validators
// compute or what a proof claims: the binder uses it only under sql.Options.Collations.
package collation
