package main

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"filippo.io/age"
	"github.com/spf13/cobra"

	"weir/client"
	"weir/client/api"
	"weir/client/lightclient"
	"weir/client/sealed"
	"weir/client/verify/comet"
	"weir/cmd/internal/cli"
	"weir/cmd/internal/sqlshell"
	"weir/light"
	"weir/light/write"
	"weir/node"
	"weir/node/authn"
	"weir/node/config"
)

type lightFlags struct {
	trust     string
	nodes     []string
	witnesses int
	pg, http  string
	lag       time.Duration
	open      sqlshell.Unseal
	write     lightWriteFlags
	keep      []string
	keepMiB   int64
	origins   originsFlag
	networks  networksFlag
	policy    policyFlag
	rules     demandFlags
	hosts     []string
	metrics   string
	subject   string
}

// lightCommand returns weir light, which runs a light node.
func lightCommand(sh *shell) *cobra.Command {
	var f lightFlags
	cmd := &cobra.Command{
		Use:   "light",
		Short: "Run a light node, which answers SQL from rows that it verifies locally",
		Long: "Follows a network from a trusted genesis file or header, and evaluates SQL on this\n" +
			"machine. Nodes send rows with proofs, so no node is trusted, and none sees your queries.\n" +
			"A node that sends an invalid proof is banned for an hour.\n" +
			"\n" +
			"With --key, clients can also write, and their transactions are signed with your key.\n" +
			"With --network, one query can read several networks, each under its own trust root.\n" +
			"With a token, --key or --open, its clients need the password in light/password in the home.",
		Example: "  weir light --trust genesis.json\n" +
			"  weir light --trust genesis.json --node http://a.example:9348 --node http://b.example:9348\n" +
			"  weir light --trust genesis.json --key alice\n" +
			"  weir light --network north=north.json,http://n.example:9348 " +
			"--network south=south.json,http://s.example:9348",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return runLight(sh, cmd, &f) },
	}
	cmd.Flags().StringVar(&f.trust, "trust", "",
		"genesis.json that you trust, or HEIGHT:HASH of a header")
	sh.nodeFlag(cmd, &f.nodes)
	cmd.Flags().IntVar(&f.witnesses, "witnesses", 0,
		"number of other nodes that must confirm a header before it is used")
	cmd.Flags().StringVar(&f.pg, "pg", "127.0.0.1:9347",
		"address for PostgreSQL clients; empty to disable")
	cmd.Flags().StringVar(&f.http, "http", "127.0.0.1:9348",
		"address of the HTTP API; empty to disable")
	f.policy.register(cmd,
		"use only headers that the outside witnesses of this `policy` have cosigned")
	cmd.Flags().StringSliceVar(&f.hosts, "allow-host", nil,
		"host name that the HTTP API accepts beside localhost; can be repeated")
	cmd.Flags().StringVar(&f.metrics, "metrics", "", "address for Prometheus and health checks")
	f.rules.register(cmd)
	f.origins.register(cmd)
	f.networks.register(cmd)
	cmd.Flags().DurationVar(&f.lag, "max-lag", light.MaxLag,
		"refuse queries if the newest verified block is older than this")
	cmd.Flags().StringArrayVar(&f.keep, "replicate", nil,
		"table or view to replicate locally; can be repeated")
	cmd.Flags().Int64Var(&f.keepMiB, "replica-memory", light.KeepBytes>>20,
		"memory limit for the relations of --replicate, in MiB")
	cmd.Flags().StringVar(&f.subject, "subject", "",
		"customer whom an OpenID token identifies, as ORGANISATION/NAME (default: that of --token)")
	unsealFlags(cmd, &f.open)
	f.write.add(cmd)
	cli.Heading(cmd, "Verification", "trust", "witness", "witnesses", "max-lag", "network",
		"rules", "approved-by")
	cli.Heading(cmd, "Listeners", "pg", "http", "allow-host", "origin", "metrics")
	return cmd
}

func runLight(sh *shell, cmd *cobra.Command, f *lightFlags) error {
	if len(f.networks.list) > 0 {
		return runLightNetworks(sh, cmd, f)
	}
	if f.keepMiB <= 0 {
		return cli.Usagef("--replica-memory must be at least 1 MiB")
	}
	if f.trust == "" {
		return cli.Usagef("--trust is required: the genesis file or the HEIGHT:HASH that you trust")
	}
	root, genesis, dir, err := sh.openTrustRoot(f.trust)
	if err != nil {
		return err
	}
	log := slog.New(slog.NewTextHandler(sh.err, nil))
	nodes, err := lightclient.Dial(f.nodes, sh.connect, dir, log)
	if err != nil {
		return err
	}
	if n := len(nodes.All); f.witnesses >= n {
		return cli.Usagef("--witnesses %d needs %d nodes, and --node names %d", f.witnesses,
			f.witnesses+1, n)
	}
	columns, identities, err := sealedColumns(f.open)
	if err != nil {
		return err
	}
	o := light.Options{
		Sealed: columns, Identities: identities,
		Keep: f.keep, KeepBytes: f.keepMiB << 20, Origins: f.origins, Demand: f.rules.Demand,
		MaxLag: f.lag, Version: node.Version, Log: log, Genesis: genesis,
		Follow: lightclient.Options{
			Root: root, Nodes: nodes, Witnesses: f.witnesses, Dir: dir, Log: log, Policy: f.policy.Policy,
			Again: func(root string) string {
				return "weir light --trust " + root + " --node " + strings.Join(f.nodes, " --node ")
			},
		},
	}
	signs, err := f.write.options(sh, nodes.DatabaseDir(dir), f.pg, f.http)
	if err != nil {
		return err
	}
	if o.Subject = cmp.Or(f.subject, sh.tokens.subject); o.Subject != "" && signs != nil {
		return cli.Usagef("--key cannot be combined with a customer's token: write through a full node")
	}
	if o.Read = write.NewReader(); signs != nil {
		o.Sender = signs.Sender
	}
	return serveLight(sh, cmd, f, o)
}

