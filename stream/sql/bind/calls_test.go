package bind_test

import (
	"bufio"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

var (
	rewriteCalls = flag.Bool("calls", false, "write testdata/calls.txt anew")
	callDetails  = flag.String("call-details", "", "write the outcome of every call to a file")
)

// groupFunctions lists the aggregate and window functions.
var groupFunctions = strings.Fields(`count sum min max avg bool_and every bool_or bit_and bit_or
	bit_xor stddev stddev_pop stddev_samp variance var_pop var_samp string_agg array_agg jsonb_agg
	jsonb_object_agg first_value last_value percentile_cont percentile_disc mode covar_pop covar_samp
	corr regr_count regr_avgx regr_avgy regr_sxx regr_syy regr_sxy regr_slope regr_intercept regr_r2
	approx_count_distinct row_number rank dense_rank percent_rank cume_dist ntile lag lead nth_value
	single_value no_such_function`)

// callForms lists the syntactic forms of a call, with # as the placeholder for the arguments.
var callForms = []string{
	"%s(#)", "%s(DISTINCT #)", "%s(#) OVER (ORDER BY at)", "%s(#) FILTER (WHERE c_bool)",
	"%s(#) WITHIN GROUP (ORDER BY c_float8)",
}

// TestCalls checks that each aggregate and window function still binds to the same plan, byte for
// byte, as when views were first stored, for every tuple of up to two arguments. The golden file
// has a line for each function, form and number of arguments, with the number of calls that bind
// and a hash of all outcomes. To find the calls that differ, run both revisions with -call-details
// and compare the files.
func TestCalls(t *testing.T) {
	var details *bufio.Writer
	if *callDetails != "" {
		f, err := os.Create(*callDetails)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		details = bufio.NewWriter(f)
		defer details.Flush()
	}
	cat, columns := everyKind(t)
	var out strings.Builder
	for _, name := range groupFunctions {
		for _, form := range callForms {
			for n, tuples := range argumentTuples(columns, form == callForms[0]) {
				h, good := sha256.New(), 0
				for _, args := range tuples {
					call := strings.Replace(fmt.Sprintf(form, name), "#", args, 1)
					outcome := callOutcome(cat, "SELECT "+call+" FROM every")
					if !strings.HasPrefix(outcome, "!") {
						good++
					}
					fmt.Fprintln(h, call, outcome)
					if details != nil {
						fmt.Fprintln(details, call, outcome)
					}
				}
				fmt.Fprintf(&out, "%s/%d %d %x\n", fmt.Sprintf(form, name), n, good, h.Sum(nil)[:6])
			}
		}
	}
	const path = "testdata/calls.txt"
	if *rewriteCalls {
		if err := os.WriteFile(path, []byte(out.String()), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	old := strings.Split(string(want), "\n")
	for i, l := range strings.Split(out.String(), "\n") {
		if i >= len(old) || old[i] != l {
			t.Errorf("%s:%d: %s differs", path, i+1, l)
		}
	}
}

// everyKind returns a catalog with a stream that has a column of each kind and of some array types,
// and the names of these columns.
func everyKind(t *testing.T) (*catalog.Catalog, []string) {
	t.Helper()
	var columns []string
	text := "CREATE STREAM every (at timestamp"
	for k := value.Bool; k < value.Array; k++ {
		columns = append(columns, "c_"+k.String())
		text += ", c_" + k.String() + " " + value.Of(k).String()
	}
	columns = append(columns, "c_ints", "c_texts", "ROW(c_int4)", "NULL", "'1'", "1", "1.5")
	text += ", c_ints int[], c_texts text[])"
	cat := catalog.New()
	if _, err := run(cat, text, sql.Options{Role: "weir"}); err != nil {
		t.Fatal(err)
	}
	return cat, columns
}

// argumentTuples returns the argument lists, grouped by length. It includes lists of two arguments
// only if pairs is set.
func argumentTuples(columns []string, pairs bool) [][]string {
	out := [][]string{
		{"", "*"}, columns, {"c_float8, c_int4", "c_text, ','", "c_int4, 2", "c_text, 1"},
	}
	if !pairs {
		return out
	}
	for _, a := range columns {
		for _, b := range columns {
			out[2] = append(out[2], a+", "+b)
		}
	}
	return out
}

// callOutcome binds text under protocol version 1, whose results must never change. It returns the
// SQLSTATE and message of the error, or the result type and the plan.
func callOutcome(cat *catalog.Catalog, text string) string {
	raws, err := sql.Parse(text)
	if err == nil {
		var st sql.Statement
		o := sql.Options{Role: "weir", Rules: protocol.For(1)}
		if st, err = sql.Bind(raws[0], cat, o); err == nil {
			node := st.(*sql.Select).Plan
			return fmt.Sprintf("%v %x", node.Schema()[0].Type, sha256.Sum256(plan.Encode(node)))
		}
	}
	var e *sql.Error
	if !errors.As(err, &e) {
		return "! " + err.Error()
	}
	return "! " + e.SQLState + " " + e.Message + " " + e.Hint
}
