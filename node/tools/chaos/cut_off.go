package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"malla/httpapi"
	"malla/node/tools/sender"
)

// access is what somebody tries to revoke during an outage. Each outage has its own, because a
// change that failed may still take effect.
type access struct {
	link, app string // IDs
	session   string // token
}

var uploadLink = httpapi.NewShare{Inbox: true, ShareTerms: httpapi.ShareTerms{Room: new(int64(1e6))}}

// prepareOutage creates an access, and gives each resident of the home a song to change.
func (l *load) prepareOutage(ctx context.Context, home []int) (a access, err error) {
	err = keepTrying(ctx, "prepare an outage", func(ctx context.Context) error {
		c := &httpapi.Client{Base: l.mesh.URL(home[0])}
		if _, err := c.Login(ctx, "root", secret); err != nil {
			return err
		}
		link, linkErr := c.MakeShare(ctx, uploadLink)
		app, appErr := c.AddApp(ctx, httpapi.NewApp{Name: fmt.Sprint("outage ", time.Now().UnixMilli()), Password: secret})
		if err := errors.Join(linkErr, appErr); err != nil {
			return err
		}
		a = access{link: link.ID, app: app.ID, session: c.Token}
		return nil
	})
	if err != nil {
		return a, err
	}
	err = keepTrying(ctx, "use the home before its outage", func(ctx context.Context) error {
		for _, i := range home { // after a committed upload, the node knows the access too
			if waiting, err := l.residents[i].session(ctx); err != nil {
				return err
			} else if waiting {
				return errors.New("an upload has to wait")
			}
		}
		return nil
	})
	return a, err
}

// checkCutOff notes what a node does wrong whose home has been offline for some time.
func (l *load) checkCutOff(ctx context.Context, node int, a access, since time.Duration) {
	wrong := func(format string, args ...any) {
		l.ledger.lie(l.mesh.Name(node) + ", without a majority: " + fmt.Sprintf(format, args...))
	}
	patience := 15 * time.Second // a node that restarted alone need not answer at all
	if l.offline {
		if err := l.useOffline(ctx, node); err != nil {
			wrong("offline mode does not work: %v", err)
		}
		patience = time.Minute
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	var all sync.WaitGroup
	for what, try := range l.needMajority(ctx, node, a, since) {
		all.Go(func() {
			if err := try(); err == nil {
				wrong("%s succeeded", what)
			} else if p, is := errors.AsType[*httpapi.Problem](err); is && p.Status != http.StatusServiceUnavailable {
				wrong("%s: got status %d, want 503: %v", what, p.Status, err)
			}
		})
	}
	for _, way := range sender.Ways() {
		if way.FailsOver { // it would reach another home
			continue
		}
		all.Go(func() {
			want := sender.Failed
			if l.offline && way.MayWait {
				want = sender.Waiting
			}
			if got, err := l.sendBy(ctx, way, node, rand.Uint64()); got != want {
				wrong("upload by %s: got %s (%v), want %s", way.Name, got, err, want)
			}
		})
	}
	all.Wait()
}

// needMajority returns the requests that a cut-off node must refuse.
func (l *load) needMajority(ctx context.Context, node int, a access, since time.Duration) map[string]func() error {
	c, user := &httpapi.Client{Base: l.mesh.URL(node), Token: a.session}, &httpapi.Client{Base: l.mesh.URL(node), Token: l.token}
	errOf := func(_ any, err error) error { return err }
	requests := map[string]func() error{
		"revoking a link":          func() error { return c.Unshare(ctx, a.link) },
		"revoking an app password": func() error { return c.RemoveToken(ctx, a.app) },
		"ending a session":         func() error { return c.EndSession(ctx, "current") },
		"creating a link":          func() error { return errOf(c.MakeShare(ctx, uploadLink)) },
	}
	if l.offline {
		return requests
	}
	song := l.residents[node].known.id
	requests["rating"] = func() error {
		return errOf(user.SetTaste(ctx, song, httpapi.TasteChange{Rating: new(1 + rand.IntN(100))}))
	}
	requests["creating a playlist"] = func() error {
		return errOf(c.AddPlaylist(ctx, httpapi.NewPlaylist{Name: fmt.Sprint("probe ", time.Now().UnixNano())}))
	}
	if since > 70*time.Second { // the cut-off, and time to notice
		requests["the health check"] = func() error { return c.Health(ctx) }
		requests["reading"] = func() error { return errOf(user.Info(ctx, song)) }
	}
	return requests
}
