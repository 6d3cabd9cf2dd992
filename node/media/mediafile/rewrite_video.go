package mediafile

import (
	"io"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/matroska"
	"malla/node/media/mp4"
)

// RewriteVideo changes the packets of the video in an MP4 or Matroska file that FFmpeg has just written, in place, and before
// [WriteHeader]. The caller cuts the file at the returned size. After an error the file is of no use.
func RewriteVideo(f binio.EditableFile, size int64, c media.Container, change media.FrameChange) (int64, error) {
	if c == media.MOV {
		return mp4.RewriteVideo(f, binio.NewReader(f, size), change)
	}
	return matroska.RewriteVideo(f, binio.NewReader(f, size), change)
}

// FirstFrame returns the first packet of the video in such a file, or nil.
func FirstFrame(f io.ReaderAt, size int64, c media.Container) []byte {
	if c == media.MOV {
		return mp4.FirstFrame(binio.NewReader(f, size))
	}
	return matroska.FirstFrame(binio.NewReader(f, size))
}
