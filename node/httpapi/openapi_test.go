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
		return "hexadecimal string"
	case o.Ref != "":
		return d.typeName(d.resolve(o))
	case o.Items != nil:
		return "array of " + d.typeName(o.Items)
	case o.AnyOf != nil:
		return d.typeName(o.AnyOf[0]) + " or " + d.typeName(o.AnyOf[1])
	}
	return strings.ReplaceAll(strings.Trim(fmt.Sprint(o.Type), "[]"), " ", " or ")
}

func (d *document) content(o *object) string {
	var kinds []string
	for _, c := range o.Content {
		kind := "`" + c.key + "`"
		if c.Schema != nil && strings.HasSuffix(c.key, "json") {
			kind += ": " + d.typeName(c.Schema)
		}
		kinds = append(kinds, kind)
	}
	return strings.Join(kinds, "; ")
}

var requiredMark = map[bool]string{true: " (required)"}

func (d *document) writeOperation(b *strings.Builder, route string, op *object) {
	fmt.Fprintf(b, "\n### `%s`\n\n%s", route, op.Summary)
	if op.Security != nil && len(*op.Security) == 0 {
		b.WriteString(" Open.")
	}
	if b.WriteString("\n"); op.Description != "" {
		fmt.Fprintf(b, "\n%s\n", strings.TrimSpace(op.Description))
	}
	if op.Parameters != nil {
		b.WriteString("\n| parameter | in | type | meaning |\n|---|---|---|---|\n")
	}
	for _, p := range op.Parameters {
		p = d.resolve(p)
		fmt.Fprintf(b, "| `%s`%s | %s | %s | %s |\n",
			p.Name, requiredMark[p.Required == true], p.In, d.typeName(p.Schema), p.Description)
	}
	if op.RequestBody != nil {
		body := d.resolve(op.RequestBody)
		fmt.Fprintf(b, "\nBody (%s): %s\n", d.content(body), body.Description)
	}
	b.WriteString("\n| status | body | meaning |\n|---|---|---|\n")
	for _, r := range op.Responses {
		if response := d.resolve(r.object); r.key != "default" {
			fmt.Fprintf(b, "| %s | %s | %s |\n", r.key, d.content(response), response.Description)
		}
	}
}

func (d *document) page() string {
	var b strings.Builder
	fmt.Fprintf(&b,
		"# HTTP API\n\n<!-- Generated from node/httpapi/openapi.yaml by make generate. -->"+
			"\n\n%s\nSee also [Arrow types](arrow.md) and [access control](../operations/access.md).\n",
		d.Info.Description)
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
		if s.Properties == nil {
			continue
		}
		fmt.Fprintf(&b, "\n### %s\n\n", s.key)
		for _, base := range s.AllOf {
			fmt.Fprintf(&b, "It also has the members of %s.\n\n", d.typeName(base))
		}
		b.WriteString("| member | type | meaning |\n|---|---|---|\n")
		for _, p := range s.Properties {
			fmt.Fprintf(&b, "| `%s`%s | %s | %s |\n", p.key, requiredMark[s.requires(p.key)],
				d.typeName(p.object), cmp.Or(p.Description, d.resolve(p.object).Description))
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
