package rfc2217

import (
	"bytes"
	"fmt"
	"testing"
)

// decoded feeds p to a Decoder in chunks of the given size, and returns the data and a description
// of the other events.
func decoded(p []byte, piece int) (data []byte, rest string) {
	var d Decoder
	for len(p) > 0 {
		n := min(piece, len(p))
		d.Decode(p[:n], func(e Event) {
			switch {
			case e.Command:
				rest += fmt.Sprintf("at %d: command %d %x\n", len(data), e.Code, e.Value)
			case e.Verb != 0:
				rest += fmt.Sprintf("at %d: option %d %d\n", len(data), e.Verb, e.Option)
			default:
				data = append(data, e.Data...)
			}
		})
		p = p[n:]
	}
	return data, rest
}

func TestDecode(t *testing.T) {
	all := make([]byte, 512)
	for i := range all {
		all[i] = byte(i)
	}
	sent := AppendOption(nil, Will, Binary)
	sent = AppendData(sent, all)
	sent = AppendCommand(sent, SetBaud, 0, 0, 255, 255)
	sent = AppendData(sent, []byte("end\r\x00"))
	for piece := 1; piece < 20; piece++ {
		data, rest := decoded(sent, piece)
		if want := append(bytes.Clone(all), "end\r\x00"...); !bytes.Equal(data, want) {
			t.Errorf("in pieces of %d: data %x", piece, data)
		}
		const want = "at 0: option 251 0\nat 512: command 1 0000ffff\n"
		if rest != want {
			t.Errorf("in pieces of %d: %s", piece, rest)
		}
	}
}

// TestText decodes the output of a plain Telnet client that does not support RFC 2217.
func TestText(t *testing.T) {
	for piece := 1; piece < 5; piece++ {
		data, _ := decoded([]byte("a\r\x00b\r\nc\r\xff\xffd"), piece)
		if string(data) != "a\rb\r\nc\r\xffd" {
			t.Errorf("in pieces of %d: %q", piece, data)
		}
	}
}

// TestMaxCommand checks that a command of the maximum length is accepted and a longer one is
// skipped.
func TestMaxCommand(t *testing.T) {
	for n, want := range map[int]string{
		MaxCommand - 2: fmt.Sprintf("at 0: command 0 %x\n", make([]byte, MaxCommand-2)),
		MaxCommand - 1: "",
	} {
		if _, got := decoded(AppendCommand(nil, Signature, make([]byte, n)...), 100); got != want {
			t.Errorf("%d bytes: %s", n, got)
		}
	}
}

// TestNegotiation checks that negotiation terminates when both ends initiate it.
func TestNegotiation(t *testing.T) {
	var a, b Options
	toB, toA := a.AppendBegin(nil), b.AppendBegin(nil)
	for range 3 {
		var da, db Decoder
		var nextA, nextB []byte
		db.Decode(toB, func(e Event) { nextA = b.AppendReply(nextA, e) })
		da.Decode(toA, func(e Event) { nextB = a.AppendReply(nextB, e) })
		toA, toB = nextA, nextB
	}
	if !a.Port() || !b.Port() || len(toA)+len(toB) > 0 {
		t.Errorf("a %v, b %v, still saying %x and %x", a.Port(), b.Port(), toA, toB)
	}
	const echo = 1
	got := a.AppendReply(nil, Event{Verb: Do, Option: echo})
	if !bytes.Equal(got, []byte{iac, Wont, echo}) {
		t.Errorf("an unknown option is answered by %x", got)
	}
}

// FuzzDecode checks that the result does not depend on how the input is chunked.
func FuzzDecode(f *testing.F) {
	f.Add([]byte("a\r\x00b"), byte(1))
	f.Add(AppendCommand([]byte{iac, Will, ComPort}, SetParity, 1, 255), byte(2))
	f.Add([]byte{iac, sb, ComPort, iac, iac, iac, se, iac}, byte(3))
	f.Add([]byte{'\r', iac, iac, 0}, byte(1))
	f.Fuzz(func(t *testing.T, p []byte, piece byte) {
		wantData, want := decoded(p, len(p)+1)
		data, rest := decoded(p, int(piece)+1)
		if !bytes.Equal(data, wantData) || rest != want {
			t.Errorf("in pieces of %d: %x %s, whole: %x %s", int(piece)+1, data, rest, wantData, want)
		}
		again, _ := decoded(AppendData([]byte{iac, Will, Binary}, p), int(piece)+1)
		if !bytes.Equal(again, p) {
			t.Errorf("%x comes back as %x", p, again)
		}
	})
}
