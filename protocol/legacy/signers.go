package legacy

// Values that the signer of a transaction supplies. See docs/spec/header.md.
const (
	// GuessableRandomValues: random values follow from the signer's public key and nonce, and those
	// of a script from its number and height. Fix: they also depend on a secret of the network, or on
	// a salt of the transaction. Old objects: Replace the secrets that gen_random_uuid has written.
	// Test: testnet/abcisim.TestRandomValuesAreSecret.
	GuessableRandomValues = fixedIn5
	// SignerChoosesRandomValues: a caller chooses what random() gives in another organisation's code.
	// Fix: it is rejected there, and in scripts.
	SignerChoosesRandomValues = fixedIn5
	// SignerChoosesClock: a caller sets back the clock that another organisation's code reads, and
	// clock_timestamp stands still in a transaction. Fix: such code reads the block time if the
	// caller's is more than 5 seconds behind it. Test: testnet/abcisim.TestSignerChoosesClock.
	SignerChoosesClock = fixedIn5
	// SignerReusesSequenceValues: a caller reuses a leased value in another organisation's code.
	// Fix: such code takes its values from the sequence itself.
	// Test: testnet/abcisim.TestSignerReusesSequenceValues.
	SignerReusesSequenceValues = fixedIn5
)