func serveLight(sh *shell, cmd *cobra.Command, f *lightFlags, o light.Options) (err error) {
	if o.Hosts, o.Metrics = f.hosts, f.metrics; o.Metrics != "" && len(o.Networks) > 0 {
		return usagef("--metrics cannot be combined with --network")
	}
	home, err := sh.homeDir()
	if err != nil {
		return err
	}
	if sh.tokens.used || o.Sender != nil || len(o.Identities) > 0 || hasNodeCredentials(home) {
		if err := protectLight(home, f, &o); err != nil {
			return err
		}
		fmt.Fprintf(sh.err, "clients need the password in %s, which is also the token for HTTP\n",
			filepath.Join(home, authn.LightPasswordFile))
	}
	if o.PG, err = listenLight(f.pg); err != nil {
		return err
	}
	if o.HTTP, err = listenLight(f.http); err != nil {
		return err
	}
	database, path := client.SharedDatabase, ""
	if len(o.Networks) == 0 && sh.database != "" {
		database, path = sh.database, api.PathDatabases+sh.database
	}
	if o.PG != nil {
		fmt.Fprintf(sh.out, "psql postgres://weir@%s/%s\n", o.PG.Addr(), database)
	}
	if o.HTTP != nil {
		scheme := "http"
		if o.TLS != nil {
			scheme = "https"
		}
		fmt.Fprintf(sh.out, "%s://%s%s\n", scheme, o.HTTP.Addr(), path)
	}
	return light.Run(cmd.Context(), o)
}

// hasNodeCredentials reports whether connect logs in to nodes with the keys or the certificate of a
// home.
func hasNodeCredentials(home string) bool {
	c, err := config.Load(home)
	_, noCertificate := os.Stat(filepath.Join(home, authn.CertFile))
	return err == nil && !c.TrustsLocal() || noCertificate == nil
}

// protectLight makes a light node demand its password, over TLS if other machines can reach it.
func protectLight(home string, f *lightFlags, o *light.Options) (err error) {
	for _, address := range []string{f.pg, f.http} {
		if address == "" || config.IsLocal(address) {
			continue
		}
		files := config.TLS{Cert: authn.CertFile, Key: authn.KeyFile}
		if o.TLS, err = authn.Server(home, files, o.Log); err != nil {
			return fmt.Errorf("clients on other machines need TLS to send the password: put %s and %s "+
				"into the home, or listen on 127.0.0.1: %w", files.Cert, files.Key, errors.Unwrap(err))
		}
	}
	o.Logins, err = authn.OpenLight(home, o.Log)
	return err
}

func listenLight(address string) (net.Listener, error) {
	if address == "" {
		return nil, nil
	}
	ln, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("%w: choose another address with --pg and --http", err)
	}
	return ln, nil
}

// openTrustRoot parses --trust, and creates the directory in the home that stores what has been
// verified from that root. It also returns the genesis file if the flag names one.
func (sh *shell) openTrustRoot(trust string) (
	root comet.Root, genesis []byte, dir string, err error,
) {
	if root, genesis, err = readRoot(trust); err != nil {
		return root, nil, "", err
	}
	if err := checkSuccessor(root.Genesis, sh.note); err != nil {
		return root, nil, "", err
	}
	home, err := sh.homeDir()
	if err != nil {
		return root, nil, "", err
	}
	rootHash := root.Hash
	if root.Genesis != nil {
		rootHash = root.Genesis.Hash
	}
	dir = filepath.Join(home, "light", hex.EncodeToString(rootHash[:8]))
	return root, genesis, dir, os.MkdirAll(dir, 0o700)
}

// readRoot parses HEIGHT:HASH or reads a genesis file, whose bytes it also returns.
func readRoot(trust string) (root comet.Root, genesis []byte, err error) {
	if root, err = comet.ParseRoot(trust); err == nil {
		return root, nil, nil
	}
	if genesis, err = os.ReadFile(trust); err != nil {
		return comet.Root{}, nil, err
	}
	root.Genesis, err = comet.ParseGenesis(genesis)
	return root, genesis, err
}

// sealedColumns returns the unresolved columns and the identities for a light node, which resolves
// the columns itself.
func sealedColumns(f sqlshell.Unseal) (
	columns []light.Sealed, identities []age.Identity, err error,
) {
	if (len(f.Columns) == 0) != (f.Identity == "") {
		return nil, nil, cli.Usagef("--open and --identity must be used together, as in --open " +
			"bills.price --identity alice.txt")
	}
	for _, text := range f.Columns {
		relation, name, as, err := sqlshell.SplitColumn(text)
		if err != nil {
			return nil, nil, err
		}
		columns = append(columns, light.Sealed{Relation: relation, Column: name, As: as})
	}
	if f.Identity != "" {
		identities, err = sealed.ReadIdentities(f.Identity)
	}
	return columns, identities, err
}
