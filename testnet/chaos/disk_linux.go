package chaos

import "golang.org/x/sys/unix"

var platformFaults = []string{shutdown, pause, fullDisk}

// limitFiles makes a process's writes fail beyond an offset in any file. That needs no privileges.
func limitFiles(pid int, bytes uint64) error {
	var limit unix.Rlimit
	if err := unix.Prlimit(pid, unix.RLIMIT_FSIZE, nil, &limit); err != nil {
		return err
	}
	limit.Cur = min(bytes, limit.Max)
	return unix.Prlimit(pid, unix.RLIMIT_FSIZE, &limit, nil)
}
