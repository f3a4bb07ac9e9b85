package migrate

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"strings"

	"weir/stream/catalog"
)

// The kinds of objects that have no catalog.Object, and those that the planner treats specially.
const (
	kindRole             = "role"
	kindSchema           = "schema"
	kindType             = "type"
	kindDomain           = "domain"
	kindMaterializedView = "materialized view"
)

// object is a relation, type, function, schema or joint role, as SQL.
type object struct {
	kind         string
	schema, bare string // its name, unquoted
	name         string // as statements write it; with the argument types of a function
	id           uint32
	relation     *catalog.Relation // nil unless it is a relation or a type
	owner        string            // "" if the folder does not state it
	schemaOwner  string            // "" for public
	create       string
	parts        []part
	revokes      []string // the statements that take the default privileges of its schema from it
	reads        []string // the keys of the objects that it depends on
	loses        string   // what is lost if it is dropped
}

// key identifies an object. Streams, tables, views and sequences share their names.
func (o *object) key() string { return namespace(o.kind) + " " + o.name }

func namespace(kind string) string {
	switch kind {
	case kindRole, kindSchema, kindType:
		return kind
	case kindDomain:
		return kindType
	case "function", "aggregate", "procedure":
		return "function"
	}
	return "relation"
}

func (o *object) isView() bool { return strings.HasSuffix(o.kind, "view") }

// alter returns the beginning of a statement that alters the object.
func (o *object) alter() string { return "ALTER " + strings.ToUpper(o.kind) + " " + o.name + " " }

// part returns the part with the given class and name, or nil.
func (o *object) part(c class, name string) *part {
	i := slices.IndexFunc(o.parts, func(p part) bool { return p.class == c && p.name == name })
	if i < 0 {
		return nil
	}
	return &o.parts[i]
}

// sql returns the statements that define the object. They name its owner unless that is the one of
// its schema, or publicOwner in public.
func (o *object) sql(publicOwner string) string {
	list := []string{o.create}
	if o.owner != "" && o.owner != cmp.Or(o.schemaOwner, publicOwner) {
		list = append(list, o.transfer(o.owner))
	}
	list = append(list, o.revokes...)
	for _, p := range o.parts {
		if !p.inline {
			list = append(list, p.add)
		}
	}
	return strings.Join(list, ";\n") + ";\n"
}

func (o *object) transfer(owner string) string {
	if o.kind == "stream" {
		return "ALTER TABLE " + o.name + " OWNER TO " + quote(owner)
	}
	return o.alter() + "OWNER TO " + quote(owner)
}

// class is a kind of part. The words appear in messages.
type class string

const (
	classColumn       class = "column"
	classGenerated    class = "generated column"
	classDefault      class = "default of"
	classIdentity     class = "identity of"
	classNotNull      class = "NOT NULL of"
	classSequence     class = "sequence of"
	classNumbering    class = "sequence options of"
	classConstraint   class = "constraint"
	classIndex        class = "index"
	classWatermark    class = "watermark for"
	classOption       class = "option"
	classLink         class = "link to"
	classPolicy       class = "policy"
	classTrigger      class = "trigger"
	classFiring       class = "firing of trigger"
	classComment      class = "comment on"
	classReaders      class = "readers"
	classGrant        class = "privilege"
	classDefaultGrant class = "default privilege"
	classAttribute    class = "attribute"
	classLabel        class = "label"
	classDefinition   class = "definition" // of a view, function, sequence or role, as a whole
)

// part is something of an object that can change by itself.
type part struct {
	class  class
	name   string // unique within the class
	body   string // equal in two parts that need no statement
	column string // with which it is added and dropped, or ""
	inline bool   // the object's CREATE statement makes it

	// The statements that add it, drop it, and give an existing part this body. Each is "" if there is
	// none. Without alter, a part is dropped and added again.
	add, drop, alter string
	prepare          []string // statements that must precede add, and the alter of readers
	loses            string   // what is lost if it is dropped
	alike            string   // another body that needs no statement
}

// model is the objects of some schemas.
type model struct {
	objects []*object // roles, schemas, and then the rest in the order of their creation
	byKey   map[string]*object
}

func (m *model) add(o *object) { m.objects, m.byKey[o.key()] = append(m.objects, o), o }

func (m *model) byID(id uint32) *object {
	if i := slices.IndexFunc(m.objects, func(o *object) bool { return o.id == id }); i >= 0 {
		return m.objects[i]
	}
	return nil
}

// digest identifies the definitions of a model, whatever their order.
func (m *model) digest() string {
	h := sha256.New()
	for _, key := range slices.Sorted(maps.Keys(m.byKey)) {
		h.Write([]byte(m.byKey[key].sql("")))
	}
	return hex.EncodeToString(h.Sum(nil))
}
