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

// The layout of ctype.bin, a two-stage table; gen describes it.
const (
	blockSize  = 256
	numBlocks  = (utf8.MaxRune + 1) / blockSize
	numRecords = 256
	recordSize = 9
	blocksAt   = numBlocks + numRecords*recordSize
)

//go:embed ctype.bin
var packed string

// record describes a character: its classes, and the distances to its lower and upper case.
type record struct {
	class        Class
	lower, upper rune
}

// records is an immutable constant.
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

// Is reports whether r, from 0 to utf8.MaxRune, is in one of the classes of c.
func Is(r rune, c Class) bool { return lookup(r).class&c != 0 }

// ToLower returns the lower case of r, or r.
func ToLower(r rune) rune { return r + lookup(r).lower }

// ToUpper returns the upper case of r, or r.
func ToUpper(r rune) rune { return r + lookup(r).upper }

// AppendMapped appends s with each character replaced by what mapping makes of it.
func AppendMapped(dst []byte, s string, mapping func(rune) rune) []byte {
	for _, r := range s {
		dst = utf8.AppendRune(dst, mapping(r))
	}
	return dst
}

// lastCased is above every character that has another case.
const lastCased = 0x1FFFF

// OneWay lists the characters with a case that does not map back to them, such as the Kelvin sign
// and the long s. Callers must not change it.
var OneWay = func() (all []rune) {
	for r := range rune(lastCased) {
		if c := lookup(r); c.lower != 0 && ToUpper(r+c.lower) != r ||
			c.upper != 0 && ToLower(r+c.upper) != r {
			all = append(all, r)
		}
	}
	return all
}()
