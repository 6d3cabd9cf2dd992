package jellyfin

import (
	"context"
	"crypto/rand"
	"sync"
	"time"

	"github.com/coder/websocket"
	"github.com/coder/websocket/wsjson"
)

const (
	// keepAlive is the timeout that apps are told. They send a message twice in this time.
	keepAlive = time.Minute

	lookEvery = time.Second // for changes
	// restFactor is how many times longer all sockets wait than one has looked. It keeps a scan of a large library from taking
	// more than 5% of a CPU here.
	restFactor = 20
)

// socket keeps a WebSocket open, and tells the app when the library or the user's data changes.
func (c *call) socket() error {
	conn, err := websocket.Accept(c.W(), c.R(), &websocket.AcceptOptions{InsecureSkipVerify: true}) // any origin: cookies grant nothing here
	if err != nil {
		return nil // Accept has responded
	}
	var reader sync.WaitGroup
	defer reader.Wait()
	defer conn.CloseNow()
	ctx, stop := context.WithCancel(c.R().Context())
	defer stop()
	feed := &feed{call: c}
	defer feed.close()
	feed.open()
	back := c.ReleaseView()
	defer func() { back() }()
	if send(ctx, conn, object{"MessageType": "ForceKeepAlive", "Data": keepAlive.Seconds()}) != nil {
		return nil
	}
	reader.Go(func() {
		defer stop()
		answerKeepAlives(ctx, conn)
	})
	ticker := time.NewTicker(lookEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return nil
		}
		back()
		if !c.StillSignedIn() || !c.Settings().Jellyfin {
			return nil
		}
		messages, upTo := feed.next()
		c.tree, back = nil, c.ReleaseView()
		for _, message := range messages {
			if send(ctx, conn, message) != nil {
				return nil
			}
		}
		feed.sent(upTo)
	}
}

func send(ctx context.Context, conn *websocket.Conn, message object) error {
	ctx, cancel := context.WithTimeout(ctx, keepAlive)
	defer cancel()
	message["MessageId"] = publicID(rand.Text())
	return wsjson.Write(ctx, conn, message)
}

// answerKeepAlives answers the app's messages, until it has been silent for too long.
func answerKeepAlives(ctx context.Context, conn *websocket.Conn) {
	for {
		limited, cancel := context.WithTimeout(ctx, 2*keepAlive)
		_, _, err := conn.Read(limited)
		if cancel(); err != nil || send(ctx, conn, object{"MessageType": "KeepAlive"}) != nil {
			return
		}
	}
}

// A feed follows a journal for one socket. It continues where the login's last socket has ended.
type feed struct {
	*call
	journal *journal // nil until the mesh has a leader
	done    func()
	told    int64
}

func (f *feed) open() {
	j, done, err := f.openJournal()
	if f.tree = nil; err != nil {
		return
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if _, known := j.Told[f.login.tokenID()]; !known {
		j.Told[f.login.tokenID()] = j.Latest
	}
	f.journal, f.done, f.told = j, done, j.Told[f.login.tokenID()]
}

func (f *feed) close() {
	if f.journal != nil {
		f.done()
	}
}

// next returns the messages that are due, and the time up to which they go.
func (f *feed) next() (messages []object, upTo int64) {
	if f.journal == nil {
		if f.open(); f.journal == nil {
			return nil, 0
		}
	}
	j, all := f.journal, &f.env.journals
	j.mu.Lock()
	defer j.mu.Unlock()
	if began := time.Now(); j.isBehind(f.View()) && !all.isPaused(began) {
		f.update(j)
		f.saveNew(j)
		all.pause(restFactor * time.Since(began))
	}
	if j.dateStopped(); j.Latest <= f.told {
		return nil, f.told
	}
	return f.messages(f.changesSince(j, f.told)), j.Latest
}

func (f *feed) sent(upTo int64) {
	if upTo > f.told {
		f.journal.mu.Lock()
		defer f.journal.mu.Unlock()
		f.told, f.journal.Told[f.login.tokenID()] = upTo, upTo
	}
}

func (all *journals) isPaused(now time.Time) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	return now.Before(all.paused)
}

func (all *journals) pause(d time.Duration) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if now := time.Now(); all.paused.Before(now) {
		all.paused = now
	}
	all.paused = all.paused.Add(d)
}
