package cli

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"malla/httpapi/cli/local"
)

// checkServers is like [checkServer] for a list that is separated by commas. If one address has
// https, that is the default for the others.
func checkServers(list string) ([]string, error) {
	var servers []string
	for one := range strings.SplitSeq(list, ",") {
		if one = strings.TrimSpace(one); one == "" {
			continue
		}
		if !strings.Contains(one, "://") && strings.Contains(strings.ToLower(list), "https://") {
			one = "https://" + one
		}
		server, err := checkServer(one)
		if err != nil {
			return nil, err
		}
		servers = union(servers, []string{server})
	}
	if len(servers) == 0 {
		return nil, errNoServer
	}
	return servers, nil
}

// union returns the elements of the lists in order, each once.
func union(lists ...[]string) (all []string) {
	for _, one := range slices.Concat(lists...) {
		if !slices.Contains(all, one) {
			all = append(all, one)
		}
	}
	return all
}

// tokenNodes is what commands with MALLA_TOKEN have learned about the token's mesh. It is stored in
// nodes.json, next to the config.
type tokenNodes struct {
	Mesh   string    `json:"mesh,omitempty"`
	Others []string  `json:"others"`
	Saved  time.Time `json:"saved"`
}

// keepTokenNodes is how long nodes.json keeps the entry of an unused token.
const keepTokenNodes = 400 * 24 * time.Hour

// tokenKey identifies a token and its server without revealing the token.
func (s *session) tokenKey() string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(s.login+" "+s.account.Token)))
}

// readTokenNodes returns the entries of nodes.json, or none if it cannot be read.
func (c *config) readTokenNodes() (all map[string]tokenNodes) {
	if c.saveErr != nil || local.ReadJSON(filepath.Join(c.dir, "nodes.json"), &all) != nil || all == nil {
		return map[string]tokenNodes{}
	}
	return all
}

// saveTokenNodes ignores errors, because scripts often have no writable home directory.
func (s *session) saveTokenNodes(others []string) {
	all := s.config.readTokenNodes()
	if old := all[s.tokenKey()]; slices.Equal(old.Others, others) && old.Mesh == s.MeshID && time.Since(old.Saved) < 24*time.Hour {
		return
	}
	maps.DeleteFunc(all, func(_ string, n tokenNodes) bool { return time.Since(n.Saved) > keepTokenNodes })
	all[s.tokenKey()] = tokenNodes{s.MeshID, others, time.Now().UTC()}
	_ = local.WriteJSON(filepath.Join(s.config.dir, "nodes.json"), all)
}
