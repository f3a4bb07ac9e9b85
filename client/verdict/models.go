package verdict

import (
	"fmt"
	"slices"
	"strings"

	"weir/client/verify"
	"weir/client/verify/refusal"
)

// Model is a model or a WebAssembly module on which an answer depends.
type Model struct {
	Version string `json:"version"`        // its SHA-256, in hexadecimal
	View    string `json:"view,omitempty"` // the view that calls it; empty for the query itself
	// Recomputed is set if the verifier has run it. Otherwise only the validators have.
	Recomputed bool `json:"recomputed"`
}

// String describes the use in a sentence.
func (m Model) String() string {
	user, by := "The query", "run by the validators"
	if m.View != "" {
		user = fmt.Sprintf("View %q", m.View)
	}
	if m.Recomputed {
		by = "run again by this verifier"
	}
	return fmt.Sprintf("%s calls the model or module %s, %s.", user, m.Version, by)
}

func (m Model) is(version string) bool { return strings.EqualFold(version, m.Version) }

func modelsOf(rep *verify.Report) (out []Model) {
	for _, u := range rep.Blobs {
		out = append(out, Model{u.Hash.String(), u.View, u.Recomputed})
	}
	return out
}

// RequireModels returns a refusal unless the answer depends on exactly the models and modules with
// the given versions.
func (v *Verdict) RequireModels(versions []string) error {
	for _, m := range v.Models {
		if !slices.ContainsFunc(versions, m.is) {
			return refusal.New(refusal.Plan, "the answer was computed with another model or module, %s",
				m.Version)
		}
	}
	for _, s := range versions {
		if !slices.ContainsFunc(v.Models, func(m Model) bool { return m.is(s) }) {
			return refusal.New(refusal.Plan, "the answer was not computed with the model or module %s", s)
		}
	}
	return nil
}

// RequireModelFiles is RequireModels for files, of which releases may have made different models.
// Each list has the versions of one file, the current one first. An earlier one adds a warning.
func (v *Verdict) RequireModelFiles(files [][]string) error {
	var chosen []string
	for _, versions := range files {
		before := len(chosen)
		for i, s := range versions {
			if !slices.ContainsFunc(v.Models, func(m Model) bool { return m.is(s) }) {
				continue
			}
			if chosen = append(chosen, s); i > 0 {
				v.Warnings = append(v.Warnings, fmt.Sprintf("model %s was imported by an earlier "+
					"release, and its predictions can differ from those of its library: import it again", s))
			}
		}
		if len(chosen) == before && len(versions) > 0 {
			chosen = append(chosen, versions[0])
		}
	}
	return v.RequireModels(chosen)
}
