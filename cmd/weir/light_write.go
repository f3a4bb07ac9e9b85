package main

import (
	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/light/write"
	"weir/node/config"
)

// lightWriteFlags holds the flags that let the sessions of a light node write.
type lightWriteFlags struct{ key, role string }

func (w *lightWriteFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&w.key, "key", "",
		"key with which to sign the writes of sessions: its name in the home, or its file")
	cmd.Flags().StringVar(&w.role, "role", "",
		"allow only sessions of this role to write (default: every role that has the key)")
}

// options returns the signing configuration for sessions, or nil without --key. One password
// lets a client write in the user's name, so the listeners must be bound to loopback addresses.
func (w *lightWriteFlags) options(
	sh *shell, dir string, listenAddrs ...string,
) (*write.Options, error) {
	if w.key == "" {
		if w.role != "" {
			return nil, cli.Usagef("--role needs --key")
		}
		return nil, nil
	}
	for _, at := range listenAddrs {
		if at != "" && !config.IsLocal(at) {
			return nil, cli.Usagef("with --key, clients of %s could write in your name: "+
				"listen on 127.0.0.1", at)
		}
	}
	key, err := sh.loadKey(w.key)
	if err != nil {
		return nil, err
	}
	return &write.Options{Key: key, Role: w.role, Dir: dir}, nil
}
