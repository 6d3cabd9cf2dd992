package demux

import (
	"malla/node/media"
	"malla/node/media/internal/binio"
)

// An Outliner collects the [media.Outline] of a file.
type Outliner struct {
	media.Outline
	File        *binio.Reader
	PacketBytes int64 // how many bytes of the first packets are needed
}

// Add adds n bytes at an offset, or as many as the file has.
func (o *Outliner) Add(at, n int64) {
	o.Spans = append(o.Spans, media.Span{From: at, To: at + max(0, min(n, o.File.Size-at))})
}
