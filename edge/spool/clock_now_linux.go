package spool

import (
	"hash/fnv"
	"math/rand/v2"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// thisBoot returns a hash of the kernel's boot ID, or a random ID for this process if that is
// unavailable.
var thisBoot = sync.OnceValue(func() uint64 {
	id, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		return rand.Uint64()
	}
	h := fnv.New64a()
	_, _ = h.Write(id) // never fails
	return h.Sum64()
})

// bootSample is a reading of CLOCK_BOOTTIME and the time at which it was taken.
type bootSample struct {
	at   time.Time
	mono int64
}

// lastSample caches the system call, which costs more than everything else that a record needs.
var lastSample atomic.Pointer[bootSample]

func now() Stamp {
	t, a := time.Now(), lastSample.Load()
	if a == nil || !a.validAt(t) {
		var boot unix.Timespec
		if unix.ClockGettime(unix.CLOCK_BOOTTIME, &boot) != nil {
			boot = unix.Timespec{}
		}
		a = &bootSample{t, boot.Nano()}
		lastSample.Store(a)
	}
	return Stamp{Boot: thisBoot(), Mono: a.mono + int64(t.Sub(a.at)), Wall: t.UnixNano()}
}

// validAt reports whether the sample can be extrapolated to t. It cannot after a suspend, during
// which Go's monotonic clock stops while the wall clock continues.
func (a *bootSample) validAt(t time.Time) bool {
	since := t.Sub(a.at)
	slept := time.Duration(t.UnixNano()-a.at.UnixNano()) - since
	return since >= 0 && since < time.Second && slept.Abs() < time.Millisecond
}

// staUnsync is the bit STA_UNSYNC of adjtimex.
const staUnsync = 0x40

// Synchronised reports whether the kernel considers its clock synchronised with a time server.
func Synchronised() bool {
	var t unix.Timex
	_, err := unix.Adjtimex(&t)
	return err == nil && t.Status&staUnsync == 0
}
