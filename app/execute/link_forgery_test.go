package execute_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"weir/app/link"
	"weir/app/tx"
	"weir/ledger/comet"
	"weir/protocol"
	"weir/testnet/abcisim"
)

func (s *source) change() {
	s.sell(1, 3, 5)
	s.MustExec("INSERT INTO stock SELECT count(*) + 1, 1 FROM stock")
	s.nextMinute()
}

// resigned returns the next message with a header that the validators signed after an edit.
func resigned(r *reader, name string, s *source, edit func(*comet.Header)) *link.Message {
	m := s.answer(r.request(name, s))
	edit(&m.Chain.Final.Header)
	m.Chain.Final = s.keys.sign(m.Chain.Final.Header)
	return m
}

func TestBadImportsAreRejected(t *testing.T) {
	s, r := pair(t)
	for k, name := range linked {
		reject := func(m *link.Message, code uint32, want string) {
			t.Helper()
			if rej := r.submit(name, s, m); rej == nil || rej.Code != code ||
				!strings.Contains(rej.Message, want) {
				t.Fatalf("%s: got %v, want %q", name, rej, want)
			}
		}
		otherView := func() *link.Message {
			q := r.request(name, s)
			q.Source, q.Key = s.RelationID(linked[(k+1)%len(linked)]), nil
			return s.answer(q)
		}
		s.change()
		reject(otherView(), tx.CodeImport, "another relation")
		old := s.answer(r.request(name, s))
		r.step(name, s)
		reject(old, tx.CodeImport, "nothing new")
		s.change()
		r.step(name, s)
		reject(old, tx.CodeImport, "older than header")
		s.change()
		reject(otherView(), tx.CodeImport, "another relation")

		ahead := r.begin(name, s) // as if one more piece had been imported
		if rej := ahead.Verify(s.answer(ahead.Request(1, 1)).Encode()); rej != nil {
			t.Fatal(rej)
		}
		q := ahead.Request(100, 1<<20)
		q.Pass = s.Height() + 1
		reject(s.answer(q), tx.CodeImport, "do not continue")

		reject(resigned(r, name, s, func(h *comet.Header) { h.ChainID = "south" }), tx.CodeImport,
			"chain")
		reject(resigned(r, name, s, func(h *comet.Header) { h.Time.Seconds += 3600 }),
			tx.CodeImportEarly, "ahead")
		m := s.answer(r.request(name, s))
		m.Chain.Final = newValidators(1, 4).sign(m.Chain.Final.Header)
		reject(m, tx.CodeImport, "signature")
		s.replaceValidators(newValidators(byte(10+k), 4))
		m = s.answer(r.request(name, s))
		m.Chain.Links = nil
		reject(m, tx.CodeImport, "set")
		r.sync(name, s)
	}
	r.expectAll(s)
}

// TestNoChangedByteChangesARow flips each byte after the headers, which package comet covers.
func TestNoChangedByteChangesARow(t *testing.T) {
	s, r := pair(t)
	s.change()
	r.expectAll(s)
	s.change()
	r.submit("odd", s, &link.Message{Chain: s.answer(r.request("odd", s)).Chain}) // saves signatures
	for _, name := range linked {
		m, want := s.answer(r.request(name, s)), r.begin(name, s)
		b := m.Encode()
		if rej := want.Verify(b); rej != nil || want.Rows() == 0 {
			t.Fatal(name, rej)
		}
		for at := len(m.Chain.Append(nil)); at < len(b); at++ {
			changed, got := slices.Clone(b), r.begin(name, s)
			if changed[at] ^= 1 << (at % 8); got.Verify(changed) != nil {
				continue
			}
			if got.Link.State == link.Paused || got.Link.State == link.Active &&
				(*got.Link != *want.Link || got.Position.Hash != want.Position.Hash) {
				t.Fatalf("%s, byte %d: %+v", name, at, got.Link)
			}
			for c, col := range got.Columns {
				for i := range col.Len() {
					if !col.Identical(i, want.Columns[c], i) {
						t.Fatalf("%s, byte %d: row %d differs", name, at, i)
					}
				}
			}
		}
	}
}

func TestForkOrExpiryFreezesTheServer(t *testing.T) {
	fork := func(h *comet.Header) { h.DataHash = make([]byte, 32) }
	for name, evidence := range map[string]func(*source, *reader) *link.Message{
		"same height": func(s *source, r *reader) *link.Message { return resigned(r, "odd", s, fork) },
		"two headers": func(s *source, r *reader) *link.Message {
			s.change()
			m := s.answer(r.request("odd", s))
			if m.Conflict = &m.Chain.Final; r.submit("odd", s, m) == nil {
				t.Error("a header conflicts with itself")
			}
			other := resigned(r, "odd", s, fork).Chain.Final
			if m.Conflict = new(newValidators(1, 4).sign(other.Header)); r.submit("odd", s, m) == nil {
				t.Error("a stranger has frozen the server")
			}
			m.Conflict = &other
			return m
		},
		"time runs back": func(s *source, r *reader) *link.Message {
			return resigned(r, "odd", s, func(h *comet.Header) { h.Height++ })
		},
		"expiry": func(s *source, r *reader) *link.Message {
			s.Advance(link.TrustPeriod * time.Microsecond)
			s.change()
			return s.answer(r.request("odd", s))
		},
	} {
		s, r := pair(t)
		s.change()
		r.expectAll(s)
		q := r.request("levels", s)
		m := evidence(s, r)
		if rej := r.submit("odd", s, m); rej != nil {
			t.Fatal(name, rej)
		}
		contains(t, linkProblems(r.Script, "total"), "north is frozen at")
		s.change()
		contains(t, r.submit("levels", s, s.answer(q)), "is frozen")
		s.anchor.Header = s.header(s.keys).Header
		r.MustExec("ALTER SERVER north OPTIONS (SET trust " + s.trust() + ")")
		r.expectAll(s)
		contains(t, r.submit("odd", s, m), "do not lead on")
	}
}

