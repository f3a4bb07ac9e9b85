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

// GrantSchema grants or revokes privileges on schemas.
type GrantSchema struct {
	Info
	Revoke     bool
	Schemas    []uint32
	Roles      []string
	Privileges []Privilege // PrivCreate and PrivUsage, ascending
}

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
	if s.Revoke {
		return "REVOKE"
	}
	return "GRANT"
}

func (*CreateSchema) isStatement() {}
func (*AlterOwner) isStatement()   {}
func (*DropSchema) isStatement()   {}
func (*GrantSchema) isStatement()  {}
