package chaos

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"strings"
	"sync"
	"unsafe"

	"golang.org/x/sys/unix"
)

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

// disks makes writes and syncs fail with EIO in the processes that it launches. They inherit a
// seccomp filter that submits these system calls to this process (seccomp_unotify(2)), which needs
// neither privileges nor a hook in the node.
type disks struct {
	launches chan func()

	mu      sync.Mutex
	failing map[string]*diskFailure // by directory
}

func newDisks() (*disks, error) {
	d := &disks{launches: make(chan func()), failing: map[string]*diskFailure{}}
	installed := make(chan error)
	go func() {
		runtime.LockOSThread() // never unlocked, so the thread and its filter end with the goroutine
		listener, err := installFilter()
		if installed <- err; err != nil {
			return
		}
		go d.supervise(listener)
		for launch := range d.launches {
			launch()
		}
	}()
	if err := <-installed; err != nil {
		return nil, fmt.Errorf("it needs the seccomp user notifications of Linux 5.8 or later: %w", err)
	}
	return d, nil
}

// launch calls start, whose child processes are subject to failures.
func (d *disks) launch(start func() error) error {
	done := make(chan error)
	d.launches <- func() { done <- start() }
	return <-done
}

func (d *disks) close() { close(d.launches) }

// set makes the files below dir fail, or work again if f is nil.
func (d *disks) set(dir string, f *diskFailure) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.failing[dir] = f; f == nil {
		delete(d.failing, dir)
	}
}

// installFilter returns the descriptor on which the calling thread and its children report syncs,
// and writes of an odd length. A filter cannot tell files from sockets, but the many frames between
// peers all have an even length.
func installFilter() (listener int, err error) {
	var uname unix.Utsname
	var major, minor int
	if err := unix.Uname(&uname); err != nil {
		return 0, err
	}
	release := unix.ByteSliceToString(uname.Release[:])
	if n, _ := fmt.Sscanf(release, "%d.%d", &major, &minor); n < 2 || 100*major+minor < 508 {
		return 0, errors.New("this is Linux " + release)
	}
	const (
		load   = unix.BPF_LD | unix.BPF_W | unix.BPF_ABS
		equal  = unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K
		length = unsafe.Offsetof(notification{}.args) - unsafe.Offsetof(notification{}.call) + 2*8
	)
	program := []unix.SockFilter{
		{Code: load, K: 0}, // the number of the system call
		{Code: equal, K: unix.SYS_FSYNC, Jt: 5},
		{Code: equal, K: unix.SYS_FDATASYNC, Jt: 4},
		{Code: equal, K: unix.SYS_PWRITE64, Jt: 3},
		{Code: equal, K: unix.SYS_WRITE, Jf: 3},
		{Code: load, K: uint32(length)}, // its low half on a little-endian machine
		{Code: unix.BPF_JMP | unix.BPF_JSET | unix.BPF_K, K: 1, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_USER_NOTIF},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW},
	}
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return 0, err
	}
	fd, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER,
		unix.SECCOMP_FILTER_FLAG_NEW_LISTENER,
		uintptr(unsafe.Pointer(&unix.SockFprog{Len: uint16(len(program)), Filter: &program[0]})))
	if errno != 0 {
		return 0, errno
	}
	return int(fd), nil
}

// notification is the kernel's struct seccomp_notif.
type notification struct {
	id     uint64
	thread uint32
	_      uint32
	call   int32
	_      [3]uint32
	args   [6]uint64
}

// response is the kernel's struct seccomp_notif_resp.
type response struct {
	id    uint64
	_     int64
	errno int32
	flags uint32
}

// supervise answers notifications until no thread has the filter any more.
func (d *disks) supervise(listener int) {
	defer unix.Close(listener)
	for {
		poll := []unix.PollFd{{Fd: int32(listener), Events: unix.POLLIN}}
		if _, err := unix.Poll(poll, -1); err != nil && err != unix.EINTR ||
			poll[0].Revents&unix.POLLHUP != 0 {
			return
		} else if err != nil {
			continue
		}
		var n notification
		if _, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(listener), unix.SECCOMP_IOCTL_NOTIF_RECV,
			uintptr(unsafe.Pointer(&n))); errno != 0 {
			continue // a signal has interrupted the caller
		}
		res := response{id: n.id, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}
		if d.fails(&n) {
			res.errno, res.flags = -int32(unix.EIO), 0
		}
		for errno := unix.EINTR; errno == unix.EINTR; { // any other error means that the caller is gone
			_, _, errno = unix.Syscall(unix.SYS_IOCTL, uintptr(listener), unix.SECCOMP_IOCTL_NOTIF_SEND,
				uintptr(unsafe.Pointer(&res)))
		}
	}
}

func (d *disks) fails(n *notification) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.failing) == 0 {
		return false
	}
	path, _ := os.Readlink(fmt.Sprintf("/proc/%d/fd/%d", n.thread, uint32(n.args[0])))
	isSync := n.call == unix.SYS_FSYNC || n.call == unix.SYS_FDATASYNC
	for dir, f := range d.failing {
		if file, ok := strings.CutPrefix(path, dir); ok && isSync == f.syncs && rand.IntN(f.oneIn) == 0 {
			f.failed = append(f.failed, strings.TrimPrefix(file, "/"))
			return true
		}
	}
	return false
}
