package cli

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"malla/httpapi"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// collections are folders as people have them. A line is a file, how it is made (see
// [collection.make]) and what it is in the library; "-" is no song or film. Other lines are an album,
// or what malla says. Collections in which only names count are in package naming.
var collections = map[string]string{
	"a camcorder's card": `
Camcorder/PRIVATE/AVCHD/BDMV/STREAM/00000.MTS < film 1 mpegts => own 00000
Camcorder/PRIVATE/AVCHD/BDMV/STREAM/00001.MTS < film 1 mpegts => own 00001`,
	"samples and themes": `
Films/Old Tree (2013)/Old Tree (2013).mkv < film 1 matroska => film Old Tree 2013
Films/Old Tree (2013)/sample.mkv < film 1 matroska => extra sample
Films/Old Tree (2013)/backdrops/leaves.mkv < film 1 matroska => extra Old Tree 2013
Films/Old Tree (2013)/theme.mp3 < song 1 mp3 => -
TV/Harbour/theme-music/1. Opening.mp3 < song 1 mp3 => -`,
	"a Blu-ray": `
Films/Sintel (2012)/BDMV/STREAM/00000.m2ts < film 1 mpegts => extra Sintel 2012
Films/Sintel (2012)/BDMV/STREAM/00001.m2ts < film 3 mpegts => film Sintel 2012`,
	"a DVD": `
Films/Old (1960)/VIDEO_TS/VTS_01_0.VOB < film 1 vob => extra Old 1960
Films/Old (1960)/VIDEO_TS/VTS_01_1.VOB < film 1 vob => film Old 1960 and 1 more
Films/Old (1960)/VIDEO_TS/VTS_01_2.VOB < film 1 vob => film Old 1960
Films/Casa (1942).iso < other => -
says Casa (1942).iso`,
	"a Video CD": `
Films/River (1994)/MPEGAV/AVSEQ01.DAT < sectors => film River 1994 plays
Films/River (1994)/notes.dat < other => -`,
	"rare endings": `
Videos/GS010128.360 < film 1 mp4 => own GS010128
Videos/Evening.dvr-ms < film 1 asf => film Evening
Videos/Morning.wtv < film 1 wtv => film Morning plays`,
	"RealMedia": `
Talks/talk.ra < song 2 rm -c:a real_144 -ar 8000 => song of Talks plays`,
	"Live Photos": `
Photos/IMG_0001.JPG < picture => -
Photos/IMG_0001.MOV < film 3 mov => extra IMG_0001
Photos/IMG_0002.MOV < film 3 mov => own IMG_0002`,
	"sounds with the name of a film": `
Films/Movie (2010)/Movie (2010).mkv < film 3 matroska => film Movie 2010 plays pt-BR
Films/Movie (2010)/Movie (2010).pt-BR.eac3 < song 3 eac3 => -
Music/Eva/Sunrise.mp4 < film 1 mp4 => film Sunrise
Music/Eva/Sunrise.mp3 < song 1 mp3, title=Sunrise, artist=Eva, album=Singles => song Sunrise by Eva of Singles
album Singles by Eva: 1`,
	"audiobooks": `
Audiobooks/Ana/The Long Book/Part 1/Chapter 10.mp3 < song 1 mp3 => song by Ana of The Long Book disc 1
Audiobooks/Ana/The Long Book/Part 2/Chapter 1.mp3 < song 1 mp3 => song by Ana of The Long Book disc 2
Audiobooks/Ana/The Sea/Book 1 - Salt/01.mp3 < song 1 mp3 => song by Ana of Salt track 1
album The Long Book by Ana: 2`,
	"box sets": `
Music/Ana/Soup/Digital Media 01/1.mp3 < song 1 mp3, title=A, artist=Ana, album=Soup, track=1 => song A by Ana of Soup disc 1 track 1
Music/Ana/Soup/Digital Media 02/1.mp3 < song 1 mp3, title=A, artist=Ana, album=Soup, track=1 => song A by Ana of Soup disc 2 track 1
Music/Ana/Soup/Artwork/Front.jpg < picture => -
Music/Ana/Box/CD1 - Live/01 Take.mp3 < song 1 mp3 => song Take by Ana of Box disc 1 track 1
album Soup by Ana: 2 with a cover`,
	"classical music": `
Music/Fourth/1.flac < song 1 flac, composer=Beethoven, ensemble=Orchestra, album=Fourth, title=Adagio => song Adagio by Orchestra of Fourth
album Fourth by Orchestra: 1`,
	"names with dots": `
Music/Choir/...And Silence/...One More.mp3 < song 1 mp3 => song by Choir of ...And Silence
Music/Choir/.hidden.mp3 < song 1 mp3 => -
says .hidden.mp3`,
	"copy protection": `
Bought/Song.m4p < other => -
Bought/Book.aax < other => -
says copy-protected
says Song.m4p
says Book.aax`,
	"an album artist with a space": `
Music/Drive/1.flac < song 1 flac, title=A, artist=One, album=Drive, ALBUM ARTIST=Mixer => song A by One of Drive
Music/Drive/2.wv < song 1 wv, title=B, artist=Two, album=Drive, ALBUM ARTIST=Mixer => song B by Two of Drive
album Drive by Mixer: 2`,
	"one file in two places": `
Music/Bob/Walk/02 Rain.mp3 < song 1 mp3, title=Rain, artist=Bob, album=Walk, track=2 => song Rain by Bob of Walk track 2
Music/Car/17 Rain.mp3 < hardlink Music/Bob/Walk/02 Rain.mp3 => song Rain by Bob of Walk track 2
album Walk by Bob: 1`,
	"linked folders": `
../Disk/Roads/01 Road.mp3 < song 1 mp3, title=Road, artist=Cleo, album=Roads => -
Music/Roads < symlink ../Disk/Roads => -
album Roads by Cleo: 1`,
	"only an APEv2 tag": `
Music/Loud/2.mp3 < ape, Title=Peak, Artist=Dora, Album=Loud, Track=2 => song Peak by Dora of Loud track 2`,
	"a soundtrack": `
Music/Soundtracks/Summer/1.mp3 < song 1 mp3, title=A, artist=Ana, album=Summer => song A by Ana of Summer
Music/Soundtracks/Summer/2.mp3 < song 1 mp3, title=B, artist=Bob, album=Summer => song B by Bob of Summer
album Summer by Various Artists: 2`,
	"two formats": `
Music/Emil/Paths [FLAC]/1.flac < song 1 flac, title=A, artist=Emil, album=Paths, track=1 => song A by Emil of Paths track 1
Music/Emil/Paths [MP3]/1.mp3 < song 1 mp3, title=A, artist=Emil, album=Paths, track=1 => song A by Emil of Paths track 1
album Paths by Emil: 1`,
	"no tags": `
Music/Finn - Night (2004)/01 - Finn - Road.mp3 < song 1 mp3 => song Road 2004 by Finn of Night track 1
Music/Finn/Live/101 Hello.mp3 < song 1 mp3 => song Hello by Finn of Live disc 1 track 1
Music/Finn/Live/201 Evening.mp3 < song 1 mp3 => song Evening by Finn of Live disc 2 track 1`,
	"a cue sheet in WavPack": `
Music/Gus/Inside.wv < song 4 wv, artist=Gus, album=Inside, Cuesheet=FILE "a.wav" WAVE|TRACK 01 AUDIO|INDEX 01 00:00:00|TRACK 02 AUDIO|INDEX 01 00:02:00| => songs
album Inside by Gus: 2`,
}

