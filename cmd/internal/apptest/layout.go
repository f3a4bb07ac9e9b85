package apptest

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/sql/parse"
)

// The names that every network has.
const (
	publicSchema = "public"
	networkRole  = "network"
	// defaultOrg is the organisation of weir dev.
	defaultOrg = "weir"
)

// object names a relation, type or function, or with an empty name a schema.
type object struct{ schema, name string }

// definition is a statement of the application.
type definition struct {
	item
	about    object   // zero for a statement about roles
	newOwner string   // of OWNER TO or AUTHORIZATION
	roles    []string // all that it names
	err      error    // of the last attempt to run it
}

// creates reports whether d creates the relation, type or function that it is about.
func (d *definition) creates() bool {
	verb, i := d.verb()
	return verb == "create" && d.about.name != "" && !d.words(i+1, "index") &&
		!d.words(i+1, "unique") && !d.words(i+1, "policy") && !d.isTrigger()
}

// isTrigger reports whether a statement creates or changes a trigger, or comments on one.
func (it *item) isTrigger() bool {
	_, i := it.verb()
	return it.words(i+1, "trigger") || it.words(i+1, "constraint", "trigger") ||
		it.words(i+1, "or", "replace", "trigger") ||
		it.words(i, "comment", "on", "trigger")
}

// parseDefinition finds out what a statement is about.
func parseDefinition(it item) (*definition, *Failure) {
	it = withoutCutover(it)
	list, err := parse.Classify(it.text)
	if err != nil {
		return nil, it.failed(err)
	}
	verb, i := it.verb()
	if !slices.Contains([]string{"create", "alter", "grant", "revoke", "comment"}, verb) {
		return nil, it.errorf("%s is not a definition: put it in a file below tests/",
			strings.ToUpper(verb))
	}
	d := &definition{item: it}
	parse.Visit(list[0].Tree, func(n ast.Node) bool {
		if r, ok := n.(*ast.RoleSpec); ok && r.Roletype == ast.ROLESPEC_CSTRING {
			d.roles = append(d.roles, r.Rolename)
		}
		return true
	})
	if at := max(it.find("owner", "to")+1, it.find("authorization")); at > 0 {
		d.newOwner = it.tokens[min(at+1, len(it.tokens)-1)].Text
	}
	if !needsAdminKey(&it) {
		d.about = subject(&it, i)
	}
	return d, nil
}

// withoutCutover blanks FROM WINDOW or FROM HEIGHT, which says how an existing view is to change.
func withoutCutover(it item) item {
	at := max(it.find("from", "window"), it.find("from", "height"))
	if at < 0 || at+5 > it.find("as") || !it.words(at+3, "=") {
		return it
	}
	text := []byte(it.text)
	for i := it.tokens[at].Start; i < it.tokens[at+4].End; i++ {
		if text[i] != '\n' {
			text[i] = ' '
		}
	}
	it.text, it.tokens = string(text), slices.Delete(it.tokens, at, at+5)
	return it
}

// subject returns the object that a statement creates or changes, or the relation of an index, a
// policy or a trigger. i is the token of its verb.
func subject(it *item, i int) object {
	if it.words(i, "grant") || it.words(i, "revoke") {
		i = it.find("on")
	}
	if it.isTrigger() {
		for i += 3; i+1 < len(it.tokens) && !it.words(i-1, "on"); {
			i++
		}
		if !it.words(i+1, ".") {
			return object{publicSchema, it.tokens[i].Text}
		}
	}
	for ; i+1 < len(it.tokens); i++ {
		switch {
		case it.words(i+1, ".") && it.words(i+3, ".") && !it.words(i-1, "column"): // the database
		case it.words(i+1, ".") && i+2 < len(it.tokens):
			return object{it.tokens[i].Text, it.tokens[i+2].Text}
		case it.words(i, "schema", "if", "not", "exists") && i+4 < len(it.tokens):
			return object{schema: it.tokens[i+4].Text}
		case it.words(i, "schema", "authorization") && i+2 < len(it.tokens):
			return object{schema: it.tokens[i+2].Text}
		case it.words(i, "schema"):
			return object{schema: it.tokens[i+1].Text}
		case it.words(i+1, "column") && it.words(i+3, ".") && !it.words(i+5, "."): // table.column
			return object{publicSchema, it.tokens[i+2].Text}
		case slices.ContainsFunc(afterName, func(w string) bool { return it.words(i+1, w) }):
			return object{publicSchema, it.tokens[i].Text}
		}
	}
	return object{publicSchema, it.tokens[i].Text}
}

