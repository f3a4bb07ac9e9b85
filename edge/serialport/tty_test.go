package serialport

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/creack/pty"
)

func virtual(t *testing.T) (device *os.File, name string) {
	t.Helper()
	device, slave, err := pty.Open()
	if err != nil {
		t.Skip("no virtual ports here: ", err)
	}
	t.Cleanup(func() { device.Close(); slave.Close() })
	return device, slave.Name()
}

// TestOpen exercises a pseudo-terminal, which has neither control lines nor error counters.
func TestOpen(t *testing.T) {
	device, name := virtual(t)
	link := filepath.Join(t.TempDir(), "usb-scale") // a symlink, as in /dev/serial/by-id
	if err := os.Symlink(name, link); err != nil {
		t.Fatal(err)
	}
	for _, speed := range []int{300, 12_345, 230_400} {
		mode := Mode{Speed: speed, Bits: 8, Parity: None, Stop: 1, Flow: XONXOFF}
		p, err := OpenTTY(link, mode, TTYOptions{})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := OpenTTY(link, mode, TTYOptions{}); err == nil ||
			!strings.Contains(err.Error(), "another program uses") {
			t.Errorf("the port is opened twice: %v", err)
		}
		mode.Flow = NoFlow
		if err := p.SetMode(mode); err != nil {
			t.Error(err)
		}
		if _, err := p.Errors(); !errors.Is(err, errors.ErrUnsupported) {
			t.Errorf("errors are counted: %v", err)
		}
		if _, err := p.Inputs(); !errors.Is(err, errors.ErrUnsupported) {
			t.Errorf("there are control lines: %v", err)
		}
		all := make([]byte, 256)
		for i := range all {
			all[i] = byte(i)
		}
		got := make([]byte, 300)
		if _, err := device.Write(all); err != nil {
			t.Fatal(err)
		}
		if n, err := p.Read(got); err != nil || string(got[:n]) != string(all) {
			t.Errorf("the port gets %q: %v", got[:n], err)
		}
		if _, err := p.Write(all); err != nil {
			t.Error(err)
		}
		if n, err := device.Read(got); err != nil || string(got[:n]) != string(all) {
			t.Errorf("the device gets %q: %v", got[:n], err)
		}
		if err := p.Close(); err != nil {
			t.Error(err)
		}
	}
}

// TestWriteEnds checks that a write to a device that accepts nothing can be interrupted.
func TestWriteEnds(t *testing.T) {
	_, name := virtual(t)
	p, err := OpenTTY(name, DefaultMode, TTYOptions{})
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan error)
	go func() { _, err := p.Write(make([]byte, 1<<20)); ended <- err }()
	if err := p.SetWriteDeadline(time.Now().Add(10 * time.Millisecond)); err != nil {
		t.Fatal(err)
	}
	if err := <-ended; !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("the write ends with %v", err)
	}
	if err := p.Close(); err != nil {
		t.Error(err)
	}
}

func TestOpenRefuses(t *testing.T) {
	_, name := virtual(t)
	for _, c := range []struct {
		path string
		o    TTYOptions
		want string
	}{
		{"/dev/serial/by-id/none", TTYOptions{}, "there is no port"},
		{"/dev/null", TTYOptions{}, "/dev/null"},
		{name, TTYOptions{RS485: true}, "leave out rs485"},
	} {
		if _, err := OpenTTY(c.path, DefaultMode, c.o); err == nil ||
			!strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %s", c.path, err, c.want)
		}
	}
	if err := explain("x", fs.ErrPermission); !strings.Contains(err.Error(), "dialout") {
		t.Error(err)
	}
}
