package api

// PathWhy is the endpoint that returns the Lineage of the rows that a Query selects. It takes
// ?proof=1 and ?complete=1, as described by WhyOptions.
const PathWhy = "/v1/why"

// WhyOptions are the options of PathWhy.
type WhyOptions struct {
	// Proof asks for a proof file from which a verifier recomputes the rows.
	Proof bool
	// Complete implies Proof. The file then has all rows of the streams and tables that could be
	// inputs, and so also proves that none was left out.
	Complete bool
}

// Lineage is some rows of a materialized view, and the rows that they were computed from.
type Lineage struct {
	Height int64 `json:"height"`
	// Rows is a forest in preorder: the inputs of a row follow it, with a Depth that is one greater.
	Rows    []LineageRow `json:"rows"`
	Notices []string     `json:"notices,omitempty"`
	// Checked describes what was verified. It is empty if the answer is only the word of a node.
	Checked []string `json:"checked,omitempty"`
	Proof   []byte   `json:"proof,omitempty"` // the proof file, if one was asked for
}

// LineageRow is one row of a Lineage.
type LineageRow struct {
	Depth    int       `json:"depth"` // 0 for a row that the query selects
	Relation string    `json:"relation"`
	Kind     string    `json:"kind"` // view, stream or table
	Columns  []string  `json:"columns"`
	Values   []*string `json:"values"` // in text format; nil is NULL
	Count    int64     `json:"count"`  // how often the relation has this row
	// Repeated is set for a row of a view whose inputs follow its first occurrence instead.
	Repeated bool `json:"repeated,omitempty"`
	// The remaining fields are set for rows of streams. SigningKey is empty if the transaction of
	// the row is not available.
	Producer   string `json:"producer,omitempty"`
	SigningKey Hex    `json:"signing_key,omitempty"`
	Offset     *int64 `json:"offset,omitempty"`
	Height     *int64 `json:"height,omitempty"`
}

// Text returns the values of the row as "name=value, ...".
func (r *LineageRow) Text() string {
	var b []byte
	for i, v := range r.Values {
		if i > 0 {
			b = append(b, ", "...)
		}
		if b = append(append(b, r.Columns[i]...), '='); v == nil {
			b = append(b, "NULL"...)
		} else {
			b = append(b, *v...)
		}
	}
	return string(b)
}
