// Package artwork reads the codec, size and orientation of cover pictures, without decoding them.
package artwork

import (
	"bytes"

	"malla/node/media"
	"malla/node/media/ffprobe"
	"malla/node/media/internal/binio"
)

// Codec returns the codec of the picture that b starts with, or "".
func Codec(b []byte) string {
	switch {
	case len(b) < 18:
	case bytes.HasPrefix(b, pngMagic):
		return "png"
	case string(b[:3]) == "\xff\xd8\xff" && b[3] != 0xd8:
		return "mjpeg"
	case string(b[:4]) == "RIFF" && string(b[8:12]) == "WEBP":
		return "webp"
	case string(b[:6]) == "GIF87a" || string(b[:6]) == "GIF89a":
		return "gif"
	case string(b[:2]) == "BM" && binio.Uint(b[6:10]) == 0 && b[14] >= 12 && binio.Uint(b[15:18]) == 0:
		return "bmp"
	}
	return ""
}

// pictureTypes maps lower-case MIME types of pictures to codecs, or to "" for those left to FFmpeg.
// FFmpeg ignores all other types.
var pictureTypes = map[string]string{"image/jpeg": "mjpeg", "image/jpg": "mjpeg", "jpg": "mjpeg", "image/png": "png", "png": "png",
	"image/gif": "", "image/tiff": "", "image/bmp": "", "image/webp": ""}

// CodecOfMIME returns the codec for a lower-case MIME type, or "" if it is left to FFmpeg. ok is false if FFmpeg ignores it.
func CodecOfMIME(mime string) (codec string, ok bool) {
	codec, ok = pictureTypes[mime]
	return codec, ok
}

// Skim returns what ffprobe would report for a cover of n bytes. ok is false if that requires
// decoding it.
func Skim(r *binio.Reader, at, n int64, codec string, front bool) (s ffprobe.Stream, ok bool) {
	if n > media.MaxCover {
		return s, false
	}
	if bytes.Equal(r.Read(at, len(pngMagic)), pngMagic) {
		codec = "png"
	}
	switch codec {
	case "mjpeg":
		ok = readJPEG(r, &s, at, n)
	case "png":
		ok = readPNG(r, &s, at, n)
	}
	width, height := s.Width.Count(1<<16), s.Height.Count(1<<16)
	s.Type, s.Codec, s.Disposition.Cover = "video", media.Text(codec), "1"
	if front {
		s.Tags = map[string]media.Text{"comment": media.FrontCover}
	}
	return s, ok && width > 0 && height > 0 && width*height <= media.MaxPixels
}
