package main

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"weir/client/verdict"
	"weir/testnet/demo"
)

func demoCommand(sh *shell) *cobra.Command {
	var keep bool
	var basePort int
	run := func(story func(context.Context, demo.Options) error) func(*cobra.Command, []string) error {
		return func(cmd *cobra.Command, _ []string) error {
			return story(cmd.Context(), demo.Options{
				Out: sh.out, Keep: keep, BasePort: basePort, Homes: sh.parts.homes,
				Verify: func(evidence, genesis []byte) (*demo.Proven, error) {
					return sh.parts.verify(evidence, verdict.Options{Genesis: genesis, Now: time.Now()})
				},
			})
		}
	}
	cmd := &cobra.Command{
		Use:   "demo",
		Short: "Run a one-minute demonstration on a local network",
		Long: "Runs the validators of four organisations as processes, loads 20,000 real flight\n" +
			"records signed by five producers, kills a validator during the load and lets it catch\n" +
			"up, compares the app hashes, reads three views, and proves an answer that is then\n" +
			"checked offline. Everything is stopped and removed at the end, unless --keep-running\n" +
			"leaves it up. A background process then sends flights and simulated ticket sales until\n" +
			"the network stops.",
		Example: "  weir demo\n  weir demo --keep-running",
		Args:    cobra.NoArgs,
		RunE:    run(demo.Run),
	}
	charging := &cobra.Command{
		Use:   "charging",
		Short: "Bill charging sessions between three organisations, from signed meter records",
		Long: "Runs one validator each for a charge point operator, a roaming provider and an energy\n" +
			"supplier. A view turns records signed by meters, some of them real, into bills. The\n" +
			"provider checks every record on its bill, finds one that was altered, and disputes it.\n" +
			"The bill is then proven and verified offline. Everything is removed at the end, unless\n" +
			"--keep-running is given.",
		Example: "  weir demo charging\n  weir demo charging --keep-running",
		Args:    cobra.NoArgs,
		RunE:    run(demo.Charging),
	}
	fraud := &cobra.Command{
		Use:   "fraud",
		Short: "Train a model, score a stream, and prove one score down to its signed events",
		Long: "Runs four validators, which train a model on signed checks of real phishing and\n" +
			"legitimate websites, and score new sites as their checks arrive. One score is explained,\n" +
			"proven with its model and input events, and verified offline. Proofs with another model\n" +
			"are refused. Everything is removed at the end, unless --keep-running is given.",
		Example: "  weir demo fraud\n  weir demo fraud --keep-running",
		Args:    cobra.NoArgs,
		RunE:    run(demo.Fraud),
	}
	marketplace := marketplaceCommand(run(demo.Marketplace))
	clearing := clearingCommand(run(demo.Clearing))
	roaming := roamingCommand(run(demo.Roaming))
	for _, c := range []*cobra.Command{cmd, charging, fraud, marketplace, clearing, roaming} {
		c.Flags().BoolVar(&keep, "keep-running", false,
			"keep the network running and print how to use it")
		c.Flags().IntVar(&basePort, "base-port", 0,
			"first port of node 0 (default: the standard ports, or others if those are in use)")
	}
	cmd.AddCommand(charging, fraud, marketplace, clearing, roaming, demoSendCommand(sh))
	return cmd
}

func marketplaceCommand(run func(*cobra.Command, []string) error) *cobra.Command {
	return &cobra.Command{
		Use:   "marketplace",
		Short: "Settle between two sellers whose prices stay in their private networks",
		Long: "Runs a private network for each of two simulated sellers, and a common network that\n" +
			"imports their proven daily totals and settles between them. One seller then follows a\n" +
			"settlement down to its own orders. Everything is removed at the end, unless\n" +
			"--keep-running is given.",
		Example: "  weir demo marketplace\n  weir demo marketplace --keep-running",
		Args:    cobra.NoArgs,
		RunE:    run,
	}
}

func clearingCommand(run func(*cobra.Command, []string) error) *cobra.Command {
	return &cobra.Command{
		Use:   "clearing",
		Short: "Move money between four banks, through one procedure that they own together",
		Long: "Runs one validator each for four simulated banks. Only a jointly owned procedure can\n" +
			"write their accounts, so an overdraft and a direct UPDATE are refused. The banks then\n" +
			"make concurrent transfers while a validator is killed, and the proven total never\n" +
			"changes. Everything is removed at the end, unless --keep-running is given.",
		Example: "  weir demo clearing\n  weir demo clearing --keep-running",
		Args:    cobra.NoArgs,
		RunE:    run,
	}
}

func roamingCommand(run func(*cobra.Command, []string) error) *cobra.Command {
	return &cobra.Command{
		Use:   "roaming",
		Short: "Bill between four competitors, whose tariffs stay in private databases",
		Long: "Runs one validator each for four simulated mobile operators. Each of the six pairs\n" +
			"matches its records and applies its tariff in a private database. The operators publish\n" +
			"only their net positions, which are proven to sum to zero. Everything is removed at the\n" +
			"end, unless --keep-running is given.",
		Example: "  weir demo roaming\n  weir demo roaming --keep-running",
		Args:    cobra.NoArgs,
		RunE:    run,
	}
}

// demoSendCommand is the process that weir demo --keep-running leaves behind.
func demoSendCommand(sh *shell) *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "send",
		Short: "Send events to a kept demo network",
		Long: "Sends flights and simulated ticket sales every second, until the network stops.\n" +
			"weir demo --keep-running starts it in the background. Run it yourself after you have\n" +
			"stopped and restarted the whole network.",
		Example: "  weir demo send --dir /tmp/weir-demo-123/network",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return demo.Send(cmd.Context(), dir, cmd.ErrOrStderr())
		},
	}
	cmd.Flags().StringVar(&dir, "dir", "",
		"directory of the network, as weir demo --keep-running printed it")
	_ = cmd.MarkFlagRequired("dir") // the flag exists
	return cmd
}
