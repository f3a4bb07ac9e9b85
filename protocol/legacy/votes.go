package legacy

// Votes on scripts. See docs/spec/joint.md.
const (
	// VoteAgainstEndsScript: a vote against rejects a script for good if the others cannot approve it
	// without that vote. Fix: it stays open until its proposer withdraws it, or it expires.
	// Test: app/members.TestVoteAgainstCanBeChanged
	VoteAgainstEndsScript = fixedIn5
)
