package bind

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/stream/sql/statement"
)

// fixedDatabaseOptions are options of PostgreSQL's CREATE DATABASE, with the values, in lower case,
// that describe every database of Weir.
var fixedDatabaseOptions = map[string][]string{
	"encoding": {"utf8", "utf-8", "unicode"},
	"template": {"template0", "template1"},
}

// createDatabase binds CREATE DATABASE name [MEMBERS 'organisation, ...'].
func (b *binder) createDatabase(s *ast.CreatedbStmt) (statement.Statement, error) {
	members, err := b.databaseMembers(s.Options)
	return &statement.CreateDatabase{Name: s.Dbname, Members: members}, err
}

// alterDatabase binds ALTER DATABASE name MEMBERS 'organisation, ...'.
func (b *binder) alterDatabase(s *ast.AlterDatabaseStmt) (statement.Statement, error) {
	members, err := b.databaseMembers(s.Options)
	if err == nil && members == nil {
		err = b.unsupported(b.raw.Offset, "this form of ALTER DATABASE is",
			"Write ALTER DATABASE name MEMBERS 'organisation, ...'.")
	}
	return &statement.AlterDatabase{Name: s.Dbname, Members: members}, err
}

// databaseMembers returns the sorted names in the option MEMBERS, or nil if that is absent.
func (b *binder) databaseMembers(options *ast.NodeList) (members []string, _ error) {
	for _, item := range Items(options) {
		option, ok := item.(*ast.DefElem)
		if !ok {
			continue
		}
		name := txt.ToLower(option.Defname)
		text, _ := settingText(option.Arg)
		if slices.Contains(fixedDatabaseOptions[name], txt.ToLower(text)) {
			continue
		}
		if name != "members" || members != nil {
			return nil, b.unsupported(b.raw.Offset, "the option "+txt.ToUpper(name)+" "+txt.Quote(text)+
				" of a database is", "A database has only the option MEMBERS 'organisation, ...'.")
		}
		for org := range strings.SplitSeq(text, ",") {
			members = append(members, strings.Trim(org, " \t\r\n"))
		}
	}
	slices.Sort(members)
	return slices.Compact(members), nil
}
