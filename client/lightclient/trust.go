package lightclient

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"weir/client/api"
	"weir/client/verify"
	"weir/client/verify/comet"
)

// headerFile stores the latest header as HEIGHT:HASH, followed by its time and the hash of its next
// validators.
const headerFile = "header"

// saveEvery is the minimum interval between writes of headerFile.
const saveEvery = 10 * time.Second

// Expired reports that the latest trusted header is older than TrustPeriod. The keys of its
// validators may have been compromised since, which would allow a long-range attack.
type Expired struct {
	Since time.Time
	Head  *Head
	Again string // the command with which to restart from Head
}

// Error implements error.
func (e *Expired) Error() string {
	return fmt.Sprintf("the last header that this machine trusts is from %s, more than %d days ago. "+
		"Compare header %d:%s with an organisation that you know, then run: %s",
		e.Since.Format("2 January 2006"), int(TrustPeriod/(24*time.Hour)), e.Head.Header.Height,
		e.Head.Header.Hash(), e.Again)
}

// rootTime returns the time of the genesis file. It is zero for a trusted header, which the user
// vouches for.
func (f *Follower) rootTime() time.Time {
	if g := f.Root.Genesis; g != nil {
		return toTime(g.Time)
	}
	return time.Time{}
}

func expired(since time.Time) bool { return !since.IsZero() && time.Since(since) > TrustPeriod }

// confirmPast checks a past header that was verified from an expired root. Unless its signers are
// still the validators, or witnesses have confirmed it, the newest header must prove it.
func (f *Follower) confirmPast(ctx context.Context, past, newest *Head) error {
	if past.Witnesses >= Witnesses ||
		bytes.Equal(past.Header.ValidatorsHash, newest.Header.ValidatorsHash) {
		return nil
	}
	return f.proveAncestor(ctx, past, newest)
}

// proveAncestor checks that the header tree of newest, or of a later header, contains past.
func (f *Follower) proveAncestor(ctx context.Context, past, newest *Head) error {
	root, height := newest.Root(), past.Header.Height
	err := f.Nodes.Ask(ctx, func(ctx context.Context, n *Node) error {
		b, err := n.Shared().Above(ctx, height, root.Height)
		if err != nil {
			return err
		}
		above, err := verify.DecodeAbove(b)
		if err == nil {
			_, err = above.Chain.Verify(&root)
		}
		if err != nil {
			return AsInvalidResponse(err, "headers", height, b)
		}
		// A mismatch does not ban this node: the past header may have come from another one.
		return above.VerifyAncestor(&past.Header, &above.Chain.Final.Header)
	})
	if err == nil || ctx.Err() != nil {
		return err
	}
	return &api.Error{
		SQLState: "55000",
		Message: fmt.Sprintf("header %d is signed by former validators, whose keys are no longer "+
			"trusted, and header %d does not prove it: %s", height, root.Height, Plain(err.Error())),
		Hint: "Try again after the next checkpoint, or name two more nodes as witnesses.",
	}
}

// checkTrustPeriod rejects the first header after a gap longer than TrustPeriod, unless at least
// two witnesses have confirmed it.
func (f *Follower) checkTrustPeriod(h *Head) error {
	f.mu.Lock()
	since := f.trusted
	f.mu.Unlock()
	if f.network != nil || !expired(since) || h.Witnesses >= Witnesses {
		f.mu.Lock()
		f.trusted = h.Time()
		f.mu.Unlock()
		return nil
	}
	return &Expired{Since: since, Head: h, Again: f.restartCommand(h)}
}

// restartCommand returns the command that makes h the trust root.
func (f *Follower) restartCommand(h *Head) string {
	root := fmt.Sprintf("%d:%s", h.Header.Height, h.Header.Hash())
	if f.Again != nil {
		return f.Again(root)
	}
	return "weir light --trust " + root
}

// fetchAcrossGap fetches the newest header from a node that claims to have pruned the latest
// verified one. The chain starts at the trust root, whose validators may have retired long ago. So
// the header needs the latest known validators, or witnesses, or a recent genesis file.
func (f *Follower) fetchAcrossGap(ctx context.Context, n *Node) (*Head, error) {
	h, err := f.fetch(ctx, n, f.Root, 0)
	if err != nil {
		return nil, err
	}
	if last := f.root().Height; h.Header.Height < last {
		return nil, fmt.Errorf("header %d is older than header %d", h.Header.Height, last)
	}
	f.mu.Lock()
	known := f.validators
	f.mu.Unlock()
	if len(known) == 0 || bytes.Equal(known, h.Header.ValidatorsHash) ||
		f.Root.Genesis != nil && !expired(f.rootTime()) {
		return h, nil
	}
	confirmed := *h // the caller counts the witnesses of h
	if err := f.witness(ctx, f.Root, &confirmed, n); err != nil || confirmed.Witnesses >= Witnesses {
		return h, err
	}
	return nil, fmt.Errorf("the node has pruned the last verified header, and other validators have "+
		"signed header %d. Compare that with an organisation that you know, then run: %s",
		h.Header.Height, f.restartCommand(h))
}

// restore resumes from the saved header if it is newer than the trust root.
func (f *Follower) restore() error {
	b, err := os.ReadFile(filepath.Join(f.Dir, headerFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read the saved header: %w", err)
	}
	text, at, _ := strings.Cut(strings.TrimSpace(string(b)), " ")
	at, next, _ := strings.Cut(at, " ")
	root, err := comet.ParseRoot(text)
	when, err2 := time.Parse(time.RFC3339, at)
	validators, err3 := hex.DecodeString(next)
	if errors.Join(err, err2, err3) != nil {
		return fmt.Errorf("%s is damaged: remove it", filepath.Join(f.Dir, headerFile))
	}
	if root.Height > f.Root.Height {
		f.savedRoot, f.trusted, f.validators = &root, when, validators
	}
	return nil
}

func (f *Follower) save(now bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.saveLocked(now)
}

// saveLocked saves the latest header. Unless now is set, it does so at most once per saveEvery.
func (f *Follower) saveLocked(now bool) {
	n := len(f.heads)
	if n == 0 || f.network != nil || !now && time.Since(f.saved) < saveEvery {
		return
	}
	f.saved = time.Now()
	h := f.heads[n-1]
	text := fmt.Sprintf("%d:%s %s %X\n", h.Header.Height, h.Header.Hash(),
		h.Time().Format(time.RFC3339), f.validators)
	name := filepath.Join(f.Dir, headerFile)
	tmp := fmt.Sprintf("%s-%d.new", name, os.Getpid()) // other processes may share the directory
	err := os.WriteFile(tmp, []byte(text), 0o600)
	if err == nil {
		err = os.Rename(tmp, name)
	}
	if err != nil {
		f.Log.Warn("cannot save the newest header", "err", err)
	}
}
