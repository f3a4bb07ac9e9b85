package texts

import (
	"crypto/md5"
	"crypto/sha256"
	"crypto/sha512"

	"weir/stream/fn"
	"weir/stream/value"
)

const hexDigits = "0123456789abcdef"

func hexText(b []byte) string {
	out := make([]byte, 0, 2*len(b))
	for _, c := range b {
		out = append(out, hexDigits[c>>4], hexDigits[c&15])
	}
	return string(out)
}

// digestFunctions returns the hash functions. md5 returns hexadecimal text, and the others return
// bytea.
func digestFunctions() []*fn.Form {
	var fs []*fn.Form
	for _, k := range []fn.Shape{value.Text, value.Bytea} {
		fs = append(fs, fn.Define("md5", value.Text,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				sum := md5.Sum([]byte(a[0].S))
				return value.NewText(hexText(sum[:])), nil
			}, k).Safe().
			Describe("Computes the MD5 hash, in hexadecimal.", "md5('abc')",
				"900150983cd24fb0d6963f7d28e17f72"))
	}
	digest := func(name string, sum func(b []byte) []byte) *fn.Form {
		return fn.Define(name, value.Bytea,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				return value.NewBytea(sum([]byte(a[0].S))), nil
			}, value.Bytea).Safe()
	}
	return fn.Costing(fn.Work{Bytes: 256}, append(fs,
		digest("sha224", func(b []byte) []byte { s := sha256.Sum224(b); return s[:] }).
			Describe("Computes the SHA-224 hash of a bytea.",
				"sha224('abc')", `\x23097d223405d8228642a477bda255b32aadbce4bda0b3f7e36c9da7`),
		digest("sha256", func(b []byte) []byte { s := sha256.Sum256(b); return s[:] }).
			Describe("Computes the SHA-256 hash of a bytea.",
				"sha256('abc')", `\xba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad`),
		digest("sha384", func(b []byte) []byte { s := sha512.Sum384(b); return s[:] }).
			Describe("Computes the SHA-384 hash of a bytea.",
				"left(encode(sha384('abc'), 'hex'), 16)", "cb00753f45a35e8b"),
		digest("sha512", func(b []byte) []byte { s := sha512.Sum512(b); return s[:] }).
			Describe("Computes the SHA-512 hash of a bytea.",
				"left(encode(sha512('abc'), 'hex'), 16)", "ddaf35a193617aba")))
}
