package config

import (
	"fmt"
	"io/fs"
	"math"
	"os"
	"path"
	"runtime/debug"
	"strconv"
	"strings"
)

// This file determines how much memory the process may use, from the machine, its control groups
// and GOMEMLIMIT, and derives the budget for operator state and the Go runtime's memory limit. It
// must never override an explicit GOMEMLIMIT or GOGC, nor prevent a node from starting for lack of
// memory.

// Unknown is the value of Available on a system that does not report its memory.
const Unknown = math.MaxInt64

const (
	// baseBytes is the memory that a node needs in addition to the page cache and operator state.
	baseBytes = 1 << 30
	// minState is the smallest default budget for operator state, in bytes.
	minState = 256 << 20
)

// Available returns the number of bytes that the process may use: the minimum of the machine's
// memory, the limits of its control groups and GOMEMLIMIT.
func Available() int64 {
	n := systemMemory(os.DirFS("/"))
	if os.Getenv("GOMEMLIMIT") != "" {
		n = min(n, debug.SetMemoryLimit(-1))
	}
	return n
}

// LimitMemory sets the Go runtime's soft memory limit to 90% of the available memory, unless
// GOMEMLIMIT is set.
func LimitMemory() {
	if n := Available(); n != Unknown && os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(n / 10 * 9)
	}
}

// StateBytes returns the memory budget for the operator state of views, or 0 for no limit. The
// default is half of the available memory, because the garbage collector lets the heap grow to
// twice the live data, less the page cache and 1 GiB.
func StateBytes(c Ledger, available int64) int {
	n := int64(c.StateMiB) << 20
	if n == 0 && available != Unknown {
		n = max(minState, available/2-int64(c.CacheMiB)<<20-baseBytes)
	}
	return int(min(n, math.MaxInt))
}

// CheckMemory returns an error if a configured budget and the page cache do not fit in the
// available memory.
func CheckMemory(c Ledger, available int64) error {
	need := 2*(int64(c.StateMiB+c.CacheMiB)<<20) + baseBytes
	if c.StateMiB == 0 || need <= available {
		return nil
	}
	return fmt.Errorf("ledger.state_mib and ledger.cache_mib need up to %d MiB of memory, but "+
		"only %d MiB are available: lower them", need>>20, available>>20)
}

// systemMemory returns the minimum of the machine's memory and this process's control group limits,
// as reported by Linux.
func systemMemory(root fs.FS) int64 {
	n := int64(Unknown)
	info, _ := fs.ReadFile(root, "proc/meminfo")
	var kib int64
	if _, err := fmt.Sscanf(string(info), "MemTotal: %d kB", &kib); err == nil && kib > 0 {
		n = kib << 10
	}
	groups, _ := fs.ReadFile(root, "proc/self/cgroup")
	for line := range strings.Lines(string(groups)) {
		f := strings.SplitN(strings.TrimSpace(line), ":", 3)
		if len(f) < 3 || f[1] != "" && f[1] != "memory" {
			continue
		}
		file := "memory.max"
		if f[1] == "memory" { // cgroup v1
			file = "memory.limit_in_bytes"
		}
		// A group is also limited by its ancestors, and a container may mount its own group as the root.
		for dir := path.Clean("/" + f[2]); ; dir = path.Dir(dir) {
			text, _ := fs.ReadFile(root, path.Join("sys/fs/cgroup", f[1], dir, file))
			if v, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil && v > 0 {
				n = min(n, v)
			}
			if dir == "/" {
				break
			}
		}
	}
	return n
}
