package tx

import (
	"encoding/json"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
)

// headerVectors is docs/spec/vectors/header.json.
type headerVectors struct {
	Accepted []acceptedHeader `json:"accepted"`
	Refused  []refusedHeader  `json:"refused"`
}

type acceptedHeader struct {
	Name   string       `json:"name"`
	Header hexBytes     `json:"header"`
	Fields headerFields `json:"fields"`
	// Version is the first of the rules that accepts it, if it is not the first of all. Earlier ones
	// refuse it with the code Earlier.
	Version uint32 `json:"version,omitempty"`
	Earlier uint32 `json:"earlier,omitempty"`
}

type refusedHeader struct {
	Name   string   `json:"name"`
	Header hexBytes `json:"header"`
	Code   uint32   `json:"code"`
	Reason string   `json:"reason"`
}

// headerFields spells a header out: the names are those of header.proto, and what is not there
// has its default.
type headerFields struct {
	Signer     hexBytes          `json:"signer"`
	Role       string            `json:"role"`
	ValidUntil uint64            `json:"valid_until"`
	Nonce      uint64            `json:"nonce"`
	Quota      uint64            `json:"quota,omitempty"`
	Operations []operationFields `json:"operations"`
}

type operationFields struct {
	Kind          string   `json:"kind"`
	Relation      uint32   `json:"relation,omitempty"`
	SchemaVersion uint32   `json:"schema_version,omitempty"`
	Writer        string   `json:"writer,omitempty"`
	FirstSeq      uint64   `json:"first_seq,omitempty"`
	Rows          uint32   `json:"rows,omitempty"`
	Previous      hexBytes `json:"previous,omitempty"`
	RowRoot       hexBytes `json:"row_root,omitempty"`
	PayloadHash   hexBytes `json:"payload_hash,omitempty"`
	PayloadLength uint32   `json:"payload_length,omitempty"`
	Compression   int32    `json:"compression,omitempty"`
	RawLength     uint32   `json:"raw_length,omitempty"`
	Close         bool     `json:"close,omitempty"`
	Whole         bool     `json:"whole,omitempty"`
	SQL           string   `json:"sql,omitempty"`
	Path          []string `json:"path,omitempty"`
	Reason        string   `json:"reason,omitempty"`
	Channel       string   `json:"channel,omitempty"`
	Message       string   `json:"payload,omitempty"`
	Key           int64    `json:"key,omitempty"`
	Action        int32    `json:"action,omitempty"`
	Session       uint32   `json:"session,omitempty"`
	Pair          bool     `json:"pair,omitempty"`
	Shared        bool     `json:"shared,omitempty"`
}

func fieldsOf(h *weirv1.Header) headerFields {
	f := headerFields{
		Signer: h.GetSigner(), Role: h.GetRole(), ValidUntil: h.GetValidUntil(),
		Nonce: h.GetNonce(), Quota: h.GetQuota(),
	}
	for _, op := range h.GetOperations() {
		f.Operations = append(f.Operations, fieldsOfOperation(op))
	}
	return f
}

func fieldsOfOperation(op *weirv1.Operation) (f operationFields) {
	switch k := op.GetKind().(type) {
	case *weirv1.Operation_Append:
		f.setRows("append", k.Append.GetRows())
		f.Close, f.Whole = k.Append.GetClose(), k.Append.GetWhole()
	case *weirv1.Operation_Change:
		f.setRows("change", k.Change.GetRows())
	case *weirv1.Operation_Statement:
		f.Kind, f.SQL, f.Path = "statement", k.Statement.GetSql(), k.Statement.GetPath()
	case *weirv1.Operation_Notify:
		n := k.Notify
		f.Kind, f.Channel, f.Message, f.Session = "notify", n.GetChannel(), n.GetPayload(), n.GetSession()
	case *weirv1.Operation_Lock:
		l := k.Lock
		f.Kind, f.Key, f.Action, f.Session = "lock", l.GetKey(), int32(l.GetAction()), l.GetSession()
		f.Pair, f.Shared = l.GetPair(), l.GetShared()
	case *weirv1.Operation_Govern:
		if s := k.Govern.GetSuspendView(); s != nil {
			f.Kind, f.Relation, f.Reason = "suspend_view", s.GetRelation(), s.GetReason()
		} else {
			f.Kind, f.Relation = "resume_view", k.Govern.GetResumeView().GetRelation()
		}
	}
	return f
}

