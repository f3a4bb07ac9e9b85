package cputime

import (
	"fmt"
	"time"

	"golang.org/x/sys/unix"
)

// Of returns the processor time that all threads of another process have used so far.
func Of(pid int) (time.Duration, error) {
	var t unix.Timespec
	clock := int32(^pid<<3 | 2) // as clock_getcpuclockid(3) computes it
	if err := unix.ClockGettime(clock, &t); err != nil {
		return 0, fmt.Errorf("read the processor time of process %d: %w", pid, err)
	}
	return time.Duration(t.Nano()), nil
}
