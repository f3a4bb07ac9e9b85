package attestation

import (
	"crypto/sha256"

	"weir/app/outcome"
	"weir/app/rules"
)

// Limits on an attested answer.
const (
	MaxBytes    = 8 << 20  // of an encoded document
	MaxSQLBytes = 64 << 10 // of its query
)

// Document is all that validators attest about an answer.
type Document struct {
	SQL           string
	Role, Subject string
	Path          []string
	Settings      []Setting // the time zone, and those that the query has changed
	Policies      []Policy
	Uses          []Object
	// Failed and Late are the views that omit such rows, with their number. That of late rows is an
	// upper bound. Expired are the streams that have lost rows, with the offset from which they are
	// complete, and the views made from them.
	Failed, Late, Expired []Caveat
	Links, LinkProblems   []string
	Models                []Model
	Rules                 rules.Rules
	Columns               []outcome.Column
	Rows                  [][]*string // in PostgreSQL's text format; nil is NULL
}

// Setting is a setting under which the answer was computed and formatted.
type Setting struct{ Name, Value string }

// Policy names the policies of a relation that have restricted a role.
type Policy struct {
	Schema, Relation, Role string
	Names                  []string
}

// Object is a relation, a type or a function.
type Object struct{ Kind, Schema, Name, Owner string }

// Caveat is a relation that lacks rows. Number is nil if the role may not know it.
type Caveat struct {
	Schema, Relation string
	Number           *uint64
}

// Model is the use of a model or a WebAssembly module by a view, or by the query if View is empty.
type Model struct {
	Hash [sha256.Size]byte
	View string
}

// Salt returns the salt of a request. Only those who can read its block know the signature.
func Salt(signature []byte) [sha256.Size]byte {
	return sha256.Sum256(append([]byte("weir/attestation/salt"), signature...))
}

// Digest returns what validators record of an encoded document.
func Digest(salt [sha256.Size]byte, document []byte) [sha256.Size]byte {
	h := sha256.New()
	h.Write([]byte("weir/attestation/1"))
	h.Write(salt[:])
	h.Write(document)
	return [sha256.Size]byte(h.Sum(nil))
}
