package client

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"weir/client/api"
	"weir/internal/tlspin"
)

// maxAnswer is the longest answer that is read: an evidence file and its dress.
const maxAnswer = 20 << 20

// requestWait bounds one request; a node answers a submission within 30 s.
const requestWait = 40 * time.Second

// ErrOutcomeUnknown says that a transaction may or may not have applied. Sending the same bytes
// again is safe and finds out.
var ErrOutcomeUnknown = errors.New("outcome unknown: send the same bytes again")

// Client talks to the nodes of one network. It is safe for concurrent use.
type Client struct {
	nodes    []string // with the path of the database
	database string
	next     atomic.Uint32 // index of the node that answers now
	http     *http.Client
	tokens   tlspin.Tokens
	members  *Members
	admitted sync.Map // when each node has last passed Admit
	public   bool     // requests carry none of the user's options
}

// New returns a client of the nodes at the given base URLs, the preferred one first. If they
// end in /db/NAME, it addresses that private database.
func New(nodes ...string) (*Client, error) {
	if len(nodes) == 0 {
		return nil, errors.New("no node URL is given")
	}
	database, err := DatabaseOf(nodes)
	if err != nil {
		return nil, err
	}
	c := &Client{database: database, http: &http.Client{Transport: &http.Transport{
		MaxIdleConnsPerHost: 64,
		IdleConnTimeout:     time.Minute,
		ForceAttemptHTTP2:   true,
	}}}
	for _, n := range nodes {
		node, _, _ := SplitURL(n) // DatabaseOf has checked it
		c.nodes = append(c.nodes, node+databasePath(database))
	}
	if database != "" {
		c.Wary() // a redirect could lead to another database
	}
	return c, nil
}

// NewWithTransport returns a client that passes its requests to transport instead of opening
// connections. Trust, Identify and TLSConfig must not be called on it.
func NewWithTransport(node string, transport http.RoundTripper) *Client {
	return &Client{nodes: []string{node}, http: &http.Client{Transport: transport}}
}

// Trust makes the client trust the certificates of a PEM file at https:// URLs, and nobody else. It
// is to be called before the first request.
func (c *Client) Trust(file string) error {
	conf, err := tlspin.File(file)
	if err != nil {
		return err
	}
	t := c.http.Transport.(*http.Transport)
	t.TLSClientConfig = conf
	t.DialTLSContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		host, _, _ := net.SplitHostPort(address) // the transport has joined them
		d := tls.Dialer{Config: tlspin.ForHost(t.TLSClientConfig, host)}
		return d.DialContext(ctx, network, address)
	}
	return nil
}

// Identify makes the client show a certificate to nodes that ask for one, after Trust.
func (c *Client) Identify(cert, key string) error {
	pair, err := tls.LoadX509KeyPair(cert, key)
	if err != nil {
		return fmt.Errorf("the client's certificate: %w", err)
	}
	c.http.Transport.(*http.Transport).TLSClientConfig.Certificates = []tls.Certificate{pair}
	return nil
}

// Authorize makes the client send a token, which weir token create makes, over TLS or to this
// machine: to the nodes of some URLs, or to all. It is to be called before the first request.
func (c *Client) Authorize(token string, at ...string) error {
	nodes := slices.Clone(at)
	for i, text := range at {
		if node, _, err := SplitURL(text); err == nil { // others match no node
			nodes[i] = node
		}
	}
	return c.tokens.Add(token, nodes)
}

// TLSConfig returns a copy of the configuration that Trust and Identify have made, or nil.
func (c *Client) TLSConfig() *tls.Config {
	return c.http.Transport.(*http.Transport).TLSClientConfig.Clone()
}

// Node returns the base URL of the node that the next request goes to.
func (c *Client) Node() string { return c.nodes[int(c.next.Load())%len(c.nodes)] }

// Close drops idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// Wary makes the client follow no redirects. It is to be called before the first request.
func (c *Client) Wary() {
	c.http.CheckRedirect = func(*http.Request, []*http.Request) error {
		return http.ErrUseLastResponse
	}
}

// Ask sends a request that changes nothing, for who verifies the answer.
func (c *Client) Ask(ctx context.Context, method, path string, body []byte) ([]byte, error) {
	return c.read(ctx, method, path, body)
}