// A collection is a folder, and what the library should make of it.
type collection struct {
	t      *testing.T
	dir    string
	made   map[string][]byte // by their recipes
	files  map[string]string // path -> what it is
	albums []string
	says   []string
}

// TestCollections imports them by malla put, and as the folder of a node.
func TestCollections(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	c := &collection{t: t, dir: filepath.Join(t.TempDir(), "All"), made: map[string][]byte{}, files: map[string]string{}}
	names, ways := slices.Sorted(maps.Keys(collections)), []string{"put", "folder"}
	for _, name := range names {
		c.write(collections[name])
	}
	for _, way := range ways {
		t.Run(way, func(t *testing.T) {
			suite.LongExcept(t, "put")
			simnet.Run(t, func(t *testing.T) {
				nd := nodetest.New(t, 1, nodetest.Looks).Node(0) // previews for the covers
				admin, s := nd.Admin(), adminAt(t, nd)
				args := map[string][]string{"put": {"put"}, "folder": {"folders", "add"}}[way]
				_, said, code := s.run("", append(args, c.dir, "--as", "/")...)
				if code != 0 {
					t.Fatalf("exit code %d: %s, want code 0", code, said)
				}
				nodetest.Eventually(t, "the library has it all", func() error {
					if way == "folder" {
						said, _, _ = s.run("", "folders")
					}
					return errors.Join(c.check(t, admin), c.checkSaid(said))
				})
				c.play(t, admin)
			})
		})
	}
}

