package feature

// Private databases. See docs/spec/databases.md.
const (
	// PrivateDatabases: CREATE, ALTER and DROP DATABASE, set_database_key and release_entries.
	PrivateDatabases Since = 5
)
