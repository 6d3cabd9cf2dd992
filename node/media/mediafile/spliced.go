package mediafile

import (
	"cmp"
	"io"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
	"malla/node/media/mpeg"
	"malla/node/media/xiph"
)

// FFmpeg learns the tracks of a file from its start. A spliced file has others later: it is a chained
// Ogg file, or a transport stream whose tracks move, change their codec or begin late. Such a file is
// split into pieces that are ordinary files.

// LooksSpliced reports whether the file that i describes is probably spliced. It reads only the spans
// of its [media.Outline].
func LooksSpliced(r io.ReaderAt, i media.Info) bool {
	switch i.Container {
	case media.Ogg:
		return xiph.IsChained(binio.NewReader(r, i.Size))
	case media.MPEGTS:
		return mpeg.TracksChange(r, i)
	}
	return false
}

// Split reads the spliced file that i describes, and writes its n-th piece to the result of create,
// which it closes.
func Split(r io.Reader, i media.Info, create func(n int) (io.WriteCloser, error)) (*media.Pieces, error) {
	w := &demux.PieceWriter{Create: create}
	var err error
	if i.Container == media.Ogg {
		err = xiph.SplitOgg(w, r)
	} else {
		err = mpeg.SplitTransport(w, r, i.Main().Programme)
	}
	return &w.Pieces, cmp.Or(err, w.Err)
}
