package feature

// Private databases. See docs/spec/databases.md.
const (
	// PrivateDatabases: CREATE, ALTER and DROP DATABASE, and CALL set_database_key.
	PrivateDatabases Since = 5
)
