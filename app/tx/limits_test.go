package tx

import (
	"fmt"
	"testing"

	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
)

// batches returns n operations of one kind, each with rows in a separate lane.
func batches(op func(Spec) *weirv1.Operation, n int, rows uint32) (
	ops []*weirv1.Operation, payloads [][]byte,
) {
	for i := range n {
		s := testSpec(fmt.Sprint("writer", i), 1, "row", rows)
		ops, payloads = append(ops, op(s)), append(payloads, s.Payload)
	}
	return ops, payloads
}

// TestLimitsOfVersions checks the boundary of each transaction limit in each protocol version.
func TestLimitsOfVersions(t *testing.T) {
	statement := func(Spec) *weirv1.Operation { return StatementOp("SELECT") }
	for _, c := range []struct {
		name    string
		op      func(Spec) *weirv1.Operation
		version uint32
		n       int
		rows    uint32
		code    uint32
	}{
		{"statements", statement, 1, 16, 0, CodeTooManyOperations},
		{"statements", statement, 2, 16384, 0, CodeTooManyOperations},
		{"appends", AppendOp, 1, 16, 8192, CodeTooManyOperations},
		{"appends", AppendOp, 2, 256, 512, CodeTooManyOperations},
		{"changes", ChangeOp, 1, 16, 8192, CodeTooManyOperations},
		{"rows", ChangeOp, 2, 16, 8192, CodeBatchRows},
	} {
		t.Run(fmt.Sprint(c.name, " of version ", c.version), func(t *testing.T) {
			lim := LimitsOf(protocol.For(c.version))
			for more, code := range []uint32{0, c.code} {
				ops, payloads := batches(c.op, c.n+more, c.rows)
				if ops[0].GetStatement() != nil {
					payloads = nil
				}
				_, err := Decode(signHeader(t, testHeader(ops...), payloads), lim)
				if code != 0 {
					wantCode(t, err, code)
				} else if err != nil {
					t.Error(err)
				}
			}
		})
	}
}

// TestLongHeaders checks the longest header of each version, and one that is a byte longer.
func TestLongHeaders(t *testing.T) {
	for version, most := range map[uint32]int{1: 128 << 10, 2: 512 << 10} {
		lim := LimitsOf(protocol.For(version))
		lim.TxBytes = 1 << 20
		// The longest header passes the size check, and is malformed because it is all zeros.
		for more, code := range []uint32{CodeMalformed, CodeHeaderTooLarge} {
			_, err := Decode(signLoose(make([]byte, most+more), nil), lim)
			wantCode(t, err, code)
		}
	}
}

// TestVerifierKnowsItsRules verifies one transaction under two protocol versions.
func TestVerifierKnowsItsRules(t *testing.T) {
	raw := mustSign(t, testHeader(repeated(ResumeOp(1), 17)...))
	first := NewVerifier(testDomain(), LimitsOf(protocol.For(1)), DefaultCacheLimits())
	if _, err := first.Open(raw); err == nil {
		t.Error("version 1 has 17 operations")
	}
	second := NewVerifier(testDomain(), LimitsOf(protocol.For(2)), DefaultCacheLimits())
	if _, err := second.Open(raw); err != nil {
		t.Error(err)
	}
	if first.Limits() == second.Limits() {
		t.Error("what one verifier remembers would do for the other")
	}
}
