package execute

import (
	"encoding/binary"
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"weir/app/replicated"
	"weir/app/tx"
	_ "weir/internal/fixedseed"
	"weir/stream/state"
)

func empty() *replicated.Overlay { return replicated.NewOverlay(state.Version{}) }

func owner(session uint32) LockOwner { return LockOwner{Session: session} }

// TestLocksAreExclusive takes, shares, renews, expires and releases locks at random. It checks that
// no two sessions hold conflicting locks, and that deleted locks leave no entries.
func TestLocksAreExclusive(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		st, now := empty(), int64(1)
		for range rapid.IntRange(1, 60).Draw(t, "steps") {
			org := rapid.SampledFrom([]string{"a", "ab"}).Draw(t, "org")
			l := tx.Lock{
				Key:  rapid.SampledFrom([]int64{-1, 0, 1}).Draw(t, "key"),
				Pair: rapid.Bool().Draw(t, "pair"), Shared: rapid.Bool().Draw(t, "shared"),
			}
			o := owner(rapid.Uint32Range(1, 3).Draw(t, "session"))
			had := holdsLock(st, org, l, o)
			_, taken := LockHolder(st, org, l, o, now)
			switch rapid.IntRange(0, 4).Draw(t, "do") {
			case 0, 1:
				if rej := TakeLock(st, org, l, o, now); (rej == nil) != (had || !taken) {
					t.Fatalf("%v: had it %v, somebody else %v", rej, had, taken)
				}
			case 2:
				if RenewLock(st, org, l, o, now) != had {
					t.Fatal("renewed what it had not")
				}
			case 3:
				if ReleaseLock(st, org, l, o) != had || holdsLock(st, org, l, o) {
					t.Fatal("gave back what it had not")
				}
			case 4:
				now += rapid.Int64Range(0, 2*lockLeaseMicros).Draw(t, "later")
				sweepLocks(st, now)
			}
			check(t, st, now)
		}
		sweepLocks(st, now+lockLeaseMicros)
		st.Scan(nil, nil, func(key, _ []byte) bool {
			t.Fatalf("left behind: %x", key)
			return false
		})
	})
}

// check fails if two sessions hold conflicting locks.
func check(t *rapid.T, st LockReader, now int64) {
	for _, org := range []string{"a", "ab"} {
		all := ListLocks(st, org)
		if n := lockCount(st, org); int(n) != len(all) {
			t.Fatalf("%d locks are counted as %d", len(all), n)
		}
		for _, x := range all {
			for _, y := range all {
				if x.Key == y.Key && x.Pair == y.Pair && x.LockOwner != y.LockOwner &&
					!(x.Shared && y.Shared) &&
					x.Until > now && y.Until > now {
					t.Fatalf("both have it: %v, %v", x, y)
				}
			}
		}
	}
}

// TestLockExpiry checks that a lock is held until the exact microsecond of its expiry.
func TestLockExpiry(t *testing.T) {
	st, l := empty(), tx.Lock{Key: 7}
	if rej := TakeLock(st, "o", l, owner(1), 10); rej != nil {
		t.Fatal(rej)
	}
	if rej := TakeLock(st, "o", l, owner(2), 10+lockLeaseMicros-1); rej == nil ||
		rej.SQLState != "55P03" {
		t.Errorf("taken too early: %v", rej)
	}
	if rej := TakeLock(st, "other", l, owner(2), 10); rej != nil {
		t.Errorf("the lock of another organisation: %v", rej)
	}
	if rej := TakeLock(st, "o", l, owner(2), 10+lockLeaseMicros); rej != nil {
		t.Errorf("it has not lapsed: %v", rej)
	}
	if holdsLock(st, "o", l, owner(1)) {
		t.Error("two have it")
	}
}

// TestMaxLocks checks the boundary of the limit on an organisation's locks.
func TestMaxLocks(t *testing.T) {
	st := empty()
	st.Set(countKey("o"), binary.BigEndian.AppendUint32(nil, MaxLocks-1))
	for i, want := range []string{"<nil>", "53200"} {
		got := "<nil>"
		if rej := TakeLock(st, "o", tx.Lock{Key: int64(i)}, owner(1), 1); rej != nil {
			got = rej.SQLState
		}
		if got != want {
			t.Error(fmt.Sprint(MaxLocks+i), "locks:", got)
		}
	}
}
