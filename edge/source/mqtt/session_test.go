package mqtt

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/eclipse/paho.golang/packets"
	"github.com/eclipse/paho.golang/paho"

	"weir/edge/record"
	"weir/edge/settings"
	"weir/edge/source"
)

var versions = []string{version5, version311}

// scene is a broker and a source that is started and stopped with changing settings.
type scene struct {
	*mosquitto
	via     string // address to which the source connects
	version string
	state   string
	got     chan string
	stop    func()
}

func (s *scene) Sync() error { return nil }

func (s *scene) Add(r record.Record) error {
	if r.Gap == nil {
		s.got <- fmt.Sprintf("%s=%s", r.Key, r.Body)
	} else if r.Gap.Since.IsZero() || r.Gap.Until.Before(r.Gap.Since) {
		s.got <- fmt.Sprintf("an invalid gap: %+v", r.Gap)
	} else {
		s.got <- "gap: " + r.Gap.Cause
	}
	return nil
}

func newScene(t *testing.T, version, conf string) *scene {
	t.Parallel()
	m := newBrokerProcess(t, "allow_anonymous true\n"+conf)
	return &scene{
		mosquitto: m, via: m.address, version: version, state: t.TempDir(), got: make(chan string, 100),
	}
}

// inBothVersions plays a scene with each version of the protocol.
func inBothVersions(t *testing.T, conf string, play func(s *scene)) {
	t.Parallel()
	for _, version := range versions {
		t.Run(version, func(t *testing.T) { play(newScene(t, version, conf)) })
	}
}

// run starts the source, and waits until it has subscribed.
func (s *scene) run(topic, options string) {
	s.t.Helper()
	at, err := settings.Parse(fmt.Sprintf("mqtt:%s/%s?version=%s&%s", s.via, topic, s.version,
		options))
	if err != nil {
		s.t.Fatal(err)
	}
	o, err := Open(s.t.Context(), &settings.Source{Name: "s"}, at,
		source.Env{Log: s.t.Logf, Dir: s.state})
	if err != nil {
		s.t.Fatal(err)
	}
	s.receive(func(ctx context.Context) error { return o.Receive(ctx, s) })
}

// receive runs a source until stop is called, and waits until it has subscribed.
func (s *scene) receive(run func(ctx context.Context) error) {
	s.t.Helper()
	ctx, cancel := context.WithCancel(s.t.Context())
	started, ended := time.Now(), make(chan error, 1)
	go func() { ended <- run(ctx); close(ended) }()
	s.stop = func() {
		cancel()
		if err := <-ended; err != nil {
			s.t.Error(err)
		}
	}
	s.t.Cleanup(s.stop)
	for st := (state{}); !st.Connected.After(started); time.Sleep(5 * time.Millisecond) {
		if err := st.load(s.state); err != nil || time.Since(started) > time.Minute {
			s.t.Fatalf("the source has not subscribed: %v", err)
		}
	}
}

// send publishes a message with QoS 1.
func (s *scene) send(topic, payload string) {
	s.publish(&paho.Publish{Topic: topic, Payload: []byte(payload), QoS: 1})
}

func (s *scene) retain(topic, payload string) {
	s.publish(&paho.Publish{Topic: topic, Payload: []byte(payload), QoS: 1, Retain: true})
}

