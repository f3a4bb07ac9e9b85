package tx

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	weirv1 "weir/proto/weir/v1"
)

// TestTexts checks that the texts of a driver's batch compress well and round-trip.
func TestTexts(t *testing.T) {
	lim := DefaultLimits()
	long := "INSERT INTO t VALUES ('" + strings.Repeat("x", lim.SQLBytes-25) + "')"
	texts := func(bytes int) (out []*weirv1.Operation) {
		for left := bytes; left > 0; left -= len(long) {
			out = append(out, StatementOp(long[:min(left, len(long))]))
		}
		return out
	}
	packed := func(change func(*weirv1.Header)) (*Tx, error) {
		h := testHeader(texts(lim.TextBytes)...)
		Pack(h, lim)
		if h.GetTexts() == nil || h.GetOperations()[0].GetStatement().GetSql() != "" {
			t.Fatal("the texts are not packed")
		}
		change(h)
		return Decode(signHeader(t, h, nil), lim)
	}
	got, err := packed(func(*weirv1.Header) {})
	if err != nil {
		t.Fatal(err)
	}
	for i, op := range texts(lim.TextBytes) {
		if got.Header.GetOperations()[i].GetStatement().GetSql() != op.GetStatement().GetSql() {
			t.Errorf("operation %d has another text", i)
		}
	}
	last := func(h *weirv1.Header) *weirv1.Statement {
		return h.GetOperations()[len(h.GetOperations())-1].GetStatement()
	}
	for _, c := range []struct {
		name   string
		change func(*weirv1.Header)
		code   uint32
	}{
		{"one byte too many", func(h *weirv1.Header) { last(h).Length++ }, CodeStatementTooLong},
		{"one byte too few", func(h *weirv1.Header) { last(h).Length-- }, CodeBadPayload},
		{"no frame", func(h *weirv1.Header) { h.Texts = []byte("SELECT 1") }, CodeBadPayload},
		{"none", func(h *weirv1.Header) { h.Texts = nil }, CodeBadPayload},
		{"two texts", func(h *weirv1.Header) { last(h).Sql = "SELECT 1" }, CodeMalformed},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := packed(c.change)
			wantCode(t, err, c.code)
		})
	}
	h := testHeader(texts(lim.TextBytes + 1)...)
	was := proto.Clone(h)
	if Pack(h, lim); !proto.Equal(was, h) {
		t.Error("more than a body may have is packed")
	}
}
