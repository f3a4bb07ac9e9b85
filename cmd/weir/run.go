package main

import (
	"context"
	"fmt"
	"log/slog"
	"os"

	"weir/client"
	"weir/ledger/store"
	"weir/node"
	"weir/node/config"
	"weir/testnet"
)

// runNode runs the node of a home as its weir.toml says.
func runNode(ctx context.Context, home string) error { return runNodeWith(ctx, home, nil) }

// runNodeWith lets adjust, if it is not nil, override options that weir.toml has set.
func runNodeWith(ctx context.Context, home string, adjust func(*node.Options)) error {
	c, err := config.Load(home)
	if err != nil {
		return err
	}
	warning, err := c.CheckListeners()
	if err != nil {
		return err
	}
	key, err := client.HomeKeys(home).Load(testnet.GatewayKey)
	if err != nil {
		return fmt.Errorf("the gateway's key: %w", err)
	}
	var level slog.Level
	if err := level.UnmarshalText([]byte(c.LogLevel)); err != nil {
		return err
	}
	before := os.Getenv("TMPDIR")
	if err := os.Setenv("TMPDIR", node.TempFolder(home)); err != nil {
		return err
	}
	defer func() { _ = os.Setenv("TMPDIR", before) }() // the folder goes with the home
	log := slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: level}))
	if warning != "" {
		log.Warn(warning)
	}
	var tls config.TLS
	if c.TLS != nil {
		tls = *c.TLS
	}
	o := node.Options{
		Home: home, Name: c.Name, Gateway: key.Private,
		PG: c.Listen.PG, HTTP: c.Listen.HTTP, Metrics: c.Listen.Metrics, Limits: c.PG,
		Columns: c.Columns, OIDC: c.OIDC, Audit: c.Audit, Backup: c.Backup,
		Queries: c.Queries, Ledger: c.Ledger, Backend: store.Backend(c.Storage.Backend),
		TLS: tls, Access: c.Access, Names: c.Listen.Names, Peers: c.Peers, Log: log,
		Origins: c.Listen.Origins,
	}
	if adjust != nil {
		adjust(&o)
	}
	return node.Run(ctx, o)
}
