package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/client/api"
	"weir/client/modelimport"
	"weir/client/verify"
	"weir/cmd/internal/cli"
	"weir/cmd/internal/sqlshell"
	"weir/internal/sqlquote"
	"weir/internal/term"
	"weir/stream/model"
	"weir/stream/sql/parse"
)

// trainingPoll is the interval at which weir model wait asks for the progress.
const trainingPoll = 200 * time.Millisecond

// uploadAndRun uploads a model or module, and runs the statement that define returns for its hash.
func uploadAndRun(
	ctx context.Context, sh *shell, f sqlshell.Options, data []byte, define func(hash string) string,
) error {
	r := sh.sqlRunner(f)
	r.Shell.Out = io.Discard
	defer r.Close()
	hash, statements := client.UploadStatements(data)
	bar := term.NewProgress(sh.err, "chunks", uint64(len(statements)))
	for _, s := range statements {
		if err := r.Run(ctx, s); err != nil {
			return err
		}
		bar.Add(1)
	}
	if len(statements) > 1 {
		bar.Finish()
	}
	return r.Run(ctx, define(hash))
}

// objectName parses a name, which may have a schema, by the rules of SQL.
func objectName(text string) (parts []string, quoted string, err error) {
	toks, err := parse.Tokens(text)
	valid := err == nil && (len(toks) == 1 || len(toks) == 3 && toks[1].Text == ".")
	for i := 0; valid && i < len(toks); i += 2 {
		valid = toks[i].Kind == parse.Word || toks[i].Kind == parse.Quoted
		parts, quoted = append(parts, toks[i].Text), quoted+"."+parse.QuoteIdent(toks[i].Text)
	}
	if !valid {
		return nil, "", usagef("%q is not a name: write name or schema.name, as in SQL", text)
	}
	return parts, quoted[1:], nil
}

// queryModel returns columns of weir_models for one model.
func queryModel(ctx context.Context, c *client.Client, name, columns string) ([]string, error) {
	parts, _, err := objectName(name)
	if err != nil {
		return nil, err
	}
	query := "SELECT " + columns + " FROM weir_models WHERE name = " +
		sqlquote.Literal(parts[len(parts)-1])
	if len(parts) == 2 {
		query += " AND schema = " + sqlquote.Literal(parts[0])
	}
	res, err := c.Query(ctx, query)
	switch {
	case err != nil:
		return nil, err
	case len(res.Rows) == 0:
		return nil, fmt.Errorf("model %s does not exist: weir model list shows the models", name)
	case len(res.Rows) > 1:
		return nil, fmt.Errorf("several schemas have a model %s: write schema.name", name)
	}
	return sqlshell.Texts(res.Rows)[0], nil
}

// nodeCommand returns a command that runs with a client for the nodes of its flag --node.
func (sh *shell) nodeCommand(
	cmd *cobra.Command, run func(context.Context, *client.Client, []string) error,
) *cobra.Command {
	var nodes []string
	sh.nodeFlag(cmd, &nodes)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		c, err := sh.connect(nodes...)
		if err != nil {
			return cli.Usage(err)
		}
		defer c.Close()
		return run(cmd.Context(), c, args)
	}
	return cmd
}

func modelListCommand(sh *shell) *cobra.Command {
	return sh.nodeCommand(&cobra.Command{
		Use:     "list",
		Short:   "List the models of a network",
		Example: "  weir model list\n  weir model list --output json",
		Args:    cobra.NoArgs,
	}, func(ctx context.Context, c *client.Client, _ []string) error {
		res, err := c.Query(ctx, "SELECT schema, name, state, kind, task, version FROM weir_models")
		if err != nil {
			return err
		}
		return sh.print(res, func() { sqlshell.PrintResult(sh.out, res) })
	})
}

