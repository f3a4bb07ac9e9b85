package keys

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"weir/client/api"
)

// A PKCS#11 module is a C library, which a static Go binary cannot load. OpenSC's pkcs11-tool loads
// it instead, which also keeps a module that crashes or hangs out of the node.
const (
	tokenTool = "pkcs11-tool"
	// maxTokenMessage is the most that pkcs11-tool signs in one part, as EdDSA requires.
	maxTokenMessage = 1024
	// modulesVariable lists the modules outside moduleDirs that key files may name.
	modulesVariable = "WEIR_PKCS11_MODULES"
)

var moduleDirs = []string{"/usr/lib/", "/usr/lib64/", "/usr/local/lib/", "/opt/homebrew/lib/"}

// ErrPIN means that a token has refused a PIN, or that none was tried because it might lock.
var ErrPIN = errors.New("PIN refused")

// Token refers to an Ed25519 key pair in a PKCS#11 token.
type Token struct {
	Module string  `json:"module"` // absolute path of the library
	Label  string  `json:"token"`
	ID     api.Hex `json:"id"` // CKA_ID of both halves
}

func (t *Token) validate() error {
	if t.Module == "" || t.Label == "" || len(t.ID) == 0 {
		return errors.New("a key in a token needs a module, the token's label and the key's id")
	}
	return nil
}

// checkModule refuses a library that may have come along with the key file.
func (t *Token) checkModule() error {
	if !filepath.IsAbs(t.Module) || filepath.Clean(t.Module) != t.Module {
		return fmt.Errorf("the PKCS#11 module %q must be an absolute path without . or .. in it",
			t.Module)
	}
	if slices.Contains(filepath.SplitList(os.Getenv(modulesVariable)), t.Module) ||
		slices.ContainsFunc(moduleDirs, func(d string) bool { return strings.HasPrefix(t.Module, d) }) {
		return nil
	}
	return fmt.Errorf("the PKCS#11 module %q is not in a system library directory: if you trust it, "+
		"name it in %s", t.Module, modulesVariable)
}

func (t *Token) run(ctx context.Context, in []byte, env []string, args ...string) ([]byte, error) {
	if err := t.checkModule(); err != nil {
		return nil, err
	}
	out, err := run(ctx, in, env, tokenTool, append([]string{"--module", t.Module}, args...)...)
	if errors.Is(err, exec.ErrNotFound) {
		err = fmt.Errorf("%w (it is in the package opensc)", err)
	}
	return out, err
}

// slot is an entry in the output of pkcs11-tool --list-slots.
type slot struct{ id, label, flags string }

var slotHeading = regexp.MustCompile(`^Slot \d+ \((0x[0-9a-f]+)\)`)

func parseSlots(text string) (all []slot) {
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(line, ":")
		name, value = strings.TrimSpace(name), strings.TrimSpace(value)
		switch m := slotHeading.FindStringSubmatch(line); {
		case m != nil:
			all = append(all, slot{id: m[1]})
		case len(all) == 0:
		case name == "token label":
			all[len(all)-1].label = value
		case name == "token flags":
			all[len(all)-1].flags = value
		}
	}
	return all
}

// find returns the token's slot. The label must match exactly and only once, or the PIN could count
// against another token.
func (t *Token) find(ctx context.Context) (slot, error) {
	out, err := t.run(ctx, nil, nil, "--list-slots")
	if err != nil {
		return slot{}, err
	}
	found := slices.DeleteFunc(parseSlots(string(out)),
		func(s slot) bool { return s.label != t.Label })
	switch len(found) {
	case 0:
		return slot{}, fmt.Errorf("token %q is not present: %s --module %q --list-slots shows those "+
			"that are", t.Label, tokenTool, t.Module)
	case 1:
		return found[0], nil
	}
	return slot{}, fmt.Errorf("%d tokens have the label %q: give each its own", len(found), t.Label)
}

