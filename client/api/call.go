package api

// PathCall takes a signed call, and returns its Outcome. It takes ?proof=.
const PathCall = "/v1/call"

// Outcome is the final result of a signed call that a block has executed. Code 0 means that the
// call was applied. Otherwise it was rejected, and has changed nothing but sequences.
type Outcome struct {
	// Transaction is the signed call, and Hash its SHA-256.
	Transaction []byte `json:"transaction"`
	Hash        Hex    `json:"hash"`
	Height      int64  `json:"height"`
	Code        uint32 `json:"code"`
	SQLState    string `json:"sqlstate"`
	// Columns and Rows are as in a Result. A procedure returns its OUT values as one row.
	Columns []Column    `json:"columns,omitempty"`
	Rows    [][]*string `json:"rows,omitempty"`

	// A proof does not cover the texts of the error, or the notices.
	Message string   `json:"message,omitempty"`
	Detail  string   `json:"detail,omitempty"`
	Hint    string   `json:"hint,omitempty"`
	Context string   `json:"context,omitempty"`
	Notices []Notice `json:"notices,omitempty"`

	// Proof is the proof file, if one was asked for.
	Proof []byte `json:"proof,omitempty"`
}

// Err returns the rejection as an *Error, or nil if the call was applied.
func (o *Outcome) Err() error {
	if o.Code == 0 {
		return nil
	}
	return &Error{
		Code: o.Code, SQLState: o.SQLState, Message: o.Message, Detail: o.Detail, Hint: o.Hint,
		Context: o.Context,
	}
}

// Value returns the OUT value of a name in PostgreSQL's text format. ok is false if it is NULL, or
// if there is none.
func (o *Outcome) Value(name string) (text string, ok bool) {
	for i, c := range o.Columns {
		if c.Name == name && len(o.Rows) > 0 && i < len(o.Rows[0]) && o.Rows[0][i] != nil {
			return *o.Rows[0][i], true
		}
	}
	return "", false
}
