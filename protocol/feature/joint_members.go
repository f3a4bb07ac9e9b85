package feature

// The members of joint roles. See docs/spec/joint.md.
const (
	// MemberGroups: the members of a joint role form a group, such as clearing_members, to which
	// privileges can be granted. An older joint role gets it with its next ALTER ROLE ... JOINT.
	MemberGroups Since = 5

	// ScheduledRemovals: a proposal to remove an organisation can have a time.
	ScheduledRemovals Since = 5
)