func TestRelayCannotHoldRowsBack(t *testing.T) {
	s, r := pair(t)
	r.expectAll(s)
	for _, name := range []string{"sales", "odd", "minutes"} {
		s.change()
		honest := s.answer(r.request(name, s))
		s.Block(nil)
		if m := s.answer(r.request(name, s)); name == "minutes" {
			m.Watermark = nil
			contains(t, r.submit(name, s, m), "watermark is not proven")
		}
		for _, m := range []*link.Message{s.answer(r.begin(name, s).Request(1, 1)), honest} {
			if rej := r.submit(name, s, m); rej != nil {
				t.Fatal(name, rej)
			}
		}
		contains(t, r.Query("SELECT count(*) FROM "+name), s.Query("SELECT count(*) FROM "+name))
	}
	r.expectAll(s)
}

func TestUnknownVersionPauses(t *testing.T) {
	s, r := pair(t)
	s.change()
	const unknown = uint64(protocol.Drafted) + 1
	r.submit("odd", s, resigned(r, "odd", s, func(h *comet.Header) { h.VersionApp = unknown }))
	l := r.begin("odd", s).Link
	if l.Rows > 0 || !strings.Contains(l.Detail, fmt.Sprint("version ", unknown)) {
		t.Errorf("%+v", l)
	}
}

func TestLimitsOfLinkMessages(t *testing.T) {
	for over := range 2 {
		check := func(limit string, exceeded bool) {
			if exceeded != (over == 1) {
				t.Errorf("%s + %d: exceeded is %t", limit, over, exceeded)
			}
		}
		s, r := pair(t)
		r.sync("odd", s)
		verify := func(m *link.Message, now int64) (*link.Import, *tx.Reject) {
			i := r.begin("levels", s)
			i.Now = now + m.Chain.Final.Header.Time.Seconds*1e6
			return i, i.Verify(m.Encode())
		}
		next := func() *link.Message { return s.answer(r.request("levels", s)) }
		i, _ := verify(next(), link.TrustPeriod+int64(over))
		check("TrustPeriod", i.Server.Frozen != "")
		_, rej := verify(next(), -link.MaxAhead-int64(over))
		check("MaxAhead", rej != nil)
		s.MustExec(fmt.Sprintf("INSERT INTO stock SELECT generate_series(1, %d), 1", link.MaxRows+over))
		i, _ = verify(next(), 0)
		check("MaxRows", i.Link.State != link.Active)
		for k := range link.MaxChanges + over {
			s.replaceValidators(newValidators(byte(k), 1))
		}
		_, rej = verify(next(), 0)
		check("MaxChanges", rej != nil)
		m := next()
		m.Chain.Links, m.Chain.Final = nil,
			newValidators(0, link.MaxVotes+over).sign(m.Chain.Final.Header)
		_, rej = verify(m, 0)
		check("MaxVotes", strings.Contains(rej.Message, "at most"))
	}
}

func FuzzLinkMessage(f *testing.F) {
	v := newValidators(0, 2)
	h := v.sign(comet.Header{ChainID: "a", Height: 1})
	f.Add((&link.Message{
		Chain:    comet.Chain{Anchor: &comet.Anchor{Header: h.Header, Next: v.set()}, Final: h},
		Conflict: &h,
		Source:   1, Lo: []byte{1}, Payloads: [][]byte{{2}},
	}).Encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		if m, err := link.Decode(b); err == nil && !bytes.Equal(m.Encode(), b) {
			t.Error("the message has another encoding")
		}
	})
}

func TestLimitsOnServersAndLinks(t *testing.T) {
	t.Parallel()
	x := abcisim.SingleNode(t)
	server := func(name string) string {
		return fmt.Sprintf("CREATE SERVER %s FOREIGN DATA WRAPPER weir OPTIONS (trust '1:%064d');", name,
			0)
	}
	var names []string
	for len(names) < link.MaxServers {
		text := ""
		for range 128 {
			names = append(names, fmt.Sprint("s", len(names)))
			text += server(names[len(names)-1])
		}
		contains(t, x.Exec(text, true), "ok")
	}
	contains(t, x.Exec(server("more"), false), "at most 4096 servers")
	const create = "CREATE TABLE %s (network text) FROM NETWORK %s VIEW v"
	x.MustExec(fmt.Sprintf(create, "a", strings.Join(names[:link.MaxLinks], ", ")))
	contains(t, x.Exec(fmt.Sprintf(create, "b", "s0"), false), "at most 4096 links")
	contains(t, linkProblems(x, "a"), "is waiting; and more")
}

func TestFirstImportCannotStartFromAnExpiredHeader(t *testing.T) {
	s, r := pair(t)
	s.Advance(link.TrustPeriod*time.Microsecond + time.Minute)
	s.change()
	contains(t, r.submit("odd", s, s.answer(r.request("odd", s))), "older than 14 days")
	s.anchor.Header = s.header(s.keys).Header
	r.MustExec("ALTER SERVER north OPTIONS (SET trust " + s.trust() + ")")
	r.expectAll(s)
}
