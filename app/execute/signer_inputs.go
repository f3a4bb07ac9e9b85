package execute

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/value"
)

// seedOf returns the source of a transaction's seed. inGroup is the index of a statement in its
// group.
func (b *blockExecutor) seedOf(
	t *tx.Tx, nonce uint64, inGroup int,
) func() ([]byte, *value.Error) {
	var private []byte
	b.statements = 0
	return func() ([]byte, *value.Error) {
		seed := writeset.SeedOf(t.Signer(), nonce)
		if !t.Laneless && b.x.Rules.Supports(feature.Triggers) { // its nonce need not be unique
			seed = append(seed, t.Body[:]...)
		} else if t.Header.GetGroup() {
			seed = binary.BigEndian.AppendUint32(seed, uint32(inGroup))
		}
		switch {
		case b.x.Rules.Has(legacy.GuessableRandomValues):
			return seed, nil
		case b.s.Salt != tx.Numbers{} && b.s.SignerMayKnowRandoms():
			return writeset.AppendSalt(seed, b.s.Salt), nil
		case private == nil:
			private = b.hashSecret("weir seed ", t)
		}
		// A rollback to a savepoint resets the count of values, some of which the signer has seen.
		return binary.BigEndian.AppendUint32(append(seed, private...), b.statements), nil
	}
}

// hashSecret derives a value from the network's secret and the signature of a transaction.
func (b *blockExecutor) hashSecret(purpose string, t *tx.Tx) []byte {
	sum := sha256.Sum256(slices.Concat([]byte(purpose), b.meta.Get(units.MetaSecret), t.Signature()))
	return sum[:]
}

// renewSecret mixes the signature of an accepted transaction into the network's secret, which thus
// is known only to those who have all these transactions.
func (b *blockExecutor) renewSecret(t *tx.Tx) {
	if b.x.Rules.Has(legacy.GuessableRandomValues) || b.s.Definitions == 0 && b.s.Randoms == 0 {
		return
	}
	budget := b.s.Budget
	b.s.Budget = nil // it is part of the fixed work of a transaction
	b.meta.Set(units.MetaSecret, b.hashSecret("weir secret ", t))
	b.s.Budget = budget
}

// useInputs takes the salt and the clock of a statement from its numbers.
func (b *blockExecutor) useInputs(list []tx.Numbers) {
	b.statements++
	b.s.Salt, b.s.Clock, b.s.Entered = tx.FindInput(list, tx.InputSalt), nil, 0
	if reading := tx.FindInput(list, tx.InputClock).First; reading != 0 {
		b.s.Clock = func() int64 { return min(reading, b.now) }
	}
}
