package catalog

import (
	"encoding/binary"

	"weir/internal/canon"
)

// Flag bits of an encoded definition.
const (
	bitShowsLate = 1 // the stream's rows include its late rows
	bitOptions   = 8 // options follow all other fields
	// bitFormerShapes makes readers that do not know layouts and conversions refuse the definition.
	bitFormerShapes = 16
	bitNotValid     = 32 // a flag for each check and each foreign key follows, before the options
)

// appendFormat4 encodes the fields that format 4 of a definition adds after those of format 3.
func appendFormat4(b []byte, r *Relation) []byte {
	b = binary.BigEndian.AppendUint64(b, r.Storage)
	b = canon.AppendU32(b, r.Schema)
	var bits byte
	if r.ShowsLate {
		bits = bitShowsLate
	}
	if len(r.Options) > 0 {
		bits |= bitOptions
	}
	if r.hasFormerShapes() {
		bits |= bitFormerShapes
	}
	if r.hasNotValid() {
		bits |= bitNotValid
	}
	b = appendUses(canon.AppendUvarint(appendConstraints(append(b, bits), r), r.StateEntries), r)
	if bits&bitNotValid != 0 {
		r.eachNotValid(func(flag *bool) { b = canon.AppendBool(b, *flag) })
	}
	if len(r.Options) > 0 {
		b = appendOptions(b, r.Options)
	}
	return b
}

// readFormat4 decodes the output of appendFormat4.
func readFormat4(rd *canon.Reader, r *Relation) {
	if b := rd.Take(8); len(b) == 8 {
		r.Storage = binary.BigEndian.Uint64(b)
	}
	r.Schema = rd.U32()
	bits := rd.Byte()
	r.ShowsLate = bits&bitShowsLate != 0
	readConstraints(rd, r)
	r.StateEntries = rd.Uvarint()
	if bits&^(bitShowsLate|bitOptions|bitFormerShapes|bitNotValid) != 0 ||
		r.ShowsLate && r.Kind != Stream {
		rd.Fail(canon.ErrValue)
	}
	readUses(rd, r)
	if bits&bitNotValid != 0 {
		r.eachNotValid(func(flag *bool) { *flag = rd.Bool() })
	}
	if bits&bitOptions != 0 {
		r.Options = readOptions(rd)
		checkConversions(rd, r)
	}
}

// eachNotValid visits the field NotValid of each check, and then of each foreign key.
func (r *Relation) eachNotValid(visit func(flag *bool)) {
	for i := range r.Checks {
		visit(&r.Checks[i].NotValid)
	}
	for i := range r.References {
		visit(&r.References[i].NotValid)
	}
}

func (r *Relation) hasNotValid() (found bool) {
	r.eachNotValid(func(flag *bool) { found = found || *flag })
	return found
}
