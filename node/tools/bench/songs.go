package main

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
)

const (
	songSounds  = 4  // different ones of each kind, so that few have to be encoded
	songsAtOnce = 60 // that one FFmpeg writes
)

// A songKind is how a song is encoded, and then written with its tags.
type songKind struct {
	name, extension string
	encode, write   []string
	cover           bool
	around          func(song []byte) []byte // what programs of old left there
}

// songKinds are the kinds of songs that people have: as many of each.
var songKinds = []songKind{
	{"mp3", "mp3", []string{"-c:a", "libmp3lame", "-b:a", "192k"}, []string{"-id3v2_version", "3"}, true, nil},
	{"mp3 of varying rate", "mp3", []string{"-c:a", "libmp3lame", "-q:a", "2"}, nil, true, nil},
	{"mp3 without a length", "mp3", []string{"-c:a", "libmp3lame", "-b:a", "128k"}, []string{"-write_xing", "0"}, true, nil},
	{
		"mp3 between junk and an APE tag", "mp3", []string{"-c:a", "libmp3lame", "-b:a", "128k"},
		[]string{"-write_xing", "0", "-id3v2_version", "0"}, false, worn,
	},
	{"aac", "aac", []string{"-c:a", "aac", "-b:a", "128k"}, []string{"-write_id3v2", "1"}, false, nil},
	{"wav", "wav", nil, nil, false, nil},
	{"aiff", "aiff", nil, []string{"-write_id3v2", "1"}, true, nil},
	{"wma", "wma", []string{"-c:a", "wmav2", "-b:a", "128k"}, nil, false, nil},
	{"flac", "flac", []string{"-c:a", "flac"}, nil, true, nil},
	{"m4a", "m4a", []string{"-c:a", "aac", "-b:a", "128k"}, nil, true, nil},
	{"ogg", "ogg", []string{"-c:a", "libvorbis"}, nil, false, nil},
	{"opus", "opus", []string{"-c:a", "libopus"}, nil, false, nil},
}

// makeCollection returns the songs, which stay for the next run.
func (s settings) makeCollection(ctx context.Context) (songs []string, err error) {
	each := max(songSounds, s.songs/len(songKinds))
	dir := filepath.Join(s.cache, fmt.Sprintf("collection-%d-%d", len(songKinds), each))
	for k, kind := range songKinds {
		for i := range each {
			songs = append(songs, filepath.Join(dir, kind.name, songName(k, i)))
		}
	}
	if _, err := os.Stat(dir); err == nil {
		return songs, nil
	}
	making := dir + ".new" // so that half of it is never taken for all
	picture := filepath.Join(s.dir, "cover.jpg")
	if err := errors.Join(os.RemoveAll(making), os.MkdirAll(making, 0o755)); err != nil {
		return nil, err
	}
	if err := ffmpeg(ctx, "-f", "lavfi", "-i", "testsrc2=size=500x500", "-frames:v", "1", "-q:v", "4", picture); err != nil {
		return nil, err
	}
	say("  making %d songs", len(songs))
	for k := range songKinds {
		if err := makeKind(ctx, making, picture, k, each); err != nil {
			return nil, err
		}
	}
	return songs, os.Rename(making, dir)
}

// makeKind makes so many songs of a kind, in a folder of their own.
func makeKind(ctx context.Context, dir, picture string, kind, each int) (err error) {
	k := songKinds[kind]
	dir = filepath.Join(dir, k.name)
	if err := os.Mkdir(dir, 0o755); err != nil {
		return err
	}
	if k.around != nil {
		defer func() { err = errors.Join(err, k.wear(dir)) }()
	}
	source := filepath.Join(filepath.Dir(picture), "sound."+k.extension)
	for sound := range songSounds {
		melody := fmt.Sprintf(`aevalsrc=0.3*sin(2*PI*%d*t*(1+0.25*mod(floor(t*2)\,4)))+0.05*random(0)|0.3*sin(2*PI*%d*t):s=44100:d=%d,aformat=s16`,
			330+20*sound, 220+10*sound, 15+sound)
		if err := ffmpeg(ctx, append(append([]string{"-f", "lavfi", "-i", melody}, k.encode...), source)...); err != nil {
			return err
		}
		args := []string{"-i", source, "-i", picture}
		files := 0
		for i := sound; i < each; i += songSounds {
			args = append(args, k.song(kind, i)...)
			args = append(args, filepath.Join(dir, songName(kind, i)))
			if files++; files%songsAtOnce != 0 && i+songSounds < each {
				continue
			}
			if err := ffmpeg(ctx, args...); err != nil {
				return err
			}
			args = args[:4]
		}
	}
	return nil
}

// wear writes all songs of a folder anew with what is around them.
func (k songKind) wear(dir string) error {
	songs, err := filepath.Glob(filepath.Join(dir, "*"))
	for _, path := range songs {
		song, broken := os.ReadFile(path)
		if broken == nil {
			broken = os.WriteFile(path, k.around(song), 0o644)
		}
		err = errors.Join(err, broken)
	}
	return err
}

// worn puts a song between zeros and an APE tag without anything to say.
func worn(song []byte) []byte {
	mark := binary.LittleEndian.AppendUint32([]byte("APETAGEX"), 2000)
	mark = append(binary.LittleEndian.AppendUint32(mark, 32), make([]byte, 16)...)
	return slices.Concat(make([]byte, 2000), song, mark)
}

// song are the arguments for one of a kind, with tags of its own.
func (k songKind) song(kind, i int) []string {
	args := []string{"-map", "0:a", "-c", "copy"}
	if k.cover {
		args = append(args, "-map", "1:v", "-disposition:v", "attached_pic")
	}
	args = append(args, k.write...)
	for _, tag := range []string{
		"title=" + songTitle(kind, i), fmt.Sprintf("artist=Artist %d", i%17), fmt.Sprintf("album=Album %d", i%29),
		fmt.Sprintf("track=%d/12", i%12+1), "date=2001", "genre=Pop",
	} {
		args = append(args, "-metadata", tag)
	}
	return args
}

func songName(kind, i int) string {
	return fmt.Sprintf("%d-%05d.%s", kind, i, songKinds[kind].extension)
}

// songTitle is one word, so that a search finds that song alone.
func songTitle(kind, i int) string { return fmt.Sprintf("Songk%dn%05d", kind, i) }

func ffmpeg(ctx context.Context, args ...string) error {
	return runCommand(exec.CommandContext(ctx, "ffmpeg", append([]string{"-nostdin", "-v", "error", "-y"}, args...)...))
}
