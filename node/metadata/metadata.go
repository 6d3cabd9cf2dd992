// Package metadata fetches descriptions and posters from TMDB, and missing album covers from
// MusicBrainz and the Cover Art Archive. It sends nothing unless the mesh settings turn a service on.
//
// Only the leader fetches. It links each item to the key of its film, series or album, asks the
// service once per key, and commits each answer, so that the next leader continues where it stopped.
// Package library presents the results like .nfo and image files.
//
// # Terms of the services
//
//   - TMDB allows about 40 requests per second, and keeping its data for six months: see
//     [state.TMDBRetention]. The web page shows the required logo and notice.
//   - MusicBrainz allows one request per second, and requires a contact in the User-Agent.
//
// # Concurrency
//
// Run may be called again after it has returned. Search is safe for concurrent use.
package metadata

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/pipeline"
	"malla/node/previews"
)

// Services holds the addresses of the services. Only tests set it; empty fields mean the real ones.
type Services struct {
	TMDB, TMDBImages string
	MusicBrainz      string
	CoverArt         string
	CoverArtFiles    string            // where CoverArt may redirect to, including subdomains
	Interval         time.Duration     // between two requests to a service; 0: what its terms allow
	Transport        http.RoundTripper // nil: the default
}

// Config configures a [Fetcher]. All fields but Services must be set.
type Config struct {
	Services Services
	State    state.Views
	Proposer state.Proposer
	Intake   BlobWriter
	Used     func() time.Time // when a user last sent a request to this node
	Now      func() time.Time
	Version  string
	Logger   *slog.Logger
}

// BlobWriter stores bytes on enough nodes.
type BlobWriter interface {
	Write(ctx context.Context, id string, r io.Reader, limit int64) (blobs.Blob, error)
}

// A Fetcher gets metadata from online services. Create it with [New].
type Fetcher struct {
	cfg                                     Config
	tmdb, tmdbImages, musicBrainz, coverArt *client
}

// New returns a [Fetcher] that sends nothing until Run or Search is called.
func New(cfg Config) *Fetcher {
	s := cfg.Services
	tmdb, musicBrainz := cmp.Or(s.Interval, 50*time.Millisecond), cmp.Or(s.Interval, 1100*time.Millisecond)
	return &Fetcher{
		cfg:         cfg,
		tmdb:        &client{base: cmp.Or(s.TMDB, "https://api.themoviedb.org"), interval: tmdb, transport: s.Transport},
		tmdbImages:  &client{base: cmp.Or(s.TMDBImages, "https://image.tmdb.org"), interval: tmdb, transport: s.Transport},
		musicBrainz: &client{base: cmp.Or(s.MusicBrainz, "https://musicbrainz.org"), interval: musicBrainz, transport: s.Transport},
		coverArt: &client{
			base:      cmp.Or(s.CoverArt, "https://coverartarchive.org"),
			files:     cmp.Or(s.CoverArtFiles, "https://archive.org"),
			interval:  musicBrainz,
			transport: s.Transport,
		},
	}
}

// Run fetches what is missing until ctx ends. Each service has its own worker, so that one that is
// slow or down does not delay the other.
func (f *Fetcher) Run(ctx context.Context) {
	var workers sync.WaitGroup
	for _, w := range []worker{
		{cfg: f.cfg, service: state.TMDB, kind: "video", fetch: f.fetchVideo},
		{cfg: f.cfg, service: state.MusicBrainz, kind: "audio", fetch: f.fetchCover},
	} {
		r := pipeline.Runner{State: f.cfg.State, Pause: settleTime, Start: func() pipeline.Stage { return new(w) }}
		workers.Go(func() { r.Run(ctx) })
	}
	workers.Wait()
}

// store stores a description or a preview pack.
func (f *Fetcher) store(ctx context.Context, data []byte) (blobs.Blob, error) {
	blob, err := f.cfg.Intake.Write(ctx, "", bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return blob, fmt.Errorf("store metadata: %w", err)
	}
	return blob, nil
}

// fetchImage downloads an image and stores its previews. They are zero if the image is missing or
// unusable, which must not lose the description.
func (f *Fetcher) fetchImage(ctx context.Context, from *client, r request, large string) (made state.Previews, err error) {
	data, err := from.get(ctx, r)
	if err != nil && !errors.Is(err, errUnusable) {
		return made, err
	}
	if err == nil {
		data, made.Parts, err = previews.PackImage(data, large)
	}
	if err != nil {
		f.cfg.Logger.Debug("online image skipped", "err", err)
		return state.Previews{}, nil
	}
	made.Pack, err = f.store(ctx, data)
	return made, err
}
