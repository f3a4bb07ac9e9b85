//go:build !linux

package cputime

import (
	"errors"
	"time"
)

// Of fails on this system.
func Of(int) (time.Duration, error) {
	return 0, errors.New("the processor time of another process can be read only on Linux")
}
