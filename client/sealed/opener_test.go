package sealed

import (
	"bytes"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"weir/stream/value"
)

func identity(t *testing.T) *age.X25519Identity {
	t.Helper()
	//lint:ignore SA1019 the identities that Weir generates are X25519 keys
	id, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	return id
}

func wrap(t *testing.T, k *Key, to ...age.Recipient) []byte {
	t.Helper()
	b, err := k.Wrap(to)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// TestEachReaderOpensTheEnvelope checks that all recipients, and only they, can open an envelope.
func TestEachReaderOpensTheEnvelope(t *testing.T) {
	key, alice, bob, eve := NewKey(), identity(t), identity(t), identity(t)
	envelope := wrap(t, key, alice.Recipient(), bob.Recipient())
	for _, id := range []age.Identity{alice, bob} {
		k, err := unwrap(key.id, envelope, []age.Identity{eve, id})
		if err != nil || k.secret != key.secret {
			t.Errorf("a reader does not get the key: %v", err)
		}
	}
	if _, err := unwrap(key.id, envelope, []age.Identity{eve}); !errors.Is(err, errForOthers) {
		t.Errorf("somebody else: %v", err)
	}
	if _, err := unwrap(NewKey().id, envelope, []age.Identity{alice}); !errors.Is(err, errEnvelope) {
		t.Errorf("under the name of another key: %v", err)
	}
	for i := range envelope {
		other := bytes.Clone(envelope)
		other[i] ^= 1
		if _, err := unwrap(key.id, other, []age.Identity{alice}); err == nil {
			t.Errorf("opens with byte %d changed", i)
		}
	}
}

// TestRecipientsHaveALimit checks MaxRecipients, also with post-quantum recipients.
func TestRecipientsHaveALimit(t *testing.T) {
	id, err := age.GenerateHybridIdentity()
	if err != nil {
		t.Fatal(err)
	}
	var to []age.Recipient
	for range MaxRecipients {
		to = append(to, id.Recipient())
	}
	key := NewKey()
	envelope := wrap(t, key, to...)
	if len(envelope) > MaxEnvelope {
		t.Errorf("an envelope for %d has %d bytes", len(to), len(envelope))
	}
	if _, err := unwrap(key.id, envelope, []age.Identity{id}); err != nil {
		t.Error(err)
	}
	if _, err := key.Wrap(append(to, id.Recipient())); err == nil {
		t.Errorf("%d recipients are taken", len(to)+1)
	}
	if _, err := key.Wrap(nil); err == nil {
		t.Error("a key for nobody is taken")
	}
	list := strings.Repeat(","+identity(t).Recipient().String(), MaxRecipients)
	if got, err := ReadRecipients(list[1:]); err != nil || len(got) != MaxRecipients {
		t.Errorf("%d recipients: %v", len(got), err)
	}
	if _, err := ReadRecipients(list[1:] + list[:63]); err == nil {
		t.Errorf("%d recipients are read", MaxRecipients+1)
	}
}

// TestEnvelopeLength checks that an envelope of MaxEnvelope bytes is parsed and a longer one is
// not.
func TestEnvelopeLength(t *testing.T) {
	id := identity(t)
	for n, want := range map[int]error{MaxEnvelope: errForOthers, MaxEnvelope + 1: errEnvelope} {
		text := "age-encryption.org/v1\n-> other " + strings.Repeat("x", 100) + "\n"
		mac := "\n--- " + strings.Repeat("A", 43) + "\n"
		body := strings.Repeat(strings.Repeat("A", 64)+"\n", 900)
		rest := n - len(text) - len(body) - len(mac)
		envelope := text + body + strings.Repeat("A", 4) + mac + strings.Repeat("x", rest-4)
		_, err := unwrap(KeyID{}, []byte(envelope), []age.Identity{id})
		if !errors.Is(err, want) {
			t.Errorf("%d bytes: %v", len(envelope), err)
		}
	}
}

// TestOpener opens a column with a mix of cells: for this reader, for others, without a key,
// altered, of another type, and not sealed at all.
func TestOpener(t *testing.T) {
	alice, bob := identity(t), identity(t)
	mine, others, lost := NewKey(), NewKey(), NewKey()
	table := map[KeyID][]byte{
		mine.id: wrap(t, mine, alice.Recipient()), others.id: wrap(t, others, bob.Recipient()),
	}
	asked := 0
	o := NewOpener(func(_ context.Context, ids []KeyID) (map[KeyID][]byte, error) {
		asked += len(ids)
		return table, nil
	}, alice)
	seven := value.FromDatums(value.Of(value.Int4), value.NewInt(value.Int4, 7))
	number, err := mine.SealColumn(here, seven)
	if err != nil {
		t.Fatal(err)
	}
	altered := sealText(t, mine, "altered")
	altered[len(altered)-1]++
	cells := value.NewVec(value.Of(value.Bytea), 8)
	cells.AppendNull()
	for _, cell := range [][]byte{
		[]byte("no cell"), sealText(t, others, "others"), sealText(t, mine, "mine"),
		sealText(t, lost, "lost"), altered, number.Text(0), sealText(t, mine, "again"),
	} {
		cells.AppendBytes(cell)
	}
	for _, want := range []int{3, 1} { // keys that have an envelope are cached
		asked = 0
		got, closed, err := o.Open(t.Context(), here, value.Of(value.Text), cells)
		if err != nil || got.Len() != cells.Len() {
			t.Fatal(err)
		}
		var texts []string
		for i := range got.Len() {
			if !got.IsNull(i) {
				texts = append(texts, string(got.Text(i)))
			}
		}
		if strings.Join(texts, " ") != "mine again" || got.IsNull(3) || got.IsNull(7) {
			t.Errorf("opened %q", texts)
		}
		if notice := closed.Notice("price"); notice != "5 values of price are shown as NULL; the "+
			"first because it is not a sealed value" {
			t.Error(notice)
		}
		if asked != want {
			t.Errorf("asked for %d envelopes, not %d", asked, want)
		}
	}
	for i, want := range map[int]string{
		2: "it is sealed for other readers", 4: "its key " + lost.id.String() + " is not in the table",
		5: "it was altered, or sealed for another column", 6: "it was sealed as integer, not as text",
	} {
		_, closed, err := o.Open(t.Context(), here, value.Of(value.Text), cells.Slice(i, i+1))
		if err != nil || !strings.Contains(closed.Notice("price"), want) {
			t.Errorf("cell %d: %s, %v", i, closed.Notice("price"), err)
		}
	}
	if as, ok, err := o.TypeOf(t.Context(), here, cells.Slice(4, 8)); err != nil || !ok ||
		as != value.Of(value.Int4) {
		t.Errorf("the type is %v, %v", as, err)
	}
	if _, ok, err := o.TypeOf(t.Context(), here, cells.Slice(0, 3)); err != nil || ok {
		t.Errorf("what does not open has a type: %v", err)
	}
}

// TestANodeThatDoesNotAnswer checks that a failed lookup is not mistaken for an empty table.
func TestANodeThatDoesNotAnswer(t *testing.T) {
	o := NewOpener(func(context.Context, []KeyID) (map[KeyID][]byte, error) {
		return nil, errors.New("no answer")
	}, identity(t))
	cells := value.NewVec(value.Of(value.Bytea), 1)
	cells.AppendBytes(sealText(t, NewKey(), "x"))
	if _, _, err := o.Open(t.Context(), here, value.Of(value.Text), cells); err == nil {
		t.Error("the cell is NULL")
	}
}

// TestKeysLastAMonth checks that there is one key per use and month.
func TestKeysLastAMonth(t *testing.T) {
	home, alice, bob := t.TempDir(), identity(t).Recipient(), identity(t).Recipient()
	keep := HomeKeyring(home)
	use := Use{Genesis: here.Genesis, Role: "r", Writer: "w", To: []age.Recipient{alice, bob}}
	key := func(u Use, day string) KeyID {
		t.Helper()
		now, err := time.Parse(time.DateOnly, day)
		if err != nil {
			t.Fatal(err)
		}
		k, err := keep.Key(u, now)
		if err != nil {
			t.Fatal(err)
		}
		return k.ID()
	}
	first := key(use, "2026-12-01")
	turned := use
	turned.To = []age.Recipient{bob, alice}
	if key(use, "2026-12-31") != first || key(turned, "2026-12-31") != first {
		t.Error("another key in the same month")
	}
	seen := map[KeyID]bool{first: true}
	for _, change := range []func(u *Use){
		func(u *Use) { u.Genesis[0]++ }, func(u *Use) { u.Role = "x" }, func(u *Use) { u.Writer = "x" },
		func(u *Use) { u.To = u.To[:1] },
	} {
		u := use
		change(&u)
		id := key(u, "2026-12-31")
		if seen[id] {
			t.Errorf("%+v has the key of another use", u)
		}
		seen[id] = true
	}
	if next := key(use, "2027-01-01"); next == first || key(use, "2027-01-02") != next {
		t.Error("the key does not change with the month")
	}
	files, err := os.ReadDir(filepath.Join(home, "sealed"))
	if err != nil || len(files) != 5 {
		t.Errorf("%d files are kept: %v", len(files), err)
	}
	for _, f := range files {
		if info, err := f.Info(); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("others may read %s: %v", f.Name(), err)
		}
	}
}

