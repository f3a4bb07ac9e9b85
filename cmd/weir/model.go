package main

import (
	"context"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"weir/client/api"
	"weir/client/modelimport"
	"weir/cmd/internal/cli"
	"weir/cmd/internal/sqlshell"
	"weir/internal/term"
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
	Classes     string       `json:"classes,omitempty"` // how predict numbers them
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

func modelCommand(sh *shell) *cobra.Command {
	return cli.Group(&cobra.Command{
		Use:   "model",
		Short: "Import, train and inspect machine learning models",
		Example: "  weir model import fraud.json --name fraud --examples scored.csv\n" +
			"  weir model list",
	}, modelImportCommand(sh), modelShowCommand(sh), modelListCommand(sh),
		modelWaitCommand(sh), modelExportCommand(sh))
}

// modelImportFlags are the flags of weir model import.
type modelImportFlags struct {
	session             sqlshell.Options
	options             modelimport.Options
	out, name, examples string
	replace, unchecked  bool
}

func modelImportCommand(sh *shell) *cobra.Command {
	var f modelImportFlags
	cmd := &cobra.Command{
		Use:   "import FILE",
		Short: "Make a model of an XGBoost, LightGBM or ONNX file",
		Long: "Converts a model that XGBoost saved as JSON or UBJSON, that LightGBM saved as text, or\n" +
			"an ONNX file. --name creates the model in a network, and -o writes it to a file. The same\n" +
			"file always gives the same bytes, whose SHA-256 is the model's version. An unsupported\n" +
			"operator, objective or option is an error that names it.\n\n" +
			"--examples refuses a model that does not reproduce the library's predictions. Its file, in\n" +
			"any format of weir load, has a column for each input, and the column prediction or one\n" +
			"column for each output. Only a Weir model, or --unchecked, can do without.",
		Example: "  weir model import fraud.json --name fraud --examples scored.csv\n" +
			"  weir model import pipeline.onnx -o churn.model --unchecked",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return importModel(cmd.Context(), sh, args[0], f)
		},
	}
	cmd.Flags().StringVar(&f.name, "name", "", "create the model under this name in the network")
	cmd.Flags().BoolVar(&f.replace, "replace", false, "replace a model of that name")
	cmd.Flags().StringVarP(&f.out, "out", "o", "", "file to write the model to")
	cmd.Flags().StringVar(&f.examples, "examples", "",
		"file of inputs and the library's predictions, which the model must reproduce")
	cmd.Flags().BoolVar(&f.unchecked, "unchecked", false,
		"import without examples, although the predictions may differ from the library's")
	cmd.Flags().Float64SliceVar(&f.options.Missing, "missing", nil,
		"for XGBoost: a number that means NULL: 0 after training on a sparse matrix, nan for none")
	cmd.Flags().BoolVar(&f.options.AllRounds, "all-rounds", false,
		"for XGBoost: keep the rounds after the best iteration, as Booster.predict does")
	cmd.Flags().StringSliceVar(&f.options.Classes, "classes", nil,
		"labels of all classes, in the library's order")
	sh.sessionFlags(cmd, &f.session)
	return cmd
}

func importModel(ctx context.Context, sh *shell, path string, f modelImportFlags) error {
	switch {
	case f.out == "" && f.name == "":
		return usagef("name the model to create with --name, or the file to write with -o")
	case f.replace && f.name == "":
		return usagef("--replace needs --name")
	case f.unchecked && f.examples != "":
		return usagef("--unchecked and --examples exclude each other")
	case sameFile(path, f.out):
		return usagef("-o names the file to import; choose another name")
	}
	statesMissing := f.options.Missing != nil
	if statesMissing {
		// NaN always means NULL. An empty list must be nil, to give the version that the file has.
		f.options.Missing = append([]float64(nil), slices.DeleteFunc(f.options.Missing, math.IsNaN)...)
	}
	r, err := readModel(path, f.options, modelimport.Convert)
	if err != nil {
		return err
	}
	if r.MayBeSparse && !statesMissing {
		return fmt.Errorf("%s: XGBoost does not save whether it was trained on a sparse matrix, whose "+
			"zeros it takes for missing values: pass --missing 0 if it was, and otherwise --missing nan",
			path)
	}
	printNotes(sh, r.Notes...)
	outcome, err := checkExamples(r, f.examples, f.unchecked)
	if err != nil {
		return err
	}
	printNotes(sh, outcome)
	m := r.Model
	if f.out != "" {
		err = os.WriteFile(f.out, m.Bytes(), 0o644)
	}
	if err == nil && f.name != "" {
		err = createModel(ctx, sh, m, f)
	}
	if err != nil {
		return err
	}
	return printModel(sh, m, r.Format)
}

