package catalog

import (
	"bytes"
	"fmt"
	"slices"

	"weir/internal/canon"
	"weir/internal/txt"
	"weir/stream/value"
)

// LeafFunction is the one leaf of a function. Its id comes from the counter of relations.
const LeafFunction LeafKind = 4

// MaxFunctionArgs is how many parameters a function can have; else 54023.
const MaxFunctionArgs = 100

// Formats of the leaf of a function.
const (
	functionFormat  = 1
	functionSchemed = 2 // in a schema other than public
	functionOptions = 4 // with options
)

// Function is a user-defined function. Statements that call it take its body over when they are
// bound. Definitions that do are bound again when it is replaced: see Binding.
type Function struct {
	ID     uint32
	Schema uint32 // Public, or the id of a schema
	Name   string
	Owner  string // role
	SQL    string // canonical text of the CREATE statement
	Args   []Argument
	Result value.Type
	Strict bool // NULL for a NULL argument
	// Body is bound expression bytes (expr codec): column i is argument i. See also FunctionKind.
	Body []byte
	// Functions is the version of the function library under which Body was bound.
	Functions uint32
	Options   Options // since version 3
}

// Argument is a parameter; its name may be empty.
type Argument struct {
	Name string
	Type value.Type
}

// Signature is the function as it is named in messages: f(integer,text).
func (f *Function) Signature() string {
	var b bytes.Buffer
	b.WriteString(f.Name + "(")
	for i, a := range f.Args {
		if i > 0 {
			b.WriteByte(',')
		}
		b.WriteString(a.Type.String())
	}
	return b.String() + ")"
}

// FunctionByID returns the function of an id, nil if there is none.
func (c *Catalog) FunctionByID(id uint32) *Function { return c.functions[id] }

// SameFunction returns the function with the schema, the name and the argument types of f, nil if
// there is none.
func (c *Catalog) SameFunction(f *Function) *Function {
	for _, id := range sortedIDs(c, c.functions) {
		if o := c.functions[id]; o.Name == f.Name && o.Schema == f.Schema && f.SameKinds(o) {
			return o
		}
	}
	return nil
}

// SameKinds reports whether two functions have the same signature as far as the catalog can tell.
func (f *Function) SameKinds(o *Function) bool {
	return slices.EqualFunc(o.Args, f.Args, func(a, b Argument) bool { // an enum counts as text
		return a.Type.Kind == b.Type.Kind && a.Type.Elem == b.Type.Elem &&
			a.Type.RowID() == b.Type.RowID()
	})
}

// CheckNewFunction judges whether a function could be created: its name (42602, 42622, 42939),
// one of the same signature (42723), too many arguments (54023).
func (c *Catalog) CheckNewFunction(f *Function, replace bool) error {
	if err := checkName("function", f.Name); err != nil {
		return err
	}
	if err := CheckRelationName(f.Name); err != nil {
		return err
	}
	if len(f.Args) > MaxFunctionArgs {
		return &Error{
			SQLState: "54023",
			Message:  fmt.Sprintf("functions cannot have more than %d arguments", MaxFunctionArgs),
		}
	}
	if !replace && c.SameFunction(f) != nil {
		return &Error{
			SQLState: "42723",
			Message:  txt.Sprintf("function %q already exists with same argument types", f.Name),
		}
	}
	return nil
}

// CreateFunction adds f, in the place and under the id of the one with its signature if there is
// one. f must not be in any catalog yet.
func (c *Catalog) CreateFunction(f *Function) {
	if old := c.SameFunction(f); old != nil {
		f.ID = old.ID
	} else {
		f.ID = c.next
		c.next++
	}
	c.functions[f.ID] = f
}

// MoveFunction puts f in the place of the function with its id, which has another name or schema.
func (c *Catalog) MoveFunction(f *Function) { c.functions[f.ID] = f }

// Calls reports whether the text that some options belong to calls a function.
func (o Options) Calls(function uint32) bool {
	list, _ := o.Bindings()
	return slices.ContainsFunc(list, func(b Binding) bool {
		return b.Class == ClassFunction && b.ID == function
	})
}

// DropFunction removes a function.
func (c *Catalog) DropFunction(id uint32) { delete(c.functions, id) }

