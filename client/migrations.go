package client

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"weir/client/api"
)

// Definitions returns the SQL of the objects in the given schemas, or in all of them.
func (c *Client) Definitions(ctx context.Context, schemas ...string) (*api.Definitions, error) {
	path := api.PathDefinitions
	if len(schemas) > 0 {
		path += "?schema=" + url.QueryEscape(strings.Join(schemas, ","))
	}
	body, err := c.read(ctx, http.MethodGet, path, nil)
	if err != nil {
		return nil, err
	}
	return decode[api.Definitions](body)
}

// Outdated returns the views whose results the corrections up to a protocol version can change, and
// whether a role can replace them.
func (c *Client) Outdated(ctx context.Context, version uint32, role string) (*api.Outdated, error) {
	return get[api.Outdated](ctx, c, api.PathOutdated, url.Values{
		"version": {fmt.Sprint(version)}, "role": {role},
	})
}

// Plan returns the statements that would make the network equal to an application.
func (c *Client) Plan(ctx context.Context, a api.Application) (*api.Plan, error) {
	return post[api.Plan](ctx, c, api.PathPlan, a)
}

// Preview returns the rows that a change would alter. The answer is only the word of the node.
func (c *Client) Preview(ctx context.Context, r api.PreviewRequest) (*api.Preview, error) {
	return post[api.Preview](ctx, c, api.PathPreview, r)
}

func post[T any](ctx context.Context, c *Client, path string, request any) (*T, error) {
	body, err := json.Marshal(request)
	if err == nil {
		body, err = c.read(ctx, http.MethodPost, path, body)
	}
	if err != nil {
		return nil, err
	}
	return decode[T](body)
}
