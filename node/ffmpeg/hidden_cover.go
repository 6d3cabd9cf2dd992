package ffmpeg

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	"image/jpeg"
	"image/png"
	"io"
	"os"
	"slices"

	"malla/node/media"
	"malla/node/media/artwork"
	"malla/node/media/mediafile"
)

// RepairCover returns the cover of a file as an upright JPEG or PNG, which every player shows. picture
// is nil if FFmpeg finds such a cover by itself, if there is none, or if it is damaged.
func (r *Runner) RepairCover(ctx context.Context, p Params, f *MultiFile) (cover media.Stream, picture []byte, err error) {
	defer r.RecoverParser()
	data, codec := mediafile.FindCover(f, f.Size, p.Info.Container)
	if data == nil {
		return cover, nil, nil
	}
	known, _ := p.Info.Cover()
	if turn := artwork.OrientationOf(data); codec != "mjpeg" && codec != "png" || turn != (artwork.Orientation{}) {
		data, err = r.uprightJPEG(ctx, p, data, codec, turn)
		if told := (*Error)(nil); err != nil && (!errors.As(err, &told) || told.Kind == Busy || told.Kind == DiskFull) {
			return cover, nil, err
		}
		codec, known = "mjpeg", media.Stream{}
	}
	sizeOf := map[string]func(io.Reader) (image.Config, error){"mjpeg": jpeg.DecodeConfig, "png": png.DecodeConfig}[codec]
	size, damage := sizeOf(bytes.NewReader(data))
	if damage != nil || size.Height == 0 || size.Width > media.MaxPixels/size.Height ||
		known.Codec == codec && known.Width == size.Width && known.Height == size.Height {
		return cover, nil, nil
	}
	return media.Stream{Index: -1, Type: "video", Codec: codec, Width: size.Width, Height: size.Height, Cover: true, Default: true}, data, nil
}

// PictureInput returns the arguments that add a file with one picture as an input.
func PictureInput(path, codec string) []string {
	const demuxer = "image2"
	args := guardArgs(demuxer, codec)
	args[slices.Index(args, DemuxerList)] = demuxer
	return append(args, "-pattern_type", "none", "-c:v", codec, "-noautorotate", "-i", "file:"+path)
}

// uprightJPEG converts a picture, with temporary files beside p.Output. It turns the picture itself,
// since FFmpeg's releases differ in whether they do.
func (r *Runner) uprightJPEG(ctx context.Context, p Params, picture []byte, codec string, turn artwork.Orientation) ([]byte, error) {
	from := p.Output + ".picture"
	p.Output, p.Threads, p.MaxBytes = p.Output+".cover", 1, media.MaxCover
	defer os.Remove(from)
	defer os.Remove(p.Output)
	if err := os.WriteFile(from, picture, 0o600); err != nil {
		return nil, fmt.Errorf("convert the cover: %w", err)
	}
	filter := "scale=out_range=pc:out_color_matrix=bt601,format=yuvj420p"
	if turn.Transpose {
		filter += ",transpose=cclock_flip"
	}
	if turn.FlipX {
		filter += ",hflip"
	}
	if turn.FlipY {
		filter += ",vflip"
	}
	args := append(append(GlobalArgs(1), "-threads", "1"), PictureInput(from, codec)...)
	args = append(args, "-vf", filter, "-frames:v", "1", "-threads", "1", "-c:v", "mjpeg", "-q:v", "2", "-f", "mjpeg", "file:"+p.Output)
	m := r.NewInvocation(p.OrDefaults(), args)
	m.Inputs = []string{from}
	if _, err := r.Produce(ctx, m, nil); err != nil {
		return nil, err
	}
	return os.ReadFile(p.Output)
}

// CoverTypes maps a codec to its MIME type and extension.
var CoverTypes = map[string][2]string{"mjpeg": {"image/jpeg", "jpg"}, "png": {"image/png", "png"}}
