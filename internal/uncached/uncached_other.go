//go:build !linux

package uncached

import (
	"errors"
	"os"
)

func open(string) (*os.File, error) { return nil, errors.ErrUnsupported }

// Forget cannot take a file out of the cache here.
func Forget(string) error { return errors.ErrUnsupported }
