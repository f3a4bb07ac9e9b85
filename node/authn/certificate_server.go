package authn

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"weir/node/config"
)

// reloadInterval is the interval at which unusable certificate files are retried.
const reloadInterval = 10 * time.Second

// Server returns a server TLS configuration from the files named in weir.toml, relative to the
// home. It reloads them when they change. If a renewed certificate is unusable, it logs the error
// and keeps serving the old one.
func Server(home string, files config.TLS, log *slog.Logger) (*tls.Config, error) {
	s := &certReloader{log: log}
	for _, name := range []string{files.Cert, files.Key, files.ClientCA} {
		if name != "" && !filepath.IsAbs(name) {
			name = filepath.Join(home, name)
		}
		s.files = append(s.files, name)
	}
	now, err := s.read()
	if err != nil {
		return nil, err
	}
	s.now, s.stamp, s.checked = now, s.stamps(), time.Now()
	return &tls.Config{
		MinVersion: tls.VersionTLS12, NextProtos: []string{"h2", "http/1.1"},
		GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) { return s.current(), nil },
	}, nil
}

// certReloader holds the last valid configuration loaded from the files.
type certReloader struct {
	files []string // certificate, key, client CA
	log   *slog.Logger

	mu      sync.Mutex
	now     *tls.Config
	stamp   string
	tried   string // the stamp of the last attempt
	checked time.Time
}

// current returns the configuration for a new connection.
func (s *certReloader) current() *tls.Config {
	s.mu.Lock()
	defer s.mu.Unlock()
	stamp := s.stamps()
	if stamp == s.stamp || stamp == s.tried && time.Since(s.checked) < reloadInterval {
		return s.now
	}
	s.tried, s.checked = stamp, time.Now()
	next, err := s.read()
	if err != nil { // the key may not be written yet; the next check retries
		s.log.Error("the new certificate cannot be used; serving the old one", "err", err)
		return s.now
	}
	s.now, s.stamp = next, stamp
	s.log.Info("serving a new certificate", "file", s.files[0])
	return next
}

// stamps returns a string of modification times and sizes that changes whenever a file does.
func (s *certReloader) stamps() (text string) {
	for _, name := range s.files {
		if info, err := os.Stat(name); err == nil {
			text += fmt.Sprintf("%d %d;", info.ModTime().UnixNano(), info.Size())
		}
	}
	return text
}

func (s *certReloader) read() (*tls.Config, error) {
	cert, err := tls.LoadX509KeyPair(s.files[0], s.files[1])
	if err != nil {
		return nil, fmt.Errorf("the certificate of [tls] in weir.toml: %w", err)
	}
	c := &tls.Config{
		MinVersion: tls.VersionTLS12, NextProtos: []string{"h2", "http/1.1"},
		Certificates: []tls.Certificate{cert},
	}
	if s.files[2] == "" {
		return c, nil
	}
	text, err := os.ReadFile(s.files[2])
	if err != nil {
		return nil, fmt.Errorf("client_ca of [tls] in weir.toml: %w", err)
	}
	c.ClientAuth, c.ClientCAs = tls.RequireAndVerifyClientCert, x509.NewCertPool()
	if !c.ClientCAs.AppendCertsFromPEM(text) {
		return nil, errors.New("client_ca of [tls] in weir.toml has no certificate")
	}
	return c, nil
}
