// Package playback sends the content of files: downloads, zip archives, HLS streams, previews, subtitles and lyrics.
// It has the REST routes for that, and implements [endpoint.Downloads] for all protocols.
package playback

import (
	"context"
	"os"

	lru "github.com/hashicorp/golang-lru/v2"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/items"
	"malla/httpapi/openapi"
	"malla/node/library/catalog"
)

type (
	doc  = openapi.Operation
	with = []openapi.Parameter
)

// Config holds what a [Server] needs. The fields that httpapi.Config also has are documented there.
type Config struct {
	Env          endpoint.Env
	Items        *items.Presenter
	OpenBlob     func(context.Context, blobs.Ref) (blobs.Reader, error)
	Streams      Streams
	SongAs       func(ctx context.Context, item state.Media, format string, kilobits int, from float64) (blobs.Reader, error)
	StreamStatus func(state.Media) (canCopy bool, speed float64)
	Tagged       func(context.Context, state.Media) (*os.File, error)
	TaggedBefore func(context.Context, state.Media) (file *os.File, known bool)
	Wanted       func(state.MediaID)
	Started      func()           // counts a read of an item from its beginning
	Playing      func(key string) // notes that a pair of item and reader is active
}

// Streams converts items that a player cannot play directly, to HLS or to a lower bit rate.
type Streams interface {
	// Open returns a part of the item's stream and its content type, as soon as the part is
	// complete. The part is master.m3u8 or something that it references. burn is the image subtitle
	// track to burn into the video, if any. A *state.Error can be shown to users;
	// errors.ErrUnsupported means that no node can produce the part. The caller closes body.
	Open(ctx context.Context, item state.Media, part, burn string) (body blobs.Reader, kind string, err error)
	// Song returns an item's audio from the given second on, as MP3 of at most kilobits per second.
	// Reading stops when ctx is done. Errors, including read errors, are as for Open.
	Song(ctx context.Context, item state.Media, kilobits int, from float64) (blobs.Reader, error)
}

// A Server sends files on one node.
type Server struct {
	Config
	guests  *guests
	ladders *lru.Cache[blobs.Ref, ladderDirectory]
}

// New returns a server.
func New(cfg Config) *Server {
	ladders, _ := lru.New[blobs.Ref, ladderDirectory](keptLadders) // fails only for a size below 1
	return &Server{cfg, newGuests(), ladders}
}

// A call is one request that reads files.
type call struct {
	endpoint.Core
	*Server
	viewer *items.Viewer
}

// For returns the downloads of a request.
func (s *Server) For(c endpoint.Core) endpoint.Downloads { return call{c, s, s.Items.For(c)} }

func (s *Server) handle(serve func(call) error) func(endpoint.Request) error {
	return func(c endpoint.Request) error { return serve(call{c, s, s.Items.For(c)}) }
}

