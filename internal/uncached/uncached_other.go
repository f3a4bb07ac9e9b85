//go:build !linux

package uncached

import (
	"errors"
	"os"
)

func open(string) (*os.File, error) { return nil, errors.ErrUnsupported }

// Forget is not supported on this system.
func Forget(string) error { return errors.ErrUnsupported }
