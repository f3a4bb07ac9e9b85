package fileio

import (
	"errors"
	"io/fs"
	"os"

	"golang.org/x/sys/unix"
)

// events delivers change notifications through inotify.
type events struct {
	file *os.File
	done chan struct{}
}

const watched = unix.IN_MODIFY | unix.IN_CREATE | unix.IN_MOVED_TO | unix.IN_MOVED_FROM |
	unix.IN_DELETE | unix.IN_CLOSE_WRITE | unix.IN_MOVE_SELF | unix.IN_DELETE_SELF

// open starts inotify and reports whether that succeeded. It fails if the limit on inotify
// instances has been reached.
func (e *events) open(notify func()) bool {
	fd, err := unix.InotifyInit1(unix.IN_CLOEXEC | unix.IN_NONBLOCK)
	if err != nil {
		return false
	}
	e.file, e.done = os.NewFile(uintptr(fd), "inotify"), make(chan struct{})
	go func() {
		defer close(e.done)
		buf := make([]byte, 4096)
		for {
			if _, err := e.file.Read(buf); err != nil {
				return
			}
			notify()
		}
	}()
	return true
}

func (e *events) add(path string) bool {
	if e.file == nil || remote(path) {
		return false
	}
	done := false
	conn, err := e.file.SyscallConn()
	if err == nil {
		err = conn.Control(func(fd uintptr) {
			_, err := unix.InotifyAddWatch(int(fd), path, watched)
			done = err == nil || errors.Is(err, fs.ErrNotExist)
		})
	}
	return err == nil && done
}

// remote reports whether path is on a network or FUSE file system, where inotify misses writes by
// other machines.
func remote(path string) bool {
	var st unix.Statfs_t
	if unix.Statfs(path, &st) != nil {
		return false
	}
	switch uint32(st.Type) {
	case unix.NFS_SUPER_MAGIC, unix.SMB_SUPER_MAGIC, unix.SMB2_SUPER_MAGIC, unix.CIFS_SUPER_MAGIC,
		unix.FUSE_SUPER_MAGIC, unix.V9FS_MAGIC:
		return true
	}
	return false
}

func (e *events) close() error {
	if e.file == nil {
		return nil
	}
	err := e.file.Close()
	<-e.done
	return err
}
