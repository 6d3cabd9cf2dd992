package mediafile

import (
	"io"

	"malla/node/media"
	"malla/node/media/ape"
	"malla/node/media/artwork"
	"malla/node/media/asf"
	"malla/node/media/id3"
	"malla/node/media/internal/binio"
	"malla/node/media/matroska"
	"malla/node/media/mp4"
	"malla/node/media/riff"
	"malla/node/media/xiph"
)

// FindCover returns the front cover, or else the first picture, and its codec. It goes by the content
// of the pictures, since taggers write no MIME type, a wrong one, or one that FFmpeg does not know.
// picture is nil if there is none.
func FindCover(f io.ReaderAt, size int64, c media.Container) (picture []byte, codec string) {
	const most = 1 << 10 // bytes of metadata before the image data
	r := binio.NewBuffered(f, size)
	defer r.Release()
	for _, part := range pictureFields(r, c) {
		for at := range min(len(part), most) {
			if codec := artwork.Codec(part[at:]); codec != "" {
				return part[at:], codec
			}
		}
	}
	return nil, ""
}

// pictureFields returns the raw content of the picture fields in a file's tags, the front cover first.
func pictureFields(r *binio.Reader, c media.Container) [][]byte {
	switch c {
	case media.MOV:
		return [][]byte{mp4.Picture(r)}
	case media.Matroska:
		return matroska.Pictures(r)
	case media.WAV, media.AIFF, media.DSDIFF:
		r = riff.ID3Chunk(r, c)
		if r == nil {
			return nil
		}
	case media.Ogg:
		return xiph.OggPictures(r)
	case media.ASF:
		return asf.Pictures(r)
	}
	leading, end := id3.Pictures(r)
	if c == media.FLAC {
		return append(xiph.FLACPictures(r, end), leading...)
	}
	return append(leading, ape.Pictures(r)...)
}
