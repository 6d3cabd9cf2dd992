package demux

import (
	"cmp"
	"io"

	"malla/node/media"
)

// A PieceWriter creates the pieces of a spliced file.
type PieceWriter struct {
	media.Pieces
	Create func(n int) (io.WriteCloser, error)
	Err    error // the first; nothing is written after it
}

// MaxPieces is enough for the songs of three days.
const MaxPieces = 1500

// Add starts a piece. The caller passes the result to Write and Close, even after an error.
func (w *PieceWriter) Add(piece media.Piece) (out io.WriteCloser) {
	if len(w.All) == MaxPieces {
		w.Err = media.ErrPieces
	}
	if w.Err == nil {
		out, w.Err = w.Create(len(w.All))
		w.All = append(w.All, piece)
	}
	return out
}

// Write appends to a piece.
func (w *PieceWriter) Write(out io.Writer, b []byte) {
	if w.Err == nil {
		_, w.Err = out.Write(b)
	}
}

// Close ends a piece, if there is one, and sets *out to nil.
func (w *PieceWriter) Close(out *io.WriteCloser) {
	if *out != nil {
		w.Err = cmp.Or(w.Err, (*out).Close())
		*out = nil
	}
}
