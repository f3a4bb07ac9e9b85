package consensus

import (
	"context"
	"encoding/hex"
	"strings"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/prometheus/client_golang/prometheus"
)

// evidenceApp exports the evidence in blocks as a metric. CometBFT's byzantine_validators is reset
// by the next block, usually before a scrape, and omits attacks on light clients. The value is a
// time rather than a count, so that replaying old blocks raises no alert.
type evidenceApp struct {
	abci.Application
	last *prometheus.GaugeVec
}

func withEvidenceMetric(app abci.Application, to prometheus.Registerer) abci.Application {
	if to == nil {
		return app
	}
	last := prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "weir_misbehaviour_timestamp_seconds",
		Help: "Time of the last block with evidence against a validator.",
	}, []string{"validator", "kind"})
	to.MustRegister(last)
	return &evidenceApp{app, last}
}

// FinalizeBlock implements abci.Application.
func (e *evidenceApp) FinalizeBlock(ctx context.Context, r *abci.RequestFinalizeBlock) (
	*abci.ResponseFinalizeBlock, error,
) {
	for _, m := range r.Misbehavior {
		address := strings.ToUpper(hex.EncodeToString(m.Validator.Address))
		e.last.WithLabelValues(address, strings.ToLower(m.Type.String())).Set(float64(r.Time.Unix()))
	}
	return e.Application.FinalizeBlock(ctx, r)
}
