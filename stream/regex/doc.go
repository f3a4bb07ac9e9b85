// Package regex has PostgreSQL's advanced regular expressions (chapter 9.7.3 of its manual),
// without back-references.
//
//	Compile   text, flags -> Regexp: a tree of what can be captured over one program
//	Match     is there a match at all: one pass over the text
//	Find      the leftmost match, the longest or shortest there by the pattern's preference,
//	          and its groups, divided among the parts of the pattern as PostgreSQL does
//
// Each lookaround takes one more pass, which marks the places where it holds.
//
// A match costs text times program in the worst case and no expression makes it cost more than
// MaxSteps, beyond which it is an error. The code depends on no library whose version could
// change an answer. Letters and their case are those of ASCII for Compile, as in PostgreSQL's
// locale C, and those of package ctype for CompileUnicode, as in C.UTF-8.
package regex
