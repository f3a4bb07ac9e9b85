// Package texttype parses the text-backed types, the PostgreSQL types that Weir stores as text:
// network addresses, geometric types, bit strings and tuple identifiers. It normalises each valid
// input to the text that PostgreSQL would output, so that equal values have equal texts.
//
// It only parses, formats and orders values, and implements no operations on them.
package texttype
