//go:build !linux

package chaos

import "errors"

var platformFaults []string

func limitFiles(int, uint64) error { return errors.ErrUnsupported }
