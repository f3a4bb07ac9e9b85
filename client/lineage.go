package client

import (
	"context"
	"net/http"

	"weir/client/api"
)

// maxLineage is the longest lineage that is read: its rows, and a proof file in base64.
const maxLineage = 128 << 20

// Why fetches the input rows behind the rows of a materialized view that a query selects. Nothing
// is verified here: pass the Proof of the result to package verdict for that.
func (c *Client) Why(ctx context.Context, sql string, o api.WhyOptions) (*api.Lineage, error) {
	path := api.PathWhy
	if o.Complete {
		path += "?complete=1"
	} else if o.Proof {
		path += "?proof=1"
	}
	body, err := c.read(ctx, http.MethodPost, path, encodeSQL(sql))
	if err != nil {
		return nil, err
	}
	return decode[api.Lineage](body)
}
