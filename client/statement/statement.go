package statement

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"weir/client/api"
)

// Statement is what a page displays.
type Statement struct {
	Request
	Origin
	// Tables has the lines, the adjustments of earlier periods, and their totals. Their columns
	// have the type numeric or text.
	Tables   []Table   `json:"tables"`
	Formulas []Formula `json:"formulas"`
	Closing  Closing   `json:"closing"`
}

// Origin says who has attested a statement, and for whom.
type Origin struct {
	ChainID string  `json:"chain_id"`
	Genesis api.Hex `json:"genesis"`
	Owner   string  `json:"owner"` // of the closing view
	// Approvers have approved the tables of the closing view, and so vouch for who has filled them.
	Approvers []string `json:"approvers"`
	Role      string   `json:"role"`
	Subject   string   `json:"subject,omitempty"`
	// These are set for a private database, and are in the verdict's own field of that name.
	Database          string   `json:"-"`
	Members, SignedBy []string `json:"-"`
	Alone             bool     `json:"-"`
}

// Table is a part of a statement.
type Table struct {
	Title string `json:"title"`
	api.Result
}

// Formula is a definition as of the close.
type Formula struct {
	Kind       string   `json:"kind"`
	Schema     string   `json:"schema"`
	Name       string   `json:"name"`
	Owner      string   `json:"owner"`
	Approvers  []string `json:"approvers"`
	Definition string   `json:"definition"`
	// Decides is unset for an input that only supplies one party's rows.
	Decides bool `json:"decides"`
}

// Closing says when a period was closed, and under which rules.
type Closing struct {
	At     string `json:"closed_at"`
	Height int64  `json:"height"`
	Rules  string `json:"rules"` // their hash
	// Incomplete is set if it was closed without some rows that had failed, of whichever party.
	Incomplete bool `json:"incomplete"`
}

// IncompleteText is the warning of a statement whose Closing is Incomplete.
const IncompleteText = "The period was closed without some rows that had failed. They may belong " +
	"to any party, and follow as adjustments once they are corrected."

var titles = [...]string{
	partLines: "Lines", partAdjustments: "Adjustments of earlier periods", partTotals: "Totals",
}

// Parse builds a statement from the answer to r.SQL.
func Parse(r Request, origin Origin, rows [][]*string) (*Statement, error) {
	s := &Statement{Request: r, Origin: origin}
	for _, title := range titles {
		s.Tables = append(s.Tables, Table{title, api.Result{Rows: [][]*string{}}})
	}
	for _, row := range rows {
		if len(row) != 2 || row[0] == nil || row[1] == nil {
			return nil, errors.New("the answer is not that of a statement")
		}
		part, err := strconv.ParseUint(*row[0], 10, 8)
		switch {
		case err != nil:
		case part < uint64(len(s.Tables)):
			err = s.Tables[part].add(*row[1])
		case part == partFormulas:
			s.Formulas = append(s.Formulas, Formula{})
			err = json.Unmarshal([]byte(*row[1]), &s.Formulas[len(s.Formulas)-1])
		default:
			err = json.Unmarshal([]byte(*row[1]), &s.Closing)
		}
		if err != nil {
			return nil, fmt.Errorf("the answer is not that of a statement: %w", err)
		}
	}
	if s.Closing.Height == 0 {
		return nil, fmt.Errorf("the period %q of %s is not closed, or was closed while that was a "+
			"closing view of protocol version 4. %s", r.Period, r.View, r.olderPeriods())
	}
	return s, nil
}

// add appends a row, given as a JSON object. Numbers keep all their digits.
func (t *Table) add(object string) error {
	in := json.NewDecoder(strings.NewReader(object))
	if _, err := in.Token(); err != nil {
		return err
	}
	var row []*string
	for in.More() {
		var raw json.RawMessage
		name, err := in.Token()
		if err := errors.Join(err, in.Decode(&raw)); err != nil {
			return err
		}
		if len(t.Columns) == len(row) {
			t.Columns = append(t.Columns, api.Column{Name: fmt.Sprint(name), Type: "text"})
		}
		text := new(string(raw))
		switch raw[0] {
		case '"', 'n':
			err = json.Unmarshal(raw, &text)
		case 't', 'f', '[', '{':
		default:
			t.Columns[len(row)].Type = "numeric"
		}
		if row = append(row, text); err != nil {
			return err
		}
	}
	t.Rows = append(t.Rows, row)
	return nil
}
