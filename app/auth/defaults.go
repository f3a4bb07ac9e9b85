package auth

import (
	"encoding/binary"
	"math"

	"weir/app/tx"
	"weir/internal/txt"
)

// Default is what one grantee gets on the objects of one kind that a role creates.
type Default struct {
	Kind    byte   // as in pg_default_acl: r, S, f or n
	Schema  uint32 // or AllSchemas
	Grantee string // or Everybody
	// Rights is 0 if the entry withholds what Everybody has on a new function or schema.
	Rights Rights
}

// AllSchemas is the Schema of a Default that was set without IN SCHEMA.
const AllSchemas = math.MaxUint32

// MaxDefaults is the number of defaults that one role can have.
const MaxDefaults = 256

// defaultHeader is the size of an encoded Default without its grantee.
const defaultHeader = 1 + 4 + 1

func defaultsKey(role string) []byte { return append([]byte{kindDefaults}, role...) }

// LoadDefaults returns the defaults of a role, in the order of their fields. It omits those for
// dropped roles, and is free of charge if there are none.
func LoadDefaults(r Reader, role string) (out []Default, err error) {
	if found, err := exists(r, defaultsKey(role)); err != nil || !found {
		return nil, err
	}
	e, _, err := load(r, defaultsKey(role))
	for _, name := range e.names {
		if len(name) <= defaultHeader {
			return nil, errCodec
		}
		d := Default{
			Kind: name[0], Schema: binary.BigEndian.Uint32([]byte(name[1:])),
			Rights: Rights(name[defaultHeader-1]), Grantee: name[defaultHeader:],
		}
		if found, err := RoleExists(r, d.Grantee); err != nil {
			return nil, err
		} else if found || d.Grantee == Everybody {
			out = append(out, d)
		}
	}
	return out, err
}

// SaveDefaults replaces the defaults of a role, or rejects more than MaxDefaults.
func SaveDefaults(st State, role string, all []Default) error {
	if len(all) > MaxDefaults {
		rej := tx.RejectSQL("54000", txt.Sprintf(
			"role %q would exceed the fixed limit of %d default privileges", role, MaxDefaults))
		rej.Hint = "Grant them to a role of which the others are members."
		return rej
	}
	names := make([]string, len(all))
	for i, d := range all {
		header := append(binary.BigEndian.AppendUint32([]byte{d.Kind}, d.Schema), byte(d.Rights))
		names[i] = string(header) + d.Grantee
	}
	saveNames(st, defaultsKey(role), sorted(names))
	return nil
}

// EachCreator visits the roles that have defaults, in ascending order.
func EachCreator(r Scanner, visit func(role string)) {
	r.Scan([]byte{kindDefaults}, []byte{kindDefaults + 1}, func(key, _ []byte) bool {
		visit(string(key[1:]))
		return true
	})
}
