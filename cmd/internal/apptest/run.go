package apptest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"weir/cmd/internal/project"
	"weir/internal/sqlquote"
	"weir/stream/sql/parse"
)

// Failure says where and how a test has failed, or why a file cannot be used.
type Failure struct {
	File     string `json:"file"`
	Line     int    `json:"line"`
	Message  string `json:"message"`
	SQLState string `json:"sqlstate,omitempty"`
	Detail   string `json:"detail,omitempty"`
	Hint     string `json:"hint,omitempty"`
	// The values of the rows are written as in a file of tests.
	Columns    []string   `json:"columns,omitempty"`
	Expected   [][]string `json:"expected,omitempty"`
	Returned   [][]string `json:"returned,omitempty"`
	Difference []string   `json:"difference,omitempty"` // the lines of a table
	Warnings   []string   `json:"warnings,omitempty"`   // of the test and its set-up
}

// Error implements error. The text can have several lines.
func (f *Failure) Error() string {
	text := fmt.Sprintf("%s:%d: %s", f.File, f.Line, f.Message)
	if f.SQLState != "" {
		text += " (SQLSTATE " + f.SQLState + ")"
	}
	if f.Detail != "" {
		text += "\nDETAIL: " + f.Detail
	}
	if f.Hint != "" {
		text += "\nHINT: " + f.Hint
	}
	for _, line := range f.Difference {
		text += "\n" + line
	}
	for _, w := range f.Warnings {
		text += "\nWARNING: " + w
	}
	return text
}

// failed describes the error of a statement, at the line of its position if it has one.
func (it *item) failed(err error) *Failure {
	e, ok := errors.AsType[*parse.Error](err)
	if !ok {
		return it.errorf("%v", err)
	}
	f, text := it.errorf("%s", e.Message), []rune(it.text)
	f.Line += strings.Count(string(text[:min(max(e.Position-1, 0), len(text))]), "\n")
	f.SQLState, f.Detail, f.Hint = e.SQLState, e.Detail, e.Hint
	return f
}

// Result is the outcome of one test.
type Result struct {
	Name    string   `json:"name"`
	File    string   `json:"file"`
	Line    int      `json:"line"`
	Failure *Failure `json:"failure,omitempty"` // nil if it has passed
}

// Run runs those tests of the application in dir whose name or file matches only, and reports each.
// An error means that the tests could not be run. File names begin with dir.
func Run(ctx context.Context, dir string, only *regexp.Regexp, report func(Result)) error {
	if _, err := os.ReadDir(dir); err != nil {
		return err
	}
	suites, databases, err := readSuites(dir, only)
	if err != nil {
		return err
	}
	base, role, err := install(ctx, dir, databases)
	if err != nil {
		return err
	}
	defer base.close()
	for _, s := range suites {
		if err := s.run(ctx, runner{base, session{parse.Database, role}}, report); err != nil {
			return err
		}
	}
	return nil
}

// readSuites parses all files of tests, and returns the selected tests and their databases.
func readSuites(dir string, only *regexp.Regexp) (suites []*suite, databases []*database, _ error) {
	files, err := project.ReadTests(dir)
	if len(files) == 0 && (err == nil || errors.Is(err, fs.ErrNotExist)) {
		return nil, nil, fmt.Errorf("there are no *.sql files in %s",
			filepath.Join(dir, project.TestsFolder))
	} else if err != nil {
		return nil, nil, err
	}
	for _, f := range files {
		named := project.File{Path: filepath.Join(dir, f.Path), Text: f.Text}
		s, fail := &suite{}, (*Failure)(nil)
		if listsDatabases(f) {
			databases, fail = parseDatabases(named)
		} else {
			s, fail = parseSuite(named)
		}
		if fail != nil {
			return nil, nil, fail
		}
		s.tests = slices.DeleteFunc(s.tests, func(t test) bool {
			return !only.MatchString(t.name) && !only.MatchString(f.Path)
		})
		if len(s.tests) > 0 {
			suites = append(suites, s)
		}
	}
	if suites == nil {
		return nil, nil, fmt.Errorf("no test or file matches %q", only)
	}
	return suites, databases, nil
}

