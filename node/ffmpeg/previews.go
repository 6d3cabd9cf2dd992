package ffmpeg

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"image"
	"io/fs"
	"os"
	"path/filepath"
	"sync/atomic"

	"malla/node/media"
)

// An InputFile is an input file for previews, subtitles or audio streaming.
type InputFile struct {
	Dir   string     // absolute path of a private working directory; the caller cleans it up
	Files []string   // names in Dir whose concatenation is the file; at most [MaxInputFiles]
	Info  media.Info // of the file

	Urgency Urgency
	Sparing bool // previews read as little of it as they can, and have no waveform
}

// MaxInputFiles is the most files that an [InputFile] may be split into. The child keeps all of them open,
// which every system allows for this many.
const MaxInputFiles = 960

// A PreviewData holds the small pictures and audio peaks from which a file's previews are made. Anything
// that the file lacks, or that cannot be decoded, is left out.
type PreviewData struct {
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
// [Runner.Convert].
func (r *Runner) Look(ctx context.Context, v InputFile) (PreviewData, error) {
	if err := v.check(); err != nil {
		return PreviewData{}, err
	}
	v, removeJoined, err := r.joinedFile(ctx, v)
	defer removeJoined()
	if err != nil {
		return PreviewData{}, err
	}
	covers := coversOf(v.Info)
	var all PreviewData
	song, ok, err := r.findHiddenCover(ctx, v)
	if err != nil {
		return PreviewData{}, err
	}
	if ok { // a damaged cover is ignored
		seen, err := r.decodePreviews(ctx, song, planPreviews(song.Info, song.Info.Streams))
		os.Remove(filepath.Join(v.Dir, coverCarrierFile)) // if this fails, the caller removes it
		if errors.Is(err, ErrBusy) {
			return PreviewData{}, err
		}
		if all.add(seen); seen.Cover != nil {
			covers = nil
		}
	}
	g := planPreviews(v.Info, covers)
	if v.Sparing {
		if g.sound = nil; g.film == nil && g.cover == nil {
			return all, nil
		}
		v = r.keyframesOnly(v, g)
	}
	for {
		seen, err := r.decodePreviews(ctx, v, g)
		if ctx.Err() != nil {
			return PreviewData{}, fmt.Errorf("create previews: %w", ctx.Err())
		}
		if errors.Is(err, ErrBusy) { // incomplete previews would never be made again
			return PreviewData{}, err
		}
		if all.add(seen); !all.empty() {
			err = nil
		}
		if told := (*Error)(nil); v.Sparing && g.film == nil && errors.As(err, &told) && told.Permanent() {
			err = nil // a song may do without its cover
		}
		if g.cover == nil || seen.Cover != nil {
			return all, err
		}
		covers = covers[1:] // that one is damaged
		g = planPreviews(v.Info, covers)
		if v.Sparing {
			g.sound = nil
		}
		if !all.empty() { // otherwise the cover may have made FFmpeg fail altogether
			g.film, g.sound = nil, nil
		}
		if g.film == nil && g.sound == nil && g.cover == nil {
			return all, err
		}
	}
}

// keyframesOnly returns a file with only the keyframes that the plan needs, if the cues of v tell where they are.
// Otherwise it returns v. FFmpeg would read all of a Matroska file to find them.
func (r *Runner) keyframesOnly(v InputFile, g previewPlan) (result InputFile) {
	const name = "keyframes"
	if result = v; !g.keys || len(v.Files) != 1 {
		return result
	}
	defer r.recoverParser()
	in, err := os.Open(filepath.Join(v.Dir, v.Files[0]))
	if err != nil {
		return result // FFmpeg reports it
	}
	defer in.Close()
	out, err := os.Create(filepath.Join(v.Dir, name))
	if err != nil {
		return result
	}
	ok, _ := media.WriteKeyframes(out, in, v.Info, min(g.every, g.apart))
	if out.Close() == nil && ok {
		result.Files = []string{name}
	}
	return result
}

// add fills the empty fields of s from o.
func (s *PreviewData) add(o PreviewData) {
	if s.Cover == nil {
		s.Cover = o.Cover
	}
	if len(s.Scenes) == 0 {
		s.Scenes, s.Thumbs, s.Every = o.Scenes, o.Thumbs, o.Every
	}
	if len(s.Peaks) == 0 {
		s.Peaks = o.Peaks
	}
}

func (s *PreviewData) empty() bool { return s.Cover == nil && len(s.Scenes) == 0 && len(s.Peaks) == 0 }

func (v InputFile) check() error {
	if len(v.Files) == 0 || len(v.Files) > MaxInputFiles {
		return fmt.Errorf("ffmpeg: the input is split across %d files", len(v.Files))
	}
	err := checkPath(v.Dir)
	for _, name := range v.Files {
		if !plainFile.MatchString(name) {
			err = errPath
		}
	}
	return err
}

// decodePreviews runs one ffmpeg and reads its output.
func (r *Runner) decodePreviews(ctx context.Context, v InputFile, g previewPlan) (PreviewData, error) {
	if g.toneMaps() {
		if err := os.WriteFile(filepath.Join(v.Dir, toneFile), tableOf(g.film.Color), 0o600); err != nil {
			return PreviewData{}, fmt.Errorf("colour lookup table: %w", err)
		}
	}
	sound := &peaks{}
	limits := childLimits{
		wall:    r.limits.Wall,
		stall:   r.limits.Stall,
		cpu:     g.cpu(v.Info),
		memory:  r.newInvocation(Params{Info: v.Info, Threads: 1}, nil).memory,
		file:    maxPreviewBytes,
		files:   MaxInputFiles + maxOpenFiles,
		urgency: v.Urgency,
	}
	res, err := runChild(ctx, child{
		path: r.tools.FFmpeg, launch: r.tools.launch(), dir: v.Dir, args: r.tools.dialect.translate(mergeChannels(v.Info, g.args(v))),
		stdout: sound, alive: sound.taken.Load, limits: limits,
	})
	s := PreviewData{Every: g.every, Peaks: sound.loudest}
	var unread error
	read := func(name string, w, h int) []*image.YCbCr {
		all, err := readPictures(filepath.Join(v.Dir, name), w, h)
		unread = errors.Join(unread, err)
		return all
	}
	if g.film != nil {
		w, h := fit(*g.film, ThumbPixels)
		s.Thumbs = read(thumbsFile, w, h)
		w, h = fit(*g.film, ScenePixels)
		s.Scenes = read(scenesFile, w, h)
	}
	if g.cover != nil {
		if all := read(frontFile, g.coverWidth, g.coverHeight); len(all) > 0 {
			s.Cover = all[0]
		}
	}
	log := logText(res.stderr)
	switch {
	case unread != nil:
		return PreviewData{}, unread
	case err != nil:
		return PreviewData{}, stopped(ctx, err, log)
	case !res.ok:
		err = r.unlessBroken(ctx, failure(res, log, Progress{}, limits.cpu))
	case s.empty():
		err = &Error{Kind: Damaged, Msg: "Nothing in the file could be decoded.", Log: log}
	}
	if told := (*Error)(nil); errors.As(err, &told) && told.Permanent() && !s.empty() {
		return s, nil // partial previews of a damaged file are better than none
	}
	if err != nil {
		return PreviewData{}, err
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
