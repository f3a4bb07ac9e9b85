package tx

import (
	"encoding/json"
	"fmt"
	"strings"

	"weir/app/outcome"
	"weir/internal/invariant"
)

// IsCall reports whether the transaction is one statement that asks for its outcome to be recorded.
// Protocol versions without routines ignore that.
func (t *Tx) IsCall() bool {
	ops := t.Header.GetOperations()
	return len(ops) == 1 && !t.Header.GetGroup() && len(t.Header.GetTexts()) == 0 &&
		t.Header.GetSnapshotQueries() == 0 &&
		strings.HasPrefix(ops[0].GetStatement().GetSql(), outcome.Marker)
}

// MaxCallMessageBytes limits the texts that a node keeps of a call: the error's, then the notices.
const MaxCallMessageBytes = 16 << 10

// noticeOverhead is what a notice counts beside its texts.
const noticeOverhead = 64

// CallMessages are the texts that accompany the outcome of a call. Each node stores them with the
// results of the block, and nothing hashes them.
type CallMessages struct {
	Message, Detail, Hint, Context string   `json:",omitempty"`
	Notices                        []Notice `json:",omitempty"`
}

// CallMessages returns the JSON form of the result's texts, cut to MaxCallMessageBytes.
func (r *Result) CallMessages() string {
	var m CallMessages
	left := MaxCallMessageBytes
	keep := func(text string) string {
		if left -= len(text); left < 0 {
			return text[:max(0, len(text)+left)]
		}
		return text
	}
	if e := r.Rejected; e != nil {
		m.Message, m.Detail = keep(e.Message), keep(e.Detail)
		m.Hint, m.Context = keep(e.Hint), keep(e.Context)
	}
	for _, n := range r.notices() {
		if left -= noticeOverhead + len(n.Message) + len(n.Detail) + len(n.Hint); left < 0 {
			break
		}
		m.Notices = append(m.Notices, n)
	}
	if left < 0 {
		m.Notices = append(m.Notices, Notice{SQLState: "01004", Message: fmt.Sprintf(
			"the messages of the call are cut at the fixed limit of %d KiB", MaxCallMessageBytes>>10)})
	}
	text, err := json.Marshal(m)
	invariant.Check(err == nil, "texts cannot be encoded: %v", err)
	return string(text)
}

// notices returns the notices of a transaction, including those before its rejection.
func (r *Result) notices() []Notice {
	if r.Rejected != nil {
		return r.Rejected.Notices
	}
	return r.Ops[0].Notices
}