// TestIdentityFiles checks that identity files are never overwritten, are private to their owner,
// and are not accepted as recipients.
func TestIdentityFiles(t *testing.T) {
	file := filepath.Join(t.TempDir(), "alice.txt")
	recipient, err := NewIdentity(file, time.Unix(0, 0))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := NewIdentity(file, time.Unix(0, 0)); err == nil {
		t.Error("an identity is written over")
	}
	if info, err := os.Stat(file); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("others may read it: %v", err)
	}
	ids, err := ReadIdentities(file)
	if err != nil {
		t.Fatal(err)
	}
	list := filepath.Join(t.TempDir(), "readers.txt")
	other := identity(t)
	text := "# our readers\n" + recipient + "\n\n" + other.Recipient().String() + "\n"
	if err := os.WriteFile(list, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	to, err := ReadRecipients(list + ", " + identity(t).Recipient().String())
	if err != nil || len(to) != 3 {
		t.Fatalf("%d recipients: %v", len(to), err)
	}
	key := NewKey()
	envelope := wrap(t, key, to...)
	if _, err := unwrap(key.id, envelope, ids); err != nil {
		t.Error(err)
	}
	secret, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, wrong := range []string{file, "", "age1x", "nobody.txt"} {
		_, err := ReadRecipients(wrong)
		if err == nil || strings.Contains(err.Error(), string(secret[len(secret)-20:])) {
			t.Errorf("%q as recipient: %v", wrong, err)
		}
	}
	program, err := exec.LookPath("age")
	if err != nil {
		t.Skip("the program age is not installed")
	}
	cmd := exec.Command(program, "--decrypt", "--identity", file)
	cmd.Stdin = bytes.NewReader(envelope)
	if out, err := cmd.Output(); err != nil || !bytes.Equal(out, key.secret[:]) {
		t.Errorf("age does not open the envelope: %v", err)
	}
}
