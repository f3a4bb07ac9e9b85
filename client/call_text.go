package client

import (
	"database/sql/driver"
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"weir/client/api"
	"weir/internal/sqlquote"
)

const (
	identifier = `(?:[\pL_][\pL\pN_]*|"(?:[^"\x00]|"")+")`
	qualified  = identifier + `(?:\.` + identifier + `)?`
	typeName   = qualified + `(?: (?:precision|varying|with(?:out)? time zone))?(?:\[\])?`
	typeList   = typeName + `(?:, ?` + typeName + `)*`
)

var (
	signature     = regexp.MustCompile(`^(` + qualified + `)(?:\((` + typeList + `)\))?$`)
	signatureType = regexp.MustCompile(typeName)
)

// CallText returns the statement that calls a procedure.
//
// procedure is a name as in SQL, optionally with its schema. The types of the arguments follow from
// the procedure's parameters. To choose among overloads, add them: "pay(text, numeric)".
//
// An argument is nil, a string, a boolean, a number, a []byte, a json.RawMessage, a time.Time, a
// time.Duration, a driver.Valuer, an encoding.TextMarshaler, or a pointer to or slice of these. It
// becomes a literal, whatever it contains. As in PostgreSQL, an OUT parameter takes a nil.
func CallText(procedure string, args ...any) (string, error) {
	m := signature.FindStringSubmatch(procedure)
	if m == nil {
		return "", &api.Error{
			SQLState: "42602", Message: fmt.Sprintf("%q is not the name of a procedure", procedure),
		}
	}
	types := signatureType.FindAllString(m[2], -1)
	if types != nil && len(types) != len(args) {
		return "", &api.Error{SQLState: "42883", Message: fmt.Sprintf(
			"%s takes %d arguments, not %d", procedure, len(types), len(args))}
	}
	list := make([]string, len(args))
	for i, arg := range args {
		text, err := argumentText(arg)
		switch {
		case err != nil:
			return "", &api.Error{SQLState: "42804", Message: fmt.Sprintf("argument %d: %v", i+1, err)}
		case text == nil:
			list[i] = "NULL"
		case !utf8.ValidString(*text) || strings.Contains(*text, "\x00"):
			return "", &api.Error{
				SQLState: "22021", Message: fmt.Sprintf("argument %d has a NUL or invalid UTF-8", i+1),
			}
		default:
			list[i] = sqlquote.Literal(*text)
		}
		if types != nil {
			list[i] += "::" + types[i]
		}
	}
	return "CALL " + m[1] + "(" + strings.Join(list, ", ") + ")", nil
}

// argumentText returns a value in PostgreSQL's text format, or nil for NULL.
func argumentText(arg any) (*string, error) {
	v := reflect.ValueOf(arg)
	if k := v.Kind(); arg == nil || (k == reflect.Pointer || k == reflect.Slice) && v.IsNil() {
		return nil, nil
	}
	switch arg := arg.(type) {
	case json.RawMessage:
		return new(string(arg)), nil
	case []byte:
		return new(fmt.Sprintf(`\x%x`, arg)), nil
	case time.Time: // in UTC, since a timestamp would ignore the offset
		return new(arg.UTC().Format(time.RFC3339Nano)), nil
	case *time.Time:
		return argumentText(*arg)
	case time.Duration:
		return new(fmt.Sprintf("%d microseconds", arg.Microseconds())), nil
	case driver.Valuer:
		value, err := arg.Value()
		if err != nil {
			return nil, err
		}
		return argumentText(value)
	case encoding.TextMarshaler:
		text, err := arg.MarshalText()
		return new(string(text)), err
	}
	switch {
	case v.Kind() == reflect.Pointer:
		return argumentText(v.Elem().Interface())
	case v.Kind() == reflect.Slice:
		return arrayText(v)
	case v.Kind() == reflect.String:
		return new(v.String()), nil
	case v.Kind() == reflect.Bool:
		return new(fmt.Sprint(v.Bool())), nil
	case v.CanInt():
		return new(fmt.Sprint(v.Int())), nil
	case v.CanUint():
		return new(fmt.Sprint(v.Uint())), nil
	case v.CanFloat():
		text := strconv.FormatFloat(v.Float(), 'f', -1, v.Type().Bits())
		return new(strings.Replace(text, "Inf", "Infinity", 1)), nil
	}
	return nil, fmt.Errorf("a value of type %T has no SQL type", arg)
}

var escapeElement = strings.NewReplacer(`\`, `\\`, `"`, `\"`)

func arrayText(v reflect.Value) (*string, error) {
	list := make([]string, v.Len())
	for i := range list {
		element := v.Index(i).Interface()
		text, err := argumentText(element)
		switch {
		case err != nil:
			return nil, err
		case text == nil:
			list[i] = "NULL"
		case isArray(element):
			list[i] = *text
		default:
			list[i] = `"` + escapeElement.Replace(*text) + `"`
		}
	}
	return new("{" + strings.Join(list, ",") + "}"), nil
}

// isArray reports whether argumentText writes a value that is not nil as an array.
func isArray(arg any) bool {
	switch arg.(type) {
	case json.RawMessage, []byte, driver.Valuer, encoding.TextMarshaler:
		return false
	}
	return reflect.TypeOf(arg).Kind() == reflect.Slice
}
