package feature

// Schemas and default privileges. See docs/spec/grants.md.
const (
	// SchemaUsage: USAGE on a schema can be revoked, which locks a role out of its objects.
	SchemaUsage Since = 5
	// DefaultPrivileges: ALTER DEFAULT PRIVILEGES sets the privileges of future objects.
	DefaultPrivileges Since = 5
)
