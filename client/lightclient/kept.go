package lightclient

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"weir/client/verify/comet"
)

// keptFile holds the newest header, as HEIGHT:HASH and its time.
const keptFile = "header"

// saveEvery is how often the newest header is written down.
const saveEvery = 10 * time.Second

// Expired is that nobody has vouched for the trust root for longer than TrustPeriod. Former
// validators may have lost their keys since.
type Expired struct {
	Since time.Time
	Head  *Head
	Again string // the command that goes on
}

// Error implements error.
func (e *Expired) Error() string {
	return fmt.Sprintf("the last header that this machine trusts is from %s, more than %d days ago. "+
		"Compare header %d:%s with an organisation that you know, then run: %s",
		e.Since.Format("2 January 2006"), int(TrustPeriod/(24*time.Hour)), e.Head.Header.Height,
		e.Head.Header.Hash(), e.Again)
}

// fresh refuses the first header after a long time, unless at least two witnesses, and all that
// were asked, have the same one.
func (f *Follower) fresh(h *Head) error {
	f.mu.Lock()
	since := f.trusted
	f.mu.Unlock()
	if since.IsZero() || time.Since(since) <= TrustPeriod || h.Witnesses >= Witnesses {
		f.mu.Lock()
		f.trusted = h.Time()
		f.mu.Unlock()
		return nil
	}
	root := fmt.Sprintf("%d:%s", h.Header.Height, h.Header.Hash())
	again := "weir light --trust " + root
	if f.Again != nil {
		again = f.Again(root)
	}
	return &Expired{Since: since, Head: h, Again: again}
}

// restore goes on from the header that was kept, if it is newer than the root.
func (f *Follower) restore() error {
	b, err := os.ReadFile(filepath.Join(f.Dir, keptFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read the header that was kept: %w", err)
	}
	text, at, _ := strings.Cut(strings.TrimSpace(string(b)), " ")
	root, err := comet.ParseRoot(text)
	when, err2 := time.Parse(time.RFC3339, at)
	if err != nil || err2 != nil {
		return fmt.Errorf("%s is damaged: remove it", filepath.Join(f.Dir, keptFile))
	}
	if root.Height > f.Root.Height {
		f.kept, f.trusted = &root, when
	}
	return nil
}

func (f *Follower) save(now bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.saveLocked(now)
}

// saveLocked writes the newest header down, now and then or now.
func (f *Follower) saveLocked(now bool) {
	n := len(f.heads)
	if n == 0 || !now && time.Since(f.saved) < saveEvery {
		return
	}
	f.saved = time.Now()
	h := f.heads[n-1]
	text := fmt.Sprintf("%d:%s %s\n", h.Header.Height, h.Header.Hash(), h.Time().Format(time.RFC3339))
	name := filepath.Join(f.Dir, keptFile)
	own := fmt.Sprintf("%s-%d.new", name, os.Getpid()) // others may follow from the same folder
	err := os.WriteFile(own, []byte(text), 0o600)
	if err == nil {
		err = os.Rename(own, name)
	}
	if err != nil {
		f.Log.Warn("cannot keep the newest header", "err", err)
	}
}
