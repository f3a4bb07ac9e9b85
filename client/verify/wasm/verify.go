package main

import (
	"encoding/json"
	"errors"
	"time"

	"weir/client/verdict"
	"weir/client/verify"
	"weir/client/verify/refusal"
	"weir/protocol"
)

// response is the JSON result. Exactly one field is set.
type response struct {
	Verdict *proven  `json:"verdict,omitempty"`
	Error   *failure `json:"error,omitempty"`
}

// request is the JSON argument with what the caller expects of a proof. All of it is optional.
type request struct {
	// These are as in verdict.Options.
	Rules      []string `json:"rules"`
	ApprovedBy []string `json:"approvedBy"`
	Database   string   `json:"database"`
	Asked      string   `json:"asked"` // the query that the caller has sent to a node
	// AllowAmbiguous is set by a caller that checks the ambiguities of the verdict itself.
	AllowAmbiguous bool `json:"allow_ambiguous"`
}

type proven struct {
	*verdict.Verdict
	// OwnRows is set if the file proves the query that was asked over one key of blinded relations.
	OwnRows bool `json:"own_rows,omitempty"`
}

type failure struct {
	Kind    string `json:"kind"` // the name of the refusal code
	Message string `json:"message"`
}

// verifyToJSON verifies a proof file and returns the result as JSON. If genesis is nil, header is
// the trust root. maxMemory is as in verdict.Options, and expected is a request.
func verifyToJSON(file, genesis []byte, header string, maxMemory int64, expected string) []byte {
	v, err := verifyRequest(file, expected, verdict.Options{
		Genesis: genesis, Header: header, Now: time.Now(), MaxMemory: maxMemory,
	})
	out := response{Verdict: v}
	if err != nil {
		out = response{Error: &failure{refusal.Trust.String(), err.Error()}}
		var r *refusal.Error
		if errors.As(err, &r) {
			out.Error = &failure{r.Code.String(), r.Reason}
		}
	}
	b, err := json.Marshal(out)
	if err != nil { // a header's time may be outside the range of RFC 3339
		b, _ = json.Marshal(response{Error: &failure{refusal.Malformed.String(), err.Error()}})
	}
	return b
}

func verifyRequest(file []byte, expected string, o verdict.Options) (*proven, error) {
	var r request
	if err := json.Unmarshal([]byte(expected), &r); err != nil {
		return nil, refusal.New(refusal.Rules, "the demand is not valid: %v", err)
	}
	o.Rules, o.ApprovedBy, o.AllowAmbiguous = r.Rules, r.ApprovedBy, r.AllowAmbiguous
	o.Database = r.Database
	v, err := verdict.Verify(file, o)
	if err != nil {
		return nil, blameAge(err, file, protocol.Newest)
	}
	return &proven{v, r.Asked != "" && v.SelectsOwnRows(r.Asked, "")}, nil
}

// blameAge replaces a refusal of a proof's content with refusal.Version if the proof comes from a
// protocol version above newest. Such a proof may use SQL or encodings that this build lacks, so
// the refusal is no sign of tampering. Refusals of the header or its signatures are kept, since
// the header's protocol version cannot be trusted then.
func blameAge(err error, file []byte, newest uint32) error {
	if refusal.CodeOf(err) < refusal.Proof {
		return err
	}
	e, decodeErr := verify.Decode(file)
	if decodeErr != nil || e.Chain.Final.Header.VersionApp <= uint64(newest) {
		return err
	}
	return refusal.New(refusal.Version, "the proof is from protocol version %d, but this verifier "+
		"supports only versions up to %d: use a newer release", e.Chain.Final.Header.VersionApp, newest)
}
