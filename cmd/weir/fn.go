package main

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"weir/client/api"
	"weir/cmd/internal/cli"
	"weir/cmd/internal/sqlshell"
	"weir/internal/sqlquote"
	"weir/stream/wasm"
	"weir/stream/wasm/instrument"
)

// moduleInfo is what weir fn inspect prints.
type moduleInfo struct {
	Hash     api.Hex        `json:"hash"`
	Bytes    int            `json:"bytes"`
	Pages    int            `json:"pages"`
	LoadWork int64          `json:"load_work"`
	Exports  []moduleExport `json:"exports"`
}

type moduleExport struct {
	Name string `json:"name"`
	Type string `json:"type"`
}

const listFunctions = `SELECT n.nspname AS schema, p.proname AS name,
	pg_get_function_arguments(p.oid) AS arguments, pg_get_function_result(p.oid) AS result,
	CASE WHEN p.prokind = 'a' THEN 'aggregate' WHEN p.prokind = 'p' THEN 'procedure'
		WHEN p.prorettype = 2279 THEN 'trigger' WHEN p.proretset THEN 'table' ELSE 'scalar' END AS kind,
	l.lanname AS language, p.probin AS module
FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace JOIN pg_language l ON l.oid = p.prolang
WHERE n.nspname NOT IN ('pg_catalog', 'information_schema') ORDER BY 1, 2, 3`

func fnCommand(sh *shell) *cobra.Command {
	return cli.Group(&cobra.Command{
		Use:   "fn",
		Short: "Create functions from WebAssembly modules, and list functions",
		Example: "  weir fn inspect cards.wasm\n" +
			"  weir fn create cards.wasm \"luhn(bigint) RETURNS boolean STRICT\"\n  weir fn list",
	}, fnCreateCommand(sh), fnListCommand(sh), fnInspectCommand(sh))
}

func fnCreateCommand(sh *shell) *cobra.Command {
	var f sqlshell.Options
	var export string
	var aggregate, replace bool
	cmd := &cobra.Command{
		Use:   "create FILE SIGNATURE",
		Short: "Create a function or an aggregate from a WebAssembly module",
		Long: "Runs CREATE FUNCTION SIGNATURE LANGUAGE wasm with the module in FILE. The network must\n" +
			"have voted to set the parameter wasm to 1, as weir dev --wasm does.",
		Example: "  weir fn create cards.wasm \"luhn(bigint) RETURNS boolean STRICT\"\n" +
			"  weir fn create prices.wasm \"mean(int8, int) RETURNS float8 STRICT\" " +
			"--aggregate --export vwap",
		Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			code, _, err := readModule(args[0])
			if err != nil {
				return err
			}
			text := "CREATE "
			if replace {
				text += "OR REPLACE "
			}
			if aggregate {
				text += "AGGREGATE "
			} else {
				text += "FUNCTION "
			}
			text += args[1] + " LANGUAGE wasm AS '" + base64.StdEncoding.EncodeToString(code) + "'"
			if export != "" {
				text += ", " + sqlquote.Literal(export)
			}
			if len(sqlshell.Split(text)) != 1 {
				return usagef("write the signature as in \"f(bigint) RETURNS text STRICT\"")
			}
			r := sh.sqlRunner(f)
			defer r.Close()
			return r.Run(cmd.Context(), text)
		},
	}
	sh.sessionFlags(cmd, &f)
	cmd.Flags().StringVar(&export, "export", "", "name of the export (default: that of the function)")
	cmd.Flags().BoolVar(&aggregate, "aggregate", false, "create an additive aggregate")
	cmd.Flags().BoolVar(&replace, "replace", false, "replace the function if it exists")
	return cmd
}

func fnListCommand(sh *shell) *cobra.Command {
	var f sqlshell.Options
	cmd := &cobra.Command{
		Use:     "list",
		Short:   "List the user-defined functions, with the hashes of their modules",
		Example: "  weir fn list\n  weir fn list --output json",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			r := sh.sqlRunner(f)
			defer r.Close()
			return r.Run(cmd.Context(), listFunctions)
		},
	}
	sh.sessionFlags(cmd, &f)
	return cmd
}

func fnInspectCommand(sh *shell) *cobra.Command {
	return &cobra.Command{
		Use:   "inspect FILE",
		Short: "Check a WebAssembly module, and print its hash, cost and exports",
		Long: "Loads a module as a validator would, without a network. A call that writes to memory\n" +
			"pays for resetting every page, so fewer pages make calls cheaper.",
		Example: "  weir fn inspect cards.wasm\n  weir fn inspect cards.wasm --output json",
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			_, info, err := readModule(args[0])
			if err != nil {
				return err
			}
			return sh.print(info, func() {
				fmt.Fprintf(sh.out, "hash     %x\nsize     %d bytes\nmemory   %d × 64 KiB\n",
					[]byte(info.Hash), info.Bytes, info.Pages)
				fmt.Fprintf(sh.out, "loading  %d of at most %d units of work\n", info.LoadWork,
					wasm.MaxLoadWork)
				for _, e := range info.Exports {
					fmt.Fprintf(sh.out, "export   %q %s\n", e.Name, e.Type)
				}
			})
		},
	}
}

// readModule reads a module, and checks that a network would accept it.
func readModule(path string) ([]byte, *moduleInfo, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, nil, err
	}
	defer f.Close()
	code, err := io.ReadAll(io.LimitReader(f, instrument.MaxModuleBytes+1))
	if err != nil {
		return nil, nil, err
	}
	m, work, refused := wasm.Load(code, wasm.MaxLoadWork)
	if refused != nil {
		return nil, nil, fmt.Errorf("%s: %w", path, refused)
	}
	hash := sha256.Sum256(code)
	info := &moduleInfo{
		Hash: hash[:], Bytes: len(code), Pages: m.Pages(), LoadWork: work, Exports: []moduleExport{},
	}
	for _, e := range m.Exports() {
		info.Exports = append(info.Exports, moduleExport{e.Name, e.Type.String()})
	}
	return code, info, nil
}
