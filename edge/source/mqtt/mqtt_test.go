package mqtt

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/eclipse/paho.golang/packets"
	"github.com/eclipse/paho.golang/paho"

	"weir/edge/record"
	"weir/edge/settings"
	"weir/edge/source"
	"weir/internal/porttest"
)

// mosquitto is a broker that can be restarted.
type mosquitto struct {
	t            *testing.T
	dir, address string
	cmd          *exec.Cmd
}

// newBrokerProcess starts Mosquitto, and skips the test if it is not installed.
func newBrokerProcess(t *testing.T, extra string) *mosquitto {
	t.Helper()
	path, err := exec.LookPath("mosquitto")
	if err != nil {
		path = "/usr/sbin/mosquitto"
	}
	if _, err := os.Stat(path); err != nil {
		t.Skip("mosquitto is not installed: scripts/peers does it")
	}
	m := &mosquitto{t: t, dir: t.TempDir(), address: porttest.Address(t)}
	_, port, _ := net.SplitHostPort(m.address)
	conf := fmt.Sprintf("listener %s 127.0.0.1\npersistence true\npersistence_location %s/\n"+
		"autosave_on_changes true\nautosave_interval 1\nmax_queued_messages 0\n"+
		"max_inflight_messages 100\n%s\n", port, m.dir, extra)
	if os.Getuid() == 0 {
		conf += "user root\n"
	}
	m.write("conf", conf)
	m.cmd = exec.Command(path, "-c", filepath.Join(m.dir, "conf"))
	m.start()
	t.Cleanup(m.stop)
	return m
}

func (m *mosquitto) write(name, text string) string {
	path := filepath.Join(m.dir, name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		m.t.Fatal(err)
	}
	return path
}

func (m *mosquitto) start() {
	m.t.Helper()
	m.cmd = exec.Command(m.cmd.Path, m.cmd.Args[1:]...)
	if err := m.cmd.Start(); err != nil {
		m.t.Fatal(err)
	}
	for range 500 {
		if c, err := net.Dial("tcp", m.address); err == nil {
			c.Close()
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
	m.t.Fatal("mosquitto does not answer")
}

func (m *mosquitto) stop() {
	if m.cmd.ProcessState == nil {
		_ = m.cmd.Process.Signal(syscall.SIGTERM)
		_ = m.cmd.Wait()
	}
}

// publish sends numbered messages and waits for each acknowledgement. It continues after a broker
// restart.
func publish(ctx context.Context, address string, qos byte, count int) error {
	var c *paho.Client
	for i := 0; i < count; {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if c == nil {
			conn, err := net.Dial("tcp", address)
			if err != nil {
				time.Sleep(20 * time.Millisecond)
				continue
			}
			c = paho.NewClient(paho.ClientConfig{
				Conn: packets.NewThreadSafeConn(conn), PacketTimeout: 500 * time.Millisecond,
			})
			if _, err := c.Connect(ctx, &paho.Connect{
				ClientID: "publisher", CleanStart: true, KeepAlive: 30, UsernameFlag: true,
				Username: "meter", PasswordFlag: true, Password: []byte("correct horse"),
			}); err != nil {
				c = nil
				time.Sleep(20 * time.Millisecond)
				continue
			}
		}
		_, err := c.Publish(ctx, &paho.Publish{
			Topic: fmt.Sprintf("plant/%d/kwh", i%3), QoS: qos, Payload: fmt.Appendf(nil, "%d\n", i),
		})
		if err != nil {
			c = nil
			continue
		}
		i++
	}
	return c.Disconnect(&paho.Disconnect{})
}

// disk is a receiver that loses unsynced records in a simulated crash.
type disk struct {
	mu      sync.Mutex
	pending []string
	kept    map[string]int
	syncs   int
	full    int // number of initial calls to Add that return ErrFull
}

func (d *disk) Add(r record.Record) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if r.Gap != nil {
		return fmt.Errorf("a gap: %s", r.Gap.Cause)
	}
	if !strings.HasPrefix(string(r.Key), "plant/") {
		return errors.New("a message without its topic")
	}
	if d.full > 0 {
		d.full--
		return source.ErrFull
	}
	d.pending = append(d.pending, string(r.Body))
	return nil
}

func (d *disk) Sync() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, p := range d.pending {
		d.kept[p]++
	}
	d.pending, d.syncs = nil, d.syncs+1
	return nil
}

