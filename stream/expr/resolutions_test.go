package expr_test

import (
	"bufio"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"weir/stream/fn/library"
	"weir/stream/value"
)

var resolutionDetails = flag.String("resolution-details", "", "write every resolution to a file")

// TestResolutions checks that overload resolution, for every function name and every tuple of up to
// three argument types, has not changed since views were first stored. The golden file has one line
// for each name and argument count that existed then, with the number of tuples that resolve and a
// hash of all outcomes. It must never change, and does not cover functions added later. To find out
// which tuples differ, run both versions with -resolution-details and compare the files that they
// write.
func TestResolutions(t *testing.T) {
	var details *bufio.Writer
	if *resolutionDetails != "" {
		f, err := os.Create(*resolutionDetails)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		details = bufio.NewWriter(f)
		defer details.Flush()
	}
	const path = "testdata/resolutions.txt"
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for i, line := range strings.Split(strings.TrimSpace(string(want)), "\n") {
		call, _, _ := strings.Cut(line, " ")
		slash := strings.LastIndexByte(call, '/')
		name, n := call[:slash], int(call[slash+1]-'0')
		good, sum := resolutions(name, n, library.IsSet(name), details)
		if got := fmt.Sprintf("%s %d %x", call, good, sum[:6]); got != line {
			t.Errorf("%s:%d: %s, not %s", path, i+1, got, line)
		}
	}
}

// argumentTypes returns the types to try: untyped literals, every kind, every array and a record.
// For triples, arrays of int4 and text represent all arrays.
func argumentTypes(n int) []value.Type {
	out := []value.Type{{}}
	for k := value.Bool; k < value.Array; k++ {
		out = append(out, value.Of(k))
	}
	for k := value.Bool; k < value.Array; k++ {
		if n < 3 || k == value.Int4 || k == value.Text {
			out = append(out, value.ArrayOf(value.Of(k)))
		}
	}
	record, _ := value.RecordOf([]value.Field{{Name: "a", Type: value.Of(value.Int4)}})
	return append(out, record)
}

// resolutions resolves a name for every tuple of n types.
func resolutions(name string, n int, set bool, details *bufio.Writer) (good int, sum [32]byte) {
	types := argumentTypes(n)
	h := sha256.New()
	args, at := make([]value.Type, n), make([]int, n)
	for {
		for i := range args {
			args[i] = types[at[i]]
		}
		line := resolution(name, args, set)
		if !strings.HasPrefix(line, "4") {
			good++
		}
		fmt.Fprintln(h, at, line)
		if details != nil {
			fmt.Fprintln(details, name, args, line)
		}
		i := n - 1
		for ; i >= 0; i-- {
			if at[i]++; at[i] < len(types) {
				break
			}
			at[i] = 0
		}
		if i < 0 {
			return good, [32]byte(h.Sum(nil))
		}
	}
}

func resolution(name string, args []value.Type, set bool) string {
	if set {
		fn, casts, columns, err := library.ResolveSet(name, args)
		if err != nil {
			return stateOf(err)
		}
		return fmt.Sprint(fn, casts, columns)
	}
	fn, casts, result, err := library.Resolve(name, args)
	if err != nil {
		return stateOf(err)
	}
	return fmt.Sprint(fn, casts, result)
}

func stateOf(err error) string {
	var e *value.Error
	if errors.As(err, &e) {
		return e.SQLState
	}
	return "4 " + err.Error()
}