// printNotes prints a part of a model's description before the model is signed.
func printNotes(sh *shell, notes ...string) {
	out := sh.out
	if sh.Output == cli.JSON {
		out = sh.err
	}
	for _, note := range notes {
		if note != "" {
			fmt.Fprintln(out, "note    ", term.Printable(note))
		}
	}
}

func createModel(ctx context.Context, sh *shell, m *model.Model, f modelImportFlags) error {
	_, name, err := objectName(f.name)
	if err != nil {
		return err
	}
	create := "CREATE MODEL "
	if f.replace {
		create = "CREATE OR REPLACE MODEL "
	}
	return uploadAndRun(ctx, sh, f.session, m.Bytes(), func(hash string) string {
		return create + name + " FROM '" + hash + "'"
	})
}

func modelShowCommand(sh *shell) *cobra.Command {
	return &cobra.Command{
		Use:   "show FILE",
		Short: "Print the version, inputs, outputs and cost of a model",
		Long: "Describes a Weir model, or the model that weir model import would make of FILE.\n" +
			"Work is an upper bound for one row, in units of about a microsecond.",
		Example: "  weir model show fraud.model\n  weir model show pipeline.onnx --output json",
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			r, err := readModel(args[0], modelimport.Options{}, modelimport.Convert)
			if err != nil {
				return err
			}
			printNotes(sh, r.Notes...)
			return printModel(sh, r.Model, r.Format)
		},
	}
}

func sameFile(a, b string) bool {
	first, errFirst := os.Stat(a)
	second, errSecond := os.Stat(b)
	return errFirst == nil && errSecond == nil && os.SameFile(first, second)
}

// readModel passes the content of a file to convert.
func readModel[T any](
	path string, o modelimport.Options, convert func([]byte, modelimport.Options) (T, error),
) (result T, _ error) {
	f, err := os.Open(path)
	if err != nil {
		return result, err
	}
	defer f.Close()
	content, err := io.ReadAll(io.LimitReader(f, modelimport.MaxFileBytes+1))
	if err != nil {
		return result, err
	}
	dir, err := os.OpenRoot(filepath.Dir(path)) // for the external data of an ONNX file
	if err != nil {
		return result, err
	}
	defer dir.Close()
	o.Dir = dir.FS()
	if result, err = convert(content, o); err != nil {
		err = fmt.Errorf("%s: %w", path, err)
	}
	return result, err
}

func printModel(sh *shell, m *model.Model, format modelimport.Format) error {
	spec, hash := m.Spec(), m.Hash()
	info := modelInfo{
		Version: hash[:], Format: string(format), Bytes: len(m.Bytes()), Task: spec.Task.String(),
		Steps: len(spec.Steps), Work: m.Work(),
		Explanation: string(m.Method(0)), ExplainWork: m.ExplainWork(0),
	}
	info.Classes, _ = modelimport.Numbering(m)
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
		if info.Classes != "" {
			fmt.Fprintf(sh.out, "classes  %s\n", info.Classes)
		}
		fmt.Fprintf(sh.out, "size     bytes: %d, steps: %d, trees: %d\n",
			info.Bytes, info.Steps, info.Trees)
		fmt.Fprintf(sh.out, "work     %d to predict, %d to explain (%s)\n",
			info.Work, info.ExplainWork, info.Explanation)
	})
}
