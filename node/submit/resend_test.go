package submit_test

import (
	"context"
	"testing"

	"weir/node/submit"
	"weir/testnet/abcisim"
)

// racingChain commits a transaction just before it reaches the mempool.
type racingChain struct {
	submit.Chain
	x *abcisim.Script
}

func (racingChain) PrecheckTx([]byte) error { return nil }

func (c racingChain) SubmitTx(_ context.Context, raw []byte) (uint32, string, error) {
	c.x.ExpectResults("ok", raw)
	return c.x.CheckTx(raw), "", nil
}

func TestResendOfAnAppliedTransactionIsNotRejected(t *testing.T) {
	x := abcisim.SingleNode(t, "members")
	x.SignAs("alpha/alpha-admin")
	raw := x.SignSQL(x.ExpandKeys("CALL replace_key('alpha', '<alpha-admin>', '<meters>')"))
	s := submit.New(x.App(), submit.NewHub(), racingChain{x: x})
	for _, when := range []string{"during its block", "after its block"} {
		if r, err := s.Submit(t.Context(), raw); err != nil || r.Rejected != nil {
			t.Errorf("%s: %v, %v", when, r.Rejected, err)
		}
	}
}
