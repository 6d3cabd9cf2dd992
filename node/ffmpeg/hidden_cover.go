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
	"path/filepath"
	"slices"
	"sync/atomic"

	"malla/node/media"
)

// coverCarrierFile is the name of a dummy song that carries a cover that FFmpeg does not find in the
// original.
const coverCarrierFile = "hidden"

// findHiddenCover returns a dummy song with the result of [Runner.repairCover], if there is one.
func (r *Runner) findHiddenCover(ctx context.Context, v InputFile) (found InputFile, ok bool, err error) {
	var paths []string
	for _, name := range v.Files {
		paths = append(paths, filepath.Join(v.Dir, name))
	}
	file, err := openMultiFile(ctx, paths)
	if err != nil {
		return found, false, err
	}
	defer file.Close()
	cover, picture, err := r.repairCover(ctx, Params{Input: paths[0], Output: filepath.Join(v.Dir, coverCarrierFile), Info: v.Info, Urgency: v.Urgency}, file)
	if picture == nil {
		return found, false, err
	}
	cover.Index = 1
	song := media.SilentMP3With(picture, coverTypes[cover.Codec][0])
	if err := os.WriteFile(filepath.Join(v.Dir, coverCarrierFile), song, 0o600); err != nil {
		return found, false, fmt.Errorf("extract an embedded image: %w", err)
	}
	found = InputFile{
		Dir:     v.Dir,
		Files:   []string{coverCarrierFile},
		Info:    media.Info{Container: media.MP3, Kind: media.Audio, Streams: []media.Stream{cover}},
		Urgency: v.Urgency,
	}
	return found, true, nil
}

// repairCover returns the cover of a file as an upright JPEG or PNG, which every player shows. picture
// is nil if FFmpeg finds such a cover by itself, if there is none, or if it is damaged.
func (r *Runner) repairCover(ctx context.Context, p Params, f *multiFile) (cover media.Stream, picture []byte, err error) {
	defer r.recoverParser()
	data, codec := media.FindCover(f, f.size, p.Info.Container)
	if data == nil {
		return cover, nil, nil
	}
	known, _ := p.Info.Cover()
	if turn := media.OrientationOf(data); !jpegAndPNG[codec] || turn != (media.Orientation{}) {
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

// pictureInput returns the arguments that add a file with one picture as an input.
func pictureInput(path, codec string) []string {
	const demuxer = "image2"
	args := guardArgs(demuxer, codec)
	args[slices.Index(args, demuxerList)] = demuxer
	return append(args, "-pattern_type", "none", "-c:v", codec, "-noautorotate", "-i", "file:"+path)
}

// uprightJPEG converts a picture, with temporary files beside p.Output. It turns the picture itself,
// since FFmpeg's releases differ in whether they do.
func (r *Runner) uprightJPEG(ctx context.Context, p Params, picture []byte, codec string, turn media.Orientation) ([]byte, error) {
	from := p.Output + ".picture"
	p.Output, p.Threads, p.MaxBytes, p.Hardware = p.coverFile(), 1, media.MaxCover, ""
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
	args := append(append(globalArgs(1), "-threads", "1"), pictureInput(from, codec)...)
	args = append(args, "-vf", filter, "-frames:v", "1", "-threads", "1", "-c:v", "mjpeg", "-q:v", "2", "-f", "mjpeg", "file:"+p.Output)
	m := r.newInvocation(p.orDefaults(), args)
	m.inputs = []string{from}
	if _, err := r.produce(ctx, m, nil); err != nil {
		return nil, err
	}
	return os.ReadFile(p.Output)
}

// A multiFile reads several files as if they were concatenated.
type multiFile struct {
	moved *atomic.Int64
	files []*os.File
	ends  []int64
	size  int64
}

func openMultiFile(ctx context.Context, paths []string) (*multiFile, error) {
	row := &multiFile{moved: activityOf(ctx)}
	for _, path := range paths {
		f, err := os.Open(path)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("read tags: %w", err), row.Close())
		}
		row.files = append(row.files, f)
		st, err := f.Stat()
		if err != nil {
			return nil, errors.Join(fmt.Errorf("read tags: %w", err), row.Close())
		}
		row.size += st.Size()
		row.ends = append(row.ends, row.size)
	}
	return row, nil
}

// Close closes all files.
func (r *multiFile) Close() (err error) {
	for _, f := range r.files {
		err = errors.Join(err, f.Close())
	}
	return err
}

// ReadAt implements [io.ReaderAt].
func (r *multiFile) ReadAt(b []byte, at int64) (n int, err error) {
	for n < len(b) {
		i, _ := slices.BinarySearch(r.ends, at+int64(n)+1)
		if i == len(r.ends) {
			return n, io.EOF
		}
		begin := int64(0)
		if i > 0 {
			begin = r.ends[i-1]
		}
		more, err := r.files[i].ReadAt(b[n:min(int64(len(b)), int64(n)+r.ends[i]-at-int64(n))], at+int64(n)-begin)
		r.moved.Add(int64(more))
		if n += more; err != nil && (more == 0 || !errors.Is(err, io.EOF)) {
			return n, err
		}
	}
	return n, nil
}
