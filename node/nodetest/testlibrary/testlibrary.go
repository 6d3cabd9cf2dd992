// Package testlibrary writes a realistic film and music collection for tests. It has every kind of
// file that belongs in a library, named as people and programs name them, and files that must be
// ignored.
package testlibrary

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// Size is the number of files in the folder that belong in a library.
const Size = 500

// films are file names as found in real collections.
const films = `The Matrix (1999).mkv
1917 (2019).mkv
1917.2019.2160p.UHD.BluRay.x265-GRP.mkv
2012 (2009)/2012.mkv
2001 A Space Odyssey 1968.mkv
Blade Runner (1982) - The Final Cut.mkv
Arrival (2016)/Arrival (2016) - 2160p.mkv
Arrival (2016)/Arrival (2016)-trailer.mp4
Arrival (2016)/Featurettes/Making Of.mkv
Aliens (1986) {edition-Special Edition}.mkv
Amélie (2001) {tmdb-194}.mkv
Parasite (2019) [imdbid-tt6751668].mkv
(500) Days of Summer (2009).mkv
[REC] (2007).mkv
E.T. the Extra-Terrestrial (1982).mkv
The_French_Dispatch.mkv
Gone with the Wind (1939) cd1.avi
Gone with the Wind (1939) cd2.avi
Heat (1995)/title_t03.mkv
24 S01E01.mkv
Babylon 5 - 1x02.mkv
1923 (2022)/Season 01/1923.S01E01.mkv
Monk - S02E05-E06 - Two Cases.mp4
Dark (2017)/Season 1/S01E05.mkv
Breaking Bad/Season 2/03 - Bit by a Dead Bee.mkv
La casa de papel/Temporada 3/Episodio 4.mkv
Vis a vis - Temporada 4 [HDTV][Cap.408].avi
Doctor Who (2005)/Specials/The Christmas Invasion.mkv
The Daily Show - 2012-03-02.mkv
[SubsPlease] One Piece - 1071v2 (1080p) [A1B2C3D4].mkv
Phone/VID_20260711_183011.mp4
Phone/IMG_2034.MOV
Phone/WhatsApp Video 2024-05-03 at 12.33.11.mp4`

// besideFilm are the suffixes of a film's sidecar files.
var besideFilm = strings.Fields(".nfo -poster.jpg -thumb.jpg .en.srt .en.forced.srt .pt-BR.sdh.vtt .de.ass .idx .sub .en.mka .Commentary.en.ac3")

// besideAlbum are files in the folder of an album.
var besideAlbum = []string{
	"cover.jpg", "folder.JPG", "back.png", "booklet.pdf", "album.nfo", "album.m3u8", "rip.log", "Album.sfv", "Scans/01.tif",
	"Scans/02.tif",
}

// PassedOver lists the files that a library must ignore.
var PassedOver = []string{
	"Thumbs.db", ".DS_Store", "Music/._song.mp3", "Films/@eaDir/Heat.mkv/SYNOPHOTO_FILM_M.mp4", "#recycle/old.mp3",
	"Films/half.mkv.part", "~lock.txt", "Music/new.crdownload",
	".stversions/a.mp3", "System Volume Information/x", "Left out/.ignore", "Left out/a.mp3",
}

