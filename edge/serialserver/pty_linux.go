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

// run makes the port and serves one program after the other. The kernel tells when one opens it, so
// what a device says meanwhile does not wait in it, and the line is as it was when one has closed.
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
			err := t.program(ctx, cfg, master)
			if !errors.Is(err, unix.EIO) { // that is: the program has closed it
				return err
			}
			if err := t.tidy(name, cfg.Line.Mode()); err != nil {
				return err
			}
		}
		if _, err := opened.Read(events); err != nil {
			return err
		}
	}
}

// isOpen says whether a program has the port open.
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

// tidy drops what a program has not read and set, before the next one comes.
func (t *terminal) tidy(name string, m serialport.Mode) error {
	slave, err := os.OpenFile(name, unix.O_RDWR|unix.O_NOCTTY|unix.O_NONBLOCK, 0)
	if err != nil {
		return err
	}
	defer slave.Close()
	flush := func(fd int) error { return unix.IoctlSetInt(fd, unix.TCFLSH, unix.TCIOFLUSH) }
	return errors.Join(control(slave, flush), prepare(slave, m))
}

// program serves the program that has the port open, until it closes it.
func (t *terminal) program(ctx context.Context, cfg *Config, master *os.File) error {
	client := cfg.Line.Join("pty "+t.link, serialport.Options{})
	var writing, watching sync.WaitGroup
	writing.Go(func() {
		for {
			p, err := client.Next(ctx)
			if err == nil {
				_, err = master.Write(p.Data)
			}
			if err != nil {
				return
			}
		}
	})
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

// read hands on what a program sends and sets.
func (t *terminal) read(cfg *Config, client *serialport.Client, master *os.File) error {
	for buf := make([]byte, 4096); ; {
		n, err := master.Read(buf)
		switch {
		case err != nil:
			return err
		case n > 0 && buf[0]&unix.TIOCPKT_IOCTL != 0:
			err = t.follow(cfg, client, master)
		case n > 1 && buf[0] == unix.TIOCPKT_DATA:
			err = rfc2217.Tolerable(client.Write(buf[1:n]))
		}
		if err != nil {
			return err
		}
	}
}

// follow sets the line to the speed that the program has set. The other settings do not arrive:
// Linux holds virtual ports at 8 bits without parity.
func (t *terminal) follow(cfg *Config, client *serialport.Client, master *os.File) error {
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

// prepare makes a terminal a line for bytes, and has the kernel tell of changes to its settings.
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

// watchOpen gives something to read when a file is opened.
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

// replaceLink makes link name a port. It replaces an older link, and nothing else.
func replaceLink(name, link string) error {
	info, err := os.Lstat(link)
	if err == nil && info.Mode()&fs.ModeSymlink == 0 {
		return fmt.Errorf("%s is there already, and is no link to a virtual port", link)
	}
	if err := os.MkdirAll(filepath.Dir(link), 0o755); err != nil {
		return err
	}
	made := link + ".new"
	_ = os.Remove(made) // an earlier run may have ended here
	if err := os.Symlink(name, made); err != nil {
		return err
	}
	return os.Rename(made, link)
}
