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

	"locale_provider": {"libc"},
	"locale":          {"c", "posix"},
	"lc_collate":      {"c", "posix"},
	"lc_ctype":        {"c", "posix"},
}

// createDatabase binds CREATE DATABASE name [MEMBERS 'organisation, ...'] [OBSERVERS '...'].
func (b *binder) createDatabase(s *ast.CreatedbStmt) (statement.Statement, error) {
	lists, err := b.databaseOptions(s.Options)
	return &statement.CreateDatabase{
		Name: s.Dbname, Members: lists["members"], Observers: lists["observers"],
	}, err
}

// alterDatabase binds ALTER DATABASE name MEMBERS 'organisation, ...' [OBSERVERS '...'].
func (b *binder) alterDatabase(s *ast.AlterDatabaseStmt) (statement.Statement, error) {
	lists, err := b.databaseOptions(s.Options)
	if err == nil && lists["members"] == nil {
		err = b.unsupported(b.raw.Offset, "this form of ALTER DATABASE is",
			"List all that it is to have: ALTER DATABASE name MEMBERS 'a, b' OBSERVERS 'c'.")
	}
	return &statement.AlterDatabase{
		Name: s.Dbname, Members: lists["members"], Observers: lists["observers"],
	}, err
}

// databaseOptions returns the sorted names in the options MEMBERS and OBSERVERS.
func (b *binder) databaseOptions(options *ast.NodeList) (map[string][]string, error) {
	lists := map[string][]string{}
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
		if name != "members" && name != "observers" || lists[name] != nil {
			hint := "A database has the options MEMBERS and OBSERVERS, each once."
			if name == "template" {
				hint = "A database cannot be copied. Create an empty one, and run your migrations or " +
					"restore a dump in it. Run Django's tests without --parallel."
			}
			return nil, b.unsupported(b.raw.Offset, "the option "+txt.ToUpper(name)+" "+txt.Quote(text)+
				" of a database is", hint)
		}
		var orgs []string
		for org := range strings.SplitSeq(text, ",") {
			orgs = append(orgs, strings.Trim(org, " \t\r\n"))
		}
		slices.Sort(orgs)
		lists[name] = slices.Compact(orgs)
	}
	return lists, nil
}
