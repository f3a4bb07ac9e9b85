// Package bitset has an immutable set of small integers, such as the positions of columns.
//
// Equal sets must have equal bytes, because sets are compared with == and stored in hashed state.
package bitset
