package main

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"os"
	"time"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/client/api"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/client/witness"
	"weir/cmd/internal/cli"
	"weir/node/headerlog"
	"weir/node/home"
)

// cosignaturesExt is appended to the name of a proof file for that of its cosignatures.
const cosignaturesExt = ".tlog-proof"

func witnessCommand(sh *shell) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "witness",
		Short: "Let outside parties cosign the network's headers",
		Long: "Witnesses cosign at most one header for each height, so that not even all validators\n" +
			"together can replace one unnoticed. A node submits its headers to the witnesses in\n" +
			headerlog.PolicyFile + ". weir prove, weir verify and weir light take that file as --witness.",
		Example: "  weir witness init --home /srv/weir\n" +
			"  weir witness check answer.weir --witness witness.policy --home /srv/weir",
	}
	cmd.AddCommand(witnessInitCommand(sh), witnessCheckCommand(sh))
	return cmd
}

func witnessInitCommand(sh *shell) *cobra.Command {
	var from int64
	cmd := &cobra.Command{
		Use:     "init",
		Short:   "Create the key with which a node submits headers, and print its policy line",
		Example: "  weir witness init --home /srv/weir > witness.policy",
		Args:    cobra.NoArgs,
		RunE: inHome(sh.homeDir, func(dir string, _ []string) error {
			g, err := home.ReadGenesis(dir)
			if err != nil {
				return err
			}
			o := witness.Origin{ChainID: g.Domain.ChainID, First: cmp.Or(from, g.Initial)}
			if o.First < g.Initial {
				return usagef("--from-height must be at least %d, the chain's first height", g.Initial)
			}
			key, err := headerlog.Init(dir, o)
			if err != nil {
				return err
			}
			return sh.print(map[string]string{"origin": o.String(), "key": key}, func() {
				fmt.Fprintln(sh.out, "log", key)
			})
		}),
	}
	cmd.Flags().Int64Var(&from, "from-height", 0,
		"first height of the log (default: that of the chain)")
	return cmd
}

func witnessCheckCommand(sh *shell) *cobra.Command {
	var nodes []string
	var policy policyFlag
	cmd := &cobra.Command{
		Use:   "check FILE",
		Short: "Compare all headers that witnesses have cosigned with those of your own node",
		Long: "Compares the log in the cosignatures of a proof file with the headers of a node that\n" +
			"you trust. Exit status 0 means that the witnesses have seen exactly that node's history.",
		Example: "  weir witness check answer.weir --witness witness.policy --home /srv/weir",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if policy.Policy == nil {
				return usagef("--witness is required: the policy file")
			}
			file, err := os.ReadFile(args[0])
			if err != nil {
				return err
			}
			seen, err := policy.verifyFile(args[0], file)
			if err != nil {
				return err
			}
			c, err := sh.connect(nodes...)
			if err != nil {
				return cli.Usage(err)
			}
			first, last := policy.Origin.First, policy.Origin.First+seen.N-1
			own, err := c.Ask(cmd.Context(), http.MethodGet,
				fmt.Sprintf("%s?from=%d&height=%d", api.PathHeaderLog, first, last), nil)
			if err != nil {
				return err
			}
			if string(own) != policy.Origin.Text(seen.Tree) {
				return fmt.Errorf("the node's headers %d to %d are not those that the witnesses have "+
					"seen: %w", first, last, witness.ErrRewritten)
			}
			return sh.print(map[string]int64{"from": first, "to": last}, func() {
				fmt.Fprintf(sh.out, "the node and the witnesses agree from height %d to height %d\n", first,
					last)
			})
		},
	}
	sh.nodeFlag(cmd, &nodes)
	policy.register(cmd, "`policy` file that names the log and its witnesses")
	return cmd
}

// policyFlag is --witness. Policy is nil without the flag.
type policyFlag struct{ *witness.Policy }

func (f *policyFlag) register(cmd *cobra.Command, usage string) {
	paths := cmd.Flags().StringArray("witness", nil, usage)
	cmd.PreRunE = func(*cobra.Command, []string) (err error) {
		switch len(*paths) {
		case 0:
		case 1:
			f.Policy, err = witness.ReadPolicy((*paths)[0])
		default:
			err = usagef("give one policy, which can name several witnesses")
		}
		return err
	}
}

// stateHeader returns the header that commits to the answer of a proof file.
func stateHeader(file []byte) (*comet.Header, error) {
	h, err := verify.HeaderOf(file)
	if err != nil {
		return nil, fmt.Errorf("--witness applies to the proof of one network's answer: %w", err)
	}
	return h, nil
}

// fetch saves the cosignatures of a proof file beside it.
func (f *policyFlag) fetch(ctx context.Context, c *client.Client, name string, file []byte) error {
	h, err := stateHeader(file)
	if err != nil {
		return err
	}
	proof, err := c.Cosignatures(ctx, h.Height)
	if err == nil {
		_, err = f.Verify(proof, h)
	}
	if err != nil {
		return err
	}
	return os.WriteFile(name+cosignaturesExt, proof, 0o644)
}

// verifyFile verifies the cosignatures beside a proof file.
func (f *policyFlag) verifyFile(name string, file []byte) (*witness.Checkpoint, error) {
	h, err := stateHeader(file)
	if err != nil {
		return nil, err
	}
	proof, err := os.ReadFile(name + cosignaturesExt)
	if err != nil {
		return nil, fmt.Errorf("the cosignatures are missing, which weir prove --witness fetches: %w",
			err)
	}
	return f.Verify(proof, h)
}

// require is verifyFile if the flag is set, and adds the cosignatures to a verdict.
func (f *policyFlag) require(name string, file []byte, v *verdict.Verdict) error {
	if f.Policy == nil {
		return nil
	}
	c, err := f.verifyFile(name, file)
	if err != nil {
		return err
	}
	for _, s := range c.Cosignatures {
		v.Cosignatures = append(v.Cosignatures, verdict.Cosignature(s))
		v.ReliedOn = append(v.ReliedOn, fmt.Sprintf(
			"witness %s had seen header %d by %s, and cosigns no other for that height", s.Witness,
			v.StateHeader.Height, s.Time.Format(time.RFC3339)))
	}
	return nil
}
