package plpgsql

import (
	"strconv"

	"weir/stream/routine"
	"weir/stream/sql/parse"
)

// EXECUTE is compiled to assignments of its text and its parameters to variables without names,
// followed by the instruction for an ordinary statement, whose fragment is Dynamic.

// refusesDynamic skips to a word and emits an error, if the routine is older than EXECUTE.
func (c *compiler) refusesDynamic(end string) bool {
	if c.r.Dynamic {
		return false
	}
	c.skipTo(end)
	c.failure("0A000", "dynamic EXECUTE is not supported: write the statement itself")
	return true
}

// executeStatement compiles what follows EXECUTE. INTO and USING can come in either order.
func (c *compiler) executeStatement() {
	if c.refusesDynamic(";") {
		return
	}
	statement := c.dynamicQuery(";", "into")
	if !c.accept("into") {
		c.emit(routine.Execute, c.fragment(statement), 1)
		return
	}
	strict := 0
	if c.accept("strict") {
		strict = 1
	}
	targets, row := c.targets(), c.temporary()
	if statement.Scope == noParameters {
		statement.Scope = c.using(";")
	}
	c.emit(routine.Into, row, c.fragment(statement), strict)
	c.assignRow(targets, row)
}

// dynamicQuery compiles the text of EXECUTE and its USING clause, up to one of some words.
func (c *compiler) dynamicQuery(ends ...string) Fragment {
	text := c.temporary()
	c.emit(routine.Assign, text, c.expression(Output, c.textUntil(append(ends, "using")...)))
	return Fragment{Dynamic: true, Source: text, Scope: c.using(ends...)}
}

var noParameters = (*Scope)(nil).with("", -1)

// using compiles an optional USING clause, and returns a scope with its values as $1, $2 and so on.
func (c *compiler) using(ends ...string) *Scope {
	scope := noParameters
	for n, ok := 1, c.accept("using"); ok; n, ok = n+1, c.accept(",") {
		v := c.temporary()
		c.assign(target{variable: v}, Fragment{SQL: c.textUntil(append(ends, ",")...)})
		scope = scope.with("$"+strconv.Itoa(n), v)
	}
	return scope
}

// Text returns the text of a dynamic fragment.
func (f *Fragment) Text(in *routine.Frame) (string, error) {
	if in.Values[f.Source].IsNull() {
		return "", &parse.Error{SQLState: "22004", Message: "query string argument of EXECUTE is null"}
	}
	return in.Values[f.Source].S, nil
}

// Parameters returns the variables that hold the USING values of a dynamic fragment, in order.
func (f *Fragment) Parameters() []int {
	list := make([]int, f.Scope.Depth-1)
	for s := f.Scope; s != noParameters; s = s.outer {
		list[s.Depth-2] = s.variable
	}
	return list
}
