package demo

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	mathrand "math/rand/v2"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"malla/blobs/retry"
	"malla/httpapi/api"
)

const user = "demo"

var setupLink = regexp.MustCompile(`#setup=([\w-]+)\s`)

// signIn creates the administrator and a file that signs a shell in, and starts to watch the mesh.
func (d *demo) signIn(ctx context.Context) error {
	limited, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	password := strings.ToLower(rand.Text()[:10])
	var token string
	err := d.retry(limited, func(ctx context.Context, c *api.Client) error {
		setup, err := d.setupToken()
		if err != nil {
			return err
		}
		if _, err := c.Setup(ctx, setup, user, password); err != nil {
			if _, login := c.Login(ctx, user, password); login != nil { // an earlier try may have succeeded
				return err
			}
		}
		made, err := c.AddToken(ctx, api.NewScriptToken{Name: "demo-" + rand.Text()[:4], Scopes: []string{"everything"}, Password: password})
		token = made.Token
		return err
	})
	if err != nil {
		return fmt.Errorf("sign in: %w", err)
	}
	var urls []string
	var env strings.Builder
	for _, n := range d.nodes {
		urls = append(urls, n.url())
		fmt.Fprintf(&env, "export %s=%s\n", strings.ToUpper(n.name), n.url())
	}
	fmt.Fprintf(&env, "export MALLA_SERVER=%s\nexport MALLA_TOKEN=%s\n", strings.Join(urls, ","), token)
	fmt.Fprintf(&env, "export MALLA_CONFIG_DIR=%s\n", shellQuote(d.path("config")))
	if err := os.WriteFile(d.path("env"), []byte(env.String()), 0o600); err != nil {
		return err
	}
	d.locked(func() {
		d.password, d.token, d.envFile = password, token, d.path("env")
		if !d.keys {
			d.events = slices.Concat(d.events, []string{""}, d.access(), []string{""})
		}
	})
	d.tasks.Go(func() { d.poll(ctx) })
	return nil
}

// waitForVoters waits until the mesh survives as many failures as its size allows.
func (d *demo) waitForVoters(ctx context.Context) error {
	d.begin("Waiting until the nodes can vote")
	limited, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	want := []int{0, 1, 2, 3, 3, 5}[min(len(d.nodes), 5)]
	if err := d.until(limited, func() bool {
		_, voters := d.voters()
		return voters >= want && !slices.ContainsFunc(d.nodes, func(n *node) bool { return n.status.Slots == 0 })
	}); err != nil {
		return fmt.Errorf("wait until %d nodes vote and all can convert: %w", want, err)
	}
	return nil
}

func (d *demo) setupToken() (string, error) {
	for _, n := range d.nodes {
		log, err := os.ReadFile(d.path(n.name + ".log"))
		if err != nil {
			return "", err
		}
		if found := setupLink.FindSubmatch(log); found != nil {
			return string(found[1]), nil
		}
	}
	return "", errors.New("no node has printed a setup link")
}

// A request uses the API of one node.
type request func(context.Context, *api.Client) error

var errNodeDown = errors.New("the node is not running")

// ask points c at the node and sends a request. It returns errNodeDown as soon as the node is paused or dies.
func (d *demo) ask(ctx context.Context, c *api.Client, n *node, send request) error {
	if n == nil {
		return errNodeDown
	}
	var up context.Context
	d.locked(func() { up, c.Base, c.Token = n.up, n.url(), d.token })
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(up, cancel)()
	err := send(ctx, c)
	d.locked(func() {
		if err != nil && up.Err() != nil {
			err = errNodeDown
		}
	})
	return err
}

// anyNode returns a random running node, or nil.
func (d *demo) anyNode() *node {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, i := range mathrand.Perm(len(d.nodes)) {
		if d.nodes[i].is == running {
			return d.nodes[i]
		}
	}
	return nil
}

// retry sends a request to running nodes until one accepts or refuses it.
func (d *demo) retry(ctx context.Context, send request) error {
	return d.persist(ctx, func() error { return d.ask(ctx, &api.Client{Consistency: api.Strong}, d.anyNode(), send) })
}

// persist repeats try while failed nodes may be the cause of its error. It waits without a limit
// for a user who keeps nodes down.
func (d *demo) persist(ctx context.Context, try func() error) error {
	for began := time.Now(); ; {
		err := try()
		p, answered := errors.AsType[*api.Problem](err)
		_, local := errors.AsType[*fs.PathError](err)
		if err == nil || local || answered && (p.Status < 500 || p.Status == http.StatusInsufficientStorage) {
			return err
		}
		d.locked(func() {
			if d.keys && slices.ContainsFunc(d.nodes, (*node).down) {
				began = time.Now()
			}
		})
		if time.Since(began) > patience || !retry.Sleep(ctx, tick) {
			return err
		}
	}
}

var errSignedOut = errors.New("the demo's token was revoked, for example by a new password: start the demo again")

// poll copies the nodes' status and the job into the state until ctx ends.
func (d *demo) poll(ctx context.Context) {
	c := &api.Client{} // one session, so that no node answers with an older job than the last did
	var n *node
	refusals := 0
	for retry.Sleep(ctx, tick) {
		err := d.ask(ctx, c, n, func(ctx context.Context, c *api.Client) error {
			ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
			defer cancel()
			all, err := c.Nodes(ctx)
			if err != nil {
				return err
			}
			var job api.Job
			if d.locked(func() { d.updateNodes(all); job = d.job }); !active(job) {
				return nil
			}
			if job, err = c.Job(ctx, job.ID); err == nil {
				d.locked(func() { d.updateJob(job) })
			}
			return err
		})
		if err != nil {
			n = d.anyNode()
		}
		if err == nil {
			refusals = 0
		} else if api.StatusOf(err) == http.StatusUnauthorized {
			refusals++
		}
		d.locked(func() { d.signedOut = refusals >= 10 }) // one node may not know a new token yet
	}
}

func (s *state) updateNodes(all []api.NodeStatus) {
	s.added = slices.DeleteFunc(slices.Clone(all), func(o api.NodeStatus) bool {
		return slices.ContainsFunc(s.nodes, func(n *node) bool { return n.name == o.Name })
	})
	for _, n := range s.nodes {
		i := slices.IndexFunc(all, func(o api.NodeStatus) bool { return o.Name == n.name })
		if i < 0 {
			continue
		}
		if all[i].Role == "leader" && n.status.Role != "leader" && !n.down() {
			s.log("%s is the leader", n.name)
		}
		if all[i].State == "dead" && n.status.State != "dead" && n.down() {
			s.log("The mesh declared %s dead", n.name)
		}
		n.status = all[i]
	}
}
