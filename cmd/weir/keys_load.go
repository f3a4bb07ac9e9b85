package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"weir/client/keys"
	"weir/node"
	"weir/node/setup"
)

// findKey locates a key: in the home, in the network that weir dev keeps there, or else as a file
// NAME.json.
func (sh *shell) findKey(given string) (ks keys.Keys, name string, err error) {
	home, err := sh.homeDir()
	if err == nil {
		for _, dir := range []string{home, filepath.Join(home, "dev")} {
			if ks := keys.HomeKeys(dir); ks.Has(given) {
				return ks, given, nil
			}
		}
	}
	if strings.HasSuffix(given, ".json") {
		ks, name = keys.At(given)
		return ks, name, nil
	}
	return keys.HomeKeys(home), given, err
}

// hasKey reports whether a key exists, without asking for its passphrase.
func (sh *shell) hasKey(given string) bool {
	ks, name, err := sh.findKey(given)
	return err == nil && ks.Has(name)
}

// loadKey loads a key once for each command, so that its passphrase is not asked for again.
func (sh *shell) loadKey(given string) (*keys.Key, error) {
	return sh.keys.Load(given, func() (*keys.Key, error) {
		ks, name, err := sh.findKey(given)
		if err != nil {
			return nil, err
		}
		return ks.Load(name)
	})
}

// loadNodeKeys sets the keys of a node. A wrong passphrase or PIN prevents the start, because
// waiting cannot help. A token or signing command that is away only costs the writes of sessions.
func loadNodeKeys(ctx context.Context, o *node.Options) error {
	key, err := keys.HomeKeys(o.Home).Load(setup.GatewayKey)
	if err != nil {
		return fmt.Errorf("the gateway's key: %w", err)
	}
	if err := key.Check(ctx); errors.Is(err, keys.ErrPIN) {
		return err
	} else if err != nil {
		o.Log.Warn("sessions cannot write until the gateway's key signs", "cause", err)
	}
	validator, err := setup.LoadValidatorKey(o.Home)
	o.GatewaySigner, o.ValidatorKey = key.Signer(ctx), validator.Private
	return err
}
