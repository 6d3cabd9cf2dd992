package previews

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"image"
	"io/fs"
	"os"
	"path/filepath"
	"sync/atomic"

	"malla/node/ffmpeg"
	"malla/node/ffmpeg/tonemap"
	"malla/node/media"
	"malla/node/media/matroska"
	"malla/node/media/mpegaudio"
)

// A Decoder gets [Decoded] from FFmpeg.
type Decoder struct{ runner *ffmpeg.Runner }

// NewDecoder returns a Decoder that uses the runner.
func NewDecoder(r *ffmpeg.Runner) *Decoder { return &Decoder{r} }

// Decoded holds the small pictures and audio peaks from which a file's previews are made. Anything
// that the file lacks, or that cannot be decoded, is left out.
type Decoded struct {
	Cover  *image.YCbCr   // the first decodable one, front cover first; at most [ScenePixels] on the longer side
	Scenes []*image.YCbCr // poster candidates, evenly spaced from the start; same size limit
	Thumbs []*image.YCbCr // the n-th is from about n*Every seconds; at most [ThumbPixels] on the longer side
	Every  float64
	Peaks  []uint16 // the loudest sample of each 50 ms
}

// Limits of the longer side of preview pictures.
const (
	ScenePixels = 640
	ThumbPixels = 160
)

// Look decodes just enough of a file for its previews, for most videos only the keyframes. It takes
// a few seconds per video. It fails only if nothing could be decoded or ctx ends. Errors are as for
// [encode.Encoder.Convert].
func (d *Decoder) Look(ctx context.Context, v ffmpeg.InputFile) (Decoded, error) {
	if err := v.Check(); err != nil {
		return Decoded{}, err
	}
	v, removeJoined, err := d.runner.JoinedFile(ctx, v)
	defer removeJoined()
	if err != nil {
		return Decoded{}, err
	}
	covers := coversOf(v.Info)
	var all Decoded
	song, ok, err := d.findHiddenCover(ctx, v)
	if err != nil {
		return Decoded{}, err
	}
	if ok { // a damaged cover is ignored
		seen, err := d.decodePreviews(ctx, song, planPreviews(song.Info, song.Info.Streams))
		os.Remove(filepath.Join(v.Dir, coverCarrierFile)) // if this fails, the caller removes it
		if errors.Is(err, ffmpeg.ErrBusy) {
			return Decoded{}, err
		}
		all.add(seen)
		if seen.Cover != nil {
			covers = nil
		}
	}
	p := planPreviews(v.Info, covers)
	if v.Sparing {
		p.sound = nil
		if p.film == nil && p.cover == nil {
			return all, nil
		}
		v = d.keyframesOnly(ctx, v, p)
	}
	for {
		seen, err := d.decodePreviews(ctx, v, p)
		if ctx.Err() != nil {
			return Decoded{}, fmt.Errorf("create previews: %w", ctx.Err())
		}
		if errors.Is(err, ffmpeg.ErrBusy) { // incomplete previews would never be made again
			return Decoded{}, err
		}
		if v.Piped != nil && !p.isMetBy(seen) {
			return Decoded{}, cmp.Or[error](err, errNeedsSeeking)
		}
		all.add(seen)
		if !all.empty() {
			err = nil
		}
		if told := (*ffmpeg.Error)(nil); v.Sparing && p.film == nil && errors.As(err, &told) && told.Permanent() {
			err = nil // a song may do without its cover
		}
		if p.cover == nil || seen.Cover != nil {
			return all, err
		}
		covers = covers[1:] // that one is damaged
		p = planPreviews(v.Info, covers)
		if v.Sparing {
			p.sound = nil
		}
		if !all.empty() { // otherwise the cover may have made FFmpeg fail altogether
			p.film, p.sound = nil, nil
		}
		if p.film == nil && p.sound == nil && p.cover == nil {
			return all, err
		}
	}
}

var errNeedsSeeking = &ffmpeg.Error{Kind: ffmpeg.Damaged, Msg: "Parts of the file cannot be decoded from a pipe."}

// isMetBy reports whether something was decoded of each stream in the plan.
func (p decodePlan) isMetBy(seen Decoded) bool {
	cover := p.cover == nil || seen.Cover != nil
	film := p.film == nil || len(seen.Scenes) > 0
	audio := p.sound == nil || len(seen.Peaks) > 0
	return cover && film && audio
}

// keyframesOnly returns a file with only the keyframes that the plan needs, if the cues of v tell where they are.
// Otherwise it returns v. FFmpeg would read all of a Matroska file to find them.
func (d *Decoder) keyframesOnly(ctx context.Context, v ffmpeg.InputFile, p decodePlan) (result ffmpeg.InputFile) {
	const name = "keyframes"
	result = v
	if !p.keys {
		return result
	}
	defer d.runner.RecoverParser()
	in, err := v.Open(ctx)
	if err != nil {
		return result // FFmpeg reports it
	}
	defer in.Close()
	out, err := os.Create(filepath.Join(v.Dir, name))
	if err != nil {
		return result
	}
	ok, _ := matroska.WriteKeyframes(out, in, v.Info, min(p.every, p.apart))
	if out.Close() == nil && ok {
		result.Files, result.Piped = []string{name}, nil
	}
	return result
}

// add fills the empty fields of d from o.
func (d *Decoded) add(o Decoded) {
	if d.Cover == nil {
		d.Cover = o.Cover
	}
	if len(d.Scenes) == 0 {
		d.Scenes, d.Thumbs, d.Every = o.Scenes, o.Thumbs, o.Every
	}
	if len(d.Peaks) == 0 {
		d.Peaks = o.Peaks
	}
}

