package settings

import (
	"errors"
	"net/url"
	"strings"
)

// ParsePublicURL parses and normalizes the public URL. It returns nil if text is empty.
func ParsePublicURL(text string) (*url.URL, error) {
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