func (s *scene) publish(p *paho.Publish) {
	s.t.Helper()
	conn, err := net.Dial("tcp", s.address)
	if err != nil {
		s.t.Fatal(err)
	}
	c := paho.NewClient(paho.ClientConfig{
		Conn: packets.NewThreadSafeConn(conn), PacketTimeout: time.Minute,
	})
	if _, err = c.Connect(s.t.Context(), &paho.Connect{CleanStart: true, KeepAlive: 60}); err == nil {
		_, err = c.Publish(s.t.Context(), p)
		_ = c.Disconnect(&paho.Disconnect{})
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

// expect checks the next records. A gap need only start as wanted, and may overtake messages.
func (s *scene) expect(want ...string) {
	s.t.Helper()
	for len(want) > 0 {
		select {
		case got := <-s.got:
			i := slices.IndexFunc(want, func(w string) bool {
				return strings.HasPrefix(w, "gap") == strings.HasPrefix(got, "gap")
			})
			if i < 0 || !strings.HasPrefix(got, want[i]) {
				s.t.Fatalf("got %q, want %q", got, want)
			}
			want = slices.Delete(want, i, i+1)
		case <-time.After(time.Minute):
			s.t.Fatalf("got nothing, want %q", want)
		}
	}
}

// wipe restarts the broker without its sessions.
func (s *scene) wipe() {
	s.mosquitto.stop()
	if err := os.Remove(filepath.Join(s.dir, "mosquitto.db")); err != nil {
		s.t.Fatal(err)
	}
	s.start()
}

func TestLostSessionIsAGap(t *testing.T) {
	inBothVersions(t, "", func(s *scene) {
		s.run("a", "")
		s.stop()
		s.send("a", "1")
		s.run("a", "")
		s.expect("a=1") // a session that was kept is no gap
		s.stop()
		s.send("a", "2")
		s.wipe()
		s.run("a", "")
		s.send("a", "3")
		s.expect("gap: the broker has lost the session", "a=3")
		s.wipe()
		s.expect("gap: the broker has lost the session")
	})
}

func TestExpiredSessionIsAGap(t *testing.T) {
	inBothVersions(t, "", func(s *scene) {
		s.run("a", "keep=0s")
		s.stop()
		s.run("a", "keep=0s")
		s.expect("gap: the session has expired")
	})
}

func TestLoweredQoSIsAGap(t *testing.T) {
	inBothVersions(t, "max_qos 0", func(s *scene) {
		s.run("a", "")
		s.expect("gap: the broker grants only QoS 0 instead of 2")
		s.stop()
		s.run("a", "")
		s.publish(&paho.Publish{Topic: "a", Payload: []byte("1")})
		s.expect("gap: the broker grants only QoS 0, so it kept no messages", "a=1")
	})
}

func TestAbsenceIsAGapIfPublishersUseQoS0(t *testing.T) {
	inBothVersions(t, "", func(s *scene) {
		s.run("a", "")
		s.publish(&paho.Publish{Topic: "a", Payload: []byte("1")})
		s.expect("a=1")
		s.stop()
		s.run("a", "")
		s.expect("gap: some messages are published with QoS 0")
	})
}

func TestReconnectingWithQoS0IsAGap(t *testing.T) {
	inBothVersions(t, "", func(s *scene) {
		s.run("a", "qos=0")
		s.wipe()
		s.expect("gap: the broker was asked for QoS 0")
	})
}

func TestOldTopicsStopComing(t *testing.T) {
	inBothVersions(t, "", func(s *scene) {
		s.run("test/#", "")
		s.stop()
		s.send("test/a", "queued")
		s.run("prod/#", "")
		s.send("test/a", "live")
		s.send("prod/a", "1")
		s.expect("prod/a=1")
		s.stop()
		// If the broker still had the old subscription, it would queue this.
		s.send("test/a", "unsubscribed")
		s.run("test/#", "")
		s.send("test/a", "2")
		s.expect("test/a=2")
		s.stop()
		if err := os.Remove(filepath.Join(s.state, stateFile)); err != nil {
			s.t.Fatal(err)
		}
		s.run("prod/#", "") // the source does not know of the old subscription
		s.send("test/a", "unknown")
		s.send("prod/a", "3")
		s.expect("prod/a=3")
	})
}

func TestRetainedMessageIsNotRepeatedAtEachStart(t *testing.T) {
	for _, qos := range []string{"qos=0", "qos=1"} {
		t.Run(qos, func(t *testing.T) {
			inBothVersions(t, "", func(s *scene) {
				s.retain("a", "old")
				s.retain("b", "old")
				s.run("a", qos)
				s.retain("a", "new")
				s.expect("a=old", "a=new")
				s.stop()
				s.run("a", qos)
				s.send("a", "1")
				s.expect("a=1")
				s.stop()
				s.run("a", qos+"&topic=b")
				s.send("a", "2")
				s.expect("b=old", "a=2")
			})
		})
	}
}

func TestOverlappingFiltersGiveOneRow(t *testing.T) {
	inBothVersions(t, "allow_duplicate_messages true", func(s *scene) {
		s.run("plant/+/kwh", "topic=plant/m1/%23")
		for _, topic := range []string{"m1/kwh", "m1/kwh", "m2/volts", "m2/kwh", "m1"} {
			s.send("plant/"+topic, "1")
		}
		s.expect("plant/m1/kwh=1", "plant/m1/kwh=1", "plant/m2/kwh=1", "plant/m1=1")
	})
}

// proxy makes the source connect through a relay. intercept sees the first bytes of each
// connection, and returns whether to relay it.
func (s *scene) proxy(intercept func(from net.Conn, connect []byte, to net.Conn) bool) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { l.Close() })
	s.via = l.Addr().String()
	relay := func(from net.Conn) {
		defer from.Close()
		to, err := net.Dial("tcp", s.address)
		if err != nil {
			return
		}
		in := bufio.NewReader(from)
		head, err := in.Peek(9)
		head = slices.Clone(head)
		go func() { _, _ = io.Copy(to, in); to.Close() }()
		if err == nil && intercept(from, head, to) {
			_, _ = io.Copy(from, to)
		}
	}
	go func() {
		for from, err := l.Accept(); err == nil; from, err = l.Accept() {
			go relay(from)
		}
	}()
}

