package abcisim

import (
	"encoding/binary"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"weir/app/members"
	"weir/app/units"
	"weir/ledger"
	"weir/stream/catalog"
)

// check tests the invariants of TestDishonestMember after a block in which mallory has acted.
func (d *dishonestRun) check() {
	if now := d.protected(); !slices.Equal(now, d.agreed) {
		d.t.Fatalf("a change without approval: %s\nlost: %.500q\nnew: %.500q", d.last,
			linesNotIn(d.agreed, now), linesNotIn(now, d.agreed))
	}
	if power, total := d.power(); 3*power >= total {
		d.t.Fatalf("mallory has a third of the power: %s\n%s", d.last, d.council)
	}
	if err := d.checkUnits(); err != nil {
		d.t.Fatalf("%s: %v", d.last, err)
	}
	if held := d.stake(); held > int64(d.units)/4 {
		d.t.Fatalf("mallory has gained stake: %s\nit has %d units", d.last, held)
	}
}

func linesNotIn(list, other []string) []string {
	return slices.DeleteFunc(slices.Clone(list),
		func(s string) bool { return slices.Contains(other, s) })
}

func isMallorys(text string) bool { return strings.Contains(text, "mallory") }

// power returns mallory's voting power in the next validator set, and the total.
func (d *dishonestRun) power() (power, total int64) {
	for _, v := range d.council.sets[2].Validators {
		if total += v.VotingPower; isMallorys(d.council.name(v)) {
			power += v.VotingPower
		}
	}
	return power, total
}

// stake returns the free, bonded and unbonding units of mallory's roles.
func (d *dishonestRun) stake() (held int64) {
	for i, table := range []*members.Table{&members.Units, &members.Bonds, &members.Unbonding} {
		for _, r := range members.Read(d.Snapshot(), table) {
			if isMallorys(r[0].S) {
				held += r[i+1].I
			}
		}
	}
	return held
}

// rowsOf returns the stored rows of a relation as text, regardless of privileges.
func (d *dishonestRun) rowsOf(r *catalog.Relation) (out []string) {
	switch r.Kind {
	case catalog.PlainView, catalog.Enum:
		return nil
	case catalog.Numbers:
		position := d.Snapshot().Reader(units.KindMeta).Get(units.SequenceKey(r.ID))
		return []string{string(position)}
	}
	root, _ := d.Snapshot().Version.Root(units.RowsOf(r))
	key := storedRows{r, root}
	if known, ok := d.rows[key]; ok {
		return slices.Clone(known)
	}
	rows, err := contents(d.Snapshot(), r)
	if err != nil {
		d.t.Fatal(r.Name, err)
	}
	for _, row := range rows {
		out = append(out, line(row.Vals))
	}
	d.rows[key] = slices.Clone(out)
	return out
}

// storedRows identifies the contents of a relation.
type storedRows struct {
	def  *catalog.Relation
	root ledger.Hash
}

// protected describes all that mallory must not change: the definitions, states, rows and grants of
// the others' objects, their roles, keys, nodes, bonds and votes, and the parameters. Rows that
// have mallory's name are its own.
func (d *dishonestRun) protected() (out []string) {
	snap := d.Snapshot()
	add := func(format string, args ...any) { out = append(out, fmt.Sprintf(format, args...)) }
	theirs := map[uint32]bool{}
	for _, s := range snap.Catalog.Schemas() {
		if theirs[s.ID] = !isMallorys(s.Owner); theirs[s.ID] {
			add("schema %s", catalog.AppendSchema(nil, s))
		}
	}
	for _, r := range snap.Catalog.All() {
		if isMallorys(r.Owner) && !theirs[r.Schema] {
			continue
		}
		theirs[r.ID] = true
		add("relation %s: %s", r.Name, catalog.AppendDefinition(nil, r))
		for _, x := range snap.Catalog.Indexes(r.ID) {
			add("index %s", catalog.AppendIndex(nil, x))
		}
		if r.Name == "fed" || strings.HasPrefix(r.Name, catalog.SystemPrefix) {
			continue // mallory may stop sharing its input
		}
		status, _ := snap.Status(r.ID)
		add("state of %s: %d", r.Name, status.State)
		for _, row := range slices.DeleteFunc(d.rowsOf(r), isMallorys) {
			add("row of %s: %s", r.Name, row)
		}
	}
	for id := uint32(catalog.FirstUserID); id < snap.Catalog.NextID(); id++ {
		if f := snap.Catalog.FunctionByID(id); f != nil && (!isMallorys(f.Owner) || theirs[f.Schema]) {
			theirs[id] = true
			add("function %s", catalog.AppendFunction(nil, f))
		}
	}
	for _, t := range []*members.Table{
		&members.Orgs, &members.Keys, &members.Nodes, &members.Bonds, &members.Votes, &members.Upgrades,
	} {
		for _, r := range members.Read(snap, t) {
			if text := line(r); !isMallorys(text) {
				add("row of %s: %s", t.Name, text)
			}
		}
	}
	for _, r := range members.Read(snap, &members.Validators) {
		if !isMallorys(r[1].S) {
			add("validator %s", line(r[:5])) // elections change the further columns
		}
	}
	snap.Version.Reader(units.System(units.KindAuth)).Scan(nil, nil, func(key, entry []byte) bool {
		if text := protectedEntry(key, entry, theirs); text != "" {
			add("privileges %s: %s", key, text)
		}
		return true
	})
	return out
}

var honestRole = regexp.MustCompile(`(alpha|beta|gamma)\w*`)

// protectedEntry returns the part of an entry of the auth unit that mallory must not change.
// docs/spec/units.md lists the keys.
func protectedEntry(key, entry []byte, theirs map[uint32]bool) string {
	switch key[0] {
	case 0x22: // the node of a gateway key
		key = entry
	case 0x23: // a grant, even if it is to mallory
		if id := binary.BigEndian.Uint32(key[1:]); !theirs[id] && id != catalog.Public {
			return ""
		}
		key = nil
	case 0x28, 0x2a, 0x2b, 0x2c, 0x30, 0x31, 0x32, 0x3a, 0x3b, 0x3c: // buckets, proposals, cleanup
		return ""
	case 0x33, 0x34: // memberships: mallory may grant its own roles to anybody
		return strings.Join(honestRole.FindAllString(string(entry), -1), " ")
	}
	if isMallorys(string(key)) {
		return ""
	}
	return "=" + string(entry)
}

// checkHidden reads as mallory each plain view, and each relation that stores a hidden value.
func (d *dishonestRun) checkHidden() {
	cat := d.Snapshot().Catalog
	d.signAs("mallory")
	for _, r := range cat.All() {
		stored := strings.Contains(strings.Join(d.rowsOf(r), ""), hiddenFromMallory)
		if !stored && r.Kind != catalog.PlainView {
			continue
		}
		name := cat.SchemaName(r.Schema) + "." + r.Name
		if got := d.Query("TABLE " + name); strings.Contains(got, hiddenFromMallory) ||
			stored && isMallorys(r.Owner) {
			d.t.Fatalf("a hidden value is readable in %s: %s\n%s", name, d.last, got)
		}
	}
}