func (c *collection) write(lines string) {
	for line := range strings.SplitSeq(strings.TrimSpace(lines), "\n") {
		if album, ok := strings.CutPrefix(line, "album "); ok {
			c.albums = append(c.albums, album)
			continue
		}
		if text, ok := strings.CutPrefix(line, "says "); ok {
			c.says = append(c.says, text)
			continue
		}
		where, rest, _ := strings.Cut(line, " < ")
		recipe, want, _ := strings.Cut(rest, " => ")
		c.files[where] = want
		at := filepath.Join(c.dir, where)
		kind, target, _ := strings.Cut(recipe, " ")
		if link := map[string]func(string, string) error{"hardlink": os.Link, "symlink": os.Symlink}[kind]; link != nil {
			if err := errors.Join(os.MkdirAll(filepath.Dir(at), 0o700), link(filepath.Join(c.dir, target), at)); err != nil {
				c.t.Fatal(err)
			}
			continue
		}
		data := c.make(recipe)
		if slices.Contains([]string{".mp3", ".mkv", ".MOV", ".MTS", ".m2ts", ".VOB"}, path.Ext(where)) && kind != "ape," {
			data = append(slices.Clone(data), make([]byte, len(c.files))...) // no two are the same
		}
		lays(c.t, at, data)
	}
}

// make returns a file by its recipe: "film" or "song" with seconds, FFmpeg's format and options,
// or another kind; then tags.
func (c *collection) make(recipe string) []byte {
	if data, ok := c.made[recipe]; ok {
		return data
	}
	tags := strings.Split(recipe, ", ")
	words := strings.Fields(tags[0])
	var args []string
	switch words[0] {
	case "other":
		return []byte("nothing that plays")
	case "sectors":
		return videoCD(c.make("film 1 vcd -c:v mpeg1video -packetsize 2324"))
	case "ape":
		return slices.Concat(c.make("song 1 mp3 -id3v2_version 0"), apeTag(tags[1:]))
	case "picture":
		args = strings.Fields("-f lavfi -i color=red:s=64x64 -frames:v 1 -f mjpeg")
	case "film":
		args = strings.Fields(fmt.Sprintf("-f lavfi -i testsrc=s=64x48:r=25:d=%s -f lavfi -i sine=d=%[1]s -c:v mpeg2video -c:a mp2 -f %s", words[1],
			strings.Join(words[2:], " ")))
	case "song":
		args = strings.Fields(fmt.Sprintf("-f lavfi -i sine=d=%s -f %s", words[1], strings.Join(words[2:], " ")))
	}
	for _, tag := range tags[1:] {
		args = append(args, "-metadata", strings.ReplaceAll(tag, "|", "\n"))
	}
	c.made[recipe] = mediatest.Read(c.t, ffmpegtest.Make(c.t, "made", args...))
	return c.made[recipe]
}

// videoCD is a film as Windows copies it from one: in the sectors of the disc.
func videoCD(film []byte) []byte {
	data := []byte("RIFF\x00\x00\x00\x00CDXAfmt \x10\x00\x00\x00" + strings.Repeat("\x00", 16) + "data\x00\x00\x00\x00")
	for sector := range slices.Chunk(film, 2324) {
		data = append(data, "\x00\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\x00\x00\x02\x00\x02\x01\x01\x62\x0f\x01\x01\x62\x0f"...)
		data = append(append(data, sector...), 0, 0, 0, 0)
	}
	return data
}