func TestBrokerWithoutVersion5(t *testing.T) {
	for name, refusal := range map[string]string{
		"return code": "\x20\x02\x00\x01", "reason code": "\x20\x03\x00\x84\x00", "closes": "",
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, "", "")
			s.proxy(func(from net.Conn, connect []byte, to net.Conn) bool {
				if connect[8] == 5 {
					_, _ = to.Read(make([]byte, 100)) // so that this connection cannot replace the next
					_, _ = io.WriteString(from, refusal)
				}
				return connect[8] != 5
			})
			s.run("a", "")
			s.send("a", "1")
			s.expect("a=1")
		})
	}
}

// Mosquitto 2.0 never shortens a session, so the proxy adds that to its answer.
func TestBrokersOwnExpiryIsNamedInTheGap(t *testing.T) {
	s := newScene(t, version5, "")
	s.proxy(func(from net.Conn, _ []byte, to net.Conn) bool {
		head := make([]byte, 2)
		_, _ = io.ReadFull(to, head)
		_, _ = io.CopyN(io.Discard, to, int64(head[1]))
		_, _ = io.WriteString(from, "\x20\x08\x00\x00\x05\x11\x00\x00\x00\x00") // no session; expiry 0
		return true
	})
	s.run("a", "")
	s.stop()
	s.run("a", "")
	s.expect("gap: the session has expired: the broker keeps it for 0s")
}

// Every topic that matches a configured filter matches exactly one subscription.
func TestDisjoint(t *testing.T) {
	paths := func(levels ...string) []string {
		all := slices.Clone(levels)
		for i := 0; strings.Count(all[i], "/") < 2; i++ {
			for _, level := range levels {
				all = append(all, all[i]+"/"+level)
			}
		}
		return all
	}
	filters := slices.DeleteFunc(paths("a", "b", "+", "#"), func(f string) bool {
		return !validFilter(f)
	})
	topics := paths("a", "b", "c")
	for i, a := range filters {
		for j, b := range filters {
			given := []string{a, filters[(7*i+j)%len(filters)], b}
			out, err := disjoint(given)
			if err != nil {
				t.Fatal(err)
			}
			for _, topic := range topics {
				n := len(slices.DeleteFunc(slices.Clone(out), func(f string) bool {
					return !overlap(f, topic)
				}))
				if n > 1 || n == 0 && overlapsAny(given, topic) {
					t.Fatalf("%q become %q, of which %d match %s", given, out, n, topic)
				}
			}
		}
	}
	for pair, want := range map[string]bool{
		"a/# a": true, "a/+ a": false, "a/+ a/": true, "+/+ /a": true, "+ a/b": false, "# $SYS/a": false,
		"$SYS/# $SYS/a": true, "$share/g/a/+ a/b": true, "a/b a/b/c": false,
	} {
		if filter, topic, _ := strings.Cut(pair, " "); overlapsAny([]string{filter}, topic) != want {
			t.Errorf("%s matches %s: want %v", filter, topic, want)
		}
	}
}
