package verify_test

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"

	"weir/client/verify"
	"weir/client/verify/refusal"
)

func verifyBills(o verify.Options) error {
	proof, err := os.ReadFile("testdata/bills.weir")
	must(err)
	genesis, err := os.ReadFile("testdata/genesis.json")
	must(err)
	root, err := verify.ParseTrust("", genesis)
	must(err)
	_, err = verify.Verify(proof, root, o)
	return err
}

func TestMemoryLimitRefusesAProof(t *testing.T) {
	// Below this, the decoded rows, their evaluation or the answer exceed the limit.
	limit := int64(1)
	for ; limit < 1<<20; limit += 64 {
		err := verifyBills(verify.Options{MaxMemory: limit})
		if err == nil {
			break
		}
		if refusal.CodeOf(err) != refusal.Evaluation || !strings.Contains(err.Error(), "--max-memory") {
			t.Fatalf("under %d bytes: %v", limit, err)
		}
	}
	if limit == 1 || limit >= 1<<20 {
		t.Errorf("the proof verifies from %d bytes", limit)
	}
}

func TestInterruptionIsNoRefusal(t *testing.T) {
	for allowed := 0; ; allowed++ {
		calls := 0
		err := verifyBills(verify.Options{Watch: func(int64) error {
			if calls++; calls > allowed {
				return context.Canceled
			}
			return nil
		}})
		if err == nil && allowed > 0 && calls == allowed {
			return
		}
		if !errors.Is(err, context.Canceled) || refusal.CodeOf(err) != 0 {
			t.Fatalf("at call %d: %v", calls, err)
		}
	}
}