// checkTries leaves the last try of a PIN to the token's owner.
func (s slot) checkTries() error {
	switch {
	case strings.Contains(s.flags, "user PIN locked"):
		return fmt.Errorf("%w: token %q is locked: its security officer must reset the PIN", ErrPIN,
			s.label)
	case strings.Contains(s.flags, "final user PIN try"):
		return fmt.Errorf("%w: one more wrong PIN would lock token %q, so none was tried: log in once "+
			"with %s --login --list-objects", ErrPIN, s.label, tokenTool)
	}
	return nil
}

// AddToken stores a reference to a key pair in a token. It fails if the name is taken.
func (ks Keys) AddToken(ctx context.Context, name string, t Token) (*Key, error) {
	if err := t.validate(); err != nil {
		return nil, err
	}
	s, err := t.find(ctx)
	if err != nil {
		return nil, err
	}
	public, err := t.run(ctx, nil, nil,
		"--slot", s.id, "--read-object", "--type", "pubkey", "--id", t.ID.String())
	if err == nil {
		public, err = ParsePublic(public)
	}
	if err != nil {
		return nil, fmt.Errorf("public key %s of token %q: %w", t.ID, t.Label, err)
	}
	return ks.addReference(ctx, name, &keyFile{Public: public, Token: &t})
}

// tokenSigner signs with one PIN, until the token refuses that.
type tokenSigner struct {
	token     *Token
	name, pin string
	// marker is a file that records a refusal for other processes, such as a service that restarts.
	marker string

	turn     chan struct{} // a semaphore: concurrent logins would each use up a try
	attended bool          // the user has asked for this try, so the marker does not apply
	refused  error
}

func (ks Keys) openToken(name string, t *Token, attended bool) (*tokenSigner, error) {
	if err := t.checkModule(); err != nil {
		return nil, err
	}
	pin, typed, err := ks.secret(PINVariable, fmt.Sprintf("the PIN of token %q", t.Label))
	if err != nil {
		return nil, err
	}
	return &tokenSigner{
		token: t, name: name, pin: pin, marker: filepath.Join(ks.dir, name+".pin-refused"),
		turn: make(chan struct{}, 1), attended: attended || typed,
	}, nil
}

func (s *tokenSigner) sign(ctx context.Context, message []byte) ([]byte, error) {
	if len(message) > maxTokenMessage {
		return nil, fmt.Errorf("the message has %d bytes, but %s signs at most %d", len(message),
			tokenTool, maxTokenMessage)
	}
	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	if s.refused != nil {
		return nil, s.refused
	}
	if _, err := os.Stat(s.marker); err == nil && !s.attended {
		return nil, s.refusal("has refused an earlier PIN")
	}
	at, err := s.token.find(ctx)
	if err := errors.Join(err, at.checkTries()); err != nil {
		return nil, err
	}
	signature, err := s.token.run(ctx, message, []string{PINVariable + "=" + s.pin}, "--slot", at.id,
		"--pin", "env:"+PINVariable, "--sign", "--mechanism", "EDDSA", "--id", s.token.ID.String())
	switch {
	case err == nil:
		s.attended = true // this PIN is right, whatever another process tries
		_ = os.Remove(s.marker)
	case !strings.Contains(err.Error(), "CKR_PIN_"):
	case s.attended:
		s.refused = fmt.Errorf("%w: token %q says that it is wrong or expired", ErrPIN, s.token.Label)
		return nil, s.refused
	default:
		_ = os.WriteFile(s.marker, nil, 0o600) // in a read-only directory, checkTries remains
		s.refused = s.refusal("says that it is wrong or expired")
		return nil, s.refused
	}
	return signature, err
}

func (s *tokenSigner) refusal(what string) error {
	return fmt.Errorf(
		"%w: token %q %s. To keep it from locking, no PIN is tried until you correct it "+
			"and run weir keys check %s", ErrPIN, s.token.Label, what,
		filepath.Join(filepath.Dir(s.marker), s.name+".json"))
}