// AppendFunction appends the leaf of f:
//
//	format, id u32, name, owner, SQL, arguments (name, type 3 bytes), result type 3 bytes,
//	strict, body, function library version
//
// One in a schema other than public has format 2, and schema u32 behind that. One with options
// has format 4, and the schema and the options behind that.
func AppendFunction(b []byte, f *Function) []byte {
	format := byte(functionFormat)
	if f.Schema != Public {
		format = functionSchemed
	}
	if len(f.Options) > 0 {
		format = functionOptions
	}
	b = append(b, format)
	b = canon.AppendU32(b, f.ID)
	b = canon.AppendString(b, f.Name)
	b = canon.AppendString(b, f.Owner)
	b = canon.AppendString(b, f.SQL)
	b = canon.AppendUvarint(b, uint64(len(f.Args)))
	for _, a := range f.Args {
		b = canon.AppendString(b, a.Name)
		b = appendArgumentType(b, a.Type)
	}
	b = appendArgumentType(b, f.Result)
	b = canon.AppendBool(b, f.Strict)
	b = canon.AppendString(b, f.Body)
	b = canon.AppendUvarint(b, uint64(f.Functions))
	if format != functionFormat {
		b = canon.AppendU32(b, f.Schema)
	}
	if format == functionOptions {
		b = appendOptions(b, f.Options)
	}
	return b
}

// DecodeFunction reads the leaf of a function. It accepts only what AppendFunction writes.
func DecodeFunction(b []byte) (*Function, error) {
	rd := canon.NewReader(b)
	format := rd.Byte()
	if format != functionFormat && format != functionSchemed && format != functionOptions {
		rd.Fail(errFormat)
	}
	f := &Function{ID: rd.U32(), Name: rd.String(), Owner: rd.String(), SQL: rd.String()}
	for range rd.Count() {
		f.Args = append(f.Args, Argument{Name: rd.String(), Type: readType(rd)})
	}
	f.Result, f.Strict = readType(rd), rd.Bool()
	f.Body, f.Functions = bytes.Clone(rd.Bytes()), uint32(rd.Int(1<<32-1))
	if format != functionFormat {
		f.Schema = rd.U32()
	}
	if format == functionOptions {
		f.Options = readOptions(rd)
	}
	if err := rd.Close(); err != nil {
		return nil, err
	}
	if !bytes.Equal(AppendFunction(make([]byte, 0, len(b)), f), b) {
		return nil, errCanonical
	}
	return f, nil
}

// appendArgumentType appends kind, precision and scale; of an array the kind of its elements stands
// for the precision, unless it keeps its modifier. A record, or an array of records, is followed by
// whether it is an array, and by its fields.
func appendArgumentType(b []byte, t value.Type) []byte {
	if t.Kind == value.Record || t.Elem == value.Record {
		b = append(b, byte(value.Record), t.Precision, t.Scale)
		return canon.AppendString(canon.AppendBool(b, t.Kind == value.Array), t.Fields)
	}
	if t.Kind == value.Array && !keepsModifier(t.ElemType()) {
		return append(b, byte(t.Kind), byte(t.Elem), 0)
	}
	return t.AppendHead(b)
}

// keepsModifier reports whether an array of elem is encoded with the modifier of elem. The first
// byte of such a modifier is no kind.
func keepsModifier(elem value.Type) bool {
	return elem.EnumNumber() > 0 || elem.IsJSON() || elem.Spelling().Valid()
}

func readType(rd *canon.Reader) value.Type {
	t := value.ReadTypeHead(rd.Byte)
	if t.Kind == value.Record {
		if rd.Bool() {
			t.Kind, t.Elem = value.Array, value.Record
		}
		if t.Fields = rd.String(); t.Validate() != nil {
			rd.Fail(canon.ErrValue)
		}
		return t
	}
	if t.Kind == value.Array {
		if t.Elem = value.Text; keepsModifier(t.ElemType()) {
			return t
		}
		t = value.Type{Kind: t.Kind, Elem: value.Kind(t.Precision)}
	}
	if t.Kind >= value.NumKinds || t.Elem > value.JSONB && !t.Elem.Ranged() {
		rd.Fail(canon.ErrValue)
	}
	return t
}
