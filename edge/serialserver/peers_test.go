package serialserver

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"weir/edge/rfc2217"
	"weir/edge/serialport"
	"weir/internal/porttest"
)

// program returns the path of a third-party program that scripts/peers installs.
func program(t *testing.T, name string) string {
	t.Helper()
	path, err := exec.LookPath(name)
	if err != nil {
		t.Skip(err)
	}
	return path
}

// pyserial runs a Python script from testdata.
func pyserial(t *testing.T, script string, args ...string) {
	t.Helper()
	for _, python := range []string{"python3", "/usr/bin/python3"} {
		if exec.Command(python, "-c", "import serial").Run() != nil {
			continue
		}
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		args := append([]string{filepath.Join("testdata", script)}, args...)
		if out, err := exec.CommandContext(ctx, python, args...).CombinedOutput(); err != nil {
			t.Errorf("%v: %s", err, out)
		}
		return
	}
	t.Skip("pyserial is not installed")
}

// echo writes back everything that it reads.
func echo(device io.ReadWriter) {
	for buf := make([]byte, 4096); ; {
		n, err := device.Read(buf)
		if err != nil {
			return
		}
		device.Write(buf[:n])
	}
}

// background runs a program until stop is called or the test ends.
func background(t *testing.T, name string, args ...string) (stop func()) {
	t.Helper()
	cmd := exec.Command(name, args...)
	var said bytes.Buffer
	cmd.Stdout, cmd.Stderr = &said, &said
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	stopped := false
	stop = func() {
		if !stopped {
			stopped = true
			_ = cmd.Process.Kill()
			_ = cmd.Wait()
		}
	}
	t.Cleanup(func() {
		stop()
		if t.Failed() {
			t.Logf("%s: %s", name, said.String())
		}
	})
	return stop
}

func TestPyserial(t *testing.T) {
	t.Parallel()
	port, open := fake(serialport.DefaultMode)
	device := port.Device()
	device.SetInputs(serialport.Inputs{CTS: true})
	r := run(t, serialport.Config{Open: open}, "rfc2217:0")
	set := make(chan string, 1)
	go func() {
		for buf := make([]byte, 4096); ; {
			n, err := device.Read(buf)
			if err != nil {
				return
			}
			if string(buf[:n]) == "set" {
				set <- fmt.Sprint(device.Mode(), device.Signal(serialport.DTR), device.Signal(serialport.RTS),
					device.Signal(serialport.Break))
			}
			device.Write(buf[:n])
		}
	}()
	pyserial(t, "rfc2217.py", r.at["rfc2217"])
	select {
	case got := <-set:
		if got != "115200,7e2 false true true" {
			t.Errorf("the port was set to %s", got)
		}
	default:
		t.Error("pyserial did not set the port")
	}
	r.await("the port is as before", func() bool { return device.Mode() == serialport.DefaultMode })
}

func TestGensiot(t *testing.T) {
	t.Parallel()
	gensiot := program(t, "gensiot")
	port, open := fake(serialport.Mode{Speed: 115_200, Bits: 8, Parity: serialport.None, Stop: 1})
	r := run(t, serialport.Config{Open: open, Mode: port.Device().Mode()}, "rfc2217:0")
	go echo(port.Device())
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, gensiot, "--escchar", "-1",
		"telnet(rfc2217),"+gensio(r.at["rfc2217"]))
	in, _ := cmd.StdinPipe()
	out, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	all := pattern(512)
	in.Write(all)
	same(t, "gensiot", out, all)
	in.Close()
	_ = cmd.Process.Kill()
	_ = cmd.Wait()
}

// startSer2net runs ser2net with the given accepter and connector.
func startSer2net(t *testing.T, program, accepter, connector string) {
	t.Helper()
	config := fmt.Sprintf("connection: &c\n  accepter: %s\n  connector: %s\n", accepter, connector)
	file := filepath.Join(t.TempDir(), "ser2net.yaml")
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	background(t, program, "-n", "-c", file)
}