func (d *Decoded) empty() bool { return d.Cover == nil && len(d.Scenes) == 0 && len(d.Peaks) == 0 }

// decodePreviews runs one ffmpeg and reads its output.
func (d *Decoder) decodePreviews(ctx context.Context, v ffmpeg.InputFile, p decodePlan) (Decoded, error) {
	if p.toneMaps() {
		if err := tonemap.WriteTable(v.Dir, p.film.Color); err != nil {
			return Decoded{}, err
		}
	}
	sound := &peaks{}
	limits := d.runner.DecodeLimits(v.Info, v.Urgency)
	limits.FileBytes = maxPreviewBytes
	if v.Piped != nil { // it cannot skip packets
		limits.CPU += d.runner.ReadLimits(v.Info.Size, v.Urgency).CPU
	}
	args := ffmpeg.MergeChannels(v.Info, p.args(v))
	if p.film != nil {
		args = append(d.runner.PlainMatrixArgs(*p.film), args...)
	}
	log, err := d.runner.Exec(ctx, ffmpeg.Command{Args: args, Dir: v.Dir, Stdin: v.Stdin(), Stdout: sound, Alive: sound.taken.Load, Limits: limits})
	s := Decoded{Every: p.every, Peaks: sound.loudest}
	var unread error
	read := func(name string, w, h int) []*image.YCbCr {
		all, err := readPictures(filepath.Join(v.Dir, name), w, h)
		unread = errors.Join(unread, err)
		return all
	}
	if p.film != nil {
		w, h := fit(*p.film, ThumbPixels)
		s.Thumbs = read(thumbsFile, w, h)
		w, h = fit(*p.film, ScenePixels)
		s.Scenes = read(scenesFile, w, h)
	}
	if p.cover != nil {
		if all := read(frontFile, p.coverWidth, p.coverHeight); len(all) > 0 {
			s.Cover = all[0]
		}
	}
	switch {
	case unread != nil:
		return Decoded{}, unread
	case err != nil:
		err = d.runner.UnlessBroken(ctx, err)
	case s.empty():
		err = &ffmpeg.Error{Kind: ffmpeg.Damaged, Msg: "Nothing in the file could be decoded.", Log: log}
	}
	if told := (*ffmpeg.Error)(nil); errors.As(err, &told) && told.Permanent() && !s.empty() {
		return s, nil // partial previews of a damaged file are better than none
	}
	if err != nil {
		return Decoded{}, err
	}
	return s, nil
}

// readPictures reads a file of raw frames and removes it. A missing file means that nothing could
// be decoded.
func readPictures(path string, w, h int) ([]*image.YCbCr, error) {
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		err = os.Remove(path)
	}
	if err != nil {
		return nil, fmt.Errorf("read frames: %w", err)
	}
	var all []*image.YCbCr
	luma, chroma := w*h, (w/2)*(h/2)
	for size := luma + 2*chroma; len(data) >= size; data = data[size:] {
		all = append(all, &image.YCbCr{
			Y: data[:luma:luma], Cb: data[luma : luma+chroma : luma+chroma], Cr: data[luma+chroma : size : size],
			YStride: w, CStride: w / 2, SubsampleRatio: image.YCbCrSubsampleRatio420, Rect: image.Rect(0, 0, w, h),
		})
	}
	return all, nil
}

// peaks is a writer of 16-bit samples that keeps the loudest of each window.
type peaks struct {
	loudest []uint16
	n       int          // samples so far
	half    []byte       // first byte of a sample split across writes
	taken   atomic.Int64 // bytes
}

const (
	soundRate  = 8000           // samples a second
	peakWindow = soundRate / 20 // samples
)

func (p *peaks) Write(b []byte) (int, error) {
	p.taken.Add(int64(len(b)))
	all := append(p.half, b...)
	for ; len(all) >= 2; all = all[2:] {
		if p.n%peakWindow == 0 {
			p.loudest = append(p.loudest, 0)
		}
		p.n++
		v := int(int16(binary.LittleEndian.Uint16(all)))
		last := &p.loudest[len(p.loudest)-1]
		*last = max(*last, uint16(max(v, -v)))
	}
	p.half = append([]byte(nil), all...)
	return len(b), nil
}

// coverCarrierFile is the name of a dummy song that carries a cover that FFmpeg does not find in the
// original.
const coverCarrierFile = "hidden"

// findHiddenCover returns a dummy song with the result of [ffmpeg.Runner.RepairCover], if there is one.
func (d *Decoder) findHiddenCover(ctx context.Context, v ffmpeg.InputFile) (found ffmpeg.InputFile, ok bool, err error) {
	file, err := v.Open(ctx)
	if err != nil {
		return found, false, err
	}
	defer file.Close()
	cover, picture, err := d.runner.RepairCover(ctx,
		ffmpeg.Params{Output: filepath.Join(v.Dir, coverCarrierFile), Info: v.Info, Urgency: v.Urgency}, file)
	if picture == nil {
		return found, false, err
	}
	cover.Index = 1
	song := mpegaudio.SilentMP3With(picture, ffmpeg.CoverTypes[cover.Codec][0])
	if err := os.WriteFile(filepath.Join(v.Dir, coverCarrierFile), song, 0o600); err != nil {
		return found, false, fmt.Errorf("extract an embedded image: %w", err)
	}
	found = ffmpeg.InputFile{
		Dir:     v.Dir,
		Files:   []string{coverCarrierFile},
		Info:    media.Info{Container: media.MP3, Kind: media.Audio, Streams: []media.Stream{cover}},
		Urgency: v.Urgency,
	}
	return found, true, nil
}