// run runs the set-up once, and each test on a copy of its result. If the set-up fails, all do.
func (s *suite) run(ctx context.Context, base runner, report func(Result)) error {
	shared, err := base.fork()
	if err != nil {
		return err
	}
	defer shared.net.close()
	setupFailure := shared.steps(ctx, s.setup)
	for _, t := range s.tests {
		result := Result{Name: t.name, File: t.file, Line: t.line, Failure: setupFailure}
		if setupFailure == nil {
			r, err := shared.fork()
			if err != nil {
				return err
			}
			result.Failure = r.steps(ctx, t.steps)
			r.net.close()
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		report(result)
	}
	return nil
}

// runner runs steps on a network.
type runner struct {
	net *network
	session
}

// session says where and as whom statements run.
type session struct{ database, role string }

// inTransaction reports whether the present session has an open transaction.
func (r *runner) inTransaction() bool {
	net := cmp.Or(r.net.private[r.database], r.net)
	c := net.sessions[r.role]
	return c != nil && c.inTransaction && (net != r.net || r.database == parse.Database)
}

func (r runner) fork() (_ *runner, err error) {
	r.net, err = r.net.fork()
	return &r, err
}

// steps runs steps up to the first that fails.
func (r *runner) steps(ctx context.Context, steps []step) (fail *Failure) {
	began := map[session]place{} // of each open transaction
	for i := 0; i < len(steps) && fail == nil; i++ {
		fail = r.step(ctx, &steps[i])
		if !r.inTransaction() {
			delete(began, r.session)
		} else if _, ok := began[r.session]; !ok {
			began[r.session] = steps[i].place
		}
	}
	if open := slices.Collect(maps.Values(began)); fail == nil && open != nil {
		first := slices.MinFunc(open, func(a, b place) int { return a.line - b.line })
		fail = first.errorf("this transaction has no COMMIT or ROLLBACK")
	}
	if fail != nil {
		fail.Warnings = *r.net.warnings
	}
	return fail
}

func (r *runner) step(ctx context.Context, s *step) *Failure {
	switch s.directive {
	case "as":
		role := s.text
		if tokens, err := parse.Tokens(role); err == nil && len(tokens) == 1 {
			role = tokens[0].Text
		}
		net, err := r.net.in(ctx, r.database, role)
		if err != nil { // a statement will fail, unless it is for another database
			net = r.net
		}
		if org, _ := net.Role(role); org == "" {
			f := s.errorf("role %q does not exist", role)
			f.Hint = "The definitions do not name it. Add CREATE ROLE to the set-up."
			return f
		}
		r.role = role
		return nil
	case "connect":
		r.database = s.text
		return nil
	case "at", "advance":
		return r.moveClock(ctx, s)
	}
	var result *result
	net, err := r.net.in(ctx, r.database, r.role)
	if err == nil {
		result, err = net.run(ctx, r.role, &s.item)
	}
	e, _ := errors.AsType[*parse.Error](err)
	expected := strings.TrimSpace("error " + s.sqlState + " " + s.message)
	switch {
	case e != nil && e.SQLState == s.sqlState && strings.Contains(e.Message, s.message):
		return nil
	case err != nil:
		f := s.failed(err)
		if s.sqlState != "" {
			f.Message = "expected " + expected + ", but got: " + f.Message
		}
		return f
	case s.sqlState != "":
		return s.errorf("expected %s, but the statement succeeded", expected)
	case s.expects || result.columns != nil:
		return compare(s, result)
	}
	return nil
}

// moveClock lets the session evaluate the time, so that it has the syntax and zone of SQL.
func (r *runner) moveClock(ctx context.Context, s *step) *Failure {
	now := r.net.Now()
	value := sqlquote.Literal(strings.Trim(s.text, "';"))
	if s.directive == "advance" {
		value = now.Format("'2006-01-02 15:04:05.999999Z'") + "::timestamptz + " + value + "::interval"
	} else {
		value += "::timestamptz"
	}
	net, err := r.net.in(ctx, r.database, r.role)
	if err != nil {
		return s.failed(err)
	}
	result, err := net.query(ctx, r.role, "SELECT (extract(epoch FROM "+value+") * 1000000)::bigint")
	if err != nil {
		return s.failed(err)
	}
	micros, err := strconv.ParseInt(result.rows[0][0], 10, 64)
	switch to := time.UnixMicro(micros); {
	case err != nil || to.Year() > maxYear:
		return s.errorf("the clock cannot go beyond the year %d", maxYear)
	case to.Before(now):
		return s.errorf("the clock cannot go back from %s", now.Format("2006-01-02 15:04:05.999999 UTC"))
	default:
		err = r.net.SetTime(ctx, to)
	}
	if err != nil {
		return s.failed(err)
	}
	return nil
}

// maxYear is the last that the time of a block header can have.
const maxYear = 9999
