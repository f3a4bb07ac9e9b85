package verdict

import (
	"testing"

	"weir/client/verify"
)

func TestVerdictSaysThatRowsAreFinal(t *testing.T) {
	rule := verify.Rule{Kind: "table", Name: "invoices", Owner: "network", Network: true, Final: true}
	got := rulesOf(&verify.Rules{Objects: []verify.Rule{rule}}).Objects[0]
	if !got.Final || got.Text != "table invoices: owned by the network; its rows are final" {
		t.Errorf("%+v", got)
	}
}
