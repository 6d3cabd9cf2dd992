package httpapi

import (
	"errors"
	"net/http"
	"net/url"
	"strings"
)

// A site is the public URL of the mesh and the cross-origin policy derived from it.
type site struct {
	text   string   // value of the setting
	public *url.URL // nil if not set
	origin http.CrossOriginProtection
}

// site returns the site for the current settings.
func (a *API) site() *site {
	text := a.settings(a.cfg.State.View()).PublicURL
	if known := a.sited.Load(); known != nil && known.text == text {
		return known
	}
	now := &site{text: text}
	if public, err := publicURL(text); err == nil && public != nil {
		// Trust the public origin even if a proxy rewrites the Host header.
		if now.origin.AddTrustedOrigin(public.Scheme+"://"+public.Host) == nil {
			now.public = public
		}
	}
	a.sited.Store(now)
	return now
}

// CheckPublicURL returns an error if text is neither empty nor a valid public URL.
func CheckPublicURL(text string) error {
	_, err := publicURL(text)
	return err
}

// publicURL parses and normalizes the public URL. It returns nil if text is empty.
func publicURL(text string) (*url.URL, error) {
	if text == "" {
		return nil, nil
	}
	public, err := url.Parse(strings.TrimRight(text, "/"))
	isPage := err == nil && (strings.HasPrefix(public.Path, "/app") || public.Fragment != "")
	if err != nil || public.Scheme != "http" && public.Scheme != "https" || public.Host == "" || public.RawQuery != "" || public.User != nil || isPage {
		return nil, errors.New("the public URL must be http://HOST or https://HOST, as people type it, without the path of a page")
	}
	public.Host = strings.ToLower(public.Host) // as browsers write it
	if usual := map[string]string{"http": ":80", "https": ":443"}[public.Scheme]; strings.HasSuffix(public.Host, usual) {
		public.Host = strings.TrimSuffix(public.Host, usual)
	}
	return public, nil
}