// gensio converts host:port to gensio's address syntax.
func gensio(at string) string { return "tcp," + strings.Replace(at, ":", ",", 1) }

// TestSer2netClient connects ser2net to a port that this package serves.
func TestSer2netClient(t *testing.T) {
	t.Parallel()
	ser2net := program(t, "ser2net")
	port, open := fake(serialport.Mode{Speed: 115_200, Bits: 8, Parity: serialport.None, Stop: 1})
	r := run(t, serialport.Config{Open: open, Mode: port.Device().Mode()}, "rfc2217:0")
	go echo(port.Device())
	at := porttest.Address(t)
	startSer2net(t, ser2net, gensio(at), "telnet(rfc2217),"+gensio(r.at["rfc2217"]))
	var conn net.Conn
	r.await("ser2net listens", func() (ok bool) {
		var err error
		conn, err = net.Dial("tcp", at)
		return err == nil
	})
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(2 * time.Minute))
	all := pattern(512)
	conn.Write(all)
	same(t, "the client of ser2net", conn, all)
}

// TestSer2net opens a port that ser2net serves.
func TestSer2net(t *testing.T) {
	t.Parallel()
	ser2net := program(t, "ser2net")
	device, name := virtualPort(t)
	at := porttest.Address(t)
	startSer2net(t, ser2net, "telnet(rfc2217),"+gensio(at), "serialdev,"+name+",9600n81,local")
	var far serialport.Port
	var err error
	for end := time.Now().Add(2 * time.Minute); ; time.Sleep(10 * time.Millisecond) {
		if far, err = rfc2217.Dial(t.Context(), at); err == nil || time.Now().After(end) {
			break
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	defer far.Close()
	mode := serialport.Mode{Speed: 38_400, Bits: 8, Parity: serialport.None, Stop: 1}
	if err := far.SetMode(mode); err != nil {
		t.Error(err)
	}
	all := pattern(1024)
	if _, err := far.Write(all); err != nil {
		t.Error(err)
	}
	same(t, "the device", device, all)
	device.Write(all)
	same(t, "the client", far, all)
}

// TestConnect restarts a listening socat, and checks that it also receives the data sent while it
// was down.
func TestConnect(t *testing.T) {
	t.Parallel()
	socat := program(t, "socat")
	port, open := fake(serialport.Mode{Speed: 115_200, Bits: 8, Parity: serialport.None, Stop: 1})
	device, at, dir := port.Device(), porttest.Address(t), t.TempDir()
	r := run(t, serialport.Config{Open: open, Mode: device.Mode()},
		"connect:"+at+"?retry=50ms&when=data")
	r.clients(1)
	if r.logs.has("connect") {
		t.Error("it connects before there is anything to send")
	}
	_, number, _ := net.SplitHostPort(at)
	want := ""
	for i, text := range []string{"first ", "second ", "third "} {
		want += text
		device.Write([]byte(text)) // the host is not listening yet
		file := filepath.Join(dir, fmt.Sprint(i))
		stop := background(t, socat, "-u", "TCP-LISTEN:"+number+",bind=127.0.0.1,reuseaddr",
			"CREATE:"+file)
		r.await("socat has it", func() bool {
			got, _ := os.ReadFile(file)
			return string(got) == text
		})
		stop()
		r.await("the end is noticed", func() bool { return r.logs.has("ended") })
	}
}

// TestBacklogSurvivesRestart stops a gateway while a host is unreachable, and checks that the next
// run sends the backlog.
func TestBacklogSurvivesRestart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	b, err := openBacklog(dir, "scale-host:4001", 10)
	if err != nil {
		t.Fatal(err)
	}
	if err := b.add([]byte("0123456789")); err != nil {
		t.Fatal(err)
	}
	if err := b.add([]byte("x")); err != nil || b.takeLost() != 1 {
		t.Errorf("the 11th of 10 bytes is not lost: %v", err)
	}
	buf := make([]byte, 20)
	for _, c := range []struct {
		sent int
		want string
	}{{0, "0123456789"}, {4, "456789"}, {6, ""}} {
		if c.sent > 0 {
			if err := b.consume(c.sent); err != nil {
				t.Fatal(err)
			}
		}
		b.file.Close()
		if b, err = openBacklog(dir, "scale-host:4001", 10); err != nil {
			t.Fatal(err)
		}
		defer b.file.Close()
		if n, err := b.peek(buf); err != nil || string(buf[:n]) != c.want {
			t.Errorf("left is %q, want %q: %v", buf[:n], c.want, err)
		}
	}
	if b.await(canceled()) {
		t.Error("something is left")
	}
}

// TestBacklogStaysSmall checks that the file does not grow when a host never catches up.
func TestBacklogStaysSmall(t *testing.T) {
	t.Parallel()
	b, err := openBacklog("", "", 10)
	if err != nil {
		t.Fatal(err)
	}
	defer b.file.Close()
	got, want, buf := "", "", make([]byte, 3)
	for i := range 100 {
		text := fmt.Sprintf("%03d", i)
		if want += text; b.add([]byte(text)) != nil {
			t.Fatal("no room")
		}
		if i == 0 {
			continue
		}
		n, err := b.peek(buf)
		if got += string(buf[:n]); err != nil || b.consume(n) != nil {
			t.Fatal(err)
		}
		if info, err := b.file.Stat(); err != nil || info.Size() > backlogHead+2*10+3 {
			t.Fatalf("the file has %d bytes: %v", info.Size(), err)
		}
	}
	if got != want[:len(want)-3] {
		t.Errorf("the host got %s", got)
	}
}

func canceled() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}

