package main

import (
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/client/api"
	"weir/client/verdict"
	"weir/cmd/internal/cli"
)

// proveFlags are the flags of weir prove.
type proveFlags struct {
	nodes                      []string
	file, stream, trust, renew string
	from                       int64
	key, role                  string
	attested, selfContained    bool
	alone                      bool
	deep                       deepFlags
	witness                    policyFlag
	path                       searchPathFlag
}

func proveCommand(sh *shell) *cobra.Command {
	var f proveFlags
	cmd := &cobra.Command{
		Use:   "prove [QUERY]",
		Short: "Fetch a proof of a query's answer or of a stream's consistency",
		Long: "Fetches a proof file from a node. It proves that the answer to a query is correct and\n" +
			"complete as of one block. With --consistency it proves that a stream has only been\n" +
			"appended to since an earlier height. You need not trust the node: weir verify checks the\n" +
			"file offline.\n" +
			"If the query reads anything that is not public, validators execute it for your role, and\n" +
			"the file has only their attested answer. A self-contained file has all rows that it reads.\n" +
			"With --key and --role you sign that request yourself, so any organisation's node will do.\n" +
			"With --renew, an older proof file is re-anchored to genesis or to the header given by\n" +
			"--trust. The proven answer does not change.",
		Example: "  weir prove \"SELECT * FROM routes WHERE origin = 'ATL'\" -o atl.weir\n" +
			"  weir prove \"SELECT * FROM flights WHERE weir_offset BETWEEN 1200 AND 1260\" -o f.weir\n" +
			"  weir prove --deep \"SELECT * FROM totals WHERE item = 7\" -o total.weir\n" +
			"  weir prove --consistency flights --from-height 1200 -o flights.weir\n" +
			"  weir prove --renew atl.weir --trust 8811204:9C..41 -o atl-today.weir",
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.check(len(args) > 0); err != nil {
				return err
			}
			if sh.database != "" && (f.renew != "" || f.trust != "" || f.witness.Policy != nil) {
				return usagef("--renew, --trust and --witness do not apply to a private database, whose " +
					"proofs start at genesis.json")
			}
			c, err := sh.connect(f.nodes...)
			if err != nil {
				return cli.Usage(err)
			}
			evidence, err := f.fetch(cmd.Context(), sh, c, args)
			if err == nil && f.witness.Policy != nil {
				err = f.witness.fetch(cmd.Context(), c, f.file, evidence)
			}
			if err != nil {
				return err
			}
			return writeProof(sh, f.file, evidence)
		},
	}
	sh.nodeFlag(cmd, &f.nodes)
	sh.staleFlag(cmd)
	cmd.Flags().StringVar(&f.stream, "consistency", "",
		"prove that this stream has only grown since --from-height")
	cmd.Flags().Int64Var(&f.from, "from-height", 0, "earlier height, for --consistency")
	cmd.Flags().StringVar(&f.renew, "renew", "", "proof file to re-anchor to another trust root")
	cmd.Flags().StringVar(&f.trust, "trust", "",
		"HEIGHT:HASH of the header under which the file is to be verified (default genesis)")
	cmd.Flags().StringVarP(&f.file, "out", "o", "", "file to write the proof to")
	cmd.Flags().BoolVar(&f.attested, "attested", false,
		"have validators attest the answer, even if the query reads only what is public")
	cmd.Flags().BoolVar(&f.selfContained, "self-contained", false,
		"put all rows that the query reads into the file, even if they are private")
	f.signerFlags(cmd)
	cli.Heading(cmd, "Form of the file", "attested", "self-contained", "key", "role", "alone")
	f.deep.add(cmd)
	f.path.add(cmd)
	f.witness.register(cmd,
		"also fetch the cosignatures that this `policy` requires, as FILE"+cosignaturesExt)
	return cmd
}

func (f *proveFlags) signerFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.key, "key", "",
		"sign with this key of the home, or key file, instead of letting the node sign")
	cmd.Flags().StringVar(&f.role, "role", "", "role to sign as")
	cmd.Flags().BoolVar(&f.alone, "alone", false,
		"in a private database, accept a file that only your own organisation has signed")
}

