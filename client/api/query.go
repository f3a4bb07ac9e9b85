package api

import (
	"encoding/json"
	"errors"
)

// Query is the body of a query, or of a request for a proof, with values for $1, $2, ...
type Query struct {
	SQL    string `json:"sql"`
	Params Params `json:"params,omitempty"`
}

// Params holds parameter values in PostgreSQL's text format, with nil for NULL. Their types are
// inferred from the statement.
type Params []*string

// ErrParams is the error for parameters that are not a JSON array of scalars.
var ErrParams = errors.New("params must be an array of strings, numbers, booleans and nulls")

// UnmarshalJSON also accepts booleans and numbers, which keep all their digits.
func (p *Params) UnmarshalJSON(text []byte) error {
	var raws []json.RawMessage
	if json.Unmarshal(text, &raws) != nil {
		return ErrParams
	}
	*p = make(Params, len(raws))
	for i, raw := range raws {
		switch raw[0] {
		case '[', '{':
			return ErrParams
		case '"', 'n':
			if err := json.Unmarshal(raw, &(*p)[i]); err != nil {
				return err
			}
		default:
			(*p)[i] = new(string(raw))
		}
	}
	return nil
}

// TypeArrow is the media type with which a client asks for a result as an Arrow IPC stream.
const TypeArrow = "application/vnd.apache.arrow.stream"

// The keys in the schema metadata of such a result.
const (
	ArrowHeight  = "weir.height"
	ArrowRows    = "weir.rows"    // the number of rows in the complete stream
	ArrowNotices = "weir.notices" // a JSON array of strings
)

// PathOpenAPI is the endpoint that serves the OpenAPI description of all routes.
const PathOpenAPI = "/v1/openapi.yaml"

// PathTickets is the endpoint that issues a Ticket. It takes ?relation= or ?query= and ?params=, as
// PathChanges does.
const PathTickets = "/v1/tickets"

// Ticket authenticates one changefeed for a client that cannot set headers, such as a browser's
// EventSource.
type Ticket struct {
	Ticket    string `json:"ticket"`     // the value of ?ticket=
	ExpiresIn int    `json:"expires_in"` // seconds within which the changefeed must be opened
}

// ProofForm is the form of a proof file: the parameter form of PathProve.
type ProofForm string

// The forms. See docs/spec/attestations.md.
const (
	// SelfContained has all rows that the query reads, and the verifier evaluates the query.
	SelfContained ProofForm = "self-contained"
	// WithFailedRows is SelfContained for a reader who keeps the file. Where the query excludes
	// failed rows, the file has them even if they are private.
	WithFailedRows ProofForm = "with-failed-rows"
	// Attested has only the answer, which validators have computed for the caller's role.
	Attested ProofForm = "attested"
	// AutoForm is SelfContained if that discloses nothing private, and otherwise Attested.
	AutoForm ProofForm = "auto"
)
