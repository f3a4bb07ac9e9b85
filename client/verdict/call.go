package verdict

import (
	"weir/client/api"
	"weir/client/verify"
	"weir/client/verify/comet"
)

// Call is what the proof of a call proves: that a key has signed SQL for a role, and that the block
// at Outcome.Height has applied it with these values, or rejected it with this SQLSTATE. It proves
// nothing about the body that the procedure had then.
type Call struct {
	SQL string `json:"sql"`
	// SearchPath has the schemas in which SQL looks up names, unless they are those of the role.
	SearchPath []string `json:"search_path,omitempty"`
	Signer     api.Hex  `json:"signer"`
	Role       string   `json:"role"`
	Subject    string   `json:"subject,omitempty"`
	// Outcome has neither the texts of an error nor notices.
	Outcome  api.Outcome `json:"outcome"`
	Header   Header      `json:"header"` // the one after the block
	Database *Database   `json:"database,omitempty"`
	ReliedOn []string    `json:"relied_on"`
}

// IsCall reports whether a file says that it proves a call.
func IsCall(file []byte) bool { return verify.IsCall(file) }

// VerifyCall verifies the proof of a call offline. The proof of a rejection is valid too, so check
// Outcome.Code.
func VerifyCall(file []byte, o Options) (*Call, error) {
	root, err := verify.ParseTrust(o.Header, o.Genesis)
	if err != nil {
		return nil, err
	}
	return VerifyCallWithRoot(file, root, o.Checks())
}

// VerifyCallWithRoot is like VerifyCall, but takes a trust root that has already been parsed.
func VerifyCallWithRoot(file []byte, root comet.Root, o verify.Options) (*Call, error) {
	rep, err := verify.VerifyCall(file, root, o)
	if err != nil {
		return nil, err
	}
	c := &Call{
		SQL: rep.SQL, SearchPath: rep.Path, Signer: rep.Signer[:], Role: rep.Role, Subject: rep.Subject,
		Header: stateHeader(&rep.Report), ReliedOn: rep.ReliedOn(), Database: databaseOf(&rep.Report),
		Outcome: api.Outcome{
			Transaction: rep.Transaction, Hash: rep.Outcome.Tx[:], Height: rep.Height, Code: rep.Code,
			SQLState: rep.Outcome.SQLState, Rows: rep.Outcome.Rows,
		},
	}
	for _, column := range rep.Outcome.Columns {
		c.Outcome.Columns = append(c.Outcome.Columns, api.Column(column))
	}
	return c, nil
}
