package httpapi_test

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"os"
	"path"
	"reflect"
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"weir/client/api"
	"weir/node/httpapi"
)

var rewrite = flag.Bool("rewrite", false, "regenerate docs/reference/http-api.md")

// object has the members of all the OpenAPI objects that the reference page shows.
type object struct {
	Ref                            string `yaml:"$ref"`
	Name, In, Summary, Description string
	Tags                           []string
	Security                       *[]any
	Parameters                     []*object
	RequestBody                    *object `yaml:"requestBody"`
	Responses, Content, Properties members
	Schema, Items                  *object
	AllOf                          []*object `yaml:"allOf"`
	AnyOf                          []*object `yaml:"anyOf"`
	Type, Required                 any
}

// members is a YAML mapping in the order of the file.
type members []member

type member struct {
	key string
	*object
}

func (m *members) UnmarshalYAML(n *yaml.Node) error {
	for pair := range slices.Chunk(n.Content, 2) {
		*m = append(*m, member{pair[0].Value, &object{}})
		if err := pair[1].Decode((*m)[len(*m)-1].object); err != nil {
			return err
		}
	}
	return nil
}

func (o *object) requires(name string) bool {
	names, _ := o.Required.([]any)
	return slices.Contains(names, any(name))
}

type document struct {
	Info       object
	Tags       []object
	Paths      map[string]members
	Components map[string]members
}

func readOpenAPI(t *testing.T) (d document) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(httpapi.OpenAPI), &d); err != nil {
		t.Fatal(err)
	}
	return d
}

func (d *document) resolve(o *object) *object {
	if o.Ref == "" {
		return o
	}
	all := d.Components[path.Base(path.Dir(o.Ref))]
	return all[slices.IndexFunc(all, func(m member) bool { return m.key == path.Base(o.Ref) })].object
}

func (d *document) typeName(o *object) string {
	switch name := path.Base(o.Ref); {
	case o.Ref != "" && d.resolve(o).Properties != nil:
		return fmt.Sprintf("[%s](#%s)", name, strings.ToLower(name))
	case name == "Hex":
		return "hex"
	case o.Ref != "":
		return d.typeName(d.resolve(o))
	case o.Items != nil:
		return "array of " + d.typeName(o.Items)
	case o.AnyOf != nil:
		return d.typeName(o.AnyOf[0]) + " or " + d.typeName(o.AnyOf[1])
	}
	return strings.ReplaceAll(strings.Trim(fmt.Sprint(o.Type), "[]"), " ", " or ")
}

// body describes a request or a response. JSON is the default, so only its schema is named.
func (d *document) body(o *object) string {
	o = d.resolve(o)
	var kinds []string
	for _, c := range o.Content {
		kind := "`" + c.key + "`"
		if c.Schema != nil && c.key == "application/json" {
			kind = d.typeName(c.Schema)
		} else if c.Schema != nil && strings.HasSuffix(c.key, "json") {
			kind += " of " + d.typeName(c.Schema)
		}
		kinds = append(kinds, kind)
	}
	if kinds == nil {
		return o.Description
	}
	return strings.TrimSpace(strings.Join(kinds, " or ") + ". " + o.Description)
}

// label formats the name of a parameter or a member.
func label(name string, required bool) string {
	if required {
		return "**`" + name + "`**"
	}
	return "`" + name + "`"
}

const parameterHeader = "\n| parameter | type | meaning |\n|---|---|---|\n"

func (d *document) parameterRow(p *object) string {
	name := label(p.Name, p.Required == true)
	if p.In != "query" {
		name += " (" + p.In + ")"
	}
	return fmt.Sprintf("| %s | %s | %s |\n", name, d.typeName(p.Schema), p.Description)
}

// isCommon reports whether more than two operations refer to a parameter.
func isCommon(ref string) bool {
	return ref != "" && strings.Count(httpapi.OpenAPI, ref+`"`) > 2
}

func (d *document) writeOperation(b *strings.Builder, route string, op *object) {
	fmt.Fprintf(b, "\n### `%s`\n\n%s", route, op.Summary)
	if op.Security != nil && len(*op.Security) == 0 {
		b.WriteString(" Open.")
	}
	if b.WriteString("\n"); op.Description != "" {
		fmt.Fprintf(b, "\n%s\n", strings.TrimSpace(op.Description))
	}
	var common []string
	header := parameterHeader
	for _, p := range op.Parameters {
		if isCommon(p.Ref) {
			common = append(common, label(d.resolve(p).Name, false))
		} else {
			b.WriteString(header + d.parameterRow(d.resolve(p)))
			header = ""
		}
	}
	if b.WriteString("\n"); common != nil {
		fmt.Fprintf(b, "- [Common parameters](#common-parameters): %s\n", strings.Join(common, ", "))
	}
	if op.RequestBody != nil {
		fmt.Fprintf(b, "- Body: %s\n", d.body(op.RequestBody))
	}
	for _, r := range op.Responses {
		if r.key != "default" {
			fmt.Fprintf(b, "- %s: %s\n", r.key, d.body(r.object))
		}
	}
}

