package node

import (
	"context"
	"crypto/x509"
	"time"

	"malla/blobs/retry"
)

// CertificateExpires returns when the HTTPS certificate expires, or the zero time if there is none.
func (n *Node) CertificateExpires() time.Time {
	if n.certs != nil {
		if c := n.certs.First(); c != nil {
			return c.NotAfter
		}
	}
	return time.Time{}
}

// maxExpiryWarning is the longest time before a certificate expires at which warnings start.
const maxExpiryWarning = 14 * 24 * time.Hour

// expiresSoon reports whether a certificate is overdue for renewal. Automatic renewal happens when a
// third of the lifetime, or a month, is left. So less than a sixth, and less than two weeks, means
// that renewal is failing.
func expiresSoon(c *x509.Certificate, now time.Time) bool {
	return c.NotAfter.Sub(now) < min(maxExpiryWarning, c.NotAfter.Sub(c.NotBefore)/6)
}

// certificateExpiry returns the expiry of this node's certificate in Unix seconds if it expires soon
// or has expired, and 0 otherwise.
func (n *Node) certificateExpiry() uint64 {
	if n.certs == nil {
		return 0
	}
	if c := n.certs.First(); c != nil && expiresSoon(c, time.Now()) {
		return uint64(max(1, c.NotAfter.Unix()))
	}
	return 0
}

// timeOf converts Unix seconds to a time. It returns the zero time for 0.
func timeOf(seconds uint64) time.Time {
	if seconds == 0 {
		return time.Time{}
	}
	return time.Unix(int64(seconds), 0).UTC()
}

// watchCertificateExpiry logs once when the certificate is about to expire and once when it has expired.
func (n *Node) watchCertificateExpiry(ctx context.Context) error {
	cure := "renew it and replace the files; they are reloaded automatically"
	if n.cfg.TLSCert == "" {
		cure = "automatic renewal failed; see the earlier log entries of the nodes for the reason"
	}
	told := ""
	for range retry.Rounds(ctx, time.Minute) {
		if text := certificateWarning(n.certs.First(), time.Now()); text != told {
			if told = text; text != "" {
				n.log.Warn(text, "until", n.CertificateExpires(), "cure", cure)
			}
		}
	}
	return ctx.Err()
}

// certificateWarning returns the warning to log about a certificate, or "" if there is none.
func certificateWarning(c *x509.Certificate, now time.Time) string {
	switch {
	case c == nil || !expiresSoon(c, now):
		return ""
	case now.After(c.NotAfter):
		return "the HTTPS certificate has expired, and browsers reject it"
	}
	return "the HTTPS certificate expires soon, and browsers will then reject it"
}
