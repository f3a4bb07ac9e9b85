package feature

// Votes. See docs/spec/validators.md.
const (
	// RoleAdoption: a vote can assign a role that has no organisation to one.
	RoleAdoption Since = 3
	// VotedDrops: a vote can drop the objects that the network has inherited from a former member.
	VotedDrops Since = 3
)

// Agreed rules. See docs/spec/joint.md.
const (
	// JointRoles: organisations can own objects together, and change them by approved scripts.
	JointRoles Since = 4
	// DefinitionHistory: weir_definitions records every change of a definition.
	DefinitionHistory Since = 4
	// AbsentMembers: an organisation that is left out of a recovery keeps what it has, and can return.
	AbsentMembers Since = 4
)
