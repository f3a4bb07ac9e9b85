//go:build !linux

package chaos

import "errors"

var platformFaults []string

func limitFiles(int, uint64) error { return errors.ErrUnsupported }

type disks struct{}

func newDisks() (*disks, error)                { return nil, errors.New("it needs Linux") }
func (*disks) launch(start func() error) error { return start() }
func (*disks) close()                          {}
func (*disks) set(string, *diskFailure)        {}
