package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/client/api"
	"weir/client/keys"
	"weir/cmd/internal/cli"
	"weir/internal/term"
	"weir/node/config"
)

// sqlFlags are the flags of weir sql.
type sqlFlags struct {
	nodes     []string
	command   string
	key, role string
	open      unsealFlags
}

func (sh *shell) sqlCommand() *cobra.Command {
	var f sqlFlags
	cmd := &cobra.Command{
		Use:   "sql",
		Short: "Run SQL, from a prompt or a script",
		Long: "Runs the statements given by -c, typed at a prompt, or read from standard input. As\n" +
			"with psql, they run in a session on the node, which signs their changes. With --key you\n" +
			"sign them yourself, and each statement is a separate transaction. --node\n" +
			"postgres://host:port uses only the node's PostgreSQL port.\n" +
			"\n" +
			"--open bills.price decrypts that column, if its values are sealed for the identity in\n" +
			"--identity. --open bills.price=text also specifies the type.",
		Example: "  weir sql\n" +
			"  weir sql -c \"SELECT * FROM routes ORDER BY flights DESC LIMIT 5\"\n" +
			"  weir sql --key alice --role ops < schema.sql\n" +
			"  weir sql --open bills.price --identity alice.txt -c \"SELECT * FROM bills\"",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			r := &runner{sh: sh, f: f}
			defer r.close()
			text := f.command
			if !cmd.Flags().Changed("command") {
				if in, ok := sh.in.(*os.File); ok && isInteractive(sh.in, sh.out) && f.key == "" {
					return r.prompt(cmd.Context(), in)
				}
				b, err := io.ReadAll(sh.in)
				if err != nil {
					return fmt.Errorf("read the statements: %w", err)
				}
				text = string(b)
			}
			statements := splitStatements(text)
			if len(statements) == 0 {
				return usagef("no statement to run: give one with -c or on standard input")
			}
			for _, s := range statements {
				if err := r.run(cmd.Context(), s); err != nil {
					return err
				}
			}
			if r.set != nil {
				return usagef("the statement set has no END, so none of its statements ran")
			}
			return nil
		},
	}
	sh.sessionFlags(cmd, &f)
	cmd.Flags().StringVarP(&f.command, "command", "c", "", "the statements to run")
	f.open.add(cmd)
	return cmd
}

// sessionFlags adds the flags that choose the node and the signer of statements.
func (sh *shell) sessionFlags(cmd *cobra.Command, f *sqlFlags) {
	sh.nodeFlag(cmd, &f.nodes)
	keyFlags(cmd, &f.key, &f.role)
	key := cmd.Flags().Lookup("key")
	key.DefValue, f.key = "", ""
	key.Usage = "sign with this key of the home, or key file, instead of letting the node sign"
	cmd.Flags().Lookup("role").Usage = "role to run the statements as"
}

// ownersKey is the name of the key that a network's owner has in his home.
const ownersKey = "weir"

// runner runs statements, each where it belongs.
type runner struct {
	sh      *shell
	f       sqlFlags
	client  *client.Client
	signer  *client.Signer
	session *sqlSession
	sealed  *unsealer
	set     []string // the statements of the open statement set, if they are to be signed; else nil
}

func (r *runner) close() {
	if r.client != nil {
		r.client.Close()
	}
	if r.session != nil {
		r.session.Close()
	}
}

// begin makes the client, and finds the columns to open.
func (r *runner) begin(ctx context.Context) (err error) {
	if r.sealed != nil {
		return nil
	}
	if !strings.HasPrefix(r.f.nodes[0], "postgres") {
		if r.client, err = r.sh.connect(r.f.nodes...); err != nil {
			return cli.Usage(err)
		}
	}
	r.sealed, err = r.f.open.newUnsealer(ctx, r.client)
	return err
}

// ask runs a statement in the session.
func (r *runner) ask(ctx context.Context, statement string, in io.Reader, out io.Writer) (
	*sqlResult, error,
) {
	a, err := r.session.Run(ctx, statement, in, out)
	if err != nil {
		return nil, err
	}
	notices, err := r.sealed.Open(ctx, a.Columns, a.Rows)
	for _, n := range notices {
		a.Notices = append(a.Notices, "NOTICE: "+n)
	}
	return a, err
}

