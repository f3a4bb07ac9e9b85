package serialserver

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/creack/pty"
	"golang.org/x/sys/unix"

	"weir/edge/rfc2217"
	"weir/edge/serialport"
)

// run creates the pseudo-terminal and serves one program at a time. It uses inotify to join the
// line only while a program has the port open. Device output therefore does not accumulate in
// between, and the line's settings are restored when the program closes the port.
func (t *terminal) run(ctx context.Context, cfg *Config) error {
	master, slave, err := pty.Open()
	if err != nil {
		return err
	}
	defer master.Close()
	name := slave.Name()
	err = errors.Join(prepare(slave, cfg.Line.Mode()), os.Chmod(name, fs.FileMode(t.mode)))
	opened, err2 := watchOpen(name)
	if err = errors.Join(err, err2); err != nil {
		slave.Close()
		return err
	}
	defer opened.Close()
	slave.Close()
	if err := control(master, func(fd int) error {
		return unix.IoctlSetPointerInt(fd, unix.TIOCPKT, 1)
	}); err != nil {
		return err
	}
	if err := replaceLink(name, t.link); err != nil {
		return err
	}
	defer os.Remove(t.link)
	defer context.AfterFunc(ctx, func() { master.Close(); opened.Close() })()
	for events := make([]byte, 4096); ; {
		if isOpen(master) {
			err := t.serveProgram(ctx, cfg, master)
			if !errors.Is(err, unix.EIO) { // EIO means that the program closed the port
				return err
			}
			if err := t.reset(name, cfg.Line.Mode()); err != nil {
				return err
			}
		}
		if _, err := opened.Read(events); err != nil {
			return err
		}
	}
}

// isOpen reports whether a program has the slave side open.
func isOpen(master *os.File) bool {
	var hungUp bool
	err := control(master, func(fd int) error {
		events := []unix.PollFd{{Fd: int32(fd)}}
		_, err := unix.Poll(events, 0)
		hungUp = events[0].Revents&unix.POLLHUP != 0
		return err
	})
	return err == nil && !hungUp
}

// reset discards the unread data and settings that the previous program left.
func (t *terminal) reset(name string, m serialport.Mode) error {
	slave, err := os.OpenFile(name, unix.O_RDWR|unix.O_NOCTTY|unix.O_NONBLOCK, 0)
	if err != nil {
		return err
	}
	defer slave.Close()
	flush := func(fd int) error { return unix.IoctlSetInt(fd, unix.TCFLSH, unix.TCIOFLUSH) }
	return errors.Join(control(slave, flush), prepare(slave, m))
}

// serveProgram serves the program that has the port open, until it closes the port.
func (t *terminal) serveProgram(ctx context.Context, cfg *Config, master *os.File) error {
	client := cfg.Line.Join("pty "+t.link, serialport.Options{})
	var writing, watching sync.WaitGroup
	writing.Go(func() { _ = copyPackets(ctx, master, client) })
	over := make(chan struct{})
	watching.Go(func() {
		select {
		case <-client.Done():
			_ = master.SetReadDeadline(time.Now())
		case <-over:
		}
	})
	err := t.read(cfg, client, master)
	close(over)
	watching.Wait()
	client.Close()
	_ = master.SetWriteDeadline(time.Now())
	writing.Wait()
	_ = master.SetWriteDeadline(time.Time{})
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return errors.New("the program does not read, and has to open the port again")
	}
	return err
}

// read forwards the program's data and settings to the line.
func (t *terminal) read(cfg *Config, client *serialport.Client, master *os.File) error {
	for buf := make([]byte, 4096); ; {
		n, err := master.Read(buf)
		switch {
		case err != nil:
			return err
		case n > 0 && buf[0]&unix.TIOCPKT_IOCTL != 0:
			err = t.applySpeed(cfg, client, master)
		case n > 1 && buf[0] == unix.TIOCPKT_DATA:
			err = rfc2217.FatalWriteError(client.Write(buf[1:n]))
		}
		if err != nil {
			return err
		}
	}
}

// applySpeed sets the line to the speed that the program has chosen. Other settings cannot be
// forwarded, because Linux fixes pseudo-terminals at 8 bits without parity.
func (t *terminal) applySpeed(cfg *Config, client *serialport.Client, master *os.File) error {
	mode := cfg.Line.Mode()
	err := control(master, func(fd int) error {
		settings, err := unix.IoctlGetTermios(fd, unix.TCGETS2)
		if err == nil && settings.Ospeed > 0 {
			mode.Speed = int(settings.Ospeed)
		}
		return err
	})
	if err != nil {
		return err
	}
	if err := client.SetMode(mode); err != nil {
		cfg.Log("%s asks for %d baud: %v", t.link, mode.Speed, err)
	}
	return nil
}

func control(f *os.File, do func(fd int) error) error {
	raw, err := f.SyscallConn()
	if err != nil {
		return err
	}
	var failed error
	err = raw.Control(func(fd uintptr) { failed = do(int(fd)) })
	return errors.Join(err, failed)
}

// prepare puts a terminal in raw mode, and sets EXTPROC so that the kernel reports changes to its
// settings.
func prepare(slave *os.File, m serialport.Mode) error {
	return control(slave, func(fd int) error {
		t, err := unix.IoctlGetTermios(fd, unix.TCGETS2)
		if err != nil {
			return err
		}
		t.Iflag, t.Oflag, t.Lflag = 0, 0, unix.EXTPROC
		t.Cflag = unix.CS8 | unix.CREAD | unix.CLOCAL | unix.BOTHER
		t.Ispeed, t.Ospeed = uint32(m.Speed), uint32(m.Speed)
		t.Cc[unix.VMIN], t.Cc[unix.VTIME] = 1, 0
		return unix.IoctlSetTermios(fd, unix.TCSETS2, t)
	})
}

// watchOpen returns an inotify descriptor that becomes readable when the named file is opened.
func watchOpen(name string) (*os.File, error) {
	fd, err := unix.InotifyInit1(unix.IN_CLOEXEC | unix.IN_NONBLOCK)
	if err != nil {
		return nil, fmt.Errorf("watching %s: %w", name, err)
	}
	f := os.NewFile(uintptr(fd), "inotify")
	if _, err := unix.InotifyAddWatch(fd, name, unix.IN_OPEN); err != nil {
		f.Close()
		return nil, fmt.Errorf("watching %s: %w", name, err)
	}
	return f, nil
}

// replaceLink atomically points link at name. It replaces only an existing symbolic link, never
// another kind of file.
func replaceLink(name, link string) error {
	info, err := os.Lstat(link)
	if err == nil && info.Mode()&fs.ModeSymlink == 0 {
		return fmt.Errorf("%s already exists and is not a link to a virtual port", link)
	}
	if err := os.MkdirAll(filepath.Dir(link), 0o755); err != nil {
		return err
	}
	tmp := link + ".new"
	_ = os.Remove(tmp) // may be left over from a crash
	if err := os.Symlink(name, tmp); err != nil {
		return err
	}
	return os.Rename(tmp, link)
}
