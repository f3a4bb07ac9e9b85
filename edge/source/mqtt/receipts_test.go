package mqtt

import (
	"context"
	"errors"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/eclipse/paho.golang/packets"
	"github.com/eclipse/paho.golang/paho"

	"weir/edge/record"
	"weir/edge/settings"
	"weir/edge/source"
	"weir/edge/spool"
)

// spooled is a spool that also shows its records to a scene.
type spooled struct {
	*spool.Spool
	scene *scene
}

func (s spooled) AddPart(r record.Record, of source.Receipt) error {
	return errors.Join(s.Spool.AddPart(r, of), s.scene.Add(r))
}

// dropPackets makes the source connect through a relay, which discards the packets of the type in
// drop that the source sends, and signals each.
func (s *scene) dropPackets(drop *atomic.Uint32, dropped chan<- struct{}) {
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
		defer to.Close()
		go func() { _, _ = io.Copy(from, to) }()
		for packet := make([]byte, 2+127); ; { // the source sends only short packets
			if _, err := io.ReadFull(from, packet[:2]); err != nil {
				return
			}
			n := 2 + int(packet[1])
			if _, err := io.ReadFull(from, packet[2:n]); err != nil {
				return
			}
			if uint32(packet[0]>>4) == drop.Load() {
				dropped <- struct{}{}
			} else if _, err := to.Write(packet[:n]); err != nil {
				return
			}
		}
	}
	go func() {
		for from, err := l.Accept(); err == nil; from, err = l.Accept() {
			go relay(from)
		}
	}()
}

// runSpooled starts a source with QoS 2 that writes to the spool in dir.
func (s *scene) runSpooled(dir string) {
	s.t.Helper()
	clock, _ := spool.OpenClock("")
	to, err := spool.Open(spool.Options{
		Dir: dir, Clock: clock, Capacity: &spool.Capacity{Max: 1 << 20, Segment: 1 << 16},
		Redelivers: true, Log: s.t.Logf,
	})
	if err != nil {
		s.t.Fatal(err)
	}
	at, _ := settings.Parse("mqtt:" + s.via + "/a?qos=2&version=" + s.version)
	o, err := Open(s.t.Context(), &settings.Source{Name: "s", Frame: "line"}, at,
		source.Env{Log: s.t.Logf, Dir: s.state})
	if err != nil {
		s.t.Fatal(err)
	}
	s.receive(func(ctx context.Context) error {
		return errors.Join(o.Receive(ctx, spooled{to, s}), to.Close())
	})
}

// The broker does not get an acknowledgement, as if the gateway had been killed just before it.
func TestQoS2MessageIsStoredOnceAcrossRestarts(t *testing.T) {
	inBothVersions(t, "", func(s *scene) {
		var drop atomic.Uint32
		dropped, dir := make(chan struct{}, 10), s.t.TempDir()
		s.dropPackets(&drop, dropped)
		send := func(payload string) {
			s.publish(&paho.Publish{Topic: "a", Payload: []byte(payload), QoS: 2})
		}
		s.runSpooled(dir)
		for _, packet := range []byte{packets.PUBCOMP, packets.PUBREC} {
			drop.Store(uint32(packet))
			send("1\n2\n")
			s.expect("a=1", "a=2")
			<-dropped
			s.stop()
			drop.Store(0)
			s.runSpooled(dir)
		}
		send("3\n")
		s.expect("a=3")
	})
}

func TestConnectionIsRecordedSoonAfterAMessage(t *testing.T) {
	s := newScene(t, version5, "")
	s.run("a", "")
	sent := time.Now()
	s.send("a", "1")
	for st := (state{}); !st.Connected.After(sent); time.Sleep(20 * time.Millisecond) {
		if err := st.load(s.state); err != nil || time.Since(sent) > heartbeatInterval*3/4 {
			t.Fatalf("a gap after a crash would start before the message: %v", err)
		}
	}
}
