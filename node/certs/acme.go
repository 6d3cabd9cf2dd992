package certs

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/caddyserver/certmagic"

	"malla/blobs/retry"
	"malla/cluster/state"
)

// ACMEConfig configures which certificates the mesh obtains, and from which certificate authority (CA).
type ACMEConfig struct {
	Domains []string
	Email   string       // contact address for the CA; may be empty
	CA      string       // URL of the ACME directory; Let's Encrypt if empty
	HTTPS   net.Addr     // where this node answers TLS-ALPN challenges
	HTTP    net.Addr     // where it answers HTTP challenges; nil disables them
	Self    state.NodeID // this node
	Mesh    Mesh
	Every   time.Duration // interval between renewal checks; 0: the default of certmagic
	Logger  *slog.Logger
}

// ACME manages certificates that the mesh obtains by ACME (RFC 8555). One node orders a
// certificate for all, and it is stored in the replicated state. Any node can answer the CA's
// challenges.
type ACME struct {
	order  ACMEConfig
	store  *store
	cache  *certmagic.Cache
	config *certmagic.Config
	issuer *certmagic.ACMEIssuer
	cancel context.CancelFunc // cancels the store's context
}

// NewACME returns a certificate manager for o. Call Run to obtain the certificates. Call Close even if
// Run was never called.
func NewACME(o ACMEConfig) *ACME {
	a := &ACME{order: o}
	ctx, end := context.WithCancel(context.Background())
	a.store, a.cancel = newStore(ctx, o.Mesh, o.Self), end
	log := zapTo(o.Logger)
	a.cache = certmagic.NewCache(certmagic.CacheOptions{
		GetConfigForCert:   func(certmagic.Certificate) (*certmagic.Config, error) { return a.config, nil },
		RenewCheckInterval: o.Every, Logger: log,
	})
	a.config = certmagic.New(a.cache, certmagic.Config{
		Storage: a.store, DisableStorageCheck: true, OCSP: certmagic.OCSPConfig{DisableStapling: true},
		DefaultServerName: o.Domains[0], FallbackServerName: o.Domains[0], OnEvent: a.logEvent, Logger: log,
	})
	template := certmagic.ACMEIssuer{CA: o.CA, Email: o.Email, Agreed: true, Logger: log, DisableHTTPChallenge: o.HTTP == nil}
	// certmagic sees that these ports are in use and leaves the challenges to our listeners.
	template.ListenHost, template.AltTLSALPNPort = splitAddr(o.HTTPS)
	if o.HTTP != nil {
		_, template.AltHTTPPort = splitAddr(o.HTTP)
	}
	a.issuer = certmagic.NewACMEIssuer(a.config, template)
	a.config.Issuers = []certmagic.Issuer{a.issuer}
	return a
}

// splitAddr splits the address of a listener. The host is empty for the unspecified address.
func splitAddr(addr net.Addr) (host string, port int) {
	tcp, ok := addr.(*net.TCPAddr)
	if !ok {
		return "", 0
	}
	if !tcp.IP.IsUnspecified() {
		host = tcp.IP.String()
	}
	return host, tcp.Port
}

// Run obtains missing certificates and renews them in time, until ctx is done. It first waits until
// this node's state has caught up, because the state at startup may lack a certificate that the
// mesh already has. Until then the node serves the certificates in that state, even if the mesh has
// no quorum.
func (a *ACME) Run(ctx context.Context) error {
	for _, domain := range a.order.Domains {
		if _, err := a.config.CacheManagedCertificate(ctx, domain); err != nil && !errors.Is(err, fs.ErrNotExist) {
			a.order.Logger.Warn("cannot use this node's stored certificate", "domain", domain, "err", err)
		}
	}
	for {
		_, err := a.order.Mesh.ReadIndex(ctx)
		if err == nil {
			break
		}
		if !retry.Sleep(ctx, time.Second) {
			return ctx.Err()
		}
	}
	for view := a.order.Mesh.View(); view.Level() < state.CertificateLevel; view = a.order.Mesh.View() {
		select {
		case <-view.Changed():
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	for _, domain := range a.order.Domains {
		if slices.ContainsFunc(a.cache.AllMatchingCertificates(domain), func(c certmagic.Certificate) bool { return c.NeedsRenewal(a.config) }) {
			a.cache.RemoveManaged([]certmagic.SubjectIssuer{{Subject: domain}}) // the mesh may have a newer one, and ManageAsync skips cached certificates
		}
	}
	if err := a.config.ManageAsync(ctx, a.order.Domains); err != nil {
		return err
	}
	return a.store.releaseStaleLocks(ctx)
}

// Close cancels the work in progress. It does not wait for an unresponsive CA.
func (a *ACME) Close() error {
	a.cancel()
	stopped := make(chan struct{})
	go func() {
		a.cache.Stop()
		close(stopped)
	}()
	select {
	case <-stopped:
	case <-time.After(time.Second):
	}
	return nil
}

// logEvent logs the certmagic events that matter to the administrator.
func (a *ACME) logEvent(_ context.Context, event string, data map[string]any) error {
	switch event {
	case "cert_obtained":
		a.order.Logger.Info("obtained a certificate for the mesh", "domain", data["identifier"])
	case "cert_failed":
		a.order.Logger.Warn(
			"could not obtain a certificate, will retry: the certificate authority must be able to reach a node under this domain, on port 443 or, with --http-redirect, on port 80",
			"domain", data["identifier"], "err", fmt.Sprint(data["error"]))
	}
	return nil
}

// Config returns a TLS configuration that uses these certificates.
func (a *ACME) Config() *tls.Config {
	c := a.config.TLSConfig()
	c.MinVersion = tls.VersionTLS12
	return c
}

// Name returns preferred if it is one of the configured domains, and otherwise the first domain.
func (a *ACME) Name(preferred string) string {
	if slices.Contains(a.order.Domains, preferred) {
		return preferred
	}
	return a.order.Domains[0]
}

// First returns the certificate that expires first, or nil if there is none yet.
func (a *ACME) First() *x509.Certificate {
	var first *x509.Certificate
	for _, domain := range a.order.Domains {
		for _, c := range a.cache.AllMatchingCertificates(domain) {
			if first == nil || c.Leaf.NotAfter.Before(first.NotAfter) {
				first = c.Leaf
			}
		}
	}
	return first
}

// hstsHeader is the HSTS header. It makes browsers use only HTTPS for a host, on all ports, for 30 days
// after each visit.
const hstsHeader = "max-age=2592000"

// Handler returns a handler that answers ACME HTTP challenges and passes other requests to next,
// adding the HSTS header for the configured domains.
func (a *ACME) Handler(next http.Handler) http.Handler {
	return a.issuer.HTTPChallengeHandler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.TLS != nil && slices.Contains(a.order.Domains, strings.ToLower(r.Host)) {
			w.Header().Set("Strict-Transport-Security", hstsHeader)
		}
		next.ServeHTTP(w, r)
	}))
}
