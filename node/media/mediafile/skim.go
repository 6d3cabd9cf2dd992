package mediafile

import (
	"io"

	"malla/node/media"
	"malla/node/media/asf"
	"malla/node/media/ffprobe"
	"malla/node/media/internal/binio"
	"malla/node/media/mp4"
	"malla/node/media/mpegaudio"
	"malla/node/media/riff"
	"malla/node/media/xiph"
)

// headerReaders maps a container to its header parser.
var headerReaders = map[media.Container]func(*binio.Reader) (ffprobe.Header, bool){
	media.MP3:  mpegaudio.SkimMP3,
	media.FLAC: xiph.SkimFLAC,
	media.MOV:  mp4.Skim,
	media.Ogg:  xiph.SkimOgg,
	media.WAV:  riff.SkimWAV,
	media.AAC:  mpegaudio.SkimADTS,
	media.AIFF: riff.SkimAIFF,
	media.ASF:  asf.Skim,
}

// Skim describes a media file from its headers alone. ok is false for most kinds of video, and for
// any file that FFmpeg might read differently. It returns only read errors, and needs less than a
// megabyte of memory whatever the file contains.
func Skim(f io.ReaderAt, size int64) (info media.Info, ok bool, err error) {
	r := binio.NewBuffered(f, size)
	defer r.Release()
	info, ok = skim(r)
	return info, ok && r.Err == nil && !info.IsTooSmall() && !info.Main().WrongRate, r.Err
}

// skim reads the headers. It returns false if anything is ambiguous.
func skim(r *binio.Reader) (media.Info, bool) {
	c, known, _, err := SniffReader(r.Source)
	r.Err = err
	read := headerReaders[c]
	if err != nil || !known || read == nil || HasTooManyTags(r.Source, r.Size) {
		return media.Info{}, false
	}
	h, ok := read(r)
	if !ok {
		return media.Info{}, false
	}
	return h.Info(c, r.Size)
}
