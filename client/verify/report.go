package verify

import (
	"fmt"
	"strings"
	"time"

	"weir/app/attestation"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
	"weir/stream/catalog"
)

// MaxDrift is how far a header's time may lie ahead of the caller's clock.
const MaxDrift = time.Minute

// Options say how strictly to judge.
type Options struct {
	// Now is the caller's clock; with MaxAge > 0 a header older than that is refused. Zero
	// Now: age is not judged.
	Now    time.Time
	MaxAge time.Duration
	// CheckSQL binds the SQL text against the proven definitions and returns an error unless
	// the result is the plan, and the height is the one that the text asks for, if it asks for
	// one. nil: the text is the file's claim, and the report says so.
	CheckSQL func(sql string, height int64, defs []*catalog.Relation, plan []byte) error
	// CheckText is CheckSQL for a program that knows schemas: it sees what the file proves of names
	// too. If it is set, CheckSQL is not asked.
	CheckText func(rep *Report, plan []byte) error
	// MaxMemory limits the size in bytes of the rows that are held at once; 0 means DefaultMemory.
	MaxMemory int64
	// Watch, if set, is called very often with that size. Its first error interrupts the verification
	// and is returned as it is, since it says nothing about the file.
	Watch func(held int64) error
	// Database is the private database that the file must be from. If it is empty, the file must be
	// from the shared one.
	Database string
	// SignedBy are members of it that must have signed. If there are any, they suffice.
	SignedBy []string
	// AllowAlone accepts the signatures of any members, for a prover that checks its own file.
	AllowAlone bool
	// Demand refuses an answer that rests on other definitions.
	Demand Demand
	// AllowAmbiguous makes package verdict accept a file that has Report.Ambiguities.
	AllowAmbiguous bool
}

// check is what judges the text, nil if nothing does.
func (o *Options) check() func(rep *Report, plan []byte) error {
	if o.CheckText != nil || o.CheckSQL == nil {
		return o.CheckText
	}
	return func(rep *Report, plan []byte) error {
		return o.CheckSQL(rep.SQL, rep.Height, rep.Relations, plan)
	}
}

// ParseTrust makes a trust root of a genesis document's bytes, or of text "HEIGHT:HASH".
func ParseTrust(text string, genesis []byte) (comet.Root, error) {
	if genesis == nil {
		return comet.ParseRoot(text)
	}
	g, err := comet.ParseGenesis(genesis)
	return comet.Root{Genesis: g}, err
}

// Report is what an accepted file shows.
type Report struct {
	SQL        string
	SQLChecked bool // SQL was bound and gave the plan that was evaluated
	// Dialect is the one that the file names. CheckText corrects it for a file of release 0.1.
	Dialect Dialect
	AsOf    bool // SQL has AS OF HEIGHT; set by CheckText
	// Ambiguities are the choices of the prover that may have changed the answer, and that the file
	// does not justify. Only files of earlier releases, and forged ones, have any.
	Ambiguities []string
	Answer      Answer
	ErrorCount  uint64 // the sum of the rows of Failures
	// Failures are the views, read or below those, that have moved rows to their error relations.
	Failures []catalog.Failure
	// Late are the views, read or below those, that have left late rows out of closed results.
	Late []*catalog.Relation
	// Partial are the views read that were made from inputs that had forgotten rows, and the streams
	// read that have. A view that is not here was made from all that its inputs ever had; a stream
	// that is here has all rows that the answer needs.
	Partial    []Partial
	ChainID    string
	Genesis    comet.Hash // that the file names; it is proven only under a genesis document
	Root       string     // the trust root
	Height     int64      // of the state
	HeaderHash comet.Hash
	HeaderTime time.Time
	Protocol   uint64 // the protocol version in that header
	Relations  []*catalog.Relation
	Views      []*catalog.Relation // plain views that the text names, with their queries
	Blinded    []uint32            // the relations that are proven in their blinded trees
	// Functions are all functions of the catalog that have one of the names Callable.
	Functions []*catalog.Function
	Callable  []catalog.Name
	Blobs     []BlobUse // the models and modules on which the answer depends
	// Path is the search path along which names are looked up, nil for public alone. Schemas are
	// those that the path and the relations name, Missing are names that a schema does not have.
	Path    []string
	Schemas []*catalog.Schema
	Missing []catalog.Name
	Indexes []*catalog.Index // that rows were read through
	// Imports summarises the other networks from which the relations have rows.
	Imports catalog.Imports
	// Rules is nil if the file does not prove the definitions behind the answer.
	Rules *Rules
	// Attested is set for an attested answer. Of the fields above, that has only SQL, Rules, Imports
	// and those about headers, and Height is that of the block which has executed the query.
	Attested *attestation.Document
	// Lineage is set if the file also proves the input rows behind the answer.
	Lineage *Lineage
	Relied  []comet.Relied
	// Database is set for a private database. Relied then describes its network.
	Database *comet.Database
	// Alone is set if no more than two thirds of its members have signed; see Options.SignedBy.
	Alone bool
	// Witnesses are keys with valid cosignatures; only a reader who knows a key learns from it.
	Witnesses []comet.Hash

	root        *comet.Root
	signed      *comet.SignedHeader // at which the chain ends; nil: the root is the state's header
	certificate *comet.Certificate  // of Database
	long        bool                // the chain has long links
	now         time.Time
	batches     map[uint32][]usedBatch // that the answer uses, by stream
}

// Partial says from where on the inputs of a view were complete when it was made, or from where on
// a stream is.
type Partial struct {
	ID     uint32
	Name   string
	Inputs []uint32
	From   []uint64 // per input, of a stream its own: see catalog.Status.CompleteFrom

	usesEarlier bool // the answer uses rows of the stream below From
}

// String is a sentence about it.
func (p Partial) String() string {
	name := QuoteName(p.Name)
	if p.usesEarlier {
		return fmt.Sprintf("%s has lost some of its rows below offset %d", name, p.From[0])
	}
	if len(p.Inputs) == 0 {
		return fmt.Sprintf("%s has no rows below offset %d any more; the answer needs none", name,
			p.From[0])
	}
	var parts []string
	for i, from := range p.From {
		switch {
		case from == 0 || i >= len(p.Inputs):
		case from == catalog.PrunedHistory:
			parts = append(parts, fmt.Sprintf("of relation %d after a history was pruned", p.Inputs[i]))
		default:
			parts = append(parts, fmt.Sprintf("of relation %d from offset %d on", p.Inputs[i], from))
		}
	}
	return fmt.Sprintf("%s was made from the rows %s", name, strings.Join(parts, ", "))
}

// headerTime converts a header's time.
func headerTime(t comet.Time) time.Time { return time.Unix(t.Seconds, int64(t.Nanos)).UTC() }

// checkAge judges a header's time by the caller's clock.
func (o *Options) checkAge(at time.Time) error {
	switch {
	case o.Now.IsZero():
		return nil
	case at.After(o.Now.Add(MaxDrift)):
		return refusal.New(refusal.Stale, "the time of the header, %s, is in the future",
			at.Format(time.RFC3339))
	case o.MaxAge > 0 && at.Before(o.Now.Add(-o.MaxAge)):
		return refusal.New(refusal.Stale, "the header is from %s, which is more than %s ago",
			at.Format(time.RFC3339), o.MaxAge)
	}
	return nil
}
