package main

import (
	"fmt"
	"log/slog"
	"os"
	"os/user"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"weir/node/auditlog"
	"weir/node/config"
)

// auditedCommands change a home's credentials, trust or data, or copy its data. So do their
// subcommands, except those in readOnlyCommands. What commands send to the network, nodes log.
var (
	auditedCommands = []string{
		"passwd", "token", "clients", "tls", "keys", "org trust", "link trust",
		"backup", "restore", "rollback", "prune", "join", "found",
	}
	readOnlyCommands = []string{"list", "verify"}
)

// auditedFlags are the flags whose values are logged. Others might hold a secret.
var auditedFlags = []string{
	"role", "relation", "valid", "to", "height", "keep", "erased", "subject", "customers-of",
}

// auditCommands makes the audited commands at and below cmd write to the audit log of their home.
func (sh *shell) auditCommands(cmd *cobra.Command, audited bool) {
	_, path, _ := strings.Cut(cmd.CommandPath(), " ")
	audited = audited || slices.Contains(auditedCommands, path)
	for _, sub := range cmd.Commands() {
		sh.auditCommands(sub, audited)
	}
	run, group := cmd.RunE, cmd.HasSubCommands() && !cmd.Flags().HasFlags()
	if run == nil || group || !audited || slices.Contains(readOnlyCommands, cmd.Name()) {
		return
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		err := run(cmd, args)
		sh.recordCommand(cmd, args, err)
		return err
	}
}

func (sh *shell) recordCommand(cmd *cobra.Command, args []string, failure error) {
	home, err := sh.homeDir()
	if err != nil {
		return
	}
	c, err := config.Load(home)
	if err != nil {
		return // not the home of a node
	}
	e := auditlog.Event{
		Kind: auditlog.Command, Action: cmd.CommandPath(), Subject: fmt.Sprint("uid ", os.Getuid()),
		Name: os.Getenv("SUDO_USER"),
	}
	if u, err := user.Current(); err == nil && e.Name == "" {
		e.Name = u.Username
	}
	if failure != nil { // the arguments may be why, such as a token in the place of its id
		e.Error = "failed"
	} else {
		e.Action = strings.Join(append([]string{e.Action}, args...), " ")
		cmd.Flags().Visit(func(f *pflag.Flag) {
			if e.Action += " --" + f.Name; slices.Contains(auditedFlags, f.Name) {
				e.Action += "=" + f.Value.String()
			}
		})
	}
	auditlog.Open(home, c.Audit, slog.New(slog.NewTextHandler(sh.err, nil))).Record(e)
}
