//go:build !linux

package serialserver

import (
	"context"
	"errors"
)

func (t *terminal) run(context.Context, *Config) error {
	return errors.New("virtual ports are made on Linux only: serve rfc2217 here")
}
