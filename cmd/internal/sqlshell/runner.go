package sqlshell

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"

	"weir/client"
	"weir/client/api"
	"weir/client/keys"
	"weir/cmd/internal/cli"
	"weir/internal/term"
	"weir/node/config"
	"weir/stream/sql/parse"
)

// OwnersKey is the name of the key that a network's owner has in the home.
const OwnersKey = "weir"

// Options choose the node and the signer of statements.
type Options struct {
	Nodes []string
	Key   string // empty to let the node sign
	Role  string
	// RoleChosen says that the user has named Role, so no query may run as another.
	RoleChosen bool
	Unseal     Unseal
}

// Runner sends each statement to the HTTP API or to a session, or signs it.
type Runner struct {
	Options
	Shell cli.Shell
	In    io.Reader

	HomeDir  func() (string, error)
	Connect  func(nodes ...string) (*client.Client, error)
	HasKey   func(name string) bool
	LoadKey  func(name string) (*keys.Key, error)
	HasToken func() bool   // reports whether Connect has read an API token
	Subject  func() string // the customer to whom that token belongs, or ""

	client  *client.Client
	signer  *client.Signer
	session *session
	sealed  *unsealer
	set     []string // the statements of the open statement set, if they are to be signed; else nil
}

// RunInput shows a prompt if In is a terminal, and otherwise runs it as a script.
func (r *Runner) RunInput(ctx context.Context) error {
	if in, ok := r.In.(*os.File); ok && isInteractive(in, r.Shell.Out) && r.Key == "" {
		return r.prompt(ctx, in)
	}
	b, err := io.ReadAll(r.In)
	if err != nil {
		return fmt.Errorf("read the statements: %w", err)
	}
	return r.RunScript(ctx, string(b))
}

// RunScript runs statements until one fails.
func (r *Runner) RunScript(ctx context.Context, text string) error {
	statements := Split(text)
	if len(statements) == 0 {
		return cli.Usagef("no statement to run: give one with -c or on standard input")
	}
	for _, s := range statements {
		if err := r.Run(ctx, s); err != nil {
			return err
		}
	}
	if r.set != nil {
		return cli.Usagef("the statement set has no END, so none of its statements ran")
	}
	return nil
}

// RunTransaction runs statements atomically, and prints only their notices, to Shell.Err. They are
// read under the default time zone, whatever that of the environment is.
func (r *Runner) RunTransaction(ctx context.Context, statements []string) error {
	if err := r.begin(ctx); err != nil {
		return err
	}
	if r.Key != "" {
		defer func(out io.Writer) { r.Shell.Out = out }(r.Shell.Out)
		r.Shell.Out = io.Discard
		return r.submit(ctx, "", statements)
	}
	if err := r.connect(ctx); err != nil {
		return err
	}
	if len(statements) > 1 { // one alone can take several blocks
		statements = slices.Concat([]string{"BEGIN"}, statements, []string{"COMMIT"})
	}
	for _, s := range append([]string{"SET TIME ZONE 'UTC'"}, statements...) {
		a, err := r.ask(ctx, s, r.In, io.Discard)
		if err != nil {
			return err
		}
		for _, n := range a.Notices {
			fmt.Fprintln(r.Shell.Err, term.Printable(n))
		}
	}
	return nil
}

// Close closes the connections.
func (r *Runner) Close() {
	if r.client != nil {
		r.client.Close()
	}
	if r.session != nil {
		r.session.Close()
	}
}

// begin makes the client, and finds the columns to open.
func (r *Runner) begin(ctx context.Context) (err error) {
	if r.sealed != nil {
		return nil
	}
	if !strings.HasPrefix(r.Nodes[0], "postgres") {
		if r.client, err = r.Connect(r.Nodes...); err != nil {
			return cli.Usage(err)
		}
	}
	r.sealed, err = r.Unseal.newUnsealer(ctx, r.client)
	return err
}

// ask runs a statement in the session.
func (r *Runner) ask(ctx context.Context, statement string, in io.Reader, out io.Writer) (
	*result, error,
) {
	if err := r.checkSession(ctx); err != nil {
		return nil, err
	}
	a, err := r.session.Run(ctx, statement, in, out)
	if err != nil {
		for _, n := range a.Notices {
			fmt.Fprintln(r.Shell.Err, term.Printable(n))
		}
		return nil, err
	}
	notices, err := r.sealed.Open(ctx, a.Columns, a.Rows)
	for _, n := range notices {
		a.Notices = append(a.Notices, "NOTICE: "+n)
	}
	return a, err
}

