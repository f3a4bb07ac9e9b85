package consensus

import (
	"errors"
	"testing"

	"weir/internal/invariant"
)

func TestDamageFoundDuringStartIsAnErrorAndNoPanic(t *testing.T) {
	damaged := errors.New("the store is damaged")
	start := func() (err error) {
		defer caught(&err)
		invariant.Raise(damaged)
		return nil
	}
	if err := start(); !errors.Is(err, damaged) {
		t.Errorf("got %v", err)
	}
}
