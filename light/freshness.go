package light

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"weir/client/api"
	"weir/client/lightclient"
	"weir/node/session"
)

// MaxLag is the age of the newest header above which a light node refuses reads by default. On an
// idle network a header is up to three block intervals old when the next one is fetched.
const MaxLag = 15 * time.Second

// freshness implements session.Freshness by the age of verified headers.
type freshness struct{ *lightclient.Follower }

var _ session.Freshness = freshness{}

// Lag implements session.Freshness.
func (f freshness) Lag(ctx context.Context, limit time.Duration) time.Duration {
	_, _ = f.Newest(ctx, 0, limit) // wakes a private database that has been idle for longer
	head, err := f.Newest(ctx, 0, session.MaxTimeout)
	if err != nil {
		return 0 // the read will fail with the same error
	}
	return time.Since(head.Time())
}

// Sync implements session.Freshness. It has a node confirm its height with the validators, and
// waits for that header. The node is trusted only for the claim that this height is the newest;
// rows are verified as always.
func (f freshness) Sync(ctx context.Context) error {
	var res api.Result
	err := f.Nodes.Ask(ctx, func(ctx context.Context, n *lightclient.Node) error {
		body, err := n.Client.Ask(ctx, http.MethodPost,
			api.PathQuery+"?"+api.ParamLinearizable+"=true", []byte(`{"sql": "SELECT 1"}`))
		if err != nil {
			return err
		}
		res = api.Result{}
		if err := json.Unmarshal(body, &res); err != nil || !res.Linearizable {
			return errors.Join(err, errors.New("the node's release has no linearizable reads"))
		}
		return nil
	})
	if err != nil {
		return errors.New(lightclient.Plain(err.Error()))
	}
	_, err = f.Newest(ctx, res.Height, session.MaxTimeout)
	return err
}
