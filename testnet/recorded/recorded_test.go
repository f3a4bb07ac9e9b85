package recorded

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	"weir/app"
	"weir/app/tx"
	"weir/app/units"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/catalog"
	"weir/stream/plan"
)

func TestVersion1(t *testing.T) { replayVersion(t, 1) }

func TestVersion2(t *testing.T) { replayVersion(t, 2) }

func TestVersion3(t *testing.T) { replayVersion(t, 3) }

func TestVersion4(t *testing.T) { replayVersion(t, 4) }

// replayVersion replays the chains of a protocol version. A failure means that frozen rules have
// changed, which would fork networks that use them. scripts/determinism also runs it on other
// architectures.
func replayVersion(t *testing.T, version uint32) {
	files, err := filepath.Glob(fmt.Sprintf("testdata/version%d/*.chain", version))
	if err != nil {
		t.Fatal(err)
	}
	replayAllKinds(t, files, version)
}

// replayAllKinds replays chains up to the first that differs, and checks that they have all kinds
// of a protocol version.
func replayAllKinds(t *testing.T, files []string, version uint32) {
	seen, blocks := used{}, 0
	for _, file := range files {
		c, err := Read(file)
		if err != nil {
			t.Fatal(err)
		}
		var last *catalog.Catalog
		err = c.Replay(t.Context(), func(b Block, s *app.Snapshot) {
			if blocks++; s.Rules().Version() != version {
				return
			}
			seen.block(t, b, s)
			if s.Catalog != last {
				seen.catalog(t, s)
			}
			last = s.Catalog
		})
		if err != nil {
			t.Fatalf("%s: %v", filepath.Base(file), err)
		}
	}
	t.Logf("%d chains, %d blocks", len(files), blocks)
	missing := slices.DeleteFunc(allKinds(version), func(kind string) bool { return seen[kind] })
	if len(missing) > 0 {
		t.Errorf("no chain has: %s", strings.Join(missing, ", "))
	}
}

// TestOtherResultIsFound checks that a replay compares more than the app hash.
func TestOtherResultIsFound(t *testing.T) {
	c, err := Read("testdata/version2/home.chain")
	if err != nil {
		t.Fatal(err)
	}
	b := c.Blocks[slices.IndexFunc(c.Blocks, func(b Block) bool { return len(b.Request.Txs) > 0 })]
	b.Agreed.TxResults[0].Code++
	want := fmt.Sprintf("block %d: the response is", b.Request.Height)
	if err := c.Replay(t.Context(), nil); err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("it says: %v", err)
	}
}

// used is the set of features that the chains exercise.
type used map[string]bool

func (u used) add(format string, args ...any) { u[fmt.Sprintf(format, args...)] = true }

func (u used) block(t *testing.T, b Block, s *app.Snapshot) {
	for i, raw := range b.Request.Txs {
		if b.Agreed.TxResults[i].Code != 0 {
			continue
		}
		body, err := tx.Decode(raw, s.TxLimits())
		if err != nil {
			t.Fatal(err)
		}
		u.fields(body.Header.ProtoReflect())
	}
	for _, r := range s.Version.Units() {
		u.add("unit %02x", r.Unit[0])
	}
	s.Reader(units.KindMeta).Scan(nil, nil, func(key, _ []byte) bool {
		u.add("counter %02x", key[1])
		return true
	})
	if len(b.Request.Misbehavior) > 0 {
		u.add("misbehaviour")
	}
	if len(b.Agreed.ValidatorUpdates) > 0 {
		u.add("other validators")
	}
}

func (u used) fields(m protoreflect.Message) {
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		u.add("field %s.%s", m.Descriptor().Name(), f.Name())
		switch {
		case f.Message() != nil && f.IsList():
			for i := range v.List().Len() {
				u.fields(v.List().Get(i).Message())
			}
		case f.Message() != nil:
			u.fields(v.Message())
		}
		return true
	})
}

func (u used) catalog(t *testing.T, s *app.Snapshot) {
	s.Reader(units.KindCatalog).Scan(nil, nil, func(key, _ []byte) bool {
		if key[0] == units.Tag {
			u.add("leaf %02x", key[5])
		} else {
			u.add("class of names %d", key[5])
		}
		return true
	})
	all, _ := s.Catalog.InOrder()
	for _, def := range slices.Concat(all, s.Catalog.Successors()) {
		if u.add("relation of kind %d", def.Kind); def.Kind != catalog.View {
			continue
		}
		if u[string(def.Plan)] { // some chains have hundreds of large views
			continue
		}
		u[string(def.Plan)] = true
		p, err := plan.Decode(def.Plan)
		if err != nil {
			t.Fatal(err)
		}
		plan.Walk(p, func(n plan.Node) {
			u.add("%T", n)
			const inclusive = 39       // precedes another tag
			tags := plan.Encode(n)[1:] // some types have several
			if u.add("plan node %d", tags[0]); tags[0] == inclusive {
				u.add("plan node %d", tags[1])
			}
		})
	}
}

// allKinds lists the features of a protocol version.
func allKinds(version uint32) []string {
	var all []string
	list := func(prefix, words string) {
		for word := range strings.FieldsSeq(words) {
			all = append(all, prefix+word)
		}
	}
	list("unit ", "01 02 03 05 06 07 10 11 40 50 51 60")
	list("counter ", "01 02 03")
	list("leaf ", "01 02 03 04 05 06")
	list("relation of kind ", "1 2 3 4 5 6 7")
	list("*plan.", "Scan Filter Project Window Aggregate EmitOnClose Join SetOp TopN Over "+
		"TemporalFilter Flatten Asof Match")
	if version == 1 { // the simulations of release 0.1.0 used only these
		return all
	}
	all = append(all, "misbehaviour", "other validators", "unit 12", "leaf 07")
	list("counter ", "04 05 07 08 09 0a 0b 0c")
	list("class of names ", "1 2 5")
	list("relation of kind ", "8 9 10 11 12")
	list("*plan.", "UnionAll Values Session Lateness Recursive Self")
	if version >= 3 {
		list("unit ", "08 09 0a 0b 13")
		list("counter ", "0d 0e")
		list("relation of kind ", "13")
		list("*plan.", "Admit Retract")
	}
	if version >= 4 {
		list("plan node ", "33 34 35 36 37 38 39 45")
	}
	messages := weirv1.File_weir_v1_header_proto.Messages()
	for i := range messages.Len() {
		m := messages.Get(i)
		for k := range m.Fields().Len() {
			all = append(all, fmt.Sprintf("field %s.%s", m.Name(), m.Fields().Get(k).Name()))
		}
	}
	// No version accepts the operation run, and version 2 has neither imports nor holds.
	return slices.DeleteFunc(all, func(kind string) bool {
		return kind == "field Operation.run" || strings.HasPrefix(kind, "field Run.") ||
			version < 5 && strings.HasPrefix(kind, "field Header.snapshot") ||
			version < 4 && (kind == "field Header.subject" || kind == "field Header.group") ||
			version == 2 && (kind == "field Operation.import" ||
				strings.HasPrefix(kind, "field Import.") || kind == "field Append.hold")
	})
}