// Write creates the collection in dir. It returns the slash-separated paths of the files that
// belong in a library.
func Write(t testing.TB, dir string) (kept []string) {
	t.Helper()
	samples, n := record(t), 0
	put := func(path string, data []byte) {
		t.Helper()
		at := filepath.Join(dir, filepath.FromSlash(path))
		n++
		written := time.Date(2001, 2, 3, 4, 5, n%60, 789e6, time.UTC)
		if err := errors.Join(os.MkdirAll(filepath.Dir(at), 0o700), os.WriteFile(at, data, 0o600), os.Chtimes(at, written, written)); err != nil {
			t.Fatal(err)
		}
	}
	keep := func(path string) {
		t.Helper()
		ending := strings.ToLower(filepath.Ext(path))
		data, media := samples[ending]
		if media && !strings.Contains(path, ".en.") {
			data = longer(ending, data, n)
		} else {
			data = fmt.Appendf(nil, "%d of %s\x00\xff\r\n", n, path)
		}
		put(path, data)
		kept = append(kept, path)
	}
	for i, film := range strings.Split(films, "\n") {
		keep("Films/" + film)
		if i%4 == 0 {
			for _, ending := range besideFilm {
				keep("Films/" + strings.TrimSuffix(film, filepath.Ext(film)) + ending)
			}
		}
	}
	keep("Films/Arrival (2016)/Subs/2_English.srt")
	keep("Films/Breaking Bad/season02-poster.jpg")
	for i, ending := range strings.Fields(".mp3 .flac .m4a .ogg .mp3 .wav .opus .mp3 .flac") {
		album := fmt.Sprintf("Music/Artist %d/%d - Ünï & \"Söhne\" #%d 100%%", i/2, 1990+i, i)
		for song := range 5 {
			at := album
			if i%3 == 0 {
				at += fmt.Sprintf("/CD %d", song/3+1)
			}
			keep(fmt.Sprintf("%s/%02d - AC\\DC?%s", at, song, ending))
			keep(fmt.Sprintf("%s/%02d - AC\\DC?.lrc", at, song))
		}
		for _, name := range besideAlbum {
			keep(album + "/" + name)
		}
	}
	for _, name := range strings.Fields("1.m4b cover.jpg desc.txt reader.txt metadata.opf") {
		keep("Audiobooks/Author/Series/Book 2 - Title {Reader}/" + name)
	}
	keep("Name without an ending")
	keep("Cafe\u0301 as a Mac writes it.txt")
	keep(strings.Repeat("long", 60) + ".txt")
	for i := 0; len(kept) < Size; i++ {
		keep(fmt.Sprintf("Papers/%d/%d.txt", i%10, i))
	}
	for _, path := range PassedOver {
		put(path, nil)
	}
	if len(kept) != Size {
		t.Fatalf("the collection has %d files, want %d", len(kept), Size)
	}
	slices.Sort(kept)
	return kept
}

// record encodes a short film or song in each format, and returns the contents by file extension.
func record(t testing.TB) map[string][]byte {
	t.Helper()
	dir, samples := t.TempDir(), map[string][]byte{}
	args := []string{"-v", "error", "-f", "lavfi", "-i", "testsrc2=s=64x48:r=10:d=0.5", "-f", "lavfi", "-i", "sine=d=0.5:r=48000"}
	for _, as := range []string{
		".mkv -c:v mpeg4 -c:a flac", ".avi -c:v mpeg4 -c:a mp3", ".mp4 -c:v mpeg4 -c:a aac", ".mov -c:v mpeg4 -c:a aac",
		".mp3 -vn", ".flac -vn", ".m4a -vn -c:a aac", ".ogg -vn", ".opus -vn -c:a libopus", ".wav -vn", ".m4b -vn -f mp4 -c:a aac",
	} {
		words := strings.Fields(as)
		samples[words[0]] = nil
		args = append(append(args, words[1:]...), filepath.Join(dir, "sample"+words[0]))
	}
	if said, err := exec.CommandContext(t.Context(), "ffmpeg", args...).CombinedOutput(); err != nil {
		t.Fatalf("make samples: %v: %s", err, said)
	}
	for ending := range samples {
		data, err := os.ReadFile(filepath.Join(dir, "sample"+ending))
		if err != nil {
			t.Fatal(err)
		}
		samples[ending] = data
	}
	return samples
}

// longer makes a unique copy of a sample by appending padding that players ignore.
func longer(ending string, data []byte, n int) []byte {
	room := make([]byte, n+1)
	data = slices.Clone(data)
	switch ending {
	case ".mp4", ".mov", ".m4a", ".m4b":
		data = append(binary.BigEndian.AppendUint32(data, uint32(8+len(room))), "free"...)
	case ".mkv":
		data = append(data, 0xec, 0x40|byte(len(room)>>8), byte(len(room)))
	}
	return append(data, room...)
}
