//go:build !linux

package spool

import (
	"math/rand/v2"
	"time"
)

// The boot cannot be named here, so each process counts as one.
var thisBoot, began = rand.Uint64(), time.Now()

func now() Stamp {
	t := time.Now()
	return Stamp{Boot: thisBoot, Mono: int64(t.Sub(began)), Wall: t.UnixNano()}
}

// Synchronised reports that the clock is right: these are no boards without a battery.
func Synchronised() bool { return true }
