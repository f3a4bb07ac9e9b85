package config

import "fmt"

// Columns limits the columnar copies of rows that scans read.
type Columns struct {
	MemoryMiB int `toml:"memory_mib"` // decoded columns
	DiskMiB   int `toml:"disk_mib"`   // column files; 0: none
}

// MaxColumnsMiB is the maximum value of either limit.
const MaxColumnsMiB = 1 << 24

// DefaultColumns returns the default limits. The files of TPC-H take about 0.6 GiB per unit of
// scale.
func DefaultColumns() Columns { return Columns{MemoryMiB: 256, DiskMiB: 16 << 10} }

func (c *Columns) check() error {
	if c.MemoryMiB < 1 || c.MemoryMiB > MaxColumnsMiB {
		return fmt.Errorf("columns.memory_mib is %d, but must be 1 to %d", c.MemoryMiB, MaxColumnsMiB)
	}
	if c.DiskMiB < 0 || c.DiskMiB > MaxColumnsMiB {
		return fmt.Errorf("columns.disk_mib is %d, but must be 0 to %d", c.DiskMiB, MaxColumnsMiB)
	}
	return nil
}
