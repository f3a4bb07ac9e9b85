package serialport

import (
	"errors"
	"fmt"
	"os"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// linuxPort holds two descriptors for the same port, for the reasons given in tty.go.
type linuxPort struct {
	port
	data *os.File
}

// OpenTTY opens a local serial port for exclusive use.
func OpenTTY(path string, m Mode, o TTYOptions) (Port, error) {
	// Open the data descriptor first, because the library makes the port exclusive.
	data, err := os.OpenFile(path, unix.O_RDWR|unix.O_NOCTTY|unix.O_NONBLOCK, 0)
	if errors.Is(err, unix.EBUSY) {
		return nil, fmt.Errorf("another program uses %s", path)
	}
	if err != nil {
		return nil, explain(path, err)
	}
	p := &linuxPort{data: data}
	// Exclusive mode does not apply to root. An flock does, and it also conflicts with the lock that
	// pyserial takes.
	err = p.control(func(fd int) error { return unix.Flock(fd, unix.LOCK_EX|unix.LOCK_NB) })
	if err != nil {
		data.Close()
		return nil, fmt.Errorf("another program uses %s", path)
	}
	if p.port, err = openPort(path, m); err != nil {
		data.Close()
		return nil, err
	}
	if err = p.flow(m.Flow); err == nil && o.RS485 {
		err = p.rs485(path, o)
	}
	if err != nil {
		p.Close()
		return nil, err
	}
	return p, nil
}

func (p *linuxPort) control(do func(fd int) error) error {
	raw, err := p.data.SyscallConn()
	if err != nil {
		return err
	}
	var failed error
	if err := raw.Control(func(fd uintptr) { failed = do(int(fd)) }); err != nil {
		return err
	}
	return unsupported(failed)
}

// unsupported maps the errors for an unknown ioctl to errors.ErrUnsupported.
func unsupported(err error) error {
	if errors.Is(err, unix.ENOTTY) || errors.Is(err, unix.EINVAL) || errors.Is(err, unix.ENOSYS) {
		return errors.ErrUnsupported
	}
	return err
}

func (p *linuxPort) Read(b []byte) (int, error)         { return p.data.Read(b) }
func (p *linuxPort) Write(b []byte) (int, error)        { return p.data.Write(b) }
func (p *linuxPort) SetWriteDeadline(t time.Time) error { return p.data.SetWriteDeadline(t) }

// Close discards unsent output first, because the kernel would otherwise wait up to 30 seconds for
// it to drain.
func (p *linuxPort) Close() error {
	flushed := p.Purge(false, true)
	return errors.Join(p.data.Close(), p.port.Close(), ignoreGone(flushed))
}

func ignoreGone(err error) error {
	if errors.Is(err, unix.EIO) || errors.Is(err, unix.EBADF) || errors.Is(err, unix.ENODEV) {
		return nil
	}
	return err
}

func (p *linuxPort) SetMode(m Mode) error {
	if err := p.port.SetMode(modeOf(m)); err != nil {
		return err
	}
	return p.flow(m.Flow)
}

func (p *linuxPort) flow(f Flow) error {
	return p.control(func(fd int) error {
		t, err := unix.IoctlGetTermios(fd, unix.TCGETS2)
		if err != nil {
			return err
		}
		t.Cflag &^= unix.CRTSCTS
		t.Iflag &^= unix.IXON | unix.IXOFF
		switch f {
		case RTSCTS:
			t.Cflag |= unix.CRTSCTS
		case XONXOFF:
			t.Iflag |= unix.IXON | unix.IXOFF
		}
		return unix.IoctlSetTermios(fd, unix.TCSETS2, t)
	})
}

func (p *linuxPort) Set(s Signal, on bool) error {
	switch s {
	case DTR:
		return unsupported(p.SetDTR(on))
	case RTS:
		return unsupported(p.SetRTS(on))
	}
	request := uint(unix.TIOCCBRK)
	if on {
		request = unix.TIOCSBRK
	}
	return p.control(func(fd int) error { return unix.IoctlSetInt(fd, request, 0) })
}

// rs485 is struct serial_rs485 of linux/serial.h.
type rs485 struct {
	flags, before, after uint32 // ms
	_                    [5]uint32
}

func (p *linuxPort) rs485(path string, o TTYOptions) error {
	const enabled, rtsOnSend = 1, 2
	set := rs485{
		flags:  enabled | rtsOnSend,
		before: uint32(o.Before.Milliseconds()), after: uint32(o.After.Milliseconds()),
	}
	err := p.request(unix.TIOCSRS485, unsafe.Pointer(&set))
	if errors.Is(err, errors.ErrUnsupported) {
		return fmt.Errorf("the driver of %s does not switch the direction of RS-485: use an adapter "+
			"that does so by itself, and leave out rs485", path)
	}
	return err
}

// counters is struct serial_icounter_struct of linux/serial.h.
type counters struct {
	_, _, _, _, _, _                           int32 // cts, dsr, rng, dcd, rx, tx
	framing, overrun, parity, breaks, overflow int32
	_                                          [9]int32
}

func (p *linuxPort) Errors() (Errors, error) {
	var c counters
	err := p.request(unix.TIOCGICOUNT, unsafe.Pointer(&c))
	return Errors{
		Overrun: int(c.overrun) + int(c.overflow), Parity: int(c.parity), Framing: int(c.framing),
		Breaks: int(c.breaks),
	}, err
}

func (p *linuxPort) request(number uintptr, arg unsafe.Pointer) error {
	return p.control(func(fd int) error {
		_, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(fd), number, uintptr(arg))
		if errno != 0 {
			return errno
		}
		return nil
	})
}