func writeProof(sh *shell, name string, proof []byte) error {
	if err := os.WriteFile(name, proof, 0o644); err != nil {
		return fmt.Errorf("write the proof: %w", err)
	}
	res := struct {
		File  string `json:"file"`
		Bytes int    `json:"bytes"`
	}{name, len(proof)}
	return sh.print(res, func() { fmt.Fprintf(sh.out, "%s: %d bytes of proof\n", name, len(proof)) })
}

func (f *proveFlags) check(query bool) error {
	asked := 0
	for _, one := range []bool{query, f.stream != "", f.renew != ""} {
		if one {
			asked++
		}
	}
	switch {
	case f.file == "":
		return usagef("-o is required: the file to write, such as -o answer.weir")
	case asked != 1 || (f.stream != "") != (f.from != 0):
		return usagef("give either a query, or both --consistency STREAM and --from-height HEIGHT, or " +
			"--renew FILE")
	case f.witness.Policy != nil && (f.deep.on || f.stream != ""):
		return usagef("--witness cannot be combined with --deep or --consistency")
	case (f.key != "") != (f.role != ""):
		return usagef("give both --key and --role, or neither")
	case f.form() == api.Attested && (f.selfContained || f.deep.on || !query):
		return usagef("--attested and --key take a query, and neither --self-contained nor --deep")
	case f.alone && (f.key != "" || f.deep.on || !query):
		return usagef("--alone takes a query, and neither --key nor --deep")
	case f.selfContained && f.renew != "":
		return usagef("--renew does not change the form of a file: omit --self-contained")
	case f.path.list != "" && !query:
		return usagef("--search-path applies only to a query")
	case f.deep.on && (!query || f.trust != ""):
		return usagef("--deep takes a query, and no --trust")
	case f.stream != "" && f.trust != "":
		return usagef("--trust applies only to proofs of queries: omit it")
	case f.trust != "" && !trustedHeader.MatchString(f.trust):
		return usagef("--trust must be the HEIGHT:HASH of a header; omit it for genesis.json")
	}
	return nil
}

func (f *proveFlags) form() api.ProofForm {
	switch {
	case f.attested || f.key != "":
		return api.Attested
	case f.selfContained:
		return api.SelfContained
	}
	return api.AutoForm
}

// prove asks for the proof of a query.
func (f *proveFlags) prove(
	ctx context.Context, sh *shell, c *client.Client, q verdict.Question,
) ([]byte, error) {
	if f.key == "" {
		return c.ProveAs(ctx, q.Form, q.SQL)
	}
	key, err := sh.loadKey(f.key)
	if err != nil {
		return nil, err
	}
	signer, err := c.NewSigner(ctx, key, f.role)
	if err != nil {
		return nil, err
	}
	return signer.Attest(ctx, q.SQL, q.SearchPath)
}

// fetch gets the file that was asked for.
func (f *proveFlags) fetch(ctx context.Context, sh *shell, c *client.Client, args []string) (
	file []byte, err error,
) {
	if f.alone {
		ctx = api.WithAlone(ctx)
	}
	ctx, q, err := f.path.ask(ctx, strings.Join(args, ""))
	switch {
	case err != nil:
	case f.deep.on:
		file, _, err = proveDeep(ctx, sh, c, q, f.deep)
	case f.stream != "":
		if file, err = c.Consistency(ctx, f.stream, f.from); err == nil {
			err = verdict.CheckConsistency(file, c.Database(), f.stream, f.from)
		}
	case f.renew != "":
		file, err = os.ReadFile(f.renew)
	default:
		q.Form, q.Role = f.form(), f.role
		if file, err = f.prove(ctx, sh, c, q); err == nil {
			_, err = checkFetched(ctx, sh, file, q)
		}
	}
	if err != nil || f.renew == "" && f.trust == "" {
		return file, err
	}
	return verdict.Renew(file, f.trust, func(height, trust int64) ([]byte, error) {
		return c.Above(ctx, height, trust)
	})
}