func (d *disk) crash() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.pending = nil
}

func (d *disk) has() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.kept)
}

// No message is lost while the gateway is killed and the broker is restarted.
func TestNothingIsLost(t *testing.T) {
	for i := range 4 {
		qos, version := byte(1+i%2), versions[i/2]
		t.Run(fmt.Sprintf("MQTT %s, QoS %d", version, qos), func(t *testing.T) {
			t.Parallel()
			m := newBrokerProcess(t, "allow_anonymous false\npassword_file "+passwords(t))
			const count = 600
			at, err := settings.Parse(fmt.Sprintf(
				"mqtt:%s/plant/+/kwh?qos=%d&version=%s&user=meter&password_file=%s",
				m.address, qos, version, m.write("secret", "correct horse\n")))
			if err != nil {
				t.Fatal(err)
			}
			d, env := &disk{kept: map[string]int{}, full: 1}, source.Env{Log: t.Logf, Dir: t.TempDir()}
			run := func(until func() bool) {
				o, err := Open(t.Context(), &settings.Source{Name: "plant"}, at, env)
				if err != nil {
					t.Fatal(err)
				}
				ctx, kill := context.WithCancel(t.Context())
				ended := make(chan error, 1)
				go func() { ended <- o.Receive(ctx, d) }()
				for end := time.Now().Add(2 * time.Minute); !until(); time.Sleep(time.Millisecond) {
					if time.Now().After(end) {
						t.Fatalf("%d of %d messages came", d.has(), count)
					}
				}
				kill()
				if err := <-ended; err != nil {
					t.Error(err)
				}
				d.crash()
			}
			// Establish the session before the first message is published.
			run(func() bool { return subscribed(m) })
			sent := make(chan error, 1)
			go func() { sent <- publish(t.Context(), m.address, qos, count) }()
			for i := range 4 {
				run(func() bool { return d.has() > i*count/5 })
			}
			m.stop()
			m.start()
			run(func() bool { return d.has() == count })
			if err := <-sent; err != nil {
				t.Error(err)
			}
			twice := 0
			for _, n := range d.kept {
				twice += n - 1
			}
			t.Logf("%d messages, %d came again, %d syncs", len(d.kept), twice, d.syncs)
		})
	}
}

// dryRunReceiver passes records to a channel and stores nothing.
type dryRunReceiver chan string

func (s dryRunReceiver) Add(r record.Record) error { s <- string(r.Body); return nil }
func (s dryRunReceiver) Sync() error               { return errors.New("nothing is kept") }

