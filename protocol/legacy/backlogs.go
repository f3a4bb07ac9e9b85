package legacy

// Suspended views. See docs/spec/backlogs.md.
const (
	// SuspensionDiscardsState: a suspended view loses its operator state and can only be rebuilt,
	// without what it has computed from expired rows. Another role can cause that with REVOKE.
	SuspensionDiscardsState = fixedIn4
)
