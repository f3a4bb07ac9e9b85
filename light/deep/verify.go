package deep

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"weir/app/link"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
)

// Verify verifies a deep proof offline, or an ordinary proof file as verdict.Verify does.
func Verify(b []byte, o verdict.Options) (*verdict.Verdict, error) {
	root, err := verify.ParseTrust(o.Header, o.Genesis)
	if err != nil {
		return nil, err
	}
	v, _, err := VerifyValues(b, root, o.Checks())
	return v, err
}

// VerifyValues is like verdict.VerifyValues, but also accepts a deep proof.
func VerifyValues(b []byte, root comet.Root, o verify.Options) (
	_ *verdict.Verdict, _ *verify.Answer, err error,
) {
	if !Is(b) {
		return verdict.VerifyValues(b, root, o)
	}
	defer refuseOnPanic(&err)
	f, err := decode(b)
	if err != nil {
		return nil, nil, err
	}
	v, rep, err := f.verify(root, o)
	if err != nil {
		return nil, nil, err
	}
	return v, &rep.Answer, nil
}

// refuseOnPanic covers a signed state that no honest network has.
func refuseOnPanic(err *error) {
	if p := recover(); p != nil {
		*err = refusal.New(refusal.Panic, "the verifier failed on this file: %v", p)
	}
}

func (f *file) verify(root comet.Root, o verify.Options) (*verdict.Verdict, *verify.Report, error) {
	demands := splitDemand(o.Demand)
	o.Demand = demands[""]
	delete(demands, "")
	v, rep, err := verdict.VerifyReport(f.proof, root, o)
	if err != nil {
		return nil, nil, err
	}
	var links provenLinks
	all, parts := importsOf(rep.Lineage), f.parts
	if len(all)+len(f.links)+len(f.units) > 0 {
		if links, err = f.provenLinks(); err != nil {
			return nil, nil, refusal.New(refusal.Proof, "the links are not proven: %v", err)
		}
	}
	for _, m := range all {
		l := link.Load(links, m.def.ID, m.server)
		out := verdict.Part{Server: m.server, Relation: m.def.Name, Height: max(l.Height-1, 0)}
		if len(parts) > 0 && parts[0].relation == m.def.ID && parts[0].server == m.server {
			o.Demand = demands[m.server]
			if out.Verdict, err = parts[0].verifyPart(m, l, links, o); err != nil {
				return nil, nil, fmt.Errorf("the proof from %q: %w", m.server, err)
			}
			parts = parts[1:]
		}
		v.Parts = append(v.Parts, out)
	}
	if len(parts) > 0 {
		return nil, nil,
			refusal.New(refusal.Malformed, "the answer needs no proof from %q", parts[0].server)
	}
	return v, rep, checkFollowed(demands, v.Parts)
}

// splitDemand groups the entries of a demand by network. One of the form SERVER/ENTRY applies to
// the source behind that link, and any other to the network itself, which has the name "".
func splitDemand(d verify.Demand) map[string]verify.Demand {
	out := map[string]verify.Demand{}
	for i, entry := range slices.Concat(d.Hashes, d.ApprovedBy) {
		server, rest, linked := strings.Cut(entry, "/")
		if !linked {
			server, rest = "", entry
		}
		part := out[server]
		if i < len(d.Hashes) {
			part.Hashes = append(part.Hashes, rest)
		} else {
			part.ApprovedBy = append(part.ApprovedBy, rest)
		}
		out[server] = part
	}
	return out
}

// checkFollowed refuses a file that does not follow all rows from a server with a demand.
func checkFollowed(demands map[string]verify.Demand, parts []verdict.Part) error {
	for _, server := range slices.Sorted(maps.Keys(demands)) {
		from := func(p verdict.Part) bool { return p.Server == server }
		unproven := func(p verdict.Part) bool { return from(p) && p.Verdict == nil }
		if !slices.ContainsFunc(parts, from) || slices.ContainsFunc(parts, unproven) {
			return refusal.New(refusal.Rules,
				"the file does not prove the definitions behind the link to %q", server)
		}
	}
	return nil
}

func (f *file) verifyPart(
	m *imported, l *link.Link, links provenLinks, o verify.Options,
) (*verdict.Verdict, error) {
	e, err := verify.Decode(f.proof)
	if err != nil {
		return nil, err
	}
	if e.Height < l.Height-1 {
		return nil, refusal.New(refusal.Height, "it is of height %d, before the import of height %d",
			e.Height, l.Height-1)
	}
	v, rep, err := f.verify(links.rootFor(l, e.Height),
		verify.Options{MaxMemory: o.MaxMemory, Watch: o.Watch, Demand: o.Demand})
	if err != nil {
		return nil, err
	}
	if err := m.check(rep, l); err != nil {
		return nil, refusal.New(refusal.Incomplete, "%v", err)
	}
	if e.Height >= l.Height {
		v.Warnings = append(v.Warnings, fmt.Sprintf("this shows the source at height %d; the same rows "+
			"may have had other inputs when they were imported at height %d", e.Height, l.Height-1))
	}
	return v, nil
}
