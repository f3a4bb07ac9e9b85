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

// FORMER PACKAGE memory finds how much memory a node's process may take, and divides it.
//
//	machine, control group, GOMEMLIMIT ──► Available ──► StateBytes: the budget of views' state
//	                                                └──► Limit: of the Go runtime
//
// Relax keeps a small heap from being collected all the time.
//
// What it must never do: override a GOMEMLIMIT or GOGC that is set; refuse to start for want of
// memory.

// Unknown is the memory of a machine that does not tell.
const Unknown = math.MaxInt64

const (
	// rest is what a node needs beside its two budgets, in bytes.
	rest = 1 << 30
	// minState is the least budget of views' state that a node gives itself, in bytes.
	minState = 256 << 20
)

// Available is how many bytes the process may take: the least of what the machine has, what its
// control groups allow, and GOMEMLIMIT.
func Available() int64 {
	n := machine(os.DirFS("/"))
	if os.Getenv("GOMEMLIMIT") != "" {
		n = min(n, debug.SetMemoryLimit(-1))
	}
	return n
}

// Limit makes the collector work harder before the process takes nine tenths of the machine's
// memory, unless GOMEMLIMIT says when.
func Limit() {
	if n := Available(); n != Unknown && os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(n / 10 * 9)
	}
}

// StateBytes is the budget of views' state, 0 for no limit. Unless it is configured, it is half of
// what is available, since the collector lets the heap grow to twice what is in use, less the page
// cache and 1 GiB.
func StateBytes(c Ledger, available int64) int {
	n := int64(c.StateMiB) << 20
	if n == 0 && available != Unknown {
		n = max(minState, available/2-int64(c.CacheMiB)<<20-rest)
	}
	return int(min(n, math.MaxInt))
}

// CheckMemory refuses a configured budget that the memory cannot hold beside the page cache.
func CheckMemory(c Ledger, available int64) error {
	need := 2*(int64(c.StateMiB+c.CacheMiB)<<20) + rest
	if c.StateMiB == 0 || need <= available {
		return nil
	}
	return fmt.Errorf("ledger.state_mib and ledger.cache_mib need up to %d MiB of memory, but "+
		"there are %d: lower them", need>>20, available>>20)
}

// machine reads what Linux says of the machine and of the control groups of this process.
func machine(root fs.FS) int64 {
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
		if f[1] == "memory" { // control groups of version 1
			file = "memory.limit_in_bytes"
		}
		// A group is bound by those above it, and a container may have its own at the top.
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
