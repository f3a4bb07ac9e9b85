package texts

import (
	"crypto/hmac"
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"hash"

	"weir/internal/txt"
	"weir/stream/fn"
	"weir/stream/value"
)

var hashes = map[string]func() hash.Hash{
	"md5": md5.New, "sha1": sha1.New, "sha224": sha256.New224, "sha256": sha256.New,
	"sha384": sha512.New384, "sha512": sha512.New,
}

// extensionFunctions returns the immutable functions of pgcrypto and uuid-ossp. They are hidden,
// because their names are not reserved: the binder prefers a user's function.
func extensionFunctions() []*fn.Form {
	fs := []*fn.Form{
		nameBasedUUID("uuid_generate_v3", md5.New, 3), nameBasedUUID("uuid_generate_v5", sha1.New, 5),
	}
	for _, k := range []fn.Shape{value.Text, value.Bytea} {
		fs = append(fs, fn.Define("digest", value.Bytea, digestOrHMAC, k, value.Text),
			fn.Define("hmac", value.Bytea, digestOrHMAC, k, k, value.Text))
	}
	for _, f := range fs {
		f.Hidden, f.Work = true, fn.Work{Call: 1, Bytes: 128}
	}
	return fs
}

// digestOrHMAC takes the data, optionally a key, and the name of an algorithm.
func digestOrHMAC(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	name := a[len(a)-1].S
	newHash := hashes[txt.ToLower(name)]
	if newHash == nil {
		return value.NullDatum, value.Errorf("22023", "Cannot use %s: No such hash algorithm",
			txt.Quote(name))
	}
	h := newHash()
	if len(a) == 3 {
		h = hmac.New(newHash, []byte(a[1].S))
	}
	h.Write([]byte(a[0].S))
	return value.NewBytea(h.Sum(nil)), nil
}

// nameBasedUUID returns a function of a namespace and a name, as RFC 9562 defines it.
func nameBasedUUID(name string, newHash func() hash.Hash, version byte) *fn.Form {
	return fn.Define(name, value.UUID,
		func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			h := newHash()
			h.Write([]byte(a[0].S + a[1].S))
			sum := h.Sum(nil)
			sum[6], sum[8] = sum[6]&0x0f|version<<4, sum[8]&0x3f|0x80
			return value.NewBytes(value.UUID, sum[:16]), nil
		}, value.UUID, value.Text)
}
