package authn

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"
)

// Limits on failed logins. They are kept by address, never by role alone, so that nobody can lock
// out a client at another address.
const (
	MaxFailuresPerRole    = 10  // wrong passwords a minute, for one role from one address
	MaxFailuresPerAddress = 100 // wrong passwords a minute, and separately invalid tokens
	// MaxTracked bounds each table of counters and of recent logins. The least recently used go first.
	MaxTracked = 1 << 16
)

// digest is a key of constant size, whatever a client has sent.
type digest [sha256.Size]byte

func digestOfFields(fields ...string) digest {
	return sha256.Sum256(fmt.Appendf(nil, "%q", fields))
}

// sourceOf returns what one party is assumed to control: an IPv4 address, or an IPv6 /64.
func sourceOf(client string) string {
	at, err := netip.ParseAddrPort(client)
	if err != nil {
		return client
	}
	if ip := at.Addr().Unmap(); ip.Is4() {
		return ip.String()
	}
	return netip.PrefixFrom(at.Addr(), 64).Masked().String()
}

// window counts the failures within a minute of the first.
type window struct {
	end      time.Time
	failures int
}

// throttle limits failed logins with fixed windows.
type throttle struct {
	mu      sync.Mutex
	windows simplelru.LRUCache[digest, window]
	logins  simplelru.LRUCache[digest, time.Time] // successes, which failures therefore cannot evict
}

func newThrottle() *throttle {
	windows, _ := simplelru.NewLRU[digest, window](MaxTracked, nil) // fails only for a size below 1
	logins, _ := simplelru.NewLRU[digest, time.Time](MaxTracked, nil)
	return &throttle{windows: windows, logins: logins}
}

func (t *throttle) window(key digest) window {
	if w, ok := t.windows.Get(key); ok && time.Now().Before(w.end) {
		return w
	}
	return window{end: time.Now().Add(time.Minute)}
}

func (t *throttle) count(key digest) {
	w := t.window(key)
	w.failures++
	t.windows.Add(key, w)
}

func (t *throttle) check(key digest, limit int, scope string) error {
	w := t.window(key)
	if w.failures < limit {
		return nil
	}
	return fmt.Errorf("too many failed logins %s (the limit is %d a minute): try again in %d s",
		scope, limit, time.Until(w.end)/time.Second+1)
}

// password decides and counts an attempt in one step, so parallel connections gain no guesses. A
// role that has logged in from an address is spared the failures of other roles there.
func (t *throttle) password(client, role string, correct bool) error {
	source := sourceOf(client)
	all, one := digestOfFields("passwords", source), digestOfFields("password", source, role)
	t.mu.Lock()
	defer t.mu.Unlock()
	sprayed := t.check(all, MaxFailuresPerAddress, "from this address")
	if sprayed != nil && !t.logins.Contains(one) {
		return sprayed
	}
	err := t.check(one, MaxFailuresPerRole, "for this role from this address")
	if err == nil && correct {
		t.logins.Add(one, time.Now())
		return nil
	}
	if err == nil {
		t.count(one)
		t.count(all)
	}
	return cmp.Or(sprayed, err) // the same for all roles, so that it does not reveal the spared ones
}

// invalidToken counts a failure. Tokens cannot be guessed, so valid ones are never throttled.
func (t *throttle) invalidToken(client string) error {
	key := digestOfFields("tokens", sourceOf(client))
	t.mu.Lock()
	defer t.mu.Unlock()
	err := t.check(key, MaxFailuresPerAddress, "from this address")
	if err == nil {
		t.count(key)
	}
	return err
}

// firstInHour reports whether a key has not been seen for an hour since it was last reported.
func (t *throttle) firstInHour(key digest) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if at, ok := t.logins.Get(key); ok && time.Since(at) < time.Hour {
		return false
	}
	t.logins.Add(key, time.Now())
	return true
}