// writeObject lists the members of an object: in a table, unless they need no description.
func (d *document) writeObject(b *strings.Builder, s member) {
	fmt.Fprintf(b, "\n### %s\n", s.key)
	for _, base := range s.AllOf {
		fmt.Fprintf(b, "\nIt also has the members of %s.\n", d.typeName(base))
	}
	var list []string
	table, described := "\n| member | type | meaning |\n|---|---|---|\n", false
	for _, p := range s.Properties {
		name, typ := label(p.key, s.requires(p.key)), d.typeName(p.object)
		meaning := p.Description
		if typ != "hex" { // which the introduction describes
			meaning = cmp.Or(meaning, d.resolve(p.object).Description)
		}
		described = described || meaning != ""
		list = append(list, name+" ("+typ+")")
		table += fmt.Sprintf("| %s | %s | %s |\n", name, typ, meaning)
	}
	if described {
		b.WriteString(table)
	} else {
		fmt.Fprintf(b, "\nIt has %s.\n", strings.Join(list, ", "))
	}
}

const notation = `Bodies are JSON unless a media type is named. Parameters are in the query string
unless they are marked otherwise. Names in bold are required, and the type hex is a string of bytes
in hexadecimal. See also [Arrow types](arrow.md) and [access control](../operations/access.md).
`

func (d *document) page() string {
	var b strings.Builder
	b.WriteString("# HTTP API\n\n<!-- Generated from node/httpapi/openapi.yaml by make generate. -->")
	fmt.Fprintf(&b, "\n\n%s\n%s\n## Common parameters\n", d.Info.Description, notation)
	b.WriteString(parameterHeader)
	for _, p := range d.Components["parameters"] {
		if isCommon("#/components/parameters/" + p.key) {
			b.WriteString(d.parameterRow(p.object))
		}
	}
	for _, tag := range d.Tags {
		fmt.Fprintf(&b, "\n## %s routes\n", strings.TrimSuffix(
			strings.Replace(tag.Name, "ies", "y", 1), "s"))
		for _, route := range slices.Sorted(maps.Keys(d.Paths)) {
			for _, op := range d.Paths[route] {
				if op.Tags[0] == tag.Name {
					d.writeOperation(&b, strings.ToUpper(op.key)+" "+route, op.object)
				}
			}
		}
	}
	fmt.Fprintf(&b,
		"\n## Errors\n\nAny route can respond with an [Error](#error).\n\n%s\n## Objects\n",
		d.resolve(&object{Ref: "#/components/responses/Error"}).Description)
	for _, s := range d.Components["schemas"] {
		if s.Properties != nil {
			d.writeObject(&b, s)
		}
	}
	return b.String()
}

func TestReference(t *testing.T) {
	const file = "../../docs/reference/http-api.md"
	d := readOpenAPI(t)
	if *rewrite {
		if err := os.WriteFile(file, []byte(d.page()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(file); err != nil || string(got) != d.page() {
		t.Errorf("%s is out of date (%v); run: go test ./node/httpapi -run TestReference -rewrite",
			file, err)
	}
}

// TestSchemasMatchGoTypes compares the members of each object, and which of them are required.
func TestSchemasMatchGoTypes(t *testing.T) {
	d := readOpenAPI(t)
	var check func(reflect.Type)
	check = func(typ reflect.Type) {
		if k := typ.Kind(); k == reflect.Pointer || k == reflect.Slice {
			check(typ.Elem())
		}
		if typ.Kind() != reflect.Struct || typ.PkgPath() == "time" {
			return
		}
		want, got := map[string]bool{}, map[string]bool{}
		for f := range typ.Fields() {
			if name, options, _ := strings.Cut(f.Tag.Get("json"), ","); name != "-" && !f.Anonymous {
				want[name] = options == ""
			}
			check(f.Type)
		}
		schema := d.resolve(&object{Ref: "#/components/schemas/" + typ.Name()})
		for _, p := range schema.Properties {
			got[p.key] = schema.requires(p.key)
		}
		if !maps.Equal(got, want) {
			t.Errorf("openapi.yaml describes %s as\n%v\nbut it is\n%v", typ, got, want)
		}
	}
	for _, v := range []any{
		api.Query{},
		api.Result{},
		api.Lineage{},
		api.Definitions{},
		api.Plan{},
		api.PreviewRequest{},
		api.Preview{},
		api.Changes{},
		api.Ticket{},
		api.Block{},
		api.Receipt{},
		api.Outcome{},
		api.Lane{},
		api.Relations{},
		api.AppHash{},
		api.Header{},
		api.Reported{},
		api.Status{},
		api.Network{},
	} {
		check(reflect.TypeOf(v))
	}
}
