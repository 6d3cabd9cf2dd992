package mediafile

import (
	"bytes"
	"io"
	"slices"

	"malla/node/media"
	"malla/node/media/id3"
	"malla/node/media/internal/binio"
	"malla/node/media/matroska"
	"malla/node/media/mp4"
	"malla/node/media/mpegaudio"
	"malla/node/media/riff"
	"malla/node/media/tagmap"
	"malla/node/media/xiph"
)

// WriteTags returns the patches that replace the tags of a file that FFmpeg has written, to be
// applied in order. FFmpeg itself drops many tags, or puts them where players do not look. Covers
// and chapters stay. Unless g is zero, an MP3 or M4A also gets that gapless information. There are no
// patches for other kinds of files. It returns only read errors.
func WriteTags(f io.ReaderAt, size int64, c media.Container, tags tagmap.Tags, g media.Gapless) (patches []media.Patch, err error) {
	r := binio.NewBuffered(f, size)
	defer r.Release()
	switch c {
	case media.MP3:
		patches = append(mpegaudio.WriteGapless(r, g, tags), id3.WriteTags(r, tags)...)
	case media.FLAC:
		patches = xiph.WriteFLACTags(r, tags)
	case media.Ogg:
		patches = xiph.WriteOggTags(r, tags)
	case media.MOV:
		patches = mp4.WriteTags(r, tags, g)
	case media.WAV:
		patches = riff.WriteWAVTags(r, tags)
	}
	return slices.DeleteFunc(patches, func(p media.Patch) bool { return p.Growth() == 0 && bytes.Equal(p.Data, r.Read(p.From, len(p.Data))) }), r.Err
}

// ReadHeader reads the header of an MP4 or Matroska file, with its tracks in order. It is zero for other files, and
// lacks what cannot be read.
func ReadHeader(f io.ReaderAt, size int64, c media.Container) media.Header {
	switch c {
	case media.MOV:
		r := binio.NewBuffered(f, size) // each box is looked up from its track
		defer r.Release()
		return mp4.ReadHeader(r)
	case media.Matroska, media.WebM:
		return matroska.ReadHeader(binio.NewReader(f, size))
	}
	return media.Header{}
}

// WriteHeader corrects the header of a file that FFmpeg has just written, once. A Matroska file must have
// [matroska.HeaderPadding]. What cannot be corrected stays unchanged; the errors are those of f.
func WriteHeader(h media.Header, f binio.EditableFile, size int64, c media.Container) error {
	r := binio.NewReader(f, size)
	switch c {
	case media.MOV:
		return mp4.WriteHeader(h, f, r)
	case media.Matroska, media.WebM:
		if err := matroska.AddOpusDelay(f, r); err != nil {
			return err
		}
		return matroska.WriteHeader(h, f, r)
	}
	return nil
}

// TrimPadding returns the size at which to cut a file after [WriteHeader]. See [matroska.TrimPadding].
func TrimPadding(f binio.EditableFile, size int64, c media.Container) (int64, error) {
	if c != media.Matroska && c != media.WebM {
		return size, nil
	}
	return matroska.TrimPadding(f, binio.NewReader(f, size))
}

// WriteFrameRate corrects the frame rate of a file that FFmpeg has written. rates are those that it may have, the likeliest first.
// See [mp4.EvenOutFrames] and [matroska.WriteFrameRate].
func WriteFrameRate(f binio.EditableFile, size int64, c media.Container, rates []media.Rational) error {
	r := binio.NewReader(f, size)
	switch c {
	case media.MOV:
		return mp4.EvenOutFrames(f, r, rates)
	case media.Matroska, media.WebM:
		return matroska.WriteFrameRate(f, r, rates[0])
	}
	return nil
}

// Padding returns bytes that may follow an MP4 or Matroska file, and end with the content. Players skip them.
func Padding(c media.Container, content []byte) []byte {
	if c == media.MOV {
		return mp4.Padding(content)
	}
	return matroska.Padding(content)
}
