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

// WriteVideoHeader corrects the header of a file that FFmpeg has written. A Matroska file must have
// [matroska.HeaderPadding]. A file that cannot be corrected stays unchanged; the errors are those of f.
func WriteVideoHeader(h media.VideoHeader, f binio.EditableFile, size int64, c media.Container) error {
	r := binio.NewReader(f, size)
	switch c {
	case media.MOV:
		return mp4.WriteVideoHeader(h, f, r)
	case media.Matroska, media.WebM:
		return matroska.WriteVideoHeader(h, f, r)
	}
	return nil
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