// Submit sends one signed transaction once and returns the network's decision: a Receipt with
// Code 0, or the receipt of a rejection together with its *api.Error. ErrOutcomeUnknown means
// that the same bytes have to be sent again.
func (c *Client) Submit(ctx context.Context, raw []byte) (*api.Receipt, error) {
	body, err := c.call(ctx, http.MethodPost, api.PathTx, raw)
	var refused *api.Error
	switch {
	case errors.As(err, &refused) && refused.Status == http.StatusUnprocessableEntity:
		r := new(api.Receipt)
		if json.Unmarshal(body, r) != nil {
			return nil, err
		}
		if r.Code == 0 { // not a receipt: a light node could not verify the outcome
			return nil, errors.Join(ErrOutcomeUnknown, err)
		}
		return r, r.Err()
	case errors.As(err, &refused) && refused.Status == http.StatusGatewayTimeout:
		return nil, ErrOutcomeUnknown
	case errors.As(err, &refused):
		return nil, err
	case err != nil:
		return nil, errors.Join(ErrOutcomeUnknown, err)
	}
	r := new(api.Receipt)
	if err := json.Unmarshal(body, r); err != nil {
		return nil, errors.Join(ErrOutcomeUnknown, fmt.Errorf("read the receipt: %w", err))
	}
	return r, nil
}

// Status asks who the node is and how far it has come.
func (c *Client) Status(ctx context.Context) (*api.Status, error) {
	st, err := get[api.Status](ctx, c, api.PathStatus, nil)
	if err == nil {
		err = c.checkDatabase(st)
	}
	if err != nil {
		return nil, err
	}
	return st, nil
}

// Network asks who validates, and whether blocks come.
func (c *Client) Network(ctx context.Context) (*api.Network, error) {
	return get[api.Network](ctx, c, api.PathNetwork, nil)
}

// AppHash asks for the state's hash after a block; height 0 means the last.
func (c *Client) AppHash(ctx context.Context, height int64) (*api.AppHash, error) {
	var q url.Values
	if height != 0 {
		q = url.Values{"height": {fmt.Sprint(height)}}
	}
	return get[api.AppHash](ctx, c, api.PathAppHash, q)
}

// Relation asks what a writer needs to know of a stream, table or view.
func (c *Client) Relation(ctx context.Context, name string) (*api.Relation, error) {
	return get[api.Relation](ctx, c, api.PathRelation, url.Values{"name": {name}})
}

// Lane asks where a producer goes on.
func (c *Client) Lane(ctx context.Context, id api.LaneID) (*api.Lane, error) {
	return get[api.Lane](ctx, c, api.PathLane, url.Values{
		"role": {id.Role}, "writer": {id.Writer}, "relation": {id.Relation},
	})
}

// Query runs one reading statement.
func (c *Client) Query(ctx context.Context, sql string) (*api.Result, error) {
	body, err := c.read(ctx, http.MethodPost, api.PathQuery, encodeSQL(sql))
	if err != nil {
		return nil, err
	}
	return decode[api.Result](body)
}

// Prove fetches a proof file of one query's answer, to be handed on: an attested one, unless the
// query reads only what is public. It is not verified here.
func (c *Client) Prove(ctx context.Context, sql string) ([]byte, error) {
	return c.ProveAs(ctx, api.AutoForm, sql)
}

// ProveRanges is like Prove, but fetches a self-contained file, which has all rows that the query
// reads.
func (c *Client) ProveRanges(ctx context.Context, sql string) ([]byte, error) {
	return c.read(ctx, http.MethodPost, api.PathProve, encodeSQL(sql))
}

// ProveAs is like Prove, but fetches a file of the given form.
func (c *Client) ProveAs(ctx context.Context, form api.ProofForm, sql string) ([]byte, error) {
	return c.read(ctx, http.MethodPost, api.PathProve+"?form="+string(form), encodeSQL(sql))
}

// Consistency fetches the file that shows that the log of a stream continues what it was at a
// height. It is not verified here.
func (c *Client) Consistency(ctx context.Context, stream string, from int64) ([]byte, error) {
	ask := url.Values{"stream": {stream}, "from": {strconv.FormatInt(from, 10)}}
	return c.read(ctx, http.MethodGet, api.PathConsistency+"?"+ask.Encode(), nil)
}

