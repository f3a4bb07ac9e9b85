package legacy

// Elections. See docs/spec/validators.md.
const (
	// PowerCappedPerKey: power is capped and rounded for each validator, so that an organisation
	// gains power by having more keys. Test: app/members.TestMinorityCannotTakeOverWithMoreKeys
	PowerCappedPerKey = fixedIn3
	// KeysTakeAllSeats: an organisation with enough keys displaces all others from a limited number
	// of seats. Test: app/members.TestMinorityCannotTakeOverWithMoreKeys
	KeysTakeAllSeats = fixedIn3
	// NewcomerRoundedOut: a small newcomer gets no power, so that it can never prove itself.
	// Test: app/members.TestNewcomerIsNotRoundedOutForever
	NewcomerRoundedOut = fixedIn3
	// ValidatorSetOverfills: new and departing validators together can exceed CometBFT's limit on
	// votes. Test: app/members.TestDepartingValidatorsDoNotOverfillTheSet
	ValidatorSetOverfills = fixedIn3
	// MinorityBackdatesBlocks: with some totals of power, less than a third can choose the time of a
	// block. Test: app/members.TestLessThanAThirdCannotBackdateBlocks
	MinorityBackdatesBlocks = fixedIn3
)

// Stake. See docs/spec/validators.md.
const (
	// OfflineNewcomerLocksStake: no unbonding period starts while a new validator fails to sign.
	// Test: app/members.TestOfflineNewcomerDoesNotLockUnbondingStake
	OfflineNewcomerLocksStake = fixedIn3
	// FailedPolicyFreesStake: if the policy selects nobody, validators keep their power, but their
	// stake is freed.
	FailedPolicyFreesStake = fixedIn3
	// SecondOffenceSavesStake: stake is not slashed for an offence after its unbonding period began.
	// Only the first evidence counts, so a validator escapes an earlier offence by a later one.
	SecondOffenceSavesStake = fixedIn3
	// StampMovesStake: anybody can move the stake of a role that accepts stamps.
	StampMovesStake = fixedIn3
	// DroppedRoleStrandsStake: the stake of a dropped role stays under its name.
	DroppedRoleStrandsStake = fixedIn3
	// RemovedMemberKeepsBonds: the stake of a removed organisation stays bonded.
	RemovedMemberKeepsBonds = fixedIn3
)

// Members, nodes and votes. See docs/spec/validators.md.
const (
	// UnsafeParameters: a parameter can get a value under which no vote can undo it. Fix: 22023.
	UnsafeParameters = fixedIn3
	// SchemasPreventAdmission: a member that uses up the schemas prevents all admissions.
	// Test: app/members.TestUsingUpTheSchemasDoesNotPreventAdmission
	SchemasPreventAdmission = fixedIn3
	// AdmissionCutsOffRoles: when a member is admitted, a role without an organisation, for which
	// any node could sign, loses all nodes.
	// Test: testnet/abcisim.TestAdmissionKeepsTheNodesOfARoleWithoutOrganisation
	AdmissionCutsOffRoles = fixedIn3
	// RemovedValidatorNeverLeaves: a removed member's validator without power is "leaving" forever.
	// Test: app/members.TestRemovedValidatorWithoutPowerIsGone
	RemovedValidatorNeverLeaves = fixedIn3
	// ValidatorKeepsOldNode: registering a validator again does not move it to another node.
	ValidatorKeepsOldNode = fixedIn3
	// NodeNameSpeaksForValidator: a node that takes the name of a dropped one announces the protocol
	// version of another organisation's validator.
	NodeNameSpeaksForValidator = fixedIn3
	// UnmeteredSystemScans: statements on members do not pay for the system tables that they scan.
	UnmeteredSystemScans = fixedIn3
	// RevokeIgnoresUnknownRole: REVOKE from a role that does not exist is only a warning. Fix: 42704.
	RevokeIgnoresUnknownRole = fixedIn3
	// RevokeFromPublicKeepsProducers: producers that lose INSERT by a REVOKE from PUBLIC stay open,
	// and hold back the watermark.
	RevokeFromPublicKeepsProducers = fixedIn3

	// MemberUsesUpLimits: one member can use up a limit of the network, such as that on functions or
	// backfill_rows, and nothing limits its relations, indexes and definitions, for which DDL pays.
	// Test: testnet/abcisim.TestMemberUsesUpLimits
	MemberUsesUpLimits = fixedIn4
	// BlocksExposeHiddenRows: a block accepts a statement that evaluates a failing function for rows
	// that are hidden from its signer, or skips the policies of a table function in a view.
	// Fix: 42501. The check pays for its privilege lookups, and for rewriting the plan again if it has
	// a call that can fail. Test: testnet/abcisim.TestBlocksExposeHiddenRows
	BlocksExposeHiddenRows = fixedIn4
	// MedianRoundsDown: the time of a block is that of the earliest precommit that brings the power to
	// half of the commit's, rounded down, instead of above half. Precommits for nil do not count, and
	// validators vote against a proposal with the other version's time.
	// Test: consensus.TestProtocolVersionSelectsTheMedianOfBlockTimes
	MedianRoundsDown = fixedIn4
	// ForeignProducerKeepsRole: an open producer on another organisation's stream, which that one can
	// open by a grant, keeps a role from being dropped. Fix: DROP ROLE closes it, and pays like
	// REVOKE.
	ForeignProducerKeepsRole = fixedIn4
)
