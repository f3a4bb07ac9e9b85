package ctype

import (
	_ "embed"
	"encoding/binary"
	"unicode/utf8"
)

//go:generate go run ./gen -source /usr/share/i18n/locales/i18n_ctype -version 14.0.0

// Version is the version of Unicode that the tables describe.
const Version = "14.0.0"

// Class is a set of POSIX character classes.
type Class uint8

// The classes, in the order in which gen numbers them.
const (
	Upper Class = 1 << iota
	Lower
	Alpha
	Digit
	Space
	Punct
	Graph
	Print

	Alnum = Alpha | Digit
)

// The layout of ctype.bin, a two-stage lookup table that is described in gen.
const (
	blockSize  = 256
	numBlocks  = (utf8.MaxRune + 1) / blockSize
	numRecords = 256
	recordSize = 9
	blocksAt   = numBlocks + numRecords*recordSize
)

//go:embed ctype.bin
var packed string

// record describes a character: its classes, and the offsets from its code point to its lower-case
// and upper-case forms.
type record struct {
	class        Class
	lower, upper rune
}

// records is never modified after initialisation.
var records = func() (all [numRecords]record) {
	for i := range all {
		b := []byte(packed[numBlocks+i*recordSize:][:recordSize])
		all[i] = record{
			Class(b[0]), rune(binary.BigEndian.Uint32(b[1:])), rune(binary.BigEndian.Uint32(b[5:])),
		}
	}
	return all
}()

func lookup(r rune) *record {
	block := int(packed[r/blockSize])
	return &records[packed[blocksAt+block*blockSize+int(r%blockSize)]]
}

// Is reports whether r belongs to any class in c. r must be between 0 and utf8.MaxRune.
func Is(r rune, c Class) bool { return lookup(r).class&c != 0 }

// ToLower returns the lower-case form of r, or r itself if it has none.
func ToLower(r rune) rune { return r + lookup(r).lower }

// ToUpper returns the upper-case form of r, or r itself if it has none.
func ToUpper(r rune) rune { return r + lookup(r).upper }

// AppendMapped appends s to dst, applying mapping to each character.
func AppendMapped(dst []byte, s string, mapping func(rune) rune) []byte {
	for _, r := range s {
		dst = utf8.AppendRune(dst, mapping(r))
	}
	return dst
}

// lastCased is greater than every code point that has a case mapping.
const lastCased = 0x1FFFF

// OneWay lists the characters whose case mapping does not round-trip, such as the Kelvin sign and
// the long s. Callers must not modify it.
var OneWay = func() (all []rune) {
	for r := range rune(lastCased) {
		if c := lookup(r); c.lower != 0 && ToUpper(r+c.lower) != r ||
			c.upper != 0 && ToLower(r+c.upper) != r {
			all = append(all, r)
		}
	}
	return all
}()
