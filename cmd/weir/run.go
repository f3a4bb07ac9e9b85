package main

import (
	"context"
	"log/slog"
	"os"

	"weir/ledger/store"
	"weir/node"
	"weir/node/config"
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
		Home: home, Name: c.Name,
		PG: c.Listen.PG, HTTP: c.Listen.HTTP, Metrics: c.Listen.Metrics, Limits: c.PG,
		Columns: c.Columns, OIDC: c.OIDC, Audit: c.Audit, Backup: c.Backup, Customers: c.Customers,
		Queries: c.Queries, Ledger: c.Ledger, Backend: store.Backend(c.Storage.Backend),
		TLS: tls, Access: c.Access, Names: c.Listen.Names, Peers: c.Peers, Log: log,
		Origins: c.Listen.Origins, OpenTables: c.Storage.OpenTables,
	}
	if err := loadNodeKeys(ctx, &o); err != nil {
		return err
	}
	if adjust != nil {
		adjust(&o)
	}
	return node.Run(ctx, o)
}
