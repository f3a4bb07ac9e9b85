package statement

// CreateSchema creates a schema. If Exists is set, IF NOT EXISTS found the schema and there is
// nothing to do.
type CreateSchema struct {
	Info
	Name   string
	Owner  string // the role from AUTHORIZATION; "" for the executing role
	Exists bool
}

// AlterOwner transfers a function or, if Function is 0, a schema.
type AlterOwner struct {
	Info
	Schema, Function uint32
	Owner            string
}

// DropSchema drops schemas and, with CASCADE, their contents.
type DropSchema struct {
	Info
	Schemas   []uint32
	Relations []uint32 // their relations and the dependents of those, dependents first
	Functions []uint32
}

// GrantSchema grants or revokes privileges on schemas, or on the objects that will be created in
// them.
type GrantSchema struct {
	Info
	Revoke     bool
	Schemas    []uint32
	Roles      []string    // "" is PUBLIC
	Privileges []Privilege // ascending
	// Future is the kind of objects for ALTER DEFAULT PRIVILEGES, and otherwise 0. Creators then has
	// the roles that will create them, and Schemas is nil for all schemas.
	Future   byte
	Creators []string
}

// The kinds of objects that have default privileges, as in pg_default_acl.
const OnTables, OnSequences, OnFunctions, OnSchemas byte = 'r', 'S', 'f', 'n'

// The privileges on schemas.
const (
	PrivCreate Privilege = 5
	PrivUsage  Privilege = 6
)

// Tag implements Statement.
func (*CreateSchema) Tag() string { return "CREATE SCHEMA" }

// Tag implements Statement.
func (s *AlterOwner) Tag() string {
	if s.Function != 0 {
		return "ALTER FUNCTION"
	}
	return "ALTER SCHEMA"
}

// Tag implements Statement.
func (*DropSchema) Tag() string { return "DROP SCHEMA" }

// Tag implements Statement.
func (s *GrantSchema) Tag() string {
	if s.Future != 0 {
		return "ALTER DEFAULT PRIVILEGES"
	}
	if s.Revoke {
		return "REVOKE"
	}
	return "GRANT"
}

func (*CreateSchema) isStatement() {}
func (*AlterOwner) isStatement()   {}
func (*DropSchema) isStatement()   {}
func (*GrantSchema) isStatement()  {}
