package verdict

import (
	"errors"
	"fmt"
	"slices"

	"weir/client/api"
	"weir/client/verify"
	"weir/client/verify/refusal"
	"weir/stream/catalog"
)

// Question is what a client has asked a node to prove. A valid proof file can answer any question,
// so a client must compare the two.
type Question struct {
	SQL string // with literals in place of its parameters
	// SearchPath has the schemas in which SQL is to look up names. Nil means only public.
	SearchPath []string
	// MinHeight is the height of the oldest acceptable state. It does not apply to AS OF HEIGHT.
	MinHeight int64
	// AllowStale accepts rows of a stale link.
	AllowStale bool
	// Lineage asks for the input rows of the answer, and Complete for proof that none is missing.
	Lineage, Complete bool
	// Form is the form of the file. The zero value is api.SelfContained.
	Form api.ProofForm
	// Role and Subject are those for whom an attested answer must be, unless they are empty.
	Role, Subject string
}

// ErrInconclusive is wrapped by the errors of Question.Check for proofs that an honest node can
// send: it may lag behind, or run an older release.
var ErrInconclusive = errors.New("the proof is inconclusive")

// Check returns an error unless a verdict answers the question, and does so without ambiguity.
func (q Question) Check(v *Verdict) error {
	asked, used := orPublic(q.SearchPath), orPublic(v.SearchPath)
	switch {
	case v.SQL != q.SQL || (v.Lineage != nil) != (q.Lineage || q.Complete):
		return refusal.New(refusal.SQL, "the proof file is for a different query")
	case q.Form != api.AutoForm && (v.Attested != nil) != (q.Form == api.Attested):
		return refusal.New(refusal.SQL, "the proof file does not have the form that was asked for")
	case v.Attested != nil && !v.Attested.isFor(q.Role, q.Subject):
		return refusal.New(refusal.SQL, "the answer is for somebody else: it has %s", v.Attested.Scope)
	case !slices.Equal(asked, used):
		return refusal.New(refusal.SQL, "the proof file has the search path %+q, not %+q", used, asked)
	case !v.AsOf && v.Answer.Height < q.MinHeight:
		return fmt.Errorf("%w: it is of height %d, but %d is known", ErrInconclusive, v.Answer.Height,
			q.MinHeight)
	case len(v.Ambiguities) > 0:
		return fmt.Errorf("%w: %s. Ask a node of the newest release", ErrInconclusive, v.Ambiguities[0])
	case !v.AsOf && v.Stale != "" && !q.AllowStale:
		return fmt.Errorf("%w: %s", ErrInconclusive, v.Stale)
	case q.Complete && !v.Complete:
		return fmt.Errorf("%w: it does not show that the lineage is complete", ErrInconclusive)
	}
	return nil
}

// SetSearchPath sets the search path from a list in the syntax of SET search_path.
func (q *Question) SetSearchPath(list string) error {
	if q.SearchPath = catalog.Listed(list); q.SearchPath == nil {
		return fmt.Errorf("%q is not a list of schemas, such as acme,public", list)
	}
	return nil
}

func orPublic(path []string) []string {
	if path == nil {
		return []string{catalog.PublicName}
	}
	return path
}

// Inspect returns what the proof of a query would prove if its own header were trusted. It thus
// establishes no trust, but lets a client without a trust root check that a file is worth keeping.
func Inspect(file []byte, o verify.Options) (*Verdict, error) {
	root, _, err := verify.OwnRootOf(file)
	if err != nil {
		return nil, err
	}
	o.AllowAmbiguous = true // for Question.Check
	v, err := VerifyWithRoot(file, root, o)
	if code := refusal.CodeOf(err); code == refusal.SQL || code == refusal.Evaluation {
		err = fmt.Errorf("the query cannot be proven, because its proof would be %w", err)
	}
	return v, err
}

// CheckConsistency checks that a consistency file is about the private database, the stream and the
// height that were asked for. Before protocol version 5, a file proves of the schema only whether
// it is public. Like Inspect, it establishes no trust.
func CheckConsistency(file []byte, database, stream string, from int64) error {
	c, err := verify.DecodeConsistency(file)
	if refusal.CodeOf(err) == refusal.Version {
		return nil // left to a newer Verify
	} else if err != nil {
		return err // it may be another kind of proof, which Verify would accept
	}
	if c.Old.Height != from {
		return fmt.Errorf("the node has proven consistency since height %d, not %d", c.Old.Height, from)
	}
	def, err := c.ClaimedStream(database)
	if err != nil {
		return err
	}
	parts := catalog.Dotted(stream)
	switch {
	case len(parts) == 2 && parts[1] == def.Name && (c.Schema == nil || c.Schema.Name == parts[0]) &&
		(parts[0] == catalog.PublicName) == (def.Schema == catalog.Public):
	case len(parts) != 2 && def.Name == stream, len(parts) == 1 && parts[0] == def.Name:
	default:
		return fmt.Errorf("the node has proven another stream, %s: give the name with its schema, in "+
			"SQL's syntax", verify.QuoteName(def.Name))
	}
	return nil
}