// TestDryRun checks that a dry run sees all messages without taking them from a running gateway.
func TestDryRun(t *testing.T) {
	m := newBrokerProcess(t, "allow_anonymous true")
	at, err := settings.Parse("mqtt:" + m.address + "/plant/+/kwh")
	if err != nil {
		t.Fatal(err)
	}
	d, seen := &disk{kept: map[string]int{}}, make(dryRunReceiver, 10)
	for to, env := range map[source.Receiver]source.Env{
		d: {Log: t.Logf}, seen: {Log: t.Logf, DryRun: true},
	} {
		o, err := Open(t.Context(), &settings.Source{Name: "plant"}, at, env)
		if err != nil {
			t.Fatal(err)
		}
		go func() { _ = o.Receive(t.Context(), to) }()
	}
	end := time.Now().Add(2 * time.Minute)
	for n := 0; n < 3 || d.has() == 0; { // the first messages may precede either subscription
		if time.Now().After(end) {
			t.Fatalf("the dry run got %d messages, and the gateway %d", n, d.has())
		}
		if err := publish(t.Context(), m.address, 1, 1); err != nil {
			t.Fatal(err)
		}
		select {
		case <-seen:
			n++
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// subscribed reports whether the broker has saved a subscription.
func subscribed(m *mosquitto) bool {
	text, _ := os.ReadFile(filepath.Join(m.dir, "mosquitto.db"))
	return strings.Contains(string(text), "plant/+/kwh")
}

// passwords creates a password file for the user meter.
func passwords(t *testing.T) string {
	path := filepath.Join(t.TempDir(), "passwords")
	out, err := exec.Command("mosquitto_passwd", "-b", "-c", path, "meter", "correct horse").
		CombinedOutput()
	if err != nil {
		t.Skipf("mosquitto_passwd: %v: %s", err, out)
	}
	return path
}

// A wrong password yields a clear message, and a TLS broker is verified with its CA certificate.
func TestSecured(t *testing.T) {
	dir := t.TempDir()
	ca := certificate(t, dir)
	m := newBrokerProcess(t, fmt.Sprintf("cafile %[1]s/cert.pem\ncertfile %[1]s/cert.pem\n"+
		"keyfile %[1]s/key.pem\nallow_anonymous false\npassword_file %[2]s", dir, passwords(t)))
	for _, c := range []struct{ options, password, want string }{
		{"&ca=" + ca, "wrong", "refuses the connection"},
		{"&version=3.1.1&ca=" + ca, "wrong", "refuses the connection"},
		{"&version=3.1.1&ca=" + ca, "correct horse", ""},
		{"&tls", "correct horse", "certificate"},
		{"&ca=" + ca, "correct horse", ""},
	} {
		at, err := settings.Parse("mqtt:" + m.address + "/plant/#?user=meter&password_file=" +
			m.write("secret", c.password) + c.options)
		if err != nil {
			t.Fatal(err)
		}
		b, err := newBroker(&settings.Source{Name: "s"}, at)
		if err != nil {
			t.Fatal(err)
		}
		b.log = t.Logf
		s, err := newSession(b, &disk{kept: map[string]int{}})
		if err != nil {
			t.Fatal(err)
		}
		var up bool
		// A successful connection ends only with the timeout, which may be too short on a busy machine.
		for wait := 300 * time.Millisecond; wait < 30*time.Second && !up; wait *= 3 {
			ctx, cancel := context.WithTimeout(t.Context(), wait)
			up, err = s.run(ctx)
			cancel()
			if !up && !errors.Is(err, context.DeadlineExceeded) {
				break
			}
		}
		if up != (c.want == "") || !up && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s with %q: %v, %v", c.options, c.password, up, err)
		}
	}
}

// certificate creates a self-signed certificate for 127.0.0.1.
func certificate(t *testing.T, dir string) string {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "broker"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, IsCA: true, BasicConstraintsValid: true,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	for name, block := range map[string]*pem.Block{
		"cert.pem": {Type: "CERTIFICATE", Bytes: der}, "key.pem": {Type: "PRIVATE KEY", Bytes: private},
	} {
		if err := os.WriteFile(filepath.Join(dir, name), pem.EncodeToMemory(block), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return filepath.Join(dir, "cert.pem")
}

func TestInvalidSettings(t *testing.T) {
	for address, want := range map[string]string{
		"mqtt:b":                        "0 topics",
		"mqtt:/t":                       "no broker",
		"mqtt:b/t?qos=3":                "qos must be",
		"mqtt:b/t?version=4":            "version must be",
		"mqtt:b/a/#/b":                  "not a valid topic filter",
		"mqtt:b/$share/g/a/+?topic=a/b": "overlap",
		"mqtt:b/t?keep=x":               "keep must be",
		"mqtt:b/t?password=x":           `no option "password"`,
		"mqtt:b/t?password_file=/no":    "read the password",
		"mqtt:b/t?ca=/no":               "read the CA certificate",
	} {
		at, err := settings.Parse(address)
		if err != nil {
			t.Fatal(err)
		}
		if _, err = newBroker(&settings.Source{}, at); err == nil ||
			!strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", address, err, want)
		}
	}
	for n, ok := range map[int]bool{MaxTopics: true, MaxTopics + 1: false} {
		at, _ := settings.Parse("mqtt:b?" + strings.Repeat("topic=t&", n))
		if _, err := newBroker(&settings.Source{}, at); (err == nil) != ok {
			t.Errorf("%d topics: %v", n, err)
		}
	}
	at, _ := settings.Parse("mqtt:b/a/b?topic=c&tls")
	b, err := newBroker(&settings.Source{Name: "s"}, at)
	if err != nil || b.address != "b:8883" || fmt.Sprint(b.topics) != "[a/b c]" ||
		b.client != "weir-s" {
		t.Errorf("got %+v: %v", b, err)
	}
}