func apeTag(tags []string) (data []byte) {
	for _, tag := range tags {
		name, value, _ := strings.Cut(tag, "=")
		data = append(binary.LittleEndian.AppendUint64(data, uint64(len(value))), name+"\x00"+value...)
	}
	size := len(data) + 32
	data = append(data, "APETAGEX"...)
	for _, n := range []int{2000, size, len(tags), 0, 0, 0} {
		data = binary.LittleEndian.AppendUint32(data, uint32(n))
	}
	return data
}

// described is an item as collections have it.
func described(m httpapi.Media) string {
	if m.Within != nil {
		return "songs"
	}
	text := m.Shelf
	if m.Kind == "audio" {
		text = "song"
	}
	for _, part := range []struct {
		format string
		value  any
	}{{" %v", m.Title}, {" %v", m.Year}, {" by %v", m.Artist}, {" of %v", m.Album}, {" disc %v", m.Disc}, {" track %v", m.Track},
		{" and %v more", len(m.Parts)}} {
		if part.value != "" && part.value != 0 {
			text += fmt.Sprintf(part.format, part.value)
		}
	}
	return text
}

// libraryItems returns the items of the library by their paths.
func libraryItems(t *testing.T, client *httpapi.Client) (map[string]httpapi.Media, error) {
	list, err := client.Media(t.Context(), httpapi.MediaQuery{})
	all := map[string]httpapi.Media{}
	for _, m := range list.Items {
		all[m.Path] = m
	}
	return all, err
}

func (c *collection) check(t *testing.T, client *httpapi.Client) error {
	items, err := libraryItems(t, client)
	for where, want := range c.files {
		got := "-"
		if m, ok := items[where]; ok {
			got = described(m)
		}
		if want, _, _ = strings.Cut(want, " plays"); got != want {
			err = errors.Join(err, fmt.Errorf("%s is %q, want %q", where, got, want))
		}
	}
	list, failed := client.Albums(t.Context(), nil)
	var albums []string
	for _, a := range list.Albums {
		text := fmt.Sprintf("%s by %s: %d", a.Title, a.Artist, a.Count)
		if albums = append(albums, text); a.Poster != "" {
			albums = append(albums, text+" with a cover")
		}
	}
	for _, want := range c.albums {
		if !slices.Contains(albums, want) {
			err = errors.Join(err, fmt.Errorf("the albums are %q, want %q", albums, want))
		}
	}
	return errors.Join(err, failed)
}

func (c *collection) checkSaid(said string) error {
	for _, want := range c.says {
		if !strings.Contains(said, want) {
			return fmt.Errorf("malla does not name %q: %s", want, said)
		}
	}
	return nil
}

// play gets the first audio segment of what "plays", in the language behind that word.
func (c *collection) play(t *testing.T, client *httpapi.Client) {
	items, err := libraryItems(t, client)
	if err != nil {
		t.Fatal(err)
	}
	for where, want := range c.files {
		_, language, plays := strings.Cut(want, " plays")
		if !plays {
			continue
		}
		track := `(?m)(?:URI="|^)(a\d\.m3u8[^"\n]*)`
		if language != "" {
			track = `TYPE=AUDIO.*LANGUAGE="` + language[1:] + `".*URI="([^"]+)"`
		}
		part := "master.m3u8"
		for _, next := range []string{track, `(?m)^([^#].*\.m4s.*)`, `(mdat)`} {
			req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, client.Base+"/media/"+items[where].ID+"/hls/"+part, nil)
			if err != nil {
				t.Fatal(err)
			}
			req.Header.Set("Authorization", "Bearer "+client.Token)
			res, err := simnet.Client(t).Do(req)
			if err != nil {
				t.Fatal(err)
			}
			body, err := io.ReadAll(res.Body)
			res.Body.Close()
			found := regexp.MustCompile(next).FindSubmatch(body)
			if err != nil || found == nil {
				t.Fatalf("%s of %s: %s, %v: %.600q", part, where, res.Status, err, body)
			}
			part = string(found[1])
		}
	}
}
