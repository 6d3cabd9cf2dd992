package classify

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"malla/cluster/state"
)

func TestFoldersTellWhatTagsLack(t *testing.T) {
	for _, test := range []struct {
		name, path string
		tags       map[string]string
		want       map[string]string
	}{
		{"artist and album", "Music/Ana/One/01 song.mp3", nil, map[string]string{"album": "One", "album_artist": "Ana", "artist": "Ana", "title": "song", "track": "1"}},
		{"what the file says counts", "Ana/One/song.mp3",
			map[string]string{"artist": "Ana & Eve"}, map[string]string{"album": "One", "album_artist": "Ana"}},
		{"a disc of several", "Ana/One/CD 02/song.mp3", nil, map[string]string{"album": "One", "album_artist": "Ana", "artist": "Ana", "disc": "2"}},
		{"an artist who is not told by a folder", "Summer/song.mp3",
			map[string]string{"artist": "Eve"}, map[string]string{"album": "Summer"}},
		{"an album is there", "Ana/One/song.mp3", map[string]string{"ALBUM": "Two"}, map[string]string{}},
		{"the disc is in the folder alone", "Two Discs/CD1/01. Part.mp3",
			map[string]string{"album": "Two Discs", "track": "1"}, map[string]string{"disc": "1", "title": "Part"}},
		{"the disc stands behind the album", "Ana/One (Disc 2)/song.mp3",
			map[string]string{"album": "One"}, map[string]string{"disc": "2"}},
		{"the file knows its disc", "One/CD2/song.mp3", map[string]string{"album": "One", "disc": "1/2"}, map[string]string{}},
		{"a folder that only begins like one", "Discography 1999/song.mp3", map[string]string{"album": "One"}, map[string]string{}},
		{"no folder", "song.mp3", nil, map[string]string{}},
		{"a film", "Films/Heat (1995)/Heat.mp4", nil, map[string]string{}},
	} {
		t.Run(test.name, func(t *testing.T) {
			m := library(map[string]map[string]string{test.path: test.tags})[test.path]
			got := m.Guessed.Map()
			if !maps.Equal(got, test.want) {
				t.Errorf("got %v, want %v", got, test.want)
			}
		})
	}
}

// TestAlbumsOfFolders has a file in each line, with its tags and what it is: album | by | year |
// disc | track | artist | title.
func TestAlbumsOfFolders(t *testing.T) {
	for folder := range strings.SplitSeq(strings.TrimSpace(`
Music/Ana/Ana - Drive (2004)/a.mp3 => Drive | Ana | 2004 | 0 | 0 | Ana |

Music/Ana/Live - Berlin (2004)/a.mp3 => Live - Berlin | Ana | 2004 | 0 | 0 | Ana |

Rock/Ana - Drive/a.mp3 => Drive | Ana | 0 | 0 | 0 | Ana |

New/Ana - Drive (2004) [FLAC]/a.mp3 => Drive | Ana | 2004 | 0 | 0 | Ana |

Ana_Example-Night_Drive-WEB-2016-GRP/a.mp3 => Night Drive | Ana Example | 2016 | 0 | 0 | Ana Example |

Ana - Drive 2016 MP3 320kbps/a.mp3 => Drive | Ana | 2016 | 0 | 0 | Ana |

Ana - Drive - 2016/a.mp3 => Drive | Ana | 2016 | 0 | 0 | Ana |

Ana - 1989 [FLAC]/a.mp3 => 1989 | Ana | 0 | 0 | 0 | Ana |

Ana - Live 1999/a.mp3 => Live 1999 | Ana | 0 | 0 | 0 | Ana |

Ana - Drive [2016, FLAC]/a.mp3 => Drive | Ana | 2016 | 0 | 0 | Ana |

(Folk Rock) Ana - Drive - 2016, FLAC (tracks)/a.mp3 => Drive | Ana | 2016 | 0 | 0 | Ana |

VA - Summer (2016)/01 - Ana - Rain.mp3 => Summer | Various Artists | 2016 | 0 | 1 | Ana | Rain
VA - Summer (2016)/02 - Bob - Sun.mp3 => Summer | Various Artists | 2016 | 0 | 2 | Bob | Sun

Drive/Ana - 01 - Rain.mp3 => Drive | Ana | 0 | 0 | 1 | Ana | Rain
Drive/Ana - Drive - 02 - Sun.mp3 => Drive | Ana | 0 | 0 | 2 | Ana | Sun

Ana/Box CD1/a.mp3 => Box | Ana | 0 | 1 | 0 | Ana |
Ana/Box (Disc 2)/a.mp3 => Box | Ana | 0 | 2 | 0 | Ana |

Ana/Box/Box CD2/a.mp3 => Box | Ana | 0 | 2 | 0 | Ana |

Ana/Box/Disc 1 Live/a.mp3 => Box | Ana | 0 | 1 | 0 | Ana |
Ana/Box/Bonus/a.mp3 => Bonus | Box | 0 | 0 | 0 | Box |

Ana/Disco 80 Hits/a.mp3 => Disco 80 Hits | Ana | 0 | 0 | 0 | Ana |

Box/a.mp3, album=Box (Disc 1), artist=Ana, title=A, track=1 => Box | Ana | 0 | 1 | 1 | Ana | A
Box/b.mp3, album=Box [CD 2], artist=Ana, title=B, track=1, disc=1 => Box | Ana | 0 | 2 | 1 | Ana | B

Duo/a.mp3, album=Duo, artist=Paul Simple & Art Fun, title=A => Duo | Paul Simple & Art Fun | 0 | 0 | 0 | Paul Simple & Art Fun | A

Audiobooks/Ana Example/Sea/2 - Sand [B002V0QK4C]/a.mp3 => Sand | Ana Example | 0 | 0 | 0 | Ana Example |

Audiobooks/Ana Example and Bob Sample/Salt/a.mp3 => Salt | Ana Example; Bob Sample | 0 | 0 | 0 | Ana Example; Bob Sample |
`), "\n\n") {
		files, want := map[string]map[string]string{}, map[string]string{}
		for line := range strings.SplitSeq(folder, "\n") {
			file, is, _ := strings.Cut(line, " => ")
			where, tags, _ := strings.Cut(file, ".mp3")
			files[where+".mp3"], want[where+".mp3"] = tagsIn(tags), is
		}
		for where, m := range library(files) {
			s := m.Song()
			if got := fmt.Sprintf("%s | %s | %d | %d | %d | %s | %s", s.Album, s.By(), s.Year, s.Disc, s.Track, s.Artist, s.Title); strings.TrimSpace(got) != want[where] {
				t.Errorf("%s is\n%s, want\n%s", where, got, want[where])
			}
		}
	}
}

