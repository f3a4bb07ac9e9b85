package nested

import (
	"weir/stream/fn"
	"weir/stream/jsonpath"
	"weir/stream/value"
)

// pathCall holds the arguments of an SQL/JSON path function: the document, the path, its variables,
// and whether errors are suppressed.
type pathCall struct {
	x      *fn.Context
	path   *jsonpath.Path
	root   value.JSON
	vars   value.JSON
	silent bool
	scaled bool // see pathDialect
	steps  *int // the step counter in the call's Context
}

// pathDialect describes how a protocol version parses paths and formats their results.
type pathDialect struct {
	parse func(text string) (*jsonpath.Path, *value.Error)
	// scaled is set if numbers that a path computes keep their trailing zeros.
	scaled bool
	// zoned is set for the _tz functions, and local if their last argument has the session's settings.
	zoned, local bool
}

var (
	legacyPaths = pathDialect{parse: jsonpath.Parse}
	exactPaths  = pathDialect{parse: jsonpath.ParseUnicode, scaled: true}

	extendedPaths = pathDialect{parse: jsonpath.ParseExtended, scaled: true}
)

// pathScalar implements a scalar SQL/JSON path function.
type pathScalar func(c pathCall) (value.Datum, *value.Error)

// call unpacks the arguments of a path function. silent is the default if there is no argument for
// it.
func (d pathDialect) call(x *fn.Context, p *jsonpath.Path, a []value.Datum, silent bool) pathCall {
	c := pathCall{x: x, path: p, root: value.ReadJSON(a[0].S), silent: silent, steps: &x.Steps}
	if c.scaled = d.scaled; x.Env.Meter.IsDetailed() {
		c.path = p.Metered(x)
	}
	if d.zoned {
		var s value.Settings
		if d.local {
			s, _ = value.ReadSettings(a[len(a)-1].S) // the binder has written them
			a = a[:len(a)-1]
		}
		c.path = c.path.InZone(&s)
	}
	if !silent { // the operators have no variables and treat references to them as null
		c.vars = value.JSON{Kind: value.JSONObject}
	}
	if len(a) > 2 {
		if c.vars = value.ReadJSON(a[2].S); c.vars.Kind == value.JSONNull {
			c.vars.Kind = value.JSONBool // any non-object, so that it is rejected
		}
	}
	if len(a) > 3 {
		c.silent = a[3].I != 0
	}
	return c
}

// query returns the items that the path selects. If the call is silent, non-fatal errors are
// suppressed.
func (c pathCall) query() ([]value.JSON, *value.Error) {
	list, fatal, err := c.path.Query(c.root, c.vars, c.steps)
	if c.silent && !fatal {
		err = nil
	}
	for i := range list { // computed numbers are always top-level items
		list[i].Scaled = c.scaled || list[i].Scaled
	}
	return list, err
}

// function defines an SQL/JSON path function. A constant path is parsed once per compiled program.
func (d pathDialect) function(
	name string, ret fn.Shape, silent bool, call pathScalar, args ...fn.Shape,
) *fn.Form {
	f := fn.Define(name, ret, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		p, err := d.parse(a[1].S)
		if err != nil {
			return value.NullDatum, err
		}
		return call(d.call(x, p, a, silent))
	}, args...)
	return f.Costs(pathWork).Prepared(func(consts []*value.Datum) fn.Scalar {
		if consts[1] == nil {
			return nil
		}
		p, err := d.parse(consts[1].S)
		return func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			if err != nil {
				return value.NullDatum, err
			}
			return call(d.call(x, p, a, silent))
		}
	})
}

