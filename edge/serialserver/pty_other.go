//go:build !linux

package serialserver

import (
	"context"
	"errors"
)

func (t *terminal) run(context.Context, *Config) error {
	return errors.New("virtual ports are supported only on Linux: serve rfc2217 instead")
}