// TestUDP sends a request with socat and checks the response.
func TestUDP(t *testing.T) {
	t.Parallel()
	socat := program(t, "socat")
	port, open := fake(serialport.DefaultMode)
	listener, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	r := run(t, serialport.Config{Open: open},
		"udp:0?gap=100ms&reply=true&to="+listener.LocalAddr().String())
	go echo(port.Device())
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, socat, "-t", "1", "-", "UDP:"+r.at["udp"])
	cmd.Stdin = strings.NewReader("weight?")
	if out, err := cmd.Output(); err != nil || string(out) != "weight?" {
		t.Errorf("socat got %q: %v", out, err)
	}
	buf := make([]byte, 100)
	_ = listener.SetReadDeadline(time.Now().Add(2 * time.Minute))
	if n, _, err := listener.ReadFrom(buf); err != nil || string(buf[:n]) != "weight?" {
		t.Errorf("the target got %q: %v", buf[:n], err)
	}
}

// TestVirtualPort has several programs use a virtual port in succession.
func TestVirtualPort(t *testing.T) {
	t.Parallel()
	port, open := fake(serialport.DefaultMode)
	device := port.Device()
	link := filepath.Join(t.TempDir(), "run", "scale1")
	r := run(t, serialport.Config{Open: open}, "pty:"+link)
	r.await("the port is there", func() bool { _, err := os.Stat(link); return err == nil })
	device.Write([]byte("said when nobody listens"))
	r.await("it is said", func() bool { return r.line.Status().Received == 24 })
	go echo(device)
	for range 2 {
		pyserial(t, "pty.py", link)
		r.clients(0)
	}
	f, err := os.OpenFile(link, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	r.clients(1)
	stty := program(t, "stty")
	for _, speed := range []int{300, 230_400} {
		if out, err := exec.Command(stty, "-F", link, fmt.Sprint(speed)).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		r.await("the port has the speed of the program", func() bool {
			return device.Mode().Speed == speed
		})
	}
	f.Close()
	r.await("it has the old one again", func() bool { return device.Mode().Speed == 9600 })
}
