package light

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"weir/client/lightclient"
	"weir/node/pgwire"
)

// voice is what a session hears beside its rows: once what its answers rest on, and each lie that
// one of its statements has met.
type voice struct {
	mu    sync.Mutex
	told  bool
	heard []*pgwire.Error
	said  map[string]bool // see once
}

type voiceKey struct{}

// voiceOf returns the voice of the session whose statement ctx is of. A query over HTTP is alone:
// its answer has the height, and it hears of lies only.
func voiceOf(ctx context.Context) *voice {
	if room := pgwire.Room(ctx); room != nil {
		v, _ := room.LoadOrStore(voiceKey{}, &voice{})
		return v.(*voice)
	}
	return &voice{told: true}
}

// hear keeps a lie for the next answer of the session.
func (v *voice) hear(lie *lightclient.Caught) {
	v.add(&pgwire.Error{
		Severity: "WARNING", SQLState: "01000", Message: lie.Error(),
		Detail: "It is not asked for an hour. What it sent is kept in " + lie.Kept + ".",
	})
}

func (v *voice) add(n *pgwire.Error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if !slices.ContainsFunc(v.heard, func(o *pgwire.Error) bool { return o.Message == n.Message }) {
		v.heard = append(v.heard, n) // once: a feed may go on for days before anybody listens
	}
}

// say returns what the session has not heard yet.
func (v *voice) say(at *lightclient.Head) []*pgwire.Error {
	v.mu.Lock()
	defer v.mu.Unlock()
	out := v.heard
	v.heard = nil
	if !v.told && at.Witnesses > 0 {
		v.told = true
		witnesses := "1 witness"
		if at.Witnesses > 1 {
			witnesses = fmt.Sprint(at.Witnesses, " witnesses")
		}
		out = append(out, &pgwire.Error{
			Severity: "NOTICE", SQLState: "00000",
			Message: fmt.Sprintf("height %d, verified, %s", at.State(), witnesses),
		})
	}
	return out
}

// once reports whether the session hears something for the first time.
func (v *voice) once(what string) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	first := !v.said[what]
	if v.said == nil {
		v.said = map[string]bool{}
	}
	v.said[what] = true
	return first
}