// afterName has the words that show that the name of a statement's subject had no schema.
var afterName = []string{
	"(", "as", "to", "from", "is", "with", "using", "for", "add", "alter", "set", "owner", "owned",
	"increment", "start", "enable", "disable",
}

// layout is the network that the definitions of an application imply.
type layout struct {
	orgs    []string          // the first runs whatever has no other owner
	joint   []string          // the joint roles
	schemas map[string]string // the owner of each schema that the application creates, or ""
	parent  map[string]string // the organisation of each sub-role
	implied []string          // the sub-roles that the application names, but does not create
}

// newLayout takes the organisations that are known to exist. A private database has no others.
func newLayout(definitions []*definition, orgs []string, private bool) *layout {
	l := &layout{orgs: slices.Clone(orgs), schemas: map[string]string{}, parent: map[string]string{}}
	var created []string
	for _, d := range definitions {
		switch {
		case d.words(0, "create", "role") && d.words(3, "joint"):
			l.joint = append(l.joint, d.tokens[2].Text)
		case d.words(0, "create", "role"), d.words(0, "create", "user"):
			created = append(created, d.tokens[2].Text)
		case d.words(0, "create", "schema"), d.words(0, "alter", "schema"):
			l.schemas[d.about.schema] = cmp.Or(d.newOwner, l.schemas[d.about.schema])
		}
	}
	// weir pull writes CREATE SCHEMA also for public, and for those of organisations and joint roles.
	maps.DeleteFunc(l.schemas, func(name, owner string) bool {
		return name == publicSchema || name == owner && !slices.Contains(created, name)
	})
	if !private {
		l.findOrganisations(definitions)
	}
	// A new owner must be in the organisation of the old one, so OWNER TO decides first.
	for _, d := range definitions {
		l.addSubRole(d.newOwner, d)
	}
	for _, d := range definitions {
		for _, role := range d.roles {
			l.addSubRole(role, d)
		}
	}
	for _, role := range slices.Sorted(maps.Keys(l.parent)) {
		if !slices.Contains(created, role) {
			l.implied = append(l.implied, role)
		}
	}
	return l
}

// findOrganisations takes the members of joint roles, and the owners of the schemas that exist
// without CREATE SCHEMA. Only a network of several organisations has such schemas.
func (l *layout) findOrganisations(definitions []*definition) {
	add := func(org string) {
		_, created := l.schemas[org]
		if org != "" && org != publicSchema && !created && !l.isParty(org) {
			l.orgs = append(l.orgs, org)
		}
	}
	for _, d := range definitions {
		for i := 5; d.words(3, "joint", "(") && i < len(d.tokens) && !d.words(i-1, ")"); i += 2 {
			add(d.tokens[i].Text)
		}
		add(d.about.schema)
	}
	if len(l.orgs) < 2 {
		add(defaultOrg)
	}
	if len(l.orgs) == 0 { // the application creates a schema of that name
		l.orgs = []string{defaultOrg}
	}
}

// isParty reports whether a role is an organisation, a joint role or the network.
func (l *layout) isParty(role string) bool {
	return role == networkRole || slices.Contains(l.orgs, role) || slices.Contains(l.joint, role)
}

func (l *layout) addSubRole(role string, d *definition) {
	if role != "" && !l.isParty(role) && l.parent[role] == "" {
		if l.parent[role] = l.owner(d.about.schema); !slices.Contains(l.orgs, l.parent[role]) {
			l.parent[role] = l.orgs[0]
		}
	}
}

// owner returns the organisation or collective that creates the objects of a schema.
func (l *layout) owner(schema string) string {
	switch owner, created := l.schemas[schema]; {
	case created && l.isParty(owner):
		return owner
	case created:
		return cmp.Or(l.parent[owner], l.orgs[0])
	case schema == publicSchema && len(l.orgs) > 1:
		return networkRole
	case l.isParty(schema):
		return schema
	}
	return l.orgs[0]
}
