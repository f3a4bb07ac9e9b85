package pgcatalog

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// JDBC declares the placeholders of OUT parameters with the type void.
const (
	voidOID = 2278
	textOID = 25
)

// WithoutVoid removes the parameters of type void from a function call, as PostgreSQL does, because
// they are only placeholders for the results. They are replaced by spaces, so that error positions
// stay valid. oids lists the parameter types, and is returned with text in place of void.
func WithoutVoid(text string, oids []uint32) (string, []uint32) {
	if !slices.Contains(oids, voidOID) {
		return text, oids
	}
	oids = slices.Clone(oids)
	for i, oid := range oids {
		if oid != voidOID {
			continue
		}
		oids[i] = textOID
		n := `\$` + strconv.Itoa(i+1) + `\b`
		out := regexp.MustCompile(n + `\s*,|,\s*` + n + `|` + n)
		for _, m := range findInCode(out, text) {
			text = text[:m[0]] + strings.Repeat(" ", m[1]-m[0]) + text[m[1]:]
		}
	}
	return text, oids
}
