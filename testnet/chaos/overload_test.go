package chaos

import (
	"testing"
	"time"
)

func TestOnlyClearErrorsCountAsBackPressure(t *testing.T) {
	for text, clear := range map[string]bool{
		"FATAL: too many sessions (SQLSTATE 53300)": true,
		"ERROR: " + notSent + " (SQLSTATE )":        true,
		"ERROR: internal error (SQLSTATE XX000)":    false,
		"ERROR: not known yet (SQLSTATE 08007)":     false,
		"unexpected EOF":                            false,
	} {
		history := []Operation{{Outcome: OK}, {Outcome: Failed, Error: text}}
		if c := new(OverloadReport).checkOutcomes(history); c.Passed() != clear {
			t.Errorf("%s: %+v", text, c)
		}
	}
}

func TestOverloadLimits(t *testing.T) {
	for _, excess := range []int{0, 1} {
		report := OverloadReport{samples: []Sample{
			{Height: 1},
			{At: GapLimit + time.Duration(excess), Height: 1, Resident: float64(MemoryLimit + excess)},
		}}
		for _, c := range report.checkSamples() {
			if c.Passed() != (excess == 0) {
				t.Errorf("%d above the limit: %+v", excess, c)
			}
		}
	}
}
