package remotesigner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"sync"
	"time"

	"github.com/cometbft/cometbft/crypto"
)

const (
	// requestTimeout is CometBFT's: a signer that takes longer is disconnected.
	requestTimeout = 5 * time.Second
	// pingInterval is well below the time after which signers drop an idle connection.
	pingInterval = time.Second
	// maxHandshakes bounds the unauthenticated connections. Others wait in the accept queue.
	maxHandshakes = 64
	// logInterval limits the log lines about refused connections.
	logInterval = 10 * time.Second
)

// Config says which signer a Listener waits for.
type Config struct {
	Address  Address
	Identity crypto.PrivKey // of the node
	ChainID  string
	Key      crypto.PubKey // of the validator
	Log      *slog.Logger

	timeout time.Duration // of tests
}

// Listener keeps at most one signer connected.
type Listener struct {
	conf     Config
	listener net.Listener
	stop     context.CancelFunc
	running  sync.WaitGroup

	mu      sync.Mutex
	session *Session
	absence error // why session is nil
	logged  time.Time
}

// Listen starts to wait for a signer in the background.
func Listen(c Config) (*Listener, error) {
	listener, err := c.Address.listen(c.Identity)
	if err != nil {
		return nil, fmt.Errorf("listen for the remote signer: %w", err)
	}
	c.timeout = cmp.Or(c.timeout, requestTimeout)
	ctx, stop := context.WithCancel(context.Background())
	l := &Listener{
		conf: c, listener: listener, stop: stop,
		absence: errors.New("it has not connected"),
	}
	l.running.Go(func() { l.accept(ctx) })
	return l, nil
}

// Close disconnects the signer and ends the requests in flight.
func (l *Listener) Close() {
	l.stop()
	_ = l.listener.Close() // nothing is lost with a listener
	l.running.Wait()
}

// Session returns the connected signer, or why there is none.
func (l *Listener) Session() (*Session, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.session == nil {
		return nil, l.absence
	}
	return l.session, nil
}

func (l *Listener) accept(ctx context.Context) {
	slots := make(chan struct{}, maxHandshakes)
	for ctx.Err() == nil {
		c, err := l.listener.Accept()
		if err != nil {
			if ctx.Err() == nil && !errors.Is(err, os.ErrDeadlineExceeded) {
				l.refused(err)
				time.Sleep(50 * time.Millisecond) // the process may be out of file descriptors
			}
			continue
		}
		slots <- struct{}{}
		l.running.Go(func() {
			defer c.Close()
			defer context.AfterFunc(ctx, func() { _ = c.Close() })()
			s, err := l.admit(c)
			if <-slots; err != nil {
				l.refused(err)
				return
			}
			l.keepAlive(ctx, s)
		})
	}
}

// admit makes a connection the session if it is the signer's, and the first.
func (l *Listener) admit(c net.Conn) (*Session, error) {
	if err := c.SetDeadline(time.Now().Add(l.conf.timeout)); err != nil {
		return nil, err
	}
	c, err := l.conf.Address.secure(c, l.conf.Identity)
	if err != nil {
		return nil, err
	}
	s := newSession(c, &l.conf)
	if err := s.checkKey(); err != nil {
		return nil, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.session != nil {
		return nil, errors.New("another signer is connected already")
	}
	l.session = s
	return s, nil
}

// keepAlive pings the signer until the connection fails.
func (l *Listener) keepAlive(ctx context.Context, s *Session) {
	l.conf.Log.Info("the remote signer has connected")
	var err error
	for err == nil {
		select {
		case <-time.After(pingInterval):
		case <-s.broken:
		case <-ctx.Done():
			return
		}
		err = s.ping()
	}
	l.conf.Log.Warn("the remote signer is away: this node does not vote", "cause", err)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.session, l.absence = nil, err
}

func (l *Listener) refused(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.absence = err; time.Since(l.logged) > logInterval {
		l.logged = time.Now()
		l.conf.Log.Warn("refused a connection at the remote signer's address", "cause", err)
	}
}
