package source

import (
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

	"weir/edge/frame"
	"weir/edge/record"
	"weir/edge/settings"
)

// FORMER PACKAGE webhook is the source http: programs post messages, and are answered when those
// are on disk.
//
//	http:8080?token=FILE            others say the token: Authorization: Bearer ...
//	http:0.0.0.0:8080?hmac=FILE     others sign the body with a shared secret, as GitHub does
//
//	body --> gzip undone --> an object, an array, lines, a form --> records --> spool, all or none
//
//	204  it is on disk                      401  the token or the signature is wrong
//	503  the spool is full: send it again   413  it is too long
//
// A sender that has lost its answer sends the message again. That gives a second row, unless the
// settings name the column that numbers messages: id = "column".

const (
	// MaxBody is how long a message may be.
	MaxBody = maxMessage
	// maxSenders is how many messages are taken at once. Others wait for a place.
	maxSenders = 64
	// headerWait and bodyWait are how long a sender may take.
	headerWait = 10 * time.Second
	bodyWait   = 30 * time.Second
	idleWait   = time.Minute
	maxHeader  = 16 << 10
	// leastSecret is how short a token or secret may be.
	leastSecret = 16
)

// hook is a source.
type hook struct {
	env      Env
	rule     frame.Rule
	messages Messages
	address  string
	token    []byte
	secret   []byte // of signatures
	header   string // that has them
	cert     string
	key      string
	places   chan struct{}
	refused  atomic.Int64
}

// OpenWebhook implements source.Open.
func OpenWebhook(
	_ context.Context, s *settings.Source, at settings.Address, env Env,
) (*Opened, error) {
	h, err := newHook(s, at, env)
	if err != nil {
		return nil, err
	}
	return &Opened{Receive: h.receive, Repeats: true, Notes: func() map[string]int64 {
		return map[string]int64{"refused": h.refused.Load()}
	}}, nil
}

func newHook(s *settings.Source, at settings.Address, env Env) (*hook, error) {
	if err := at.Only("token", "hmac", "header", "cert", "key", "open"); err != nil {
		return nil, err
	}
	h := &hook{
		env: env, header: at.Options.Get("header"), cert: at.Options.Get("cert"),
		key: at.Options.Get("key"), places: make(chan struct{}, maxSenders),
	}
	var err error
	if h.rule, err = frame.Parse(s.Frame); err != nil {
		return nil, err
	}
	if h.messages, err = NewMessages(s.Frame); err != nil {
		return nil, err
	}
	if h.address, err = at.Listen(); err != nil {
		return nil, err
	}
	if h.token, err = secret(at.Options.Get("token")); err != nil {
		return nil, err
	}
	if h.secret, err = secret(at.Options.Get("hmac")); err != nil {
		return nil, err
	}
	if h.header == "" {
		h.header = "X-Hub-Signature-256"
	}
	if (h.cert == "") != (h.key == "") {
		return nil, errors.New("cert and key belong together")
	}
	host, _, _ := net.SplitHostPort(h.address) // Listen has joined it
	ip := net.ParseIP(host)
	if h.token == nil && h.secret == nil && !at.Options.Has("open") && host != "localhost" &&
		(ip == nil || !ip.IsLoopback()) {
		return nil, fmt.Errorf("anybody who reaches %s could write: add token=FILE or hmac=FILE, or "+
			"open if that is meant", h.address)
	}
	return h, nil
}

// secret reads a file with one, nil if none is named.
func secret(file string) ([]byte, error) {
	if file == "" {
		return nil, nil
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err // it names the file
	}
	s := []byte(strings.TrimSpace(string(text)))
	if len(s) < leastSecret {
		return nil, fmt.Errorf("the secret in %s has %d characters, and needs %d", file, len(s),
			leastSecret)
	}
	return s, nil
}

// receive serves until ctx ends.
func (h *hook) receive(ctx context.Context, to Receiver) error {
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", h.address)
	if err != nil {
		return err
	}
	server := &http.Server{
		ReadHeaderTimeout: headerWait, ReadTimeout: bodyWait, WriteTimeout: 2 * bodyWait,
		IdleTimeout: idleWait, MaxHeaderBytes: maxHeader,
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { h.take(w, r, to) }),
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

// take takes one message.
func (h *hook) take(w http.ResponseWriter, r *http.Request, to Receiver) {
	refuse := func(status int, why string) {
		h.refused.Add(1)
		http.Error(w, why, status)
	}
	if r.Method != http.MethodPost && r.Method != http.MethodPut {
		w.Header().Set("Allow", "POST, PUT")
		refuse(http.StatusMethodNotAllowed, "messages are posted")
		return
	}
	said := []byte(strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "))
	if h.token != nil && subtle.ConstantTimeCompare(said, h.token) != 1 {
		w.Header().Set("WWW-Authenticate", "Bearer")
		refuse(http.StatusUnauthorized, "the token is missing or wrong")
		return
	}
	select {
	case h.places <- struct{}{}:
		defer func() { <-h.places }()
	case <-r.Context().Done():
		return
	}
	records, err := h.read(w, r)
	if no := (*refusal)(nil); errors.As(err, &no) {
		refuse(no.status, no.why)
		return
	}
	if err = AddAll(to, records); err == nil {
		err = to.Sync()
	}
	if err != nil {
		if !errors.Is(err, ErrFull) {
			h.env.Log("keep a message: %v", err)
		}
		w.Header().Set("Retry-After", "10")
		refuse(http.StatusServiceUnavailable, "there is no room at present: send it again later")
		return
	}
	w.WriteHeader(http.StatusNoContent) // now that it is on disk
}

// read reads the records of a message. Its errors are refusals.
func (h *hook) read(w http.ResponseWriter, r *http.Request) ([]record.Record, error) {
	sent, err := io.ReadAll(http.MaxBytesReader(w, r.Body, MaxBody))
	var long *http.MaxBytesError
	switch {
	case errors.As(err, &long):
		return nil, errLong
	case err != nil: // the sender was too slow, or has gone
		return nil, &refusal{http.StatusRequestTimeout, "the message did not come in time"}
	case !h.signed(r.Header.Get(h.header), sent):
		return nil, &refusal{http.StatusUnauthorized, "the signature is missing or wrong"}
	}
	body, err := unpack(r.Header.Get("Content-Encoding"), sent)
	if err != nil {
		return nil, err
	}
	return h.split(r.Header.Get("Content-Type"), body)
}

// signed checks a signature in hexadecimal digits, with sha256= before them or not.
func (h *hook) signed(text string, body []byte) bool {
	if h.secret == nil {
		return true
	}
	got, err := hex.DecodeString(strings.TrimPrefix(text, "sha256="))
	sum := hmac.New(sha256.New, h.secret)
	_, _ = sum.Write(body) // never fails
	return err == nil && hmac.Equal(got, sum.Sum(nil))
}