// Routes returns the routes that read the content of files.
func (s *Server) Routes() endpoint.Group {
	return endpoint.Group{Name: "Files", Routes: []endpoint.Route{
		{
			Method: "GET",
			Path:   "/media/:ref",
			Right:  auth.Link,
			Scope:  auth.Read,
			Handle: s.handle(call.readMedia),
			Doc: doc{
				ID:     "downloadMedia",
				Text:   "Download a file",
				With:   with{endpoint.RangeParam, endpoint.SaveParam},
				Gives:  openapi.Body{Kind: "*/*"},
				Ranges: true,
			},
		},
		{
			Method: "GET",
			Path:   "/media/:ref/poster",
			Right:  auth.Link,
			Scope:  auth.Read,
			Handle: s.handle(withItem(call.poster)),
			Doc: doc{
				ID:   "getPoster",
				Text: "Get the cover of a song or the poster of a video",
				With: with{
					endpoint.SizeParam,
					openapi.Query("of", "Get the image of its `album`, `artist`, `series` or `season` instead",
						[]string{catalog.OfAlbum, catalog.OfArtist, catalog.OfSeries, catalog.OfSeason}),
					openapi.Query("type", "Other artwork of a video: `backdrop`, `landscape`, or "+
						"`logo`, which is a PNG", []string{catalog.Backdrop, catalog.Landscape, catalog.Logo}),
				},
				Gives: []openapi.Body{{Kind: "image/jpeg"}, {Kind: "image/png"}},
			},
		},
		{
			Method: "GET",
			Path:   "/media/:ref/thumbs.vtt",
			Right:  auth.Link,
			Scope:  auth.Read,
			Handle: s.handle(withItem(call.thumbs)),
			Doc: doc{
				ID:    "getThumbs",
				Text:  "Get the thumbnail index of a video",
				More:  "As WebVTT with `#xywh=`.",
				Gives: openapi.Body{Kind: "text/vtt", Value: ""},
			},
		},
		{
			Method: "GET",
			Path:   "/media/:ref/thumbs/:n",
			Right:  auth.Link,
			Scope:  auth.Read,
			Handle: s.handle(withItem(call.thumbs)),
			Doc: doc{
				ID:    "getThumb",
				Text:  "Get a sprite sheet of up to 100 thumbnails",
				Gives: openapi.Body{Kind: "image/jpeg"},
			},
		},
		{
			Method: "GET",
			Path:   "/media/:ref/waveform.json",
			Right:  auth.Link,
			Scope:  auth.Read,
			Handle: s.handle(withItem(call.SendWaveform)),
			Doc: doc{
				ID:    "getWaveform",
				Text:  "Get the waveform of a file",
				More:  "`peaks` always has 800 numbers, from 0 to 255 (the loudest).",
				Gives: api.Waveform{},
			},
		},
		{
			Method: "GET",
			Path:   "/media/:ref/hls/*part",
			Right:  auth.Link,
			Scope:  auth.Read,
			Handle: s.handle(call.hls),
			Doc: doc{
				ID:     "streamMedia",
				Text:   "Stream a file as HLS",
				More:   "For players that cannot play the file itself. Start with `master.m3u8`. A ladder has all its files here, also `manifest.mpd`.",
				With:   append(endpoint.StreamParams, endpoint.RangeParam),
				Gives:  endpoint.StreamBodies,
				Ranges: true,
			},
		},
		{
			Method: "GET",
			Path:   "/media/:ref/words",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.songLyrics),
			Doc: doc{
				ID:    "getWords",
				Text:  "Get the lyrics of a song",
				More:  "From a sidecar file, `song.lrc` or `song.txt`, or else from the song's tags.",
				Gives: api.Words{},
			},
		},
		{
			Method: "GET",
			Path:   "/media/:ref/playback",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.playback),
			Doc: doc{
				ID:   "getPlayback",
				Text: "Check whether a file is converted for your player, why, and how fast",
				More: "`speed` is measured by the node that streams it to you.",
				With: with{
					openapi.Query("supports", "Containers and codecs that your player supports, such as `video/mp4,h264,aac`", ""),
					openapi.Query("quality", "The quality being played, such as `v720`", ""),
				},
				Gives: api.Playback{},
			},
		},
		{
			Method: "GET",
			Path:   "/media/:ref/segments",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.listSegments),
			Doc: doc{
				ID:    "listSegments",
				Text:  "List the intro and credits of a video",
				More:  "They come from chapter titles. Intros are also detected in the background, by comparing the episodes of a season.",
				Gives: api.MediaSegments{},
			},
		},
		{
			Method: "POST",
			Path:   "/media/:ref/url",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.signMedia),
			Doc: doc{
				ID:   "signMedia",
				Text: "Create a signed address",
				More: "The address gives access to the file without a token, until `expires_at` or until the session or " +
					"token that created it ends. `device_url` is the same address for a TV or a speaker, which cannot use `localhost`.",
				With: with{
					openapi.Query("minutes", "Minutes until it expires: up to 240, or for long items twice their length plus an hour. "+
						"The default is the maximum", 0),
				},
				Gives: api.SignedURL{},
			},
		},
		{
			Method: "GET",
			Path:   "/archive",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.archive),
			Doc: doc{
				ID:   "downloadArchive",
				Text: "Download several files as one zip file",
				With: with{
					openapi.Repeated(openapi.Query("media", "Name, path or id of a file. Repeat it for several", "")),
					openapi.Query("album", "Id of an album", ""),
					openapi.Query("playlist", "Id of a playlist", ""),
					openapi.Query("folder", "Path of a folder, with everything in it", ""),
					openapi.Query("owner", "Name of the folder's owner, if it is not yours", ""),
				},
				Gives: openapi.Body{Kind: "application/zip"},
			},
		},
		{
			Method: "POST",
			Path:   "/archive",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.archive),
			Doc: doc{
				ID:    "downloadLongArchive",
				Text:  "Download a zip file, with a long list of files sent as a form",
				Takes: openapi.Body{Kind: "application/x-www-form-urlencoded", Value: archiveForm{Media: []string{"song.mp3"}}},
				Gives: openapi.Body{Kind: "application/zip"},
			},
		},
	}}
}
