package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"net/url"
	"path/filepath"
	"strconv"
	"time"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/node/tools/mesh"
)

const (
	appSongs     = 100_000
	appPage      = 500   // songs of one answer, which is the most that apps ask for
	appPageLimit = 200.0 // ms for each, 99th percentile
	appBeginning = 64 << 10
	beginLimit   = 1000.0 // ms until a song begins that has to be encoded
	songTime     = 300    // seconds
)

// sing gives one user so many songs, twelve on an album and ten albums of each artist.
func (p *population) sing(songs int) {
	user := state.UserID(long("u", 0))
	p.do(state.AddUser{ID: user, Name: stateUser, Password: benchHash(), At: p.at})
	for n := range songs {
		c := content(n)
		c.Type, c.Kind, c.Duration, c.Container, c.BitRate = "audio/mpeg", "audio", 120+float64(n*7919%20_000)/100, "mp3", 192_000
		c.Streams = state.StreamsOf(state.Stream{Type: "audio", Codec: "mp3", Channels: 2, SampleRate: 44100, BitRate: 192_000})
		c.Tags = state.TagsOf(map[string]string{
			"title":  fmt.Sprintf("Song %06d", n),
			"artist": fmt.Sprint("Artist ", n/120),
			"album":  fmt.Sprint("Album ", n/12),
			"track":  strconv.Itoa(n%12 + 1),
			"genre":  "Pop",
			"date":   strconv.Itoa(1960 + n%60),
		})
		id, name := state.MediaID(long("m", n)), fmt.Sprintf("%06d.mp3", n)
		p.do(state.AddMedia{ID: id, Owner: user, Name: name, Place: fmt.Sprintf("Artist %d/Album %d/%s", n/120, n/12, name), Content: c, At: p.at})
		if n < differentBytes { // the others have the same bytes and get these looks, too; without any, the node would try to make them all the time
			p.do(state.SetLooks{ID: id, Blob: c.Blob.Ref, Looks: state.Previews{Pack: c.Blob, Parts: []string{"waveform.json"}}})
		}
	}
}

// apps has a music app read a large library, and begin a song.
func apps(ctx context.Context, s settings, out *report) (err error) {
	m, _, err := s.startPopulated(ctx, mesh.Config{Dir: filepath.Join(s.dir, "apps")}, allBytes(), func(p *population) { p.sing(appSongs) })
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, m.Close()) }()
	made, err := m.user.AddApp(ctx, httpapi.NewApp{Name: "bench"})
	if err != nil {
		return err
	}
	app := &musicApp{m.URL(0), url.Values{"apiKey": {made.Key}}}
	pages, whole, err := app.readLibrary(ctx)
	if err != nil {
		return err
	}
	asIs, smaller, err := app.beginSong(ctx, s, m.user)
	if err != nil {
		return err
	}
	out.title("A music app and a library of %d songs on one node", appSongs)
	p99 := quantile(pages, 0.99)
	out.table([][]string{
		{"", "times", "p50", "p99", "all", "limit", "verdict"},
		{
			fmt.Sprintf("search3, %d songs", appPage), strconv.Itoa(len(pages)), ms(quantile(pages, 0.5)), ms(p99),
			seconds(whole.Seconds()), ms(appPageLimit), out.atMost(p99, appPageLimit),
		},
		{"a song begins as it is", strconv.Itoa(len(asIs)), ms(quantile(asIs, 0.5)), ms(quantile(asIs, 0.99)), "", "", ""},
		{
			"a song begins that is made smaller", strconv.Itoa(len(smaller)), ms(quantile(smaller, 0.5)),
			ms(quantile(smaller, 0.99)), "", ms(beginLimit), out.atMost(quantile(smaller, 0.5), beginLimit),
		},
	})
	return nil
}

// A musicApp asks as those on phones do.
type musicApp struct {
	base  string
	login url.Values
}

// open returns the body of an answer.
func (a *musicApp) open(ctx context.Context, call string, args url.Values) (io.ReadCloser, error) {
	maps.Copy(args, a.login)
	args.Set("f", "json")
	res, err := mesh.Get(ctx, a.base+"/rest/"+call+"?"+args.Encode())
	if err != nil {
		return nil, err
	}
	if call == "stream" && res.Header.Get("Content-Type") == "application/json" {
		said, err := io.ReadAll(res.Body)
		return nil, errors.Join(fmt.Errorf("%s: %s", call, said), err, res.Body.Close())
	}
	return res.Body, nil
}

// ask reads an answer, or its beginning where most is not 0.
func (a *musicApp) ask(ctx context.Context, call string, most int64, args url.Values) ([]byte, error) {
	body, err := a.open(ctx, call, args)
	if err != nil {
		return nil, err
	}
	defer body.Close()
	return io.ReadAll(io.LimitReader(body, cmp.Or(most, math.MaxInt64)))
}

// readLibrary asks for all songs, and returns how many ms each page took.
func (a *musicApp) readLibrary(ctx context.Context) (pages []float64, whole time.Duration, err error) {
	began := time.Now()
	seen := map[string]bool{}
	for at := 0; ; at += appPage {
		asked := time.Now()
		text, err := a.ask(ctx, "search3", 0, url.Values{
			"query":       {""},
			"songCount":   {strconv.Itoa(appPage)},
			"songOffset":  {strconv.Itoa(at)},
			"albumCount":  {"0"},
			"artistCount": {"0"},
		})
		if err != nil {
			return nil, 0, err
		}
		pages = append(pages, took(asked))
		var told struct {
			Answer struct {
				Found struct{ Song []struct{ ID string } } `json:"searchResult3"`
			} `json:"subsonic-response"`
		}
		if err := json.Unmarshal(text, &told); err != nil {
			return nil, 0, fmt.Errorf("read search3: %w", err)
		}
		for _, song := range told.Answer.Found.Song {
			seen[song.ID] = true
		}
		if len(told.Answer.Found.Song) < appPage {
			break
		}
	}
	if len(seen) != appSongs {
		return nil, 0, fmt.Errorf("the app found %d songs of %d", len(seen), appSongs)
	}
	return pages, time.Since(began), nil
}

// beginSong returns after how many ms an app has the first bytes of a song: as it is, and in
// MP3 of several bit rates, none of which was made before.
func (a *musicApp) beginSong(ctx context.Context, s settings, u *user) (asIs, smaller []float64, err error) {
	path := filepath.Join(s.dir, "song.flac")
	if err := ffmpeg(ctx, "-f", "lavfi", "-i",
		fmt.Sprintf("aevalsrc=0.3*sin(2*PI*330*t)+0.05*random(0):s=44100:d=%d,aformat=s16", songTime), path); err != nil {
		return nil, nil, err
	}
	song, err := u.sendLarge(ctx, path)
	if err != nil {
		return nil, nil, err
	}
	for _, rate := range []int{64, 80, 96, 112, 128, 160, 192, 224, 256, 320} {
		began := time.Now()
		if _, err := a.ask(ctx, "stream", appBeginning, url.Values{"id": {song.ID}}); err != nil {
			return nil, nil, err
		}
		asIs = append(asIs, took(began))
		began = time.Now()
		if _, err := a.ask(ctx, "stream", appBeginning, url.Values{"id": {song.ID}, "maxBitRate": {strconv.Itoa(rate)}}); err != nil {
			return nil, nil, err
		}
		smaller = append(smaller, took(began))
	}
	return asIs, smaller, nil
}