func modelWaitCommand(sh *shell) *cobra.Command {
	return sh.nodeCommand(&cobra.Command{
		Use:   "wait NAME",
		Short: "Show the progress of training until a model is ready",
		Long: "Waits until the validators have trained a model, and prints its version. Exit\n" +
			"status 1 means that training has failed.",
		Example: "  weir sql -c \"CREATE MODEL m WITH (kind = linear, label = y) AS TABLE points\"\n" +
			"  weir model wait m",
		Args: cobra.ExactArgs(1),
	}, func(ctx context.Context, c *client.Client, args []string) error {
		version, err := waitForModel(ctx, c, args[0], sh.err)
		if err != nil {
			return err
		}
		return sh.print(map[string]string{"version": version}, func() {
			fmt.Fprintf(sh.out, "version  %s\n", version)
		})
	})
}

// waitForModel draws the progress of training to out, and returns the model's version.
func waitForModel(ctx context.Context, c *client.Client, name string, out io.Writer) (
	string, error,
) {
	var bar *term.Progress
	for {
		row, err := queryModel(ctx, c, name, "state, version, error, passes, max_passes")
		if err != nil {
			return "", err
		}
		passes, _ := strconv.ParseUint(row[3], 10, 64)
		most, _ := strconv.ParseUint(row[4], 10, 64)
		if bar == nil && row[0] == "training" {
			bar = term.NewProgress(out, "passes", most)
			defer bar.Finish()
		}
		if bar != nil {
			bar.Add(max(passes, bar.Done()) - bar.Done())
		}
		switch row[0] {
		case "ready":
			return row[1], nil
		case "failed":
			return "", fmt.Errorf("training has failed: %s", term.Printable(row[2]))
		}
		select {
		case <-ctx.Done():
			return "", context.Cause(ctx)
		case <-time.After(trainingPoll):
		}
	}
}

func modelExportCommand(sh *shell) *cobra.Command {
	var out string
	cmd := sh.nodeCommand(&cobra.Command{
		Use:   "export NAME",
		Short: "Write a model of a network to a file",
		Long: "Downloads a model, imported or trained. weir model import and weir verify --model\n" +
			"accept the file.",
		Example: "  weir model export fraud -o fraud.model",
		Args:    cobra.ExactArgs(1),
	}, func(ctx context.Context, c *client.Client, args []string) error {
		if out == "" {
			return usagef("name the file to write with -o")
		}
		m, err := downloadModel(ctx, c, args[0])
		if err == nil {
			err = os.WriteFile(out, m.Bytes(), 0o644)
		}
		if err != nil {
			return err
		}
		return printModel(sh, m, modelimport.Weir)
	})
	cmd.Flags().StringVarP(&out, "out", "o", "", "file to write the model to")
	return cmd
}

// downloadModel takes a model from the proof of a query that calls it.
func downloadModel(ctx context.Context, c *client.Client, name string) (*model.Model, error) {
	row, err := queryModel(ctx, c, name, "schema, name, cardinality(inputs)")
	if err != nil {
		return nil, err
	}
	inputs, _ := strconv.Atoi(row[2])
	call := fmt.Sprintf("pg_catalog.predict(%s.%s%s)", parse.QuoteIdent(row[0]),
		parse.QuoteIdent(row[1]), strings.Repeat(", NULL", min(inputs, model.MaxInputs)))
	file, err := c.ProveRanges(ctx, "SELECT "+call)
	if err != nil {
		return nil, err
	}
	proof, err := verify.Decode(file)
	if err != nil {
		return nil, err
	}
	if len(proof.Blobs) != 1 {
		return nil, &api.Error{SQLState: "XX000", Message: "the node's proof does not contain the model"}
	}
	m, err := model.Decode(proof.Blobs[0].Bytes())
	if err != nil {
		return nil, err
	}
	return withTextLabels(ctx, c, m, call)
}

// withTextLabels marks the labels of a model as texts if its call returns those. Only the catalog
// knows that of a model that was trained under legacy.TextLabelsBecomeNumbers.
func withTextLabels(ctx context.Context, c *client.Client, m *model.Model, call string) (
	*model.Model, error,
) {
	spec := m.Spec()
	if spec.MarkTextLabels(); spec.TextLabels == m.Spec().TextLabels {
		return m, nil
	}
	res, err := c.Query(ctx, "SELECT 1 WHERE pg_catalog.pg_typeof("+call+")::text = 'text'")
	if err != nil || len(res.Rows) == 0 {
		return m, err
	}
	return model.New(spec)
}
