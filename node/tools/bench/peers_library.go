package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

const (
	peerAlbums    = 500
	albumSongs    = 10
	artistAlbums  = 2
	longSongs     = peerClients + 3 // in FLAC; each is played once, so that no cache has it
	longSongTime  = 180             // seconds
	changedTitles = 50
	librarySongs  = peerAlbums*albumSongs + longSongs
)

// titleWords make the titles: a search for one of them finds a tenth of the songs.
var titleWords = [albumSongs]string{"River", "Night", "Summer", "Stone", "Letter", "Window", "Silver", "Garden", "Morning", "Thunder"}

// A musicFolder has one folder for each album, below that of its artist.
type musicFolder string

func (m musicFolder) song(album, track int) string {
	return filepath.Join(string(m), fmt.Sprintf("Artist %03d/Album %03d/%02d.mp3", album/artistAlbums, album, track+1))
}

// makeLibrary returns the songs, which stay for the next run.
func (s settings) makeLibrary(ctx context.Context) (musicFolder, error) {
	dir := filepath.Join(s.cache, fmt.Sprint("peers-", s.songSeconds))
	if _, err := os.Stat(dir); err == nil {
		return musicFolder(dir), nil
	}
	say("  making %d songs", librarySongs)
	making := musicFolder(dir + ".new")
	cover, short, long := filepath.Join(s.dir, "cover.jpg"), filepath.Join(s.dir, "short.mp3"), filepath.Join(s.dir, "long.flac")
	tone := func(seconds int) string {
		return fmt.Sprintf("aevalsrc=0.3*sin(2*PI*330*t)+0.05*random(0)|0.3*sin(2*PI*220*t):s=44100:d=%d,aformat=s16", seconds)
	}
	if err := errors.Join(
		os.RemoveAll(string(making)),
		ffmpeg(ctx, "-f", "lavfi", "-i", "testsrc2=size=500x500", "-frames:v", "1", "-q:v", "4", cover),
		ffmpeg(ctx, "-f", "lavfi", "-i", tone(s.songSeconds), "-b:a", "128k", short),
		ffmpeg(ctx, "-f", "lavfi", "-i", tone(longSongTime), long),
	); err != nil {
		return "", err
	}
	var outputs, paths []string
	add := func(path, title, artist, album string, track int) error {
		outputs = append(outputs, "-map", "0:a", "-map", "1:v", "-c", "copy", "-disposition:v", "attached_pic")
		for _, tag := range []string{
			"title=" + title, "artist=" + artist, "album_artist=" + artist, "album=" + album, fmt.Sprint("track=", track+1),
			"date=2001", "genre=Pop",
		} {
			outputs = append(outputs, "-metadata", tag)
		}
		outputs, paths = append(outputs, path), append(paths, path)
		return os.MkdirAll(filepath.Dir(path), 0o755)
	}
	write := func(sound string) error {
		defer func() { outputs, paths = nil, nil }()
		if sound == long {
			return ffmpeg(ctx, append([]string{"-i", sound, "-i", cover}, outputs...)...)
		}
		if err := ffmpeg(ctx, append([]string{"-t", "1", "-i", sound, "-i", cover}, outputs...)...); err != nil {
			return err
		}
		return replaceAudio(paths, sound) // FFmpeg takes ten times as long for thousands of long songs
	}
	for n := range peerAlbums * albumSongs {
		album, track := n/albumSongs, n%albumSongs
		err := add(making.song(album, track), fmt.Sprintf("%s Song %04d", titleWords[track], n),
			fmt.Sprintf("Artist %03d", album/artistAlbums), fmt.Sprintf("Album %03d", album), track)
		if err == nil && (n+1)%100 == 0 {
			err = write(short)
		}
		if err != nil {
			return "", err
		}
	}
	for n := range longSongs {
		if err := add(filepath.Join(string(making), fmt.Sprintf("Choir/Concert/%02d.flac", n+1)),
			fmt.Sprint("Lengthy ", n), "Choir", "Concert", n); err != nil {
			return "", err
		}
	}
	if err := write(long); err != nil {
		return "", err
	}
	return musicFolder(dir), os.Rename(string(making), dir)
}

// replaceAudio gives MP3 files the audio of another one, and keeps their tags.
func replaceAudio(paths []string, from string) error {
	split := func(path string) (tag, audio []byte, err error) {
		const header = 10 // of ID3v2, which ends with the size in four bytes of seven bits
		data, err := os.ReadFile(path)
		if err != nil {
			return nil, nil, err
		}
		size := 0
		for _, b := range data[header-4 : header] {
			size = size<<7 | int(b)
		}
		return data[:header+size], data[header+size:], nil
	}
	_, audio, err := split(from)
	if err != nil {
		return err
	}
	for _, path := range paths {
		tag, _, err := split(path)
		if err == nil {
			err = os.WriteFile(path, append(tag, audio...), 0o644)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// copyTo makes the same folder elsewhere. The files that a run changes are copied, the others are
// linked where that is possible.
func (m musicFolder) copyTo(to musicFolder) error {
	return filepath.WalkDir(string(m), func(path string, e fs.DirEntry, err error) error {
		target := string(to) + path[len(m):]
		switch {
		case err != nil:
			return err
		case e.IsDir():
			return os.Mkdir(target, 0o755)
		case e.Name() != "01.mp3" && os.Link(path, target) == nil:
			return nil
		}
		data, err := os.ReadFile(path)
		old := time.Now().Add(-time.Hour) // servers wait with files that somebody may still write
		return errors.Join(err, os.WriteFile(target, data, 0o644), os.Chtimes(target, old, old))
	})
}

// retitle changes the title of the first song of some albums, as a tag editor does.
func (m musicFolder) retitle(word string) error {
	for n := range changedTitles {
		path := m.song(n*peerAlbums/changedTitles, 0)
		data, err := os.ReadFile(path)
		if err == nil {
			err = os.WriteFile(path, bytes.Replace(data, []byte(titleWords[0]), []byte(word[:len(titleWords[0])]), 1), 0o644)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
