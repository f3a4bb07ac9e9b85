package legacy

// Isolation between members. See docs/spec/blocks.md and docs/spec/validators.md.
const (
	// ForeignViewsPreventGrants: a change of privileges pays without limit for checking the views of
	// other organisations. Test: testnet/abcisim.TestForeignViewsPreventGrants
	ForeignViewsPreventGrants = fixedIn4
	// NamingPreventsDrop: a definition can name an object of another organisation without any
	// privilege, and only its owner can drop it.
	NamingPreventsDrop = fixedIn4
	// MemberTakesNewcomersName: a member can take the name or an admin key of an organisation while
	// the others vote on its admission.
	MemberTakesNewcomersName = fixedIn4
	// RenamingEvadesVote: a proposal to suspend a view fails if its owner renames the view.
	RenamingEvadesVote = fixedIn4
	// HopelessProposalsOpen: a proposal is not tried when it is made, so it fails only once it has
	// passed, and without a message. Fix: propose executes it and rolls it back. Of a removal it
	// checks only that it names an organisation.
	HopelessProposalsOpen = fixedIn4
	// DependentsPreventSuspension: suspending a view pays for compiling all views above it.
	// Test: testnet/abcisim.TestDependentsPreventSuspension
	DependentsPreventSuspension = fixedIn4
	// TransactionsStarveProposals: the statement of a proposal gets only the work that the
	// transactions of its block have left. Test: testnet/abcisim.TestTransactionsStarveProposals
	TransactionsStarveProposals = fixedIn4
	// SchemasOutliveMembers: no vote can drop the schemas of a removed organisation.
	SchemasOutliveMembers = fixedIn4
	// UnboundedCleanup: one block deletes all keys of a removed organisation, all grants to a dropped
	// role, and all producers of a dropped stream. Test: testnet/abcisim.TestUnboundedCleanup
	UnboundedCleanup = fixedIn4
)
