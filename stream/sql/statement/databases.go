package statement

// CreateDatabase offers a private database to its members, or accepts that offer.
type CreateDatabase struct {
	Info
	Name    string
	Members []string // organisations, ascending; nil means only the signer's
}

// AlterDatabase votes for a change of a database's members.
type AlterDatabase struct {
	Info
	Name    string
	Members []string // ascending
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
