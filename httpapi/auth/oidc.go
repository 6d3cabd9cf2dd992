package auth

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
	"golang.org/x/text/unicode/norm"

	"malla/cluster/state"
)

// providerError describes an error from the provider, truncated because it may contain a long response.
func providerError(doing string, err error) error { return fmt.Errorf("%s: %.500s", doing, err) }

const (
	providerTimeout     = 10 * time.Second // timeout of one request
	maxProviderResponse = 1 << 20          // maximum size of a response
	discoveryTTL        = time.Hour        // how long the discovery document is cached
	discoveryErrorTTL   = 5 * time.Second  // how long a failed discovery is cached
)

// Providers is the OpenID Connect client for the provider in the mesh's settings.
type Providers struct {
	client *http.Client
	now    func() time.Time

	mu        sync.Mutex // guards the fields below; held during discovery, so that callers share one request
	issuer    string
	fetchedAt time.Time
	provider  *oidc.Provider
	err       error
}

// NewProviders returns a client that only contacts URLs that [state.SafeURL] accepts.
func NewProviders(now func() time.Time) *Providers {
	return &Providers{now: now, client: &http.Client{
		Timeout: providerTimeout, Transport: safeTransport{http.DefaultTransport},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
}

// safeTransport applies the issuer's URL restrictions to the endpoints in the discovery document, and
// limits the size of responses.
type safeTransport struct{ next http.RoundTripper }

func (g safeTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if !state.SafeURL(r.URL.String()) {
		return nil, fmt.Errorf("the provider's discovery document refers to %s without https", r.URL.Host)
	}
	res, err := g.next.RoundTrip(r)
	if err == nil {
		res.Body = http.MaxBytesReader(nil, res.Body, maxProviderResponse)
	}
	return res, err
}

// discover returns the provider's discovery document.
func (p *Providers) discover(issuer string) (*oidc.Provider, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	holds := discoveryTTL
	if p.err != nil {
		holds = discoveryErrorTTL
	}
	if p.issuer == issuer && p.now().Sub(p.fetchedAt) < holds {
		return p.provider, p.err
	}
	// Do not use the first caller's context: others wait for the result too.
	known, err := oidc.NewProvider(oidc.ClientContext(context.Background(), p.client), issuer)
	if err == nil && !state.SafeURL(known.Endpoint().AuthURL) {
		err = errors.New("its sign-in page does not use https")
	}
	if err != nil {
		err = providerError("ask "+issuer+" for its discovery document", err)
	}
	p.issuer, p.fetchedAt, p.provider, p.err = issuer, p.now(), known, err
	return known, err
}

func (p *Providers) config(with state.Provider, known *oidc.Provider, back string) *oauth2.Config {
	c := &oauth2.Config{
		ClientID:     with.Client,
		ClientSecret: with.Secret,
		Endpoint:     known.Endpoint(),
		RedirectURL:  back,
		Scopes:       []string{oidc.ScopeOpenID, "profile", "email"},
	}
	var told struct {
		Scopes []string `json:"scopes_supported"`
	}
	// Some providers return groups only if that scope is requested; others reject unknown scopes.
	if known.Claims(&told) == nil && with.AdminClaim != "" && slices.Contains(told.Scopes, with.AdminClaim) {
		c.Scopes = append(c.Scopes, with.AdminClaim)
	}
	return c
}

// AuthURL returns the provider's authorization URL for an attempt. back is the redirect URL.
func (p *Providers) AuthURL(with state.Provider, x Attempt, back string) (string, error) {
	known, err := p.discover(with.Issuer)
	if err != nil {
		return "", err
	}
	return p.config(with, known, back).AuthCodeURL(x.State, oidc.Nonce(x.Nonce), oauth2.S256ChallengeOption(x.Verifier)), nil
}

// ProviderUser is a user whom the provider has authenticated.
type ProviderUser struct {
	Subject string
	Name    string // a valid local user name
	Admin   bool   // has the configured administrator claim
}

// Identify exchanges an authorization code for the user's identity.
func (p *Providers) Identify(ctx context.Context, with state.Provider, x Attempt, back, code string) (ProviderUser, error) {
	known, err := p.discover(with.Issuer)
	if err != nil {
		return ProviderUser{}, err
	}
	ctx = oidc.ClientContext(ctx, p.client) // oauth2 uses it too
	token, err := p.config(with, known, back).Exchange(ctx, code, oauth2.VerifierOption(x.Verifier))
	if err != nil {
		return ProviderUser{}, providerError("exchange the provider's code for a token", err)
	}
	text, _ := token.Extra("id_token").(string)
	id, err := known.Verifier(&oidc.Config{ClientID: with.Client, Now: p.now}).Verify(ctx, text)
	if err != nil {
		return ProviderUser{}, providerError("check the provider's token", err)
	}
	if !ConstantTimeEqual(id.Nonce, x.Nonce) {
		return ProviderUser{}, errors.New("the provider's token belongs to another sign-in attempt")
	}
	claims := map[string]any{}
	if err := id.Claims(&claims); err != nil {
		return ProviderUser{}, providerError("read the provider's token", err)
	}
	if known.UserInfoEndpoint() != "" && (claims["preferred_username"] == nil || with.AdminClaim != "" && claims[with.AdminClaim] == nil) {
		if err := addUserInfo(ctx, known, token, id.Subject, claims); err != nil {
			return ProviderUser{}, providerError("get user info from the provider", err)
		}
	}
	return ProviderUser{Subject: id.Subject, Name: userNameOf(claims), Admin: with.AdminClaim != "" && claimHas(claims[with.AdminClaim], with.AdminValue)}, nil
}

// addUserInfo adds missing claims from the UserInfo endpoint.
func addUserInfo(ctx context.Context, known *oidc.Provider, token *oauth2.Token, subject string, claims map[string]any) error {
	info, err := known.UserInfo(ctx, oauth2.StaticTokenSource(token))
	if err != nil {
		return err
	}
	if info.Subject != subject {
		return errors.New("it describes a different user")
	}
	told := map[string]any{}
	if err := info.Claims(&told); err != nil {
		return err
	}
	for name, value := range told {
		if claims[name] == nil {
			claims[name] = value
		}
	}
	return nil
}

// claimHas reports whether claim equals value or is a list that contains it.
func claimHas(claim any, value string) bool {
	switch claim := claim.(type) {
	case []any:
		return slices.ContainsFunc(claim, func(one any) bool { return claimHas(one, value) })
	case string:
		return claim == value
	case bool, float64:
		text, _ := json.Marshal(claim)
		return string(text) == value
	}
	return false
}

// userNameOf derives a user name from the claims.
func userNameOf(claims map[string]any) string {
	for _, claim := range []string{"preferred_username", "nickname", "email", "name"} {
		text, _ := claims[claim].(string)
		text, _, _ = strings.Cut(text, "@")
		text = strings.Map(func(r rune) rune {
			switch {
			case r < unicode.MaxASCII && (unicode.IsLetter(r) || unicode.IsDigit(r)) || strings.ContainsRune("._-", r):
				return r
			case unicode.IsSpace(r):
				return '.'
			}
			return -1 // also drops accents, which NFD has split off
		}, norm.NFD.String(strings.TrimSpace(text)))
		if text = text[:min(len(text), 32)]; state.CheckUserName(text) == nil {
			return text
		}
	}
	return "user"
}
