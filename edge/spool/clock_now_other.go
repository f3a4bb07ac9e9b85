//go:build !linux

package spool

import (
	"math/rand/v2"
	"time"
)

// No boot ID is available on these systems, so each process counts as a boot.
var thisBoot, began = rand.Uint64(), time.Now()

func now() Stamp {
	t := time.Now()
	return Stamp{Boot: thisBoot, Mono: int64(t.Sub(began)), Wall: t.UnixNano()}
}

// Synchronised always returns true, because these systems are assumed to have a battery-backed
// clock.
func Synchronised() bool { return true }
