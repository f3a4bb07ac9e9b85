package statement

// CreateDatabase offers a private database to its members, or accepts that offer.
type CreateDatabase struct {
	Info
	Name string
	// Members and Observers are organisations, ascending. No members means only the signer's.
	Members, Observers []string
}

// AlterDatabase votes for a change of a database's members.
type AlterDatabase struct {
	Info
	Name               string
	Members, Observers []string // all that it is to have, ascending
}

// DropDatabase votes for dropping a database, or declines its offer.
type DropDatabase struct {
	Info
	Name   string
	Exists bool // IF EXISTS
}

// Tag implements Statement.
func (*CreateDatabase) Tag() string { return "CREATE DATABASE" }

// Tag implements Statement.
func (*AlterDatabase) Tag() string { return "ALTER DATABASE" }

// Tag implements Statement.
func (*DropDatabase) Tag() string { return "DROP DATABASE" }

func (*CreateDatabase) isStatement() {}
func (*AlterDatabase) isStatement()  {}
func (*DropDatabase) isStatement()   {}
