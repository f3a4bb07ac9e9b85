package source

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"weir/edge/record"
	"weir/edge/settings"
)

const (
	// MaxBody is the maximum size of a request body in bytes.
	MaxBody = maxMessage
	// maxSenders is the maximum number of requests that are processed concurrently. Further ones wait.
	maxSenders = 64
	// headerWait and bodyWait are the timeouts for reading a request.
	headerWait = 10 * time.Second
	bodyWait   = 30 * time.Second
	idleWait   = time.Minute
	maxHeader  = 16 << 10
	// minSecretLength is the minimum length of a token or HMAC secret.
	minSecretLength = 16
)

// httpSource is the http: source.
type httpSource struct {
	env      Env
	messages MessageSplitter
	address  string
	token    []byte
	secret   []byte // HMAC key
	header   string // name of the header that carries the signature
	cert     string
	key      string
	slots    chan struct{}
	refused  atomic.Int64
}

// OpenWebhook implements Open for the http: source, to which clients post messages:
//
//	http:8080?token=FILE          clients send Authorization: Bearer TOKEN
//	http:0.0.0.0:8080?hmac=FILE   clients sign the body with a shared secret, as GitHub does
//
// The body, which may be gzipped, holds an object, an array, lines or a form. Its records are
// spooled atomically. The response is 204 once they are durable, 401 for a wrong token or
// signature, 413 if the body is too large, and 503 if the spool is full.
//
// A client that misses the response sends the message again. This produces a duplicate row, unless
// the id setting names a column that identifies messages.
func OpenWebhook(
	_ context.Context, s *settings.Source, at settings.Address, env Env,
) (*Instance, error) {
	h, err := newHTTPSource(s, at, env)
	if err != nil {
		return nil, err
	}
	return &Instance{Receive: h.receive, Redelivers: true, Counters: func() map[string]int64 {
		return map[string]int64{"refused": h.refused.Load()}
	}}, nil
}

func newHTTPSource(s *settings.Source, at settings.Address, env Env) (*httpSource, error) {
	if err := errors.Join(at.Switch("open"),
		at.Only("token", "hmac", "header", "cert", "key", "open")); err != nil {
		return nil, err
	}
	h := &httpSource{
		env: env, header: at.Options.Get("header"), cert: at.Options.Get("cert"),
		key: at.Options.Get("key"), slots: make(chan struct{}, maxSenders),
	}
	var err error
	if h.messages, err = NewMessageSplitter(s.Frame); err != nil {
		return nil, err
	}
	if h.address, err = at.Listen(); err != nil {
		return nil, err
	}
	if h.token, err = readSecret(at.Options.Get("token")); err != nil {
		return nil, err
	}
	if h.secret, err = readSecret(at.Options.Get("hmac")); err != nil {
		return nil, err
	}
	h.header = cmp.Or(h.header, "X-Hub-Signature-256")
	if (h.cert == "") != (h.key == "") {
		return nil, errors.New("options cert and key must be used together")
	}
	host, _, _ := net.SplitHostPort(h.address) // cannot fail: Listen built the address
	ip := net.ParseIP(host)
	if h.token == nil && h.secret == nil && !at.Options.Has("open") && host != "localhost" &&
		(ip == nil || !ip.IsLoopback()) {
		return nil,
			fmt.Errorf("any client that can reach %s could write: add token=FILE or hmac=FILE, or "+
				"open if that is meant", h.address)
	}
	return h, nil
}

// readSecret reads a token or secret from a file. It returns nil if the file name is empty.
func readSecret(file string) ([]byte, error) {
	if file == "" {
		return nil, nil
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err // the error already names the file
	}
	s := []byte(strings.TrimSpace(string(text)))
	if len(s) < minSecretLength {
		return nil, fmt.Errorf("the secret in %s has %d characters, and needs %d", file, len(s),
			minSecretLength)
	}
	return s, nil
}

// receive serves HTTP until ctx is done.
func (h *httpSource) receive(ctx context.Context, to Receiver) error {
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", h.address)
	if err != nil {
		return err
	}
	server := &http.Server{
		ReadHeaderTimeout: headerWait, ReadTimeout: bodyWait, WriteTimeout: 2 * bodyWait,
		IdleTimeout: idleWait, MaxHeaderBytes: maxHeader,
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { h.handle(w, r, to) }),
	}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	if h.cert != "" {
		err = server.ServeTLS(l, h.cert, h.key)
	} else {
		err = server.Serve(l)
	}
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// handle handles one request.
func (h *httpSource) handle(w http.ResponseWriter, r *http.Request, to Receiver) {
	refuse := func(status int, why string) {
		h.refused.Add(1)
		http.Error(w, why, status)
	}
	if r.Method != http.MethodPost && r.Method != http.MethodPut {
		w.Header().Set("Allow", "POST, PUT")
		refuse(http.StatusMethodNotAllowed, "send messages with POST or PUT")
		return
	}
	token := []byte(strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "))
	if h.token != nil && subtle.ConstantTimeCompare(token, h.token) != 1 {
		w.Header().Set("WWW-Authenticate", "Bearer")
		refuse(http.StatusUnauthorized, "the token is missing or wrong")
		return
	}
	select {
	case h.slots <- struct{}{}:
		defer func() { <-h.slots }()
	case <-r.Context().Done():
		return
	}
	records, err := h.read(w, r)
	if refused := (*refusal)(nil); errors.As(err, &refused) {
		refuse(refused.status, refused.why)
		return
	}
	if err = AddAll(to, records); err == nil {
		err = to.Sync()
	}
	if err != nil {
		if !errors.Is(err, ErrFull) {
			h.env.Log("spool a message: %v", err)
		}
		w.Header().Set("Retry-After", "10")
		refuse(http.StatusServiceUnavailable,
			"the message cannot be stored at present: send it again later")
		return
	}
	w.WriteHeader(http.StatusNoContent) // the records are durable
}

// read reads and verifies a request's body, and splits it into records. Every error is a *refusal.
func (h *httpSource) read(w http.ResponseWriter, r *http.Request) ([]record.Record, error) {
	sent, err := io.ReadAll(http.MaxBytesReader(w, r.Body, MaxBody))
	var tooLarge *http.MaxBytesError
	switch {
	case errors.As(err, &tooLarge):
		return nil, errTooLarge
	case err != nil: // the sender was too slow or has disconnected
		return nil, &refusal{http.StatusRequestTimeout, "the message did not arrive in time"}
	case !h.validSignature(r.Header.Get(h.header), sent):
		return nil, &refusal{http.StatusUnauthorized, "the signature is missing or wrong"}
	}
	body, err := decompress(r.Header.Get("Content-Encoding"), sent)
	if err != nil {
		return nil, err
	}
	return h.split(r.Header.Get("Content-Type"), body)
}

// validSignature verifies a hexadecimal HMAC-SHA256 of the body, which may have the prefix sha256=.
// It always succeeds if the source has no secret.
func (h *httpSource) validSignature(text string, body []byte) bool {
	if h.secret == nil {
		return true
	}
	got, err := hex.DecodeString(strings.TrimPrefix(text, "sha256="))
	sum := hmac.New(sha256.New, h.secret)
	_, _ = sum.Write(body) // never fails
	return err == nil && hmac.Equal(got, sum.Sum(nil))
}
