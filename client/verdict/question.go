package verdict

import (
	"errors"
	"fmt"
	"slices"

	"weir/client/verify"
	"weir/client/verify/comet"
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
	// Lineage asks for the input rows of the answer, and Complete for proof that none is missing.
	Lineage, Complete bool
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
	case !slices.Equal(asked, used):
		return refusal.New(refusal.SQL, "the proof file has the search path %+q, not %+q", used, asked)
	case !v.AsOf && v.Answer.Height < q.MinHeight:
		return fmt.Errorf("%w: it is of height %d, but %d is known", ErrInconclusive, v.Answer.Height,
			q.MinHeight)
	case len(v.Ambiguities) > 0:
		return fmt.Errorf("%w: %s. Ask a node of the newest release", ErrInconclusive, v.Ambiguities[0])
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
func Inspect(file []byte) (*Verdict, error) { return InspectWith(file, verify.Options{}) }

// InspectWith is Inspect with options, such as a Watch.
func InspectWith(file []byte, o verify.Options) (*Verdict, error) {
	e, err := verify.Decode(file)
	if err != nil {
		return nil, err
	}
	root := comet.Root{Height: e.StateHeader().Height, Hash: e.StateHeader().Hash()}
	v, err := VerifyWithRoot(file, root, o)
	if unanswerable(err) {
		err = fmt.Errorf("the query cannot be proven, because its proof would be %w", err)
	}
	return v, err
}

// CheckAnswerable returns an error if the query of a proof file cannot be bound or evaluated with
// the file's contents. A node does not find that out, since it only collects the rows. The check
// establishes no trust, and leaves all other faults of the file to Verify.
func CheckAnswerable(file []byte) error {
	if _, err := Inspect(file); unanswerable(err) {
		return err
	}
	return nil
}

func unanswerable(err error) bool {
	code := refusal.CodeOf(err)
	return code == refusal.SQL || code == refusal.Evaluation
}

// CheckConsistency checks that a consistency file is about the stream and the height that were
// asked for. The file proves the name of the stream, but of its schema only whether it is public.
// Like Inspect, it establishes no trust.
func CheckConsistency(file []byte, stream string, from int64) error {
	c, err := verify.DecodeConsistency(file)
	if refusal.CodeOf(err) == refusal.Version {
		return nil // left to a newer Verify
	} else if err != nil {
		return err // it may be another kind of proof, which Verify would accept
	}
	if c.Old.Height != from {
		return fmt.Errorf("the node has proven consistency since height %d, not %d", c.Old.Height, from)
	}
	def, err := c.ClaimedStream()
	if err != nil {
		return err
	}
	parts := catalog.Dotted(stream)
	switch {
	case len(parts) == 2 && parts[1] == def.Name &&
		(parts[0] == catalog.PublicName) == (def.Schema == catalog.Public):
	case len(parts) != 2 && def.Name == stream, len(parts) == 1 && parts[0] == def.Name:
	default:
		return fmt.Errorf("the node has proven another stream, %s: give the name with its schema, in "+
			"SQL's syntax", verify.QuoteName(def.Name))
	}
	return nil
}
