package node

import (
	"fmt"
	"net/http"

	"malla/httpapi/jellyfin"
)

func (c Config) checkJellyfinWeb() error {
	if c.JellyfinWeb == "" {
		return nil
	}
	if err := jellyfin.CheckWebClient(c.JellyfinWeb); err != nil {
		return fmt.Errorf("--jellyfin-web %s: %w: name the folder that has its index.html", c.JellyfinWeb, err)
	}
	if err := checkAddress(c.JellyfinHTTP); err != nil {
		return fmt.Errorf("--jellyfin-http %q: want HOST:PORT or :PORT", c.JellyfinHTTP)
	}
	return nil
}

// bindJellyfinWeb opens the port for jellyfin-web, if the node has a copy.
func (n *Node) bindJellyfinWeb() (err error) {
	if n.cfg.JellyfinWeb == "" {
		return nil
	}
	if n.jellyfinWeb, err = n.listen(n.cfg.JellyfinHTTP); err != nil {
		return fmt.Errorf("--jellyfin-http %s: %w", n.cfg.JellyfinHTTP, err)
	}
	if portOf(n.jellyfinWeb.Addr()) == portOf(n.public.Addr()) { // on another host address; requests are told apart by their port
		return InvalidSetting(fmt.Errorf("--jellyfin-http %s: give it another port than --http", n.cfg.JellyfinHTTP))
	}
	return nil
}

// JellyfinWebAddr returns the address at which the node serves jellyfin-web, or "".
func (n *Node) JellyfinWebAddr() string {
	if n.jellyfinWeb == nil {
		return ""
	}
	return n.jellyfinWeb.Addr().String()
}

// withJellyfinWeb returns a handler that gives the port for jellyfin-web nothing else of the API.
func (n *Node) withJellyfinWeb(api http.Handler) http.Handler {
	if n.jellyfinWeb == nil {
		return api
	}
	apart := jellyfin.WithWebClient(api, n.cfg.JellyfinWeb)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if cameTo(n.jellyfinWeb, r) {
			apart.ServeHTTP(w, r)
		} else {
			api.ServeHTTP(w, r)
		}
	})
}
