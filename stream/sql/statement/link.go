package statement

// ServerAction is what a Server statement does, and the first word of its tag.
type ServerAction string

// The actions on servers.
const (
	CreateServer ServerAction = "CREATE"
	AlterServer  ServerAction = "ALTER"
	DropServer   ServerAction = "DROP"
)

// Server creates, alters or drops servers: networks or databases from which rows are imported.
type Server struct {
	Info
	Action   ServerAction
	Names    []string
	Trust    string // HEIGHT:HASH of a header
	Database string // in place of Trust, a database of the same network
	Optional bool   // IF [NOT] EXISTS
}

// AlterLink starts or stops the imports of a linked relation from servers.
type AlterLink struct {
	Info
	Relation uint32
	Servers  []string
	Drop     bool
}

// Tag implements Statement.
func (s *Server) Tag() string { return string(s.Action) + " SERVER" }

// Tag implements Statement.
func (*AlterLink) Tag() string { return "ALTER TABLE" }

func (*Server) isStatement()    {}
func (*AlterLink) isStatement() {}
