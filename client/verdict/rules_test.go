package verdict

import (
	"strings"
	"testing"

	"weir/client/verify"
)

func TestVerdictSaysThatRowsAreFinal(t *testing.T) {
	rule := verify.Rule{Kind: "table", Name: "invoices", Owner: "network", Network: true, Final: true}
	got := rulesOf(&verify.Rules{Objects: []verify.Rule{rule}}, nil).Objects[0]
	if !got.Final || got.Text != "table invoices: owned by the network; its rows are final" {
		t.Errorf("%+v", got)
	}
}

// One party of the source can change what a joint linked table receives.
func TestVerdictVouchesForNoFormulaBehindALink(t *testing.T) {
	rule := verify.Rule{Kind: "table", Name: "rates", Owner: "network", Network: true, Decides: true}
	rules := rulesOf(&verify.Rules{Objects: []verify.Rule{rule}}, []string{"north"})
	got := strings.Join(rules.Summary, " ")
	if strings.Contains(got, "No single party") || !strings.Contains(got, "imported from north.") {
		t.Error(got)
	}
}
