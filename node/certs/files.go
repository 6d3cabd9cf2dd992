// Package certs provides the certificates with which a node serves HTTPS to users, from files or by
// ACME, and a listener that accepts HTTPS and plain HTTP on one port. For TLS between nodes, see
// package cluster/transport.
package certs

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"runtime"
	"strings"
	"sync/atomic"
	"time"

	"malla/blobs/retry"
)

// Files provides a certificate and its key from two files that another program renews.
type Files struct {
	cert, key string
	log       *slog.Logger

	current atomic.Pointer[tls.Certificate]

	files    pair   // contents that used was parsed from
	lastErr  string // last error from loading the files; "" if they are in use
	errCount int    // how many times in a row that error occurred
}

// pair holds the contents of the two files.
type pair struct{ cert, key []byte }

func (p pair) equal(other pair) bool {
	return bytes.Equal(p.cert, other.cert) && bytes.Equal(p.key, other.key)
}

// reloadEvery is how often the files are read. Polling detects every way of replacing them, including
// changed symbolic links.
const reloadEvery = 5 * time.Second

// Open reads a certificate chain and its key, both in PEM format.
func Open(cert, key string, log *slog.Logger) (*Files, error) {
	f := &Files{cert: cert, key: key, log: log}
	now, err := f.read()
	if err != nil {
		return nil, err
	}
	if err := f.use(now); err != nil {
		return nil, err
	}
	if info, err := os.Stat(key); err == nil && runtime.GOOS != "windows" && info.Mode().Perm()&0o004 != 0 {
		log.Warn("every user on this machine can read the certificate's private key: restrict it with chmod o= FILE", "file", key)
	}
	return f, nil
}

func (f *Files) read() (pair, error) {
	cert, err := os.ReadFile(f.cert)
	if err != nil {
		return pair{}, unreadable("--tls-cert", f.cert, err)
	}
	key, err := os.ReadFile(f.key)
	if err != nil {
		return pair{}, unreadable("--tls-key", f.key, err)
	}
	return pair{cert, key}, nil
}

func unreadable(flag, file string, err error) error {
	if errors.Is(err, os.ErrPermission) {
		return fmt.Errorf("%s %s: the user that runs malla cannot read this file: give that user read permission", flag, file)
	}
	return fmt.Errorf("%s: %w", flag, err)
}

// use parses now and makes it the current certificate.
func (f *Files) use(now pair) error {
	c, err := tls.X509KeyPair(now.cert, now.key)
	if err != nil {
		return fmt.Errorf("--tls-cert %s with --tls-key %s: want a certificate in PEM format and its matching private key: %w", f.cert, f.key, err)
	}
	f.files = now
	f.current.Store(&c)
	return nil
}

// Run reloads the files whenever they change, until ctx is done. If they are invalid, it logs an
// error and keeps the previous certificate.
func (f *Files) Run(ctx context.Context) error { return f.follow(ctx, reloadEvery) }

func (f *Files) follow(ctx context.Context, every time.Duration) error {
	for range retry.Ticks(ctx, every) {
		f.reload()
	}
	return ctx.Err()
}

// reload loads the files if they have changed. It logs an error only when it occurs for the second
// time, because the two files are replaced one after the other.
func (f *Files) reload() {
	now, err := f.read()
	if err == nil && !now.equal(f.files) {
		if err = f.use(now); err == nil {
			f.log.Info("loaded a new certificate", "file", f.cert, "until", f.First().NotAfter)
		}
	}
	if err == nil {
		f.lastErr, f.errCount = "", 0
		return
	}
	if err.Error() != f.lastErr {
		f.lastErr, f.errCount = err.Error(), 0
	}
	if f.errCount++; f.errCount == 2 {
		f.log.Error("the certificate files are not usable; keeping the previous certificate until they are fixed", "until", f.First().NotAfter, "err", err)
	}
}

// Config returns a TLS configuration that uses the current certificate.
func (f *Files) Config() *tls.Config {
	return &tls.Config{
		MinVersion:     tls.VersionTLS12,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return f.current.Load(), nil },
	}
}

// Handler returns next unchanged.
func (f *Files) Handler(next http.Handler) http.Handler { return next }

// First returns the current certificate.
func (f *Files) First() *x509.Certificate { return f.current.Load().Leaf }

// Name returns a host name that the certificate is valid for: preferred if possible, or else its
// first name without a wildcard, or its first IP address. It returns "" if there is none.
func (f *Files) Name(preferred string) string {
	leaf := f.current.Load().Leaf
	if preferred != "" && net.ParseIP(preferred) == nil && leaf.VerifyHostname(preferred) == nil {
		return preferred
	}
	for _, name := range leaf.DNSNames {
		if !strings.HasPrefix(name, "*") {
			return name
		}
	}
	for _, ip := range leaf.IPAddresses {
		return ip.String()
	}
	return ""
}
