package mediafile

import (
	"io"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
	"malla/node/media/matroska"
	"malla/node/media/mp4"
	"malla/node/media/riff"
)

var extraWalkers = map[media.Container]func(*demux.Extras){
	media.MOV:      mp4.AddExtras,
	media.Matroska: matroska.AddExtras,
	media.WebM:     matroska.AddExtras,
	media.WAV:      func(x *demux.Extras) { riff.AddExtras(x, media.WAV) },
	media.AVI:      func(x *demux.Extras) { riff.AddExtras(x, media.AVI) },
	media.AIFF:     func(x *demux.Extras) { riff.AddExtras(x, media.AIFF) },
	media.MPEGTS:   func(*demux.Extras) {}, // it has only tracks and programmes
	media.MPEGPS:   func(*demux.Extras) {},
}

// ListsExtras reports whether [Extras] knows a container.
func ListsExtras(c media.Container) bool { return extraWalkers[c] != nil }

// Extras returns every block of metadata in a file. Whatever it does not understand is one.
func Extras(f io.ReaderAt, size int64, c media.Container) ([]media.Extra, error) {
	if !ListsExtras(c) {
		return []media.Extra{{Name: string(c)}}, nil
	}
	x := &demux.Extras{File: binio.NewBuffered(f, size)}
	defer x.File.Release()
	extraWalkers[c](x)
	return x.All, x.File.Err
}

// CameraData returns the content of [media.CameraFile] for an MP4 or MOV. See [mp4.CameraData].
func CameraData(f io.ReaderAt, size int64) (data []byte, ok bool) {
	r := binio.NewBuffered(f, size)
	defer r.Release()
	return mp4.CameraData(r)
}