func (f *operationFields) setRows(kind string, r *weirv1.Rows) {
	*f = operationFields{
		Kind: kind, Relation: r.GetRelation(), SchemaVersion: r.GetSchemaVersion(),
		Writer: r.GetWriter(), FirstSeq: r.GetFirstSeq(), Rows: r.GetRows(),
		Previous: r.GetPrevious(), RowRoot: r.GetRowRoot(), PayloadHash: r.GetPayloadHash(),
		PayloadLength: r.GetPayloadLength(), Compression: int32(r.GetCompression()),
		RawLength: r.GetRawLength(),
	}
}

func makeHeaderVectors(t *testing.T) (v headerVectors) {
	names, raws := acceptedEnvelopes(t)
	for i, raw := range raws {
		got := mustDecode(t, raw)
		v.Accepted = append(v.Accepted, acceptedHeader{
			Name: names[i], Header: got.HeaderBytes(), Fields: fieldsOf(got.Header),
		})
	}
	good, cases := notCanonicalCases()
	v.Accepted = append(v.Accepted, acceptedHeader{
		Name: "the canonical form of those refused", Header: good,
		Fields: fieldsOf(mustDecode(t, signLoose(good, nil)).Header),
	})
	whole := testSpec("w", 1, "row", 1)
	whole.Whole = true
	got := mustDecode(t, mustSign(t, testHeader(AppendOp(whole)), whole.Payload))
	v.Accepted = append(v.Accepted, acceptedHeader{
		Name: "whole", Header: got.HeaderBytes(), Fields: fieldsOf(got.Header), Version: 2,
		Earlier: CodeUnknownField,
	})
	got = mustDecode(t, mustSign(t, testHeader(repeated(ResumeOp(1), 17)...)))
	v.Accepted = append(v.Accepted, acceptedHeader{
		Name: "17 operations", Header: got.HeaderBytes(), Fields: fieldsOf(got.Header), Version: 2,
		Earlier: CodeTooManyOperations,
	})
	work := testHeader(StatementOp("DELETE FROM t"))
	work.Quota = 20_000
	got = mustDecode(t, mustSign(t, work))
	v.Accepted = append(v.Accepted, acceptedHeader{
		Name: "declared work", Header: got.HeaderBytes(), Fields: fieldsOf(got.Header), Version: 2,
		Earlier: CodeQuota,
	})
	got = mustDecode(t, mustSign(t, testHeader(StatementAlong("TABLE t", []string{"a", "public"}))))
	v.Accepted = append(v.Accepted, acceptedHeader{
		Name: "search path", Header: got.HeaderBytes(), Fields: fieldsOf(got.Header), Version: 2,
		Earlier: CodeUnknownField,
	})
	beside := Beside{
		Messages: []Message{{Channel: "jobs", Payload: "7", Session: 42}},
		Locks: []LockStep{{
			Lock: Lock{Key: -1, Pair: true, Shared: true}, Action: weirv1.LockAction_LOCK_ACTION_TAKE,
			Session: 42,
		}},
	}
	got = mustDecode(t, mustSign(t, testHeader(beside.Ops()...)))
	v.Accepted = append(v.Accepted, acceptedHeader{
		Name: "a lock and a message", Header: got.HeaderBytes(), Fields: fieldsOf(got.Header), Version: 2,
		Earlier: CodeUnknownField,
	})
	for _, c := range cases {
		v.Refused = append(v.Refused, refusedHeader{Name: c.name, Header: c.header, Code: c.code})
	}
	for _, c := range limitCases() {
		c.header.Signer = testKey(1)[KeySize:]
		b, err := proto.MarshalOptions{Deterministic: true}.Marshal(c.header)
		if err != nil {
			t.Fatal(err)
		}
		v.Refused = append(v.Refused, refusedHeader{Name: c.name, Header: b, Code: c.code})
	}
	for i := range v.Refused {
		info, _ := Info(v.Refused[i].Code)
		v.Refused[i].Reason = info.Name
	}
	return v
}

type limitCase struct {
	name   string
	header *weirv1.Header
	code   uint32
}