// Above fetches the way to the header of a height from genesis, or from the header of height trust
// if that is not 0. It puts an older evidence file under that root, and is not verified here.
func (c *Client) Above(ctx context.Context, height, trust int64) ([]byte, error) {
	ask := url.Values{"height": {strconv.FormatInt(height, 10)}}
	if trust > 0 {
		ask.Set("trust", strconv.FormatInt(trust, 10))
	}
	return c.read(ctx, http.MethodGet, api.PathAbove+"?"+ask.Encode(), nil)
}

// Cosignatures returns the unverified proof that witnesses have cosigned the header at a height.
func (c *Client) Cosignatures(ctx context.Context, height int64) ([]byte, error) {
	return c.read(ctx, http.MethodGet, fmt.Sprintf("%s?height=%d", api.PathCosignatures, height), nil)
}

// Report hands in a file of two headers that contradict each other.
func (c *Client) Report(ctx context.Context, attack []byte) (*api.Reported, error) {
	body, err := c.read(ctx, http.MethodPost, api.PathReport, attack)
	if err != nil {
		return nil, err
	}
	return decode[api.Reported](body)
}

func encodeSQL(sql string) []byte {
	b, err := json.Marshal(api.SQL{SQL: sql})
	if err != nil {
		panic(err) // a struct of one string always encodes
	}
	return b
}

// get fetches one JSON answer.
func get[T any](ctx context.Context, c *Client, path string, q url.Values) (*T, error) {
	if len(q) > 0 {
		path += "?" + q.Encode()
	}
	body, err := c.read(ctx, http.MethodGet, path, nil)
	if err != nil {
		return nil, err
	}
	return decode[T](body)
}

func decode[T any](body []byte) (*T, error) {
	v := new(T)
	if err := json.Unmarshal(body, v); err != nil {
		return nil, fmt.Errorf("read the node's answer: %w", err)
	}
	return v, nil
}

// read sends a request that changes nothing, to each node in turn until one answers.
func (c *Client) read(
	ctx context.Context, method, path string, body []byte,
) (answer []byte, err error) {
	for range c.nodes {
		var refused *api.Error
		answer, err = c.call(ctx, method, path, body)
		if err == nil || ctx.Err() != nil ||
			errors.As(err, &refused) && refused.Status < http.StatusInternalServerError {
			break
		}
	}
	return answer, err
}

// call sends one request to the present node. If that node cannot be reached, later calls go to
// the next one; this call fails, because only its caller knows whether it may be repeated. An
// answer that is not 200 is an *api.Error with Status, beside the body.
func (c *Client) call(ctx context.Context, method, path string, body []byte) ([]byte, error) {
	node, at, err := c.present(ctx)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, requestWait)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, node+path, bytes.NewReader(body))
	if err = errors.Join(err, c.authorize(req, node)); err != nil {
		return nil, err
	}
	if !c.public {
		api.AddOptions(ctx, req.URL)
	}
	if body != nil && path != api.PathTx && !strings.HasPrefix(path, api.PathCall) {
		req.Header.Set("Content-Type", "application/json")
	}
	res, err := c.http.Do(req)
	if err != nil {
		c.next.CompareAndSwap(at, at+1)
		return nil, fmt.Errorf("no answer from %s: %w", node, errors.Unwrap(err))
	}
	defer res.Body.Close()
	limit := maxAnswer
	if strings.HasPrefix(path, api.PathWhy) {
		limit = maxLineage
	}
	answer, err := io.ReadAll(io.LimitReader(res.Body, int64(limit)+1))
	if err != nil {
		c.next.CompareAndSwap(at, at+1)
		return nil, fmt.Errorf("read the answer of %s: %w", node, err)
	}
	if len(answer) > limit {
		return nil, fmt.Errorf("the answer of %s is longer than %d bytes", node, limit)
	}
	if res.StatusCode == http.StatusOK {
		return answer, nil
	}
	if res.StatusCode >= http.StatusInternalServerError {
		c.next.CompareAndSwap(at, at+1)
	}
	return answer, readError(res, answer)
}

// readError turns an answer that is not 200 into an error.
func readError(res *http.Response, body []byte) *api.Error {
	e := new(api.Error)
	if json.Unmarshal(body, e) != nil || e.Message == "" {
		e = &api.Error{SQLState: "08006", Message: "the node answered " + res.Status}
	}
	e.Status = res.StatusCode
	return e
}
