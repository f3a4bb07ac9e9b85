package legacy

// Trials of scripts. See docs/spec/joint.md.
const (
	// TrialRevealsRows: the trial of a script reveals rows that its proposer cannot read. Fix: it
	// finds such relations empty.
	TrialRevealsRows = fixedIn5
)
