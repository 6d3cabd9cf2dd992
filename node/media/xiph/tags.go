package xiph

import (
	"bytes"
	"strings"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// ReadTags reads the Vorbis comment of a FLAC or Ogg file.
func ReadTags(r *binio.Reader, c media.Container) (tagmap.Tags, bool) {
	in, at, n := findComment(r, c)
	if in == nil {
		return nil, false
	}
	var list tagmap.Collector
	ok := eachField(in, at, n, func(at, n int64) bool {
		name, _, ok := strings.Cut(string(in.ReadUpTo(at, int(min(n, media.MaxTitleBytes)))), "=")
		picture := strings.EqualFold(name, "metadata_block_picture") || strings.EqualFold(name, "coverart")
		if skip := int64(len(name) + 1); ok && !picture && list.Fits(n) {
			list.Add(tagmap.Tag{Label: name, Value: string(in.Read(at+skip, int(n-skip)))})
		}
		return true
	})
	list.Tags.StandIn("description", "comment") // where FFmpeg writes it
	return list.Tags, ok && in.Err == nil
}

// Lyrics adds the lyrics in the file's tags to found. It returns only read errors.
func Lyrics(r *binio.Reader, c media.Container, found *tagmap.Lyrics) error {
	in, at, n := findComment(r, c)
	if in == nil {
		return nil
	}
	eachField(in, at, n, func(at, n int64) bool {
		addLyrics(found, in, at, n)
		return true
	})
	return in.Err
}

// addLyrics reads a name=value field of n bytes.
func addLyrics(l *tagmap.Lyrics, r *binio.Reader, at, n int64) {
	const longest = 40 // longest name, in bytes
	name, _, ok := bytes.Cut(r.ReadUpTo(at, int(min(n, longest))), []byte("="))
	if begin := int64(len(name) + 1); ok && n-begin <= tagmap.MaxLyrics {
		if lower := strings.ToLower(string(name)); strings.Contains(lower, tagmap.LyricsTag) {
			l.Add(lower, string(r.Read(at+begin, int(n-begin))))
		}
	}
}
