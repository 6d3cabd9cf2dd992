package mediafile

import (
	"io"

	"malla/node/media"
	"malla/node/media/ape"
	"malla/node/media/asf"
	"malla/node/media/id3"
	"malla/node/media/internal/binio"
	"malla/node/media/matroska"
	"malla/node/media/mp4"
	"malla/node/media/riff"
	"malla/node/media/tagmap"
	"malla/node/media/xiph"
)

// Lyrics returns the lyrics in a song's tags as stored: plain text or LRC. Synchronised ID3 lyrics
// are converted to LRC. Pass the results through charset.ToUTF8, since they may not be UTF-8.
func Lyrics(f io.ReaderAt, size int64) ([]string, error) {
	r := binio.NewBuffered(f, size)
	c, _, _, err := SniffReader(r.Source)
	if err != nil {
		return nil, err
	}
	found := &tagmap.Lyrics{}
	switch c {
	case media.MOV:
		mp4.Lyrics(r, found)
	case media.Matroska, media.WebM:
		matroska.Lyrics(r, found)
	case media.ASF:
		asf.Lyrics(r, found)
	case media.WAV, media.AIFF, media.DSDIFF:
		if tag := riff.ID3Chunk(r, c); tag != nil {
			id3.Lyrics(tag, found)
		}
	default:
		return songLyrics(r, c, found)
	}
	return found.Texts, r.Err
}

// songLyrics reads the lyrics from a leading ID3 tag and from the format's own tags.
func songLyrics(r *binio.Reader, c media.Container, found *tagmap.Lyrics) ([]string, error) {
	end, ok := id3.Lyrics(r, found)
	if c != media.FLAC && c != media.Ogg {
		ape.Lyrics(r, found)
		return found.Texts, r.Err
	}
	if ok {
		r = r.Section(end, r.Size-end)
		if err := xiph.Lyrics(r, c, found); err != nil {
			return nil, err
		}
	}
	return found.Texts, r.Err
}
