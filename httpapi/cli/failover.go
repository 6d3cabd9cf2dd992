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
	if s.script {
		if s.MeshID != "" { // without it, the addresses cannot be checked
			s.saveTokenNodes(others)
		}
		return
	}
	if slices.Equal(others, s.account.Others) && s.MeshID == s.account.Mesh {
		return
	}
	c, err := loadConfig(s.config.dir)
	if err != nil {
		return
	}
	if login, ok := c.Logins[s.login]; ok && login.Token == s.account.Token {
		login.Others, login.Mesh = others, s.MeshID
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

// logins returns the servers that have a saved login, with that of the last login first.
func (c *config) logins() []string {
	servers := slices.Sorted(maps.Keys(c.Logins))
	if slices.Contains(servers, c.Server) {
		return union([]string{c.Server}, servers)
	}
	return servers
}

// loginFor returns the first of the given addresses that a saved login covers, and the server of
// that login. If there is none, both are the first address.
func (c *config) loginFor(given []string) (login, address string) {
	if slices.Equal(c.Logins[c.Server].Given, given) {
		return c.Server, given[0] // that address may also have an older login
	}
	for _, address := range given {
		if c.Logins[address].Token != "" {
			return address, address
		}
		for _, login := range c.logins() {
			if a := c.Logins[login]; slices.Contains(union(a.Given, a.Others), address) {
				return login, address
			}
		}
	}
	return given[0], given[0]
}

// reuseLogin reuses the login of another node of the same mesh if there is none for this server. A token
// is sent only to addresses that its own mesh has reported. What a server claims about itself is
// not trusted, and only selects among those.
func (s *session) reuseLogin(ctx context.Context) {
	if s.account.Token != "" || len(s.config.Logins) == 0 {
		return
	}
	there, err := s.Version(ctx)
	if err != nil || there.Mesh == "" {
		return
	}
	for _, login := range s.config.logins() {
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
	home := &api.Client{Base: login, HTTP: s.HTTP, Token: a.Token, Others: a.Others, Trusted: login, MeshID: a.Mesh}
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

// use switches the session to the node at address, with the login saved for a node of its mesh. That
// session goes to no other given address, unless the login covers it.
func (s *session) use(login, address string) {
	s.login, s.server, s.account = login, address, s.config.Logins[login]
	if s.account.Token == "" {
		s.account.Given = s.given
	}
	s.connect()
}

// useToken switches the session to a token that is meant for all given addresses.
func (s *session) useToken(token string) {
	saved := s.config.Logins[s.given[0]]
	s.login, s.server, s.account = s.given[0], s.given[0], account{User: saved.User, Token: token, Given: s.given}
	if learned, ok := s.config.readTokenNodes()[s.tokenKey()]; ok {
		s.account.Others, s.account.Mesh = learned.Others, learned.Mesh
	} else if len(s.given) == 1 && saved.Mesh != "" { // the last resort, because the login may be for an earlier mesh at that address
		s.account.Others, s.account.Mesh = union(saved.Given, saved.Others), saved.Mesh
	}
	s.connect()
}

// connect creates the client for the session's account.
func (s *session) connect() {
	a := s.account
	nodes := union([]string{s.server}, a.Given, safeAddresses(s.server, append([]string{s.login}, a.Others...)))
	s.Client = &api.Client{Base: nodes[0], Others: nodes[1:], Trusted: s.login, MeshID: a.Mesh, Token: a.Token, HTTP: s.HTTP, Consistency: s.Consistency}
}
