package pgwire

import (
	"bytes"
	"errors"
	"io"
	"net"
	"sync"
	"testing"
	"time"
)

// startReader returns a reader, the client's end of its connection, and a channel that is closed
// when the reader has seen the end.
func startReader(t *testing.T, stop <-chan struct{}) (*clientReader, net.Conn, <-chan struct{}) {
	client, server := net.Pipe()
	in, gone := newClientReader(stop, -1), make(chan struct{})
	end := sync.OnceFunc(func() { close(gone) })
	in.Idle.Limit = -1
	in.Start(server, gone, end)
	t.Cleanup(func() { client.Close(); server.Close(); end() })
	return in, client, gone
}

type notifier func() error

func (n notifier) notifyNow() error { return n() }

func TestInterruptionsAndReadAheadKeepTheBytes(t *testing.T) {
	in, client, _ := startReader(t, nil)
	wakeup := make(chan struct{}, 1)
	in.Idle.Wakeup, in.Idle.Notifier = wakeup, notifier(func() error { return nil })
	var want []byte
	for i := range 200_000 {
		want = append(want, byte(i%251))
	}
	var others sync.WaitGroup
	others.Go(func() {
		defer client.Close()
		for rest := want; len(rest) > 0; {
			n, _ := client.Write(rest[:min(len(rest), 1+len(rest)%997)])
			rest = rest[n:]
			others.Go(in.readAhead)
			select {
			case wakeup <- struct{}{}:
			default:
			}
		}
	})
	var got bytes.Buffer
	for err := error(nil); err == nil; {
		in.Expect()
		_, err = io.CopyN(&got, in, 100)
	}
	if others.Wait(); !bytes.Equal(got.Bytes(), want) {
		t.Errorf("the %d bytes that were read differ from the %d that were sent", got.Len(), len(want))
	}
}

// TestEventsEndAWait also covers a wait behind the read of readAhead.
func TestEventsEndAWait(t *testing.T) {
	errNotified := errors.New("notified")
	for _, ahead := range []bool{false, true} {
		for _, want := range []error{errNotified, errStopping, errTerminated, errIdleTimeout} {
			stop, wakeup := make(chan struct{}), make(chan struct{}, 1)
			in, _, _ := startReader(t, stop)
			in.Idle.Wakeup, in.Idle.Notifier = wakeup, notifier(func() error { return errNotified })
			if ahead {
				go in.readAhead()
				time.Sleep(time.Millisecond)
			}
			switch later := 5 * time.Millisecond; want {
			case errNotified:
				time.AfterFunc(later, func() { wakeup <- struct{}{} })
			case errStopping:
				time.AfterFunc(later, func() { close(stop) })
			case errTerminated:
				time.AfterFunc(later, in.Terminate)
			default:
				in.Idle.Limit, in.Idle.TimeoutErr = later, want
			}
			in.Expect()
			if _, err := in.Read(make([]byte, 1)); err != want {
				t.Errorf("got %v, want %v", err, want)
			}
		}
	}
}

func TestDisconnectIsSeenAfterAnIdlePeriod(t *testing.T) {
	in, client, gone := startReader(t, nil)
	time.AfterFunc(2*readAheadDelay, func() {
		client.Write([]byte{1})
		client.Close()
	})
	if _, err := in.Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	select {
	case <-gone:
	case <-time.After(2 * time.Minute):
		t.Fatal("the disconnect was not noticed")
	}
}