// run runs one statement. A query that no session has to answer is told with its height.
func (r *runner) run(ctx context.Context, statement string) error {
	if err := r.begin(ctx); err != nil {
		return err
	}
	verb := firstKeyword(statement)
	switch verb {
	case "SELECT", "WITH", "VALUES", "TABLE":
		if r.session != nil || r.client == nil {
			break
		}
		res, err := r.client.Query(ctx, statement)
		var no *api.Error
		if errors.As(err, &no) && no.SQLState == notAQuery {
			break
		}
		// Without a token the HTTP API is anonymous, whereas a session has the role's privileges.
		denied := no != nil && (no.SQLState == "42501" || no.SQLState == "28000")
		if denied && r.f.key == "" && !r.sh.tokens.used && r.connect(ctx) == nil {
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
		return r.sh.print(res, func() { printResult(r.sh.out, res) })
	}
	if r.f.key != "" && verb != "SHOW" && verb != "EXPLAIN" {
		return r.sign(ctx, verb, statement)
	}
	if err := r.connect(ctx); err != nil {
		if !r.sh.hasKey(ownersKey) || r.client == nil {
			return err
		}
		r.f.key = ownersKey // a node without sessions takes what is signed
		return r.sign(ctx, verb, statement)
	}
	a, err := r.ask(ctx, statement, r.sh.in, r.sh.out)
	if err != nil && r.ownerSigns(err) {
		r.f.key = ownersKey
		defer func() { r.f.key = "" }()
		return r.sign(ctx, verb, statement)
	}
	if err != nil {
		return err
	}
	if a.Tag == "" && r.sh.json() {
		return nil // COPY TO STDOUT has written its rows
	}
	return r.sh.print(a, func() { printAnswer(r.sh.out, a) })
}

// ownerSigns reports whether a statement that the session was denied is to be signed with the
// owner's key instead. That applies on a node that requires authentication, for compatibility.
func (r *runner) ownerSigns(err error) bool {
	e, ok := errors.AsType[*api.Error](err)
	if open, _ := r.session.TxStatus(); !ok || e.SQLState != "42501" || open || r.client == nil {
		return false
	}
	home, _ := r.sh.homeDir()
	c, err := config.Load(home)
	if err != nil || c.Access == nil || c.Access.TrustLocal {
		return false
	}
	return r.sh.hasKey(ownersKey)
}

// notAQuery is what the HTTP API says to a statement that only a session runs, such as WITH ...
// INSERT.
const notAQuery = "25006"

// connect opens the session, with the first node that has one.
func (r *runner) connect(ctx context.Context) (err error) {
	if r.session == nil {
		r.session, err = r.sh.openSession(ctx, r.f.nodes, r.f.role)
	}
	return err
}

// prompt runs what a person types.
func (r *runner) prompt(ctx context.Context, in *os.File) error {
	if err := r.begin(ctx); err != nil {
		return err
	}
	if err := r.connect(ctx); err != nil {
		return err
	}
	keys.Prompt = nil // the line editor would take a passphrase for a statement
	screen, _ := r.sh.out.(*os.File)
	return r.session.Prompt(ctx, in, screen, func(ctx context.Context, s string, out io.Writer) {
		again, err := r.session.Reconnect(ctx)
		if again && err == nil {
			fmt.Fprintln(out, "The connection was lost; this is a new session.")
		}
		var a *sqlResult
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

// printAnswer writes what a session answered as psql does.
func printAnswer(out io.Writer, a *sqlResult) {
	for _, n := range a.Notices {
		fmt.Fprintln(out, n)
	}
	if len(a.Columns) == 0 {
		if a.Tag != "" {
			fmt.Fprintln(out, a.Tag)
		}
		return
	}
	printRows(out, a.Columns, a.Rows)
	fmt.Fprintf(out, "(%s)\n", count(len(a.Rows), "row"))
}

// printResult writes an answer as psql does.
func printResult(out io.Writer, res *api.Result) {
	printRows(out, res.Columns, res.Rows)
	for _, n := range res.Notices {
		fmt.Fprintf(out, "NOTICE: %s\n", n)
	}
	fmt.Fprintf(out, "(%s, as of block %d)\n", count(len(res.Rows), "row"), res.Height)
}

func printRows(out io.Writer, columns []api.Column, values [][]*string) {
	header, right := make([]string, len(columns)), make([]bool, len(columns))
	for i, c := range columns {
		header[i], right[i] = c.Name, isNumber(c.Type)
	}
	rows := make([][]string, len(values))
	for i, r := range values {
		rows[i] = make([]string, len(header))
		for j, v := range r {
			if v != nil {
				rows[i][j] = *v
			}
		}
	}
	term.Table(out, header, rows, right)
}

// count says n things.
func count(n int, thing string) string {
	if n == 1 {
		return "1 " + thing
	}
	return fmt.Sprintf("%d %ss", n, thing)
}

// isNumber reports whether values of a type are aligned at their right end.
func isNumber(sqlType string) bool {
	name, _, _ := strings.Cut(sqlType, "(")
	switch name {
	case "smallint", "integer", "bigint", "numeric", "real", "double precision":
		return true
	}
	return false
}
