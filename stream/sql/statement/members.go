package statement

import "weir/stream/expr"

// CreateRole creates a role: an organisation if the network itself runs the statement, and a
// sub-role otherwise.
type CreateRole struct {
	Info
	Name   string
	In     string   // the organisation from IN ROLE; "" for that of the executing role
	Admins []string // the organisation's admin keys from ADMIN 'KEY', in hexadecimal
	Joint  *Joint   // set for a joint role, which has none of the above
	// Groups replaces In with feature.RoleMembership. It can have the organisation, and roles of which
	// the new one becomes a member.
	Groups  []string
	NoLogin bool
}

// Joint defines a role that belongs to several organisations.
type Joint struct {
	Members   []string // ascending, without repeats
	Approvals int      // from 1 to len(Members)
	Share     int      // the percentage of each member's resources that it gets; 0 for the default
}

// AlterRole changes a setting of a role.
type AlterRole struct {
	Info
	Name, Setting string
	Value         string // "" for RESET
	Joint         *Joint // replaces the definition of a joint role; there is no Setting then
}

// DropRole removes roles.
type DropRole struct {
	Info
	Names  []string
	Exists bool // IF EXISTS
}

// AlterSystem changes a parameter of the network.
type AlterSystem struct {
	Info
	Name, Value string
}

// Call runs one of the procedures that package bind lists.
type Call struct {
	Info
	Name string
	// Args holds an expression for each parameter, of the parameter's type and without column
	// references.
	Args []expr.Expr
}

// Tag implements Statement.
func (*CreateRole) Tag() string { return "CREATE ROLE" }

// Tag implements Statement.
func (*AlterRole) Tag() string { return "ALTER ROLE" }

// Tag implements Statement.
func (*DropRole) Tag() string { return "DROP ROLE" }

// Tag implements Statement.
func (*AlterSystem) Tag() string { return "ALTER SYSTEM" }

// Tag implements Statement.
func (*Call) Tag() string { return "CALL" }

func (*CreateRole) isStatement()  {}
func (*AlterRole) isStatement()   {}
func (*DropRole) isStatement()    {}
func (*AlterSystem) isStatement() {}
func (*Call) isStatement()        {}