// limitCases lists canonical headers that say what none may say.
func limitCases() []limitCase {
	row := testSpec("w", 1, "row", 1)
	edit := func(f func(s *Spec)) *weirv1.Header {
		s := row
		f(&s)
		return testHeader(AppendOp(s))
	}
	resume := ResumeOp(1)
	noRole, noEnd, quota := testHeader(resume), testHeader(resume), testHeader(resume)
	noRole.Role, noEnd.ValidUntil, quota.Quota = "", 0, 1
	return []limitCase{
		{"no operation", testHeader(), CodeMalformed},
		{"no role", noRole, CodeName},
		{"no valid_until", noEnd, CodeMalformed},
		{"declared work without SQL", quota, CodeQuota},
		{"a lane twice", testHeader(AppendOp(row), ChangeOp(row)), CodeDuplicateLane},
		{"no relation", edit(func(s *Spec) { s.Relation = 0 }), CodeMalformed},
		{"no schema version", edit(func(s *Spec) { s.SchemaVersion = 0 }), CodeMalformed},
		{"no writer", edit(func(s *Spec) { s.Writer = "" }), CodeName},
		{"long writer", edit(func(s *Spec) { s.Writer = strings.Repeat("w", 65) }), CodeName},
		{"control character", edit(func(s *Spec) { s.Writer = "w\n" }), CodeName},
		{"sequence 0", edit(func(s *Spec) { s.FirstSeq = 0 }), CodeMalformed},
		{"sequence 2^63-1", edit(func(s *Spec) { s.FirstSeq = MaxSequence }), CodeMalformed},
		{"8193 rows", edit(func(s *Spec) { s.Rows = 8193 }), CodeBatchRows},
		{"rows without bytes", edit(func(s *Spec) { s.Payload = nil }), CodeRowCount},
		{
			"nothing and no close",
			edit(func(s *Spec) { s.Rows, s.Payload = 0, nil }), CodeBatchRows,
		},
		{"short row root", edit(func(s *Spec) { s.RowRoot = make([]byte, 31) }), CodeMalformed},
		{"raw length of plain rows", edit(func(s *Spec) { s.RawLength = 3 }), CodeMalformed},
		{"no SQL", testHeader(&weirv1.Operation{Kind: &weirv1.Operation_Statement{
			Statement: &weirv1.Statement{},
		}}), CodeStatementTooLong},
		{"govern without a kind", testHeader(governOp(&weirv1.Govern{})), CodeMalformed},
		{"govern without a relation", testHeader(ResumeOp(0)), CodeMalformed},
		{"operation without a kind", testHeader(&weirv1.Operation{}), CodeMalformed},
		{"notify without a channel", testHeader(notifyOp("", "")), CodeMalformed},
		{"64 bytes of a channel", testHeader(notifyOp(strings.Repeat("c", 64), "")), CodeMalformed},
		{"8000 bytes of a message", testHeader(notifyOp("c", strings.Repeat("x", 8000))), CodeMalformed},
		{"lock without a session", testHeader(lockOp(1, 0)), CodeMalformed},
		{"lock without an action", testHeader(lockOp(0, 1)), CodeMalformed},
	}
}

func notifyOp(channel, payload string) *weirv1.Operation {
	return (&Beside{Messages: []Message{{Channel: channel, Payload: payload}}}).Ops()[0]
}

func lockOp(action weirv1.LockAction, session uint32) *weirv1.Operation {
	return (&Beside{Locks: []LockStep{{Action: action, Session: session}}}).Ops()[0]
}

// TestMessageLimits: a channel and a message as long as they may be.
func TestMessageLimits(t *testing.T) {
	op := notifyOp(strings.Repeat("c", ChannelBytes), strings.Repeat("x", MessageBytes))
	mustDecode(t, mustSign(t, testHeader(op)))
}

// TestHeaderVectors judges what the file says, and compares the file with the code. Payloads do
// not follow these headers, so they are read by decodeHeader and readOperations.
func TestHeaderVectors(t *testing.T) {
	var v headerVectors
	readVectors(t, "header.json", makeHeaderVectors(t), &v)
	read := func(b []byte, version uint32) (*weirv1.Header, *Reject) {
		lim := LimitsOf(protocol.For(version))
		h, rej := decodeHeader(b, lim)
		if rej != nil {
			return nil, rej
		}
		t := &Tx{Header: h}
		if rej := t.readOperations(lim); rej != nil {
			return nil, rej
		}
		return h, t.readWork(lim)
	}
	for _, a := range v.Accepted {
		t.Run(a.Name, func(t *testing.T) {
			since := max(a.Version, protocol.First)
			for v := protocol.First; v < since; v++ {
				if _, rej := read(a.Header, v); rej == nil || rej.Code != a.Earlier {
					t.Errorf("version %d of the rules: %v", v, rej)
				}
			}
			h, rej := read(a.Header, since)
			if rej != nil {
				t.Fatal(rej)
			}
			got, err := json.Marshal(fieldsOf(h))
			if err != nil {
				t.Fatal(err)
			}
			want, err := json.Marshal(a.Fields)
			if err != nil || string(got) != string(want) {
				t.Errorf("fields %s, want %s, %v", got, want, err)
			}
		})
	}
	for _, r := range v.Refused {
		t.Run(r.Name, func(t *testing.T) {
			_, rej := read(r.Header, protocol.Newest)
			if rej == nil || rej.Code != r.Code || rej.Name() != r.Reason {
				t.Errorf("rejection %v, want %d %s", rej, r.Code, r.Reason)
			}
		})
	}
}
