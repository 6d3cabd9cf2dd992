package cli

import (
	"context"
	"maps"
	"slices"
	"strings"

	"malla/httpapi/api"
)

// SaveKnownNodes saves the node addresses that the mesh reported during the commands, so that the next
// command can fail over if its server is down. Call it after a command has finished. Errors are
// ignored.
func (e *Env) SaveKnownNodes() {
	for _, s := range e.sessions {
		s.learn()
	}
	e.sessions = nil
}

// learn rereads the config before changing it, because other commands may have logged in or out in
// the meantime. It updates only the login that this session used.
func (s *session) learn() {
	named := s.Named()
	if named == nil || s.config.saveErr != nil {
		return
	}
	others := safeAddresses(s.login, append([]string{s.server}, named...))
	if slices.Equal(others, s.account.Others) {
		return
	}
	c, err := loadConfig(s.config.dir)
	if err != nil {
		return
	}
	if login, ok := c.Logins[s.login]; ok && login.Token == s.account.Token {
		login.Others = others
		c.Logins[s.login] = login
		_ = c.save()
	}
}

// safeAddresses returns those addresses of other nodes to which the token for server may be sent.
func safeAddresses(server string, addresses []string) []string {
	var safe []string
	for _, address := range addresses {
		if url := safeAddress(server, address); url != "" && url != server && !slices.Contains(safe, url) {
			safe = append(safe, url)
		}
	}
	return safe
}

// safeAddress returns the normalized address if it has the same scheme as server, and "" otherwise. This
// keeps a token used over HTTPS from being sent in plain text.
func safeAddress(server, address string) string {
	scheme, _, _ := strings.Cut(server, "://")
	if url, err := checkServer(address); err == nil && strings.HasPrefix(url, scheme+"://") {
		return url
	}
	return ""
}

// others returns the addresses of the mesh's other nodes. They are optional, so errors are ignored.
func (s *session) others(ctx context.Context) []string {
	nodes, err := s.Nodes(ctx)
	if err != nil {
		return nil
	}
	if named := s.Named(); named != nil {
		return safeAddresses(s.server, named)
	}
	var others []string // older nodes do not list them with their responses
	for _, n := range nodes {
		if !n.Self {
			others = append(others, n.URL)
		}
	}
	return safeAddresses(s.server, others)
}

// known returns the addresses of all other nodes: those that the mesh reports, followed by those
// saved earlier.
func (s *session) known(ctx context.Context) []string {
	all := s.others(ctx)
	for _, old := range s.account.Others {
		if !slices.Contains(all, old) {
			all = append(all, old)
		}
	}
	return all
}

// reuseLogin reuses the login of another node of the same mesh if there is none for this server. A token
// is sent only to addresses that its own mesh has reported. What a server claims about itself is
// not trusted, and only selects among those.
func (s *session) reuseLogin(ctx context.Context) {
	if s.account.Token != "" || len(s.config.Logins) == 0 {
		return
	}
	servers := slices.SortedFunc(maps.Keys(s.config.Logins), func(a, b string) int {
		if (a == s.config.Server) != (b == s.config.Server) {
			return map[bool]int{true: -1, false: 1}[a == s.config.Server] // try the last login first
		}
		return strings.Compare(a, b)
	})
	for _, login := range servers {
		if slices.Contains(s.config.Logins[login].Others, s.server) {
			s.use(login, s.server)
			return
		}
	}
	there, err := (&api.Client{Base: s.server, HTTP: s.HTTP}).Version(ctx)
	if err != nil || there.Mesh == "" {
		return
	}
	for _, login := range servers {
		if address := s.find(ctx, login, there); address != "" {
			s.use(login, address)
			return
		}
	}
}

// find asks the login's mesh for the address of the node that a server claims to be. It returns ""
// if there is no such node.
func (s *session) find(ctx context.Context, login string, node api.VersionInfo) string {
	a := s.config.Logins[login]
	home := &api.Client{Base: login, HTTP: s.HTTP, Token: a.Token, Others: a.Others}
	if here, err := home.Version(ctx); err != nil || here.Mesh != node.Mesh {
		return ""
	}
	nodes, err := home.Nodes(ctx)
	if err != nil {
		return ""
	}
	for _, n := range nodes {
		if n.Name == node.Node {
			return safeAddress(login, n.URL)
		}
	}
	return ""
}

// use switches the session to the node at address, with the login saved for another node.
func (s *session) use(login, address string) {
	s.login, s.server, s.account = login, address, s.config.Logins[login]
	others := safeAddresses(address, append([]string{login}, s.account.Others...))
	s.Client = &api.Client{Base: address, HTTP: s.HTTP, Token: s.account.Token, Others: others, Consistency: s.Consistency}
}
