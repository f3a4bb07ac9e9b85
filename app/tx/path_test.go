package tx

import (
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"weir/protocol"
)

// TestPath checks that a search path has at most MaxPath valid names, and that protocol version 1
// has no such field.
func TestPath(t *testing.T) {
	sign := func(path ...string) []byte {
		h := testHeader(StatementAlong("TABLE t", path))
		return mustSign(t, h)
	}
	got := mustDecode(t, sign(slices.Repeat([]string{"a"}, MaxPath)...))
	if op := got.Header.GetOperations()[0].GetStatement(); len(op.GetPath()) != MaxPath {
		t.Errorf("the path is %q", op.GetPath())
	}
	for _, c := range []struct {
		path []string
		code uint32
	}{
		{slices.Repeat([]string{"a"}, MaxPath+1), CodeMalformed},
		{[]string{"a", ""}, CodeMalformed},
		{[]string{strings.Repeat("a", 65)}, CodeName},
		{[]string{"a\n"}, CodeName},
	} {
		h := testHeader(StatementAlong("TABLE t", c.path))
		h.Signer = testKey(1)[KeySize:]
		b, err := proto.Marshal(h)
		if err != nil {
			t.Fatal(err)
		}
		_, err = Decode(signLoose(b, nil), DefaultLimits())
		wantCode(t, err, c.code)
	}
	_, err := Decode(sign("a"), LimitsOf(protocol.For(protocol.First)))
	wantCode(t, err, CodeUnknownField)
}