// jsonPathFunctions returns the scalar SQL/JSON path functions. Paths are passed as text.
func jsonPathFunctions(d pathDialect) []*fn.Form {
	j, t, b := value.JSONB, value.Text, value.Bool
	fs := []*fn.Form{
		d.function("jsonb_path_exists_opr", b, true, pathExists, j, t).Infix("@?").
			Describe("Tests whether an SQL/JSON path returns any item; NULL if the path fails on the "+
				"document.",
				`'{"a": [1, 2, 3]}'::jsonb @? '$.a[*] ? (@ > 2)'`, "t"),
		d.function("jsonb_path_match_opr", b, true, pathMatch, j, t).Infix("@@").
			Describe("Returns the result of an SQL/JSON path predicate; NULL if the path fails on "+
				"the document.",
				`'{"a": [1, 2, 3]}'::jsonb @@ '$.a[*] > 2'`, "t"),
	}
	for _, args := range [][]fn.Shape{{j, t}, {j, t, j}, {j, t, j, b}} {
		fs = append(fs,
			d.function("jsonb_path_exists", b, false, pathExists, args...).
				Describe("Tests whether an SQL/JSON path returns any item. Variables are passed in the third "+
					"argument.",
					`jsonb_path_exists('{"a": [1, 2, 3]}', '$.a[*] ? (@ > $min)', '{"min": 2}')`, "t"),
			d.function("jsonb_path_match", b, false, pathMatch, args...).
				Describe("Returns the result of an SQL/JSON path predicate. Variables are passed in the third "+
					"argument.",
					`jsonb_path_match('{"a": [1, 2, 3]}', 'exists($.a[*] ? (@ > $min))', '{"min": 2}')`, "t"),
			d.function("jsonb_path_query_array", j, false, pathArray, args...).
				Describe("Returns all items that an SQL/JSON path selects, as a JSON array.",
					`jsonb_path_query_array('{"a": [1, 2, 3]}', '$.a[*] ? (@ >= 2)')`, "[2, 3]"),
			d.function("jsonb_path_query_first", j, false, pathFirst, args...).
				Describe("Returns the first item that an SQL/JSON path selects, or NULL if there is none.",
					`jsonb_path_query_first('{"a": [1, 2, 3]}', '$.a[*] ? (@ >= 2)')`, "2"))
	}
	return fs
}

func pathExists(c pathCall) (value.Datum, *value.Error) {
	ok, fatal, err := c.path.Exists(c.root, c.vars, c.steps)
	if err == nil {
		return value.NewBool(ok), nil
	}
	if c.silent && !fatal {
		err = nil
	}
	return value.NullDatum, err
}

func pathMatch(c pathCall) (value.Datum, *value.Error) {
	list, err := c.query()
	if err != nil {
		return value.NullDatum, err
	}
	if len(list) == 1 {
		switch list[0].Kind {
		case value.JSONBool:
			return value.NewBool(list[0].Bool), nil
		case value.JSONNull:
			return value.NullDatum, nil
		}
	}
	if c.silent {
		return value.NullDatum, nil
	}
	return value.NullDatum, &value.Error{
		SQLState: "22038", Msg: "single boolean result is expected",
	}
}

func pathArray(c pathCall) (value.Datum, *value.Error) {
	list, err := c.query()
	if err != nil {
		return value.NullDatum, err
	}
	return pathResult(c.x, value.JSON{Kind: value.JSONArray, Elems: list})
}

func pathFirst(c pathCall) (value.Datum, *value.Error) {
	list, err := c.query()
	if err != nil || len(list) == 0 {
		return value.NullDatum, err
	}
	return pathResult(c.x, list[0])
}

// pathResult builds a jsonb value within the limit on its size.
func pathResult(x *fn.Context, j value.JSON) (value.Datum, *value.Error) {
	size := 0
	for _, e := range j.Elems { // check first, since the elements may be many copies of a large value
		if size += len(e.AppendText(nil)); !x.Fits(size) {
			return value.NullDatum, value.ErrRequestedTooLong
		}
	}
	d, err := value.NewJSON(j)
	if err == nil && !x.Fits(len(d.S)) {
		return value.NullDatum, value.ErrRequestedTooLong
	}
	return d, err
}

// jsonPathSets returns the overloads of jsonb_path_query.
func jsonPathSets(d pathDialect) []*fn.SetForm {
	j, t, b := value.JSONB, value.Text, value.Bool
	var fs []*fn.SetForm
	for _, args := range [][]fn.Shape{{j, t}, {j, t, j}, {j, t, j, b}} {
		query := fn.SetForm{
			Name: "jsonb_path_query", Args: args,
			Columns: fn.OneColumn("jsonb_path_query", value.Of(j)), Work: pathWork,
			Rows: func(x *fn.Context, a []value.Datum, emit func([]value.Datum)) *value.Error {
				p, err := d.parse(a[1].S)
				if err != nil {
					return err
				}
				list, err := d.call(x, p, a, false).query()
				if err != nil {
					return err
				}
				if int64(len(list)) > x.Env.Limits.MaxSetRows() {
					return fn.ErrSetRows
				}
				for _, item := range list {
					d, err := pathResult(x, item)
					if err != nil {
						return err
					}
					emit([]value.Datum{d})
				}
				return nil
			},
		}
		fs = append(fs, query.Describe("Returns one row for each item that an SQL/JSON path selects.",
			`jsonb_path_query('{"a": [1, 2, 3]}', '$.a[*] ? (@ >= 2)')`, "2\n3"))
	}
	return fs
}

// pathWork is the cost of the SQL/JSON path functions.
var pathWork = fn.Work{Recompile: 5, Bytes: readJSON, Steps: true}
