package main

import (
	"context"
	"encoding/hex"
	"fmt"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/consensus"
	"weir/internal/tlspin"
	"weir/node/maintenance"
	"weir/node/setup"
	"weir/testnet"
)

// joinFlags holds the flags of weir join.
type joinFlags struct {
	genesis, trust, name string
	certificates         string
	peers, rpc           []string
	slot                 int
}

// joinResult is the output of weir join.
type joinResult struct {
	Home   string `json:"home"`
	Peer   string `json:"peer"` // the address at which other nodes reach it
	Height int64  `json:"trusted_height"`
}

func joinCommand(sh *shell) *cobra.Command {
	var f joinFlags
	cmd := &cobra.Command{
		Use:   "join",
		Short: "Create the home of a node that joins a running network, or rejoin a node",
		Long: "Creates --home with the network's genesis file and new keys. When started, the node\n" +
			"fetches a snapshot from its peers, verifies it against the header given by --trust, and\n" +
			"executes only the later blocks. Obtain that header from a source that you trust.\n" +
			"--rpc lists the nodes to ask for headers: either the HTTP API of members at\n" +
			"https://HOST:PORT, with their certificates in --tls-ca, or CometBFT's RPC at HOST:PORT.\n" +
			"Without --genesis, the stopped node in --home rejoins: it keeps its keys, fetches its\n" +
			"data when started, and trusts its own last header unless --trust is given.",
		Example: "  weir join --genesis genesis.json --peer 3f..a1@10.0.0.7:26656 " +
			"--rpc https://10.0.0.7:9348 --rpc https://10.0.0.8:9348 --trust 120000:9C..7F\n" +
			"  weir join --genesis genesis.json --rpc https://alpha.example:9348 " +
			"--tls-ca members.pem --trust 120000:9C..7F\n" +
			"  weir join --home /srv/weir --rpc https://10.0.0.7:9348",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			home, err := sh.homeDir()
			if err != nil {
				return err
			}
			// The node of an organisation's own home is admitted by weir org register.
			ofMember := consensus.Prepared(home)
			res, err := f.makeHome(cmd.Context(), home)
			if err != nil {
				return err
			}
			return sh.print(res, func() {
				did := "made " + home
				if res.Peer == "" {
					did = fmt.Sprintf("%s will join again and trusts header %d", home, res.Height)
				}
				fmt.Fprintln(sh.out, did)
				if !ofMember && res.Peer != "" && !strings.Contains(res.Peer, "@") {
					fmt.Fprintf(sh.out, "its node is %s: it belongs to no member, so those that it "+
						"connects to must add this id to [peers] in weir.toml\n", res.Peer)
				}
				fmt.Fprintf(sh.out, "run it with: weir start --home %s\n", home)
			})
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.genesis, "genesis", "", "the network's genesis.json")
	flags.StringVar(&f.trust, "trust", "", "HEIGHT:HASH of a header that you trust")
	flags.StringSliceVar(&f.peers, "peer", nil,
		"id@host:port of a node; can be repeated (default: the nodes listed in genesis.json)")
	flags.StringSliceVar(&f.rpc, "rpc", nil, "node to ask for headers; can be repeated")
	flags.StringVar(&f.certificates, "tls-ca", "",
		"PEM file with the certificates of the nodes at https:// URLs")
	flags.StringVar(&f.name, "name", "joined", "name of the node")
	flags.IntVar(&f.slot, "slot", 0,
		"number of the node on this machine; each adds 10 to the default ports")
	return cmd
}

// makeHome creates the home, or prepares an existing one to rejoin.
func (f *joinFlags) makeHome(ctx context.Context, home string) (*joinResult, error) {
	rejoin := f.genesis == "" && maintenance.IsHome(home)
	if len(f.rpc) == 0 || !rejoin && f.genesis == "" {
		return nil, cli.Usagef("--genesis, --peer, --rpc and --trust are all required to create a home")
	}
	m, err := f.members()
	if err != nil {
		return nil, err
	}
	if rejoin {
		if err := m.Write(home); err != nil {
			return nil, err
		}
	}
	join := &consensus.Join{RPC: f.rpc}
	if rejoin && f.trust == "" {
		height, err := maintenance.Rejoin(ctx, home, join)
		return &joinResult{Home: home, Height: height}, err
	}
	if f.slot < 0 || f.slot >= testnet.MaxNodes {
		return nil, cli.Usagef("--slot is %d, but must be 0 to %d", f.slot, testnet.MaxNodes-1)
	}
	if join.Height, join.Hash, err = f.trusted(); err != nil {
		return nil, err
	}
	if rejoin {
		height, err := maintenance.Rejoin(ctx, home, join)
		return &joinResult{Home: home, Height: height}, err
	}
	genesis, err := os.ReadFile(f.genesis)
	if err != nil {
		return nil, err
	}
	if err := f.defaultPeers(genesis, &m); err != nil {
		return nil, err
	}
	ports := testnet.DefaultPorts().Node(f.slot)
	peer, err := setup.Join(setup.Node{
		Home: home, Name: f.name, PG: ports.PG, HTTP: ports.HTTP, P2P: ports.P2P,
		Metrics: ports.Metrics,
	}, genesis, f.peers, join, m)
	if err != nil {
		return nil, err
	}
	return &joinResult{home, peer, join.Height}, nil
}

// members reads the certificates of the nodes named by --rpc.
func (f *joinFlags) members() (m setup.Members, err error) {
	if f.certificates == "" {
		return m, nil
	}
	if _, err := tlspin.File(f.certificates); err != nil {
		return m, err
	}
	m.Certificates, err = os.ReadFile(f.certificates)
	return m, err
}

// defaultPeers uses the peers of the genesis file if --peer is not given.
func (f *joinFlags) defaultPeers(genesis []byte, m *setup.Members) error {
	known, err := setup.Peers(genesis)
	if err != nil {
		return err
	}
	m.Remote = len(known) > 0
	if len(f.peers) == 0 {
		f.peers = known
	}
	if len(f.peers) == 0 {
		return cli.Usagef("--peer is required: genesis.json lists no node addresses")
	}
	return nil
}

// trusted parses --trust.
func (f *joinFlags) trusted() (height int64, hash []byte, err error) {
	if !trustedHeader.MatchString(f.trust) {
		return 0, nil, cli.Usagef("--trust must be HEIGHT:HASH of a header, not %q", f.trust)
	}
	number, text, _ := strings.Cut(f.trust, ":")
	if height, err = strconv.ParseInt(number, 10, 64); err != nil {
		return 0, nil, cli.Usagef("--trust: %v", err)
	}
	if hash, err = hex.DecodeString(text); err != nil {
		return 0, nil, cli.Usagef("--trust: %v", err)
	}
	return height, hash, nil
}
