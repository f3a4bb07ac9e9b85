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

// thisBoot names the boot, or this process where the system does not.
var thisBoot = sync.OnceValue(func() uint64 {
	id, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		return rand.Uint64()
	}
	h := fnv.New64a()
	_, _ = h.Write(id) // never fails
	return h.Sum64()
})

// asked is a moment at which the system said how long ago the boot was.
type asked struct {
	at   time.Time
	mono int64
}

// last saves the question, which takes longer than all else that a record needs.
var last atomic.Pointer[asked]

func now() Stamp {
	t, a := time.Now(), last.Load()
	if a == nil || !a.counts(t) {
		var boot unix.Timespec
		if unix.ClockGettime(unix.CLOCK_BOOTTIME, &boot) != nil {
			boot = unix.Timespec{}
		}
		a = &asked{t, boot.Nano()}
		last.Store(a)
	}
	return Stamp{Boot: thisBoot(), Mono: a.mono + int64(t.Sub(a.at)), Wall: t.UnixNano()}
}

// counts reports whether the time since then is known. Go's does not go on while the machine
// sleeps, but the wall clock does.
func (a *asked) counts(t time.Time) bool {
	since := t.Sub(a.at)
	slept := time.Duration(t.UnixNano()-a.at.UnixNano()) - since
	return since >= 0 && since < time.Second && slept.Abs() < time.Millisecond
}

// staUnsync is the bit STA_UNSYNC of adjtimex.
const staUnsync = 0x40

// Synchronised reports whether the system says that its clock follows a time server.
func Synchronised() bool {
	var t unix.Timex
	_, err := unix.Adjtimex(&t)
	return err == nil && t.Status&staUnsync == 0
}
