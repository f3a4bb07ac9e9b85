// Command trees reads SQL texts, each as a JSON string, and prints the parse tree or the error for
// each, using the grammar that it was built with.
package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"

	"weir/protocol"
	"weir/stream/sql/parse"
)

func main() {
	in, out := json.NewDecoder(os.Stdin), bufio.NewWriter(os.Stdout)
	defer out.Flush()
	for {
		var text string
		if err := in.Decode(&text); errors.Is(err, io.EOF) {
			return
		} else if err != nil {
			panic(err)
		}
		raw, err := parse.Query(text, protocol.Rules{}, nil)
		fmt.Fprintf(out, "%q ", text)
		if err != nil {
			fmt.Fprintf(out, "%v\n", err)
			continue
		}
		print(out, reflect.ValueOf(raw.Tree))
		fmt.Fprintln(out)
	}
}

// print writes a value recursively, following pointers and interfaces.
func print(out io.Writer, v reflect.Value) {
	switch v.Kind() {
	case reflect.Interface, reflect.Pointer:
		if v.IsNil() {
			fmt.Fprint(out, "nil ")
			return
		}
		print(out, v.Elem())
	case reflect.Struct:
		fmt.Fprint(out, v.Type(), "{")
		for i := range v.NumField() {
			print(out, v.Field(i))
		}
		fmt.Fprint(out, "} ")
	case reflect.Slice, reflect.Array:
		fmt.Fprint(out, "[")
		for i := range v.Len() {
			print(out, v.Index(i))
		}
		fmt.Fprint(out, "] ")
	case reflect.String:
		fmt.Fprintf(out, "%q ", v.String())
	case reflect.Bool:
		fmt.Fprint(out, v.Bool(), " ")
	default:
		fmt.Fprintf(out, "%d ", whole(v))
	}
}

func whole(v reflect.Value) any {
	if v.CanUint() {
		return v.Uint()
	}
	return v.Int() // a node has no other kinds
}
