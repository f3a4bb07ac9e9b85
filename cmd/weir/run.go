package main

import (
	"context"
	"log/slog"
	"os"

	"weir/ledger/store"
	"weir/node"
	"weir/node/config"
	"weir/testnet"
)

// runOptions are what a command adds to weir.toml.
type runOptions struct {
	dev    bool                // the node is that of weir dev
	adjust func(*node.Options) // overrides what weir.toml has set; may be nil
}

// runNode runs the node of a home as its weir.toml says.
func runNode(ctx context.Context, home string, with runOptions) error {
	o, err := nodeOptions(ctx, home, with.dev || testnet.HasHome(home))
	if err != nil {
		return err
	}
	before := os.Getenv("TMPDIR")
	if err := os.Setenv("TMPDIR", node.TempFolder(home)); err != nil {
		return err
	}
	defer func() { _ = os.Setenv("TMPDIR", before) }() // the folder goes with the home
	if with.adjust != nil {
		with.adjust(&o)
	}
	return node.Run(ctx, o)
}

// nodeOptions reads the weir.toml and the keys of a home. One of weir dev or of a test network,
// which is forTests, goes on trusting local clients as its release did.
func nodeOptions(ctx context.Context, home string, forTests bool) (o node.Options, _ error) {
	c, err := config.Load(home)
	if err != nil {
		return o, err
	}
	if c.Access == nil {
		c.Access = &config.Access{TrustLocal: forTests}
	}
	c.Access.Reviewed = c.Access.Reviewed || forTests
	warning, err := c.CheckListeners()
	if err != nil {
		return o, err
	}
	var level slog.Level
	if err := level.UnmarshalText([]byte(c.LogLevel)); err != nil {
		return o, err
	}
	log := slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: level}))
	if warning != "" {
		log.Warn(warning)
	}
	var tls config.TLS
	if c.TLS != nil {
		tls = *c.TLS
	}
	o = node.Options{
		Home: home, Name: c.Name,
		PG: c.Listen.PG, HTTP: c.Listen.HTTP, Metrics: c.Listen.Metrics, Limits: c.PG,
		Columns: c.Columns, OIDC: c.OIDC, Audit: c.Audit, Backup: c.Backup, Customers: c.Customers,
		Queries: c.Queries, Ledger: c.Ledger, Backend: store.Backend(c.Storage.Backend),
		TLS: tls, Access: c.Access, Names: c.Listen.Names, Peers: c.Peers, Log: log,
		Origins: c.Listen.Origins, OpenTables: c.Storage.OpenTables,
	}
	err = loadNodeKeys(ctx, &o)
	return o, err
}