// Run runs one statement. A query that no session has to answer is told with its height.
func (r *Runner) Run(ctx context.Context, statement string) error {
	if err := r.begin(ctx); err != nil {
		return err
	}
	verb := firstKeyword(statement)
	switch verb {
	case "SELECT", "WITH", "VALUES", "TABLE":
		if r.session != nil || r.client == nil {
			break
		}
		if r.RoleChosen && !r.queriesAsRole(ctx) {
			if r.Key == "" {
				break
			}
			return cli.Usagef("with --key, queries run as the role of the token, which is not %q: "+
				"omit --key, or give a token of that role", r.Role)
		}
		res, err := r.client.Query(ctx, statement)
		var no *api.Error
		if errors.As(err, &no) && no.SQLState == notAQuery {
			break
		}
		// Without a token the HTTP API is anonymous, whereas a session has the role's privileges.
		denied := no != nil && (no.SQLState == "42501" || no.SQLState == "28000" ||
			no.SQLState == "0A000" && strings.Contains(no.Message, "without a role"))
		inRoutine := no != nil && no.Context != "" // it may need to know its caller
		if (denied || inRoutine) && r.Key == "" && !r.HasToken() && r.connect(ctx) == nil {
			break
		}
		if err != nil {
			return err
		}
		notices, err := r.sealed.Open(ctx, res.Columns, res.Rows)
		if err != nil {
			return err
		}
		res.Notices = append(res.Notices, notices...)
		return r.Shell.Print(res, func() { PrintResult(r.Shell.Out, res) })
	}
	if r.Key != "" && verb != "SHOW" && verb != "EXPLAIN" {
		return r.sign(ctx, verb, statement)
	}
	if err := r.connect(ctx); err != nil {
		if !r.HasKey(OwnersKey) || r.client == nil {
			return err
		}
		r.Key = OwnersKey // a node without sessions takes what is signed
		return r.sign(ctx, verb, statement)
	}
	a, err := r.ask(ctx, statement, r.In, r.Shell.Out)
	if err != nil && r.ownerSigns(err) {
		r.Key = OwnersKey
		defer func() { r.Key = "" }()
		return r.sign(ctx, verb, statement)
	}
	if err != nil {
		return err
	}
	if a.Tag == "" && r.Shell.Output == cli.JSON {
		return nil // COPY TO STDOUT has written its rows
	}
	return r.Shell.Print(a, func() { printAnswer(r.Shell.Out, a) })
}

// queriesAsRole reports whether the HTTP API may answer a query that is to run as Role.
func (r *Runner) queriesAsRole(ctx context.Context) bool {
	if !r.HasToken() {
		return r.Key != "" // there is no session, and Role is only the one to sign as
	}
	res, err := r.client.Query(ctx, "SELECT current_user")
	return err == nil && len(res.Rows) == 1 && slices.Equal(Texts(res.Rows)[0], []string{r.Role})
}

// ownerSigns reports whether a statement that the session was denied is to be signed with the
// owner's key instead. That applies on a node that requires authentication, where
// docs/operations/access.md runs CREATE ROLE without --key.
func (r *Runner) ownerSigns(err error) bool {
	e, ok := errors.AsType[*api.Error](err)
	if open, _ := r.session.TxStatus(); !ok || e.SQLState != "42501" || open || r.client == nil {
		return false
	}
	home, _ := r.HomeDir()
	c, err := config.Load(home)
	if err != nil || c.TrustsLocal() {
		return false
	}
	return r.HasKey(OwnersKey)
}

// notAQuery is what the HTTP API says to a statement that only a session runs, such as WITH ...
// INSERT.
const notAQuery = "25006"

// connect opens the session, with the first node that has one.
func (r *Runner) connect(ctx context.Context) (err error) {
	if r.session == nil {
		r.session, err = r.openSession(ctx)
	}
	return err
}

// prompt runs what a person types.
func (r *Runner) prompt(ctx context.Context, in *os.File) error {
	if err := r.begin(ctx); err != nil {
		return err
	}
	if err := r.connect(ctx); err != nil {
		return err
	}
	keys.Prompt = nil // the line editor would take a passphrase for a statement
	screen, _ := r.Shell.Out.(*os.File)
	return r.session.Prompt(ctx, in, screen, func(ctx context.Context, s string, out io.Writer) {
		again, err := false, r.checkSession(ctx) // a new connection would get the password
		if err == nil {
			again, err = r.session.Reconnect(ctx)
		}
		if again && err == nil {
			fmt.Fprintln(out, "The connection was lost; this is a new session.")
		}
		var a *result
		if err == nil {
			a, err = r.ask(ctx, s, strings.NewReader(""), out)
		}
		if err != nil {
			fmt.Fprintf(out, "%v\n", err)
			return
		}
		printAnswer(out, a)
	})
}

// Split splits a text into statements. The last one need not end with a semicolon.
func Split(text string) []string {
	list, rest, _ := parse.Split(text)
	if rest != "" {
		list = append(list, rest)
	}
	return list
}

// firstKeyword returns the first word of a statement in upper case, skipping leading comments.
func firstKeyword(statement string) string {
	for {
		statement = strings.TrimLeft(statement, " \t\r\n(")
		if !strings.HasPrefix(statement, "--") {
			break
		}
		_, statement, _ = strings.Cut(statement, "\n")
	}
	end := strings.IndexFunc(statement, func(r rune) bool { return r < 'A' || r > 'z' })
	if end < 0 {
		end = len(statement)
	}
	return strings.ToUpper(statement[:end])
}

var subscribeInCopy = regexp.MustCompile(`(?i)\(\s*SUBSCRIBE\s`)

// copyStream returns "stdin" or "stdout" for a COPY that uses that stream, and "" for other
// statements.
func copyStream(statement string) string {
	if firstKeyword(statement) != "COPY" {
		return ""
	}
	raws, err := parse.Classify(statement)
	if err != nil && subscribeInCopy.MatchString(statement) { // only nodes can parse SUBSCRIBE
		return "stdout"
	}
	if err != nil || len(raws) != 1 {
		return ""
	}
	text := " " + strings.ToLower(raws[0].Canonical) + " "
	switch {
	case strings.Contains(text, " from stdin "):
		return "stdin"
	case strings.Contains(text, " to stdout "):
		return "stdout"
	}
	return ""
}