// tagsIn reads ", name=value" again and again.
func tagsIn(text string) map[string]string {
	tags := map[string]string{}
	for tag := range strings.SplitSeq(text, ", ") {
		if name, value, ok := strings.Cut(tag, "="); ok {
			tags[name] = value
		}
	}
	return tags
}

func TestEditions(t *testing.T) {
	for name, test := range map[string]struct {
		files  []string
		albums int
	}{
		"two formats of one release":    {[]string{"A/1.flac, track=1, musicbrainz_albumid=x", "B/1.mp3, track=1, musicbrainz_albumid=x"}, 2},
		"two formats in one folder":     {[]string{"A/1.flac, track=1", "A/2.flac, track=2", "A/1.mp3, track=1", "A/2.mp3, track=2"}, 2},
		"one song was converted":        {[]string{"A/1.flac, track=1", "A/2.flac, track=2", "A/1.mp3, track=1"}, 1},
		"two releases in one folder":    {[]string{"A/a.mp3, track=1, musicbrainz_albumid=x", "A/b.mp3, track=1, musicbrainz_albumid=y"}, 2},
		"two years in one folder":       {[]string{"A/a.mp3, track=1, date=1994", "A/b.mp3, track=1, date=2001"}, 2},
		"two years without numbers":     {[]string{"A/a.mp3, date=1994", "B/b.mp3, date=2001"}, 2},
		"songs of several years":        {[]string{"A/a.mp3, track=1, date=1994", "A/b.mp3, track=2, date=2001"}, 1},
		"a box with discs of two years": {[]string{"A/a.mp3, track=1, disc=1, date=1994", "B/b.mp3, track=1, disc=2, date=2001"}, 1},
	} {
		files, albums := map[string]map[string]string{}, map[state.AlbumKey]bool{}
		for _, file := range test.files {
			where, _, _ := strings.Cut(file, ", ")
			files[where] = tagsIn(file + ", album=Blue, artist=Ana, title=Song")
		}
		for _, m := range library(files) {
			albums[m.AlbumKey()] = true
		}
		if len(albums) != test.albums {
			t.Errorf("%s: %d albums, want %d", name, len(albums), test.albums)
		}
	}
}

func TestChaptersKeepTheNamesOfTheirFiles(t *testing.T) {
	second := &state.Media{Name: "Chapter 1 (2).mp3", Content: state.Content{Kind: "audio"}}
	if got, want := (Folder{Path: "Ana/Salt", Files: []File{{"Chapter 1.mp3", second}}}).Tags()[0]["title"], "Chapter 1"; got != want {
		t.Errorf("its title is %q, want %q", got, want)
	}
}
