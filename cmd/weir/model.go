package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"weir/client/api"
	"weir/client/modelimport"
	"weir/internal/cli"
	"weir/stream/model"
)

// modelInfo is what weir model prints.
type modelInfo struct {
	Version     api.Hex      `json:"version"`
	Format      string       `json:"format"`
	Bytes       int          `json:"bytes"`
	Task        string       `json:"task"`
	Inputs      []modelInput `json:"inputs"`
	Outputs     []string     `json:"outputs"`
	Steps       int          `json:"steps"`
	Trees       int          `json:"trees"`
	Work        int64        `json:"work"`
	Explanation string       `json:"explanation"`
	ExplainWork int64        `json:"explain_work"`
}

type modelInput struct {
	Name       string   `json:"name"`
	Type       string   `json:"type"`
	Vocabulary []string `json:"vocabulary,omitempty"`
}

func (sh *shell) modelCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "model",
		Short:   "Import, train and inspect machine learning models",
		Example: "  weir model import fraud.json --name fraud\n  weir model list",
		Args:    cobra.NoArgs,
		RunE:    cli.NeedSubcommand,
	}
	cmd.AddCommand(sh.modelImportCommand(), sh.modelShowCommand(), sh.modelListCommand(),
		sh.modelWaitCommand(), sh.modelExportCommand())
	return cmd
}

// modelImportFlags are the flags of weir model import.
type modelImportFlags struct {
	sqlFlags
	out, name string
	replace   bool
}

func (sh *shell) modelImportCommand() *cobra.Command {
	var f modelImportFlags
	cmd := &cobra.Command{
		Use:   "import FILE",
		Short: "Make a model of an XGBoost, LightGBM or ONNX file",
		Long: "Converts a model that XGBoost saved as JSON or UBJSON, that LightGBM saved as text, or\n" +
			"an ONNX file. --name creates the model in a network, and -o writes it to a file. The same\n" +
			"file always gives the same bytes, whose SHA-256 is the model's version. An unsupported\n" +
			"operator, objective or option is an error that names it.",
		Example: "  weir model import fraud.json --name fraud\n" +
			"  weir model import pipeline.onnx -o churn.model --output json",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return sh.importModel(cmd.Context(), args[0], f)
		},
	}
	cmd.Flags().StringVar(&f.name, "name", "", "create the model under this name in the network")
	cmd.Flags().BoolVar(&f.replace, "replace", false, "replace a model of that name")
	cmd.Flags().StringVarP(&f.out, "out", "o", "", "file to write the model to")
	sh.sessionFlags(cmd, &f.sqlFlags)
	return cmd
}

func (sh *shell) importModel(ctx context.Context, path string, f modelImportFlags) error {
	switch {
	case f.out == "" && f.name == "":
		return usagef("name the model to create with --name, or the file to write with -o")
	case f.replace && f.name == "":
		return usagef("--replace needs --name")
	case sameFile(path, f.out):
		return usagef("-o names the file to import; choose another name")
	}
	m, format, err := readModel(path)
	if err == nil && f.out != "" {
		err = os.WriteFile(f.out, m.Bytes(), 0o644)
	}
	if err == nil && f.name != "" {
		err = sh.createModel(ctx, m, f)
	}
	if err != nil {
		return err
	}
	return sh.printModel(m, format)
}

func (sh *shell) createModel(ctx context.Context, m *model.Model, f modelImportFlags) error {
	_, name, err := objectName(f.name)
	if err != nil {
		return err
	}
	create := "CREATE MODEL "
	if f.replace {
		create = "CREATE OR REPLACE MODEL "
	}
	return sh.uploadAndRun(ctx, f.sqlFlags, m.Bytes(), func(hash string) string {
		return create + name + " FROM '" + hash + "'"
	})
}

func (sh *shell) modelShowCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "show FILE",
		Short: "Print the version, inputs, outputs and cost of a model",
		Long: "Describes a Weir model, or the model that weir model import would make of FILE.\n" +
			"Work is an upper bound for one row, in units of about a microsecond.",
		Example: "  weir model show fraud.model\n  weir model show pipeline.onnx --output json",
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			m, format, err := readModel(args[0])
			if err != nil {
				return err
			}
			return sh.printModel(m, format)
		},
	}
}

func sameFile(a, b string) bool {
	first, errFirst := os.Stat(a)
	second, errSecond := os.Stat(b)
	return errFirst == nil && errSecond == nil && os.SameFile(first, second)
}

func readModel(path string) (*model.Model, modelimport.Format, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, "", err
	}
	defer f.Close()
	content, err := io.ReadAll(io.LimitReader(f, modelimport.MaxFileBytes+1))
	if err != nil {
		return nil, "", err
	}
	dir, err := os.OpenRoot(filepath.Dir(path)) // for the external data of an ONNX file
	if err != nil {
		return nil, "", err
	}
	defer dir.Close()
	m, format, err := modelimport.ImportFS(content, dir.FS())
	if err != nil {
		return nil, "", fmt.Errorf("%s: %w", path, err)
	}
	return m, format, nil
}

func (sh *shell) printModel(m *model.Model, format modelimport.Format) error {
	spec, hash := m.Spec(), m.Hash()
	info := modelInfo{
		Version: hash[:], Format: string(format), Bytes: len(m.Bytes()), Task: spec.Task.String(),
		Steps: len(spec.Steps), Work: m.Work(),
		Explanation: string(m.Method(0)), ExplainWork: m.ExplainWork(0),
	}
	var inputs []string
	for _, in := range spec.Inputs {
		kind := "float8"
		if in.Vocabulary != nil {
			kind = "text"
		}
		info.Inputs = append(info.Inputs, modelInput{in.Name, kind, in.Vocabulary})
		inputs = append(inputs, fmt.Sprintf("%q %s", in.Name, kind))
	}
	var outputs []string
	for _, out := range spec.Outputs {
		info.Outputs = append(info.Outputs, out.Name)
		outputs = append(outputs, fmt.Sprintf("%q", out.Name))
	}
	for _, step := range spec.Steps {
		info.Trees += len(step.Trees)
	}
	return sh.print(info, func() {
		fmt.Fprintf(sh.out, "version  %x\nformat   %s\ntask     %s\n", hash, format, info.Task)
		fmt.Fprintf(sh.out, "inputs   %s\noutputs  %s\n",
			strings.Join(inputs, ", "), strings.Join(outputs, ", "))
		fmt.Fprintf(sh.out, "size     bytes: %d, steps: %d, trees: %d\n",
			info.Bytes, info.Steps, info.Trees)
		fmt.Fprintf(sh.out, "work     %d to predict, %d to explain (%s)\n",
			info.Work, info.ExplainWork, info.Explanation)
	})
}
