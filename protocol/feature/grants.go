package feature

// Privileges. See docs/spec/grants.md.
const (
	// RoleMembership: a role can be granted to another, which inherits its privileges and can run
	// statements as it.
	RoleMembership Since = 4
	// ColumnPrivileges: SELECT, INSERT and UPDATE can be granted on single columns.
	ColumnPrivileges Since = 4
)
