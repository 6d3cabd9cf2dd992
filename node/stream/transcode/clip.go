package transcode

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sort"
	"strconv"

	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/tonemap"
	"malla/node/media"
)

// A View is a rendition of a video for a player that cannot play the original.
type View struct {
	Short int // shorter side in pixels; 0: the video is copied
	Rate  int // maximum bits per second

	Burned bool // burn in the bitmap subtitles of stream Burn
	Burn   int

	OpenH264 bool // encode with OpenH264 instead of libx264

	Card          ffmpeg.CardGroup // encode on a graphics card of that group if that works, and otherwise in any software; 0: none
	InSoftware    bool             // do not try that card
	InsistsOnCard bool             // its failure is an error
}

// Views returns the views offered for a video, largest first. There is at least one, and none is
// upscaled.
func Views(film media.Stream) []View {
	w, h := film.Size()
	all := []View{{Short: 1080, Rate: 6_000_000}, {Short: 720, Rate: 3_000_000}, {Short: 480, Rate: 1_400_000}, {Short: 360, Rate: 800_000}}
	for len(all) > 1 && min(w, h) < all[0].Short*3/4 {
		all = all[1:]
	}
	return all
}

// OutputStream returns the video stream as it is in this view.
func (v View) OutputStream(film media.Stream) media.Stream {
	if v.Short == 0 {
		return film
	}
	film.Width, film.Height = plan.New(spec.Request{Video: spec.VideoSettings{ShortSide: v.Short}}, media.Info{Streams: []media.Stream{film}}).Video.Size()
	film.Color = media.Color{} // always SDR
	film.Codec, film.Profile, film.PixFmt, film.SampleAspect, film.Rotation, film.Mirrored = spec.X264.ID, "High", "yuv420p", 0, 0, false
	return film
}

// Clip lengths in microseconds. A viewer waits while a clip is encoded: shorter clips play sooner,
// but have more startup overhead.
const (
	clipTarget    = 3_000_000
	keyframeReach = 1_200_000  // a keyframe this close to the target end is preferred
	maxKeyedClip  = 10_000_000 // longest clip of a copyable video that is cut only at keyframes
)

// Clips cuts a video into clips for streaming. If keyed is true, every clip begins at a keyframe
// and can be copied. Clips is pure, so all nodes cut alike.
func Clips(x media.Index, copied bool) (clips []media.Segment, keyed bool) {
	if copied {
		clips = clipsOf(x, 0)
		if clips != nil {
			return clips, true
		}
	}
	return clipsOf(x, keyframeReach), false
}

// clipsOf cuts the video about every [clipTarget]: at a keyframe within reach, or else at any frame.
// If reach is 0, it cuts only at keyframes, and returns nil if they are too far apart.
func clipsOf(x media.Index, reach int64) []media.Segment {
	all := len(x.Pictures)
	var out []media.Segment
	for from := 0; from < all; {
		wish := x.Micros(from) + clipTarget
		end := sort.Search(all, func(i int) bool { return x.Micros(i) >= wish })
		if best, ok := nearestKeyframe(x, from, wish); ok && (reach == 0 || abs(x.Micros(best)-wish) <= reach) {
			end = best
		} else if reach == 0 {
			end = all
		}
		if all-end < plan.MinSegmentFrames {
			end = all
		}
		if reach == 0 && x.Micros(end-1)-x.Micros(from) > maxKeyedClip {
			return nil
		}
		out = append(out, media.Segment{From: from, To: end})
		from = end
	}
	return out
}

// nearestKeyframe returns the keyframe after frame from whose time is closest to wish.
func nearestKeyframe(x media.Index, from int, wish int64) (picture int, ok bool) {
	i := sort.Search(len(x.Keys), func(i int) bool { return x.Keys[i].Picture >= from+plan.MinSegmentFrames })
	for ; i < len(x.Keys); i++ {
		if x.Keys[i].Open {
			continue
		}
		k := x.Keys[i].Picture
		if ok && abs(x.Micros(k)-wish) >= abs(x.Micros(picture)-wish) {
			break
		}
		picture, ok = k, true
	}
	return picture, ok
}

func abs(n int64) int64 { return max(n, -n) }

// Clip writes the frames of s to p.Output as fragmented MP4 without audio, for a waiting viewer.
// Its timestamps are meaningless; [media.Index.PresentationTime] has the real ones. p.Input may be a sparse file
// with only the bytes that [media.Index.Needs] lists. Errors are as for [encode.Encoder.Segment]. The
// caller must check the number of frames.
func (t *Transcoder) Clip(ctx context.Context, p ffmpeg.Params, x media.Index, s media.Segment, v View) (ffmpeg.Result, error) {
	p, err := t.runner.CheckPolicy(p)
	if err != nil {
		return ffmpeg.Result{}, err
	}
	request, err := viewRequest(v)
	if err != nil {
		return ffmpeg.Result{}, err
	}
	c := clip{Params: p.OrDefaults(), plan: plan.New(request, p.Info), index: x, frames: s, view: v}
	if v.Card != 0 && !v.InSoftware {
		report, err := t.clipOnCard(ctx, c)
		if err == nil || ctx.Err() != nil || v.InsistsOnCard {
			return report, err
		}
	}
	if v.Short != 0 && !v.EncodesWith(ffmpeg.EncoderBits(t.runner.Encoders())) {
		return ffmpeg.Result{}, ffmpeg.NoEncoderError(spec.X264.Name)
	}
	return t.makeClip(ctx, c)
}

// A clip has all that the arguments of its run depend on.
type clip struct {
	ffmpeg.Params
	plan   plan.Plan
	index  media.Index
	frames media.Segment
	view   View
	card   ffmpeg.CardUse // zero: none
}

func (t *Transcoder) makeClip(ctx context.Context, c clip) (ffmpeg.Result, error) {
	p, planned, action := c.Params, c.plan, plan.Encode
	if c.view.Short == 0 {
		action = plan.Copy
	}
	args, err := clipArgs(c)
	if err != nil {
		return ffmpeg.Result{}, err
	}
	m := t.runner.NewInvocation(p, args)
	m.Duration, m.Peak, m.Card = plan.SecondsOf(c.index, c.frames), uint64(planned.Memory(p.Threads)), c.card
	if action == plan.Encode && planned.Video.ToneMaps() {
		if m.Dir, err = os.MkdirTemp(filepath.Dir(p.Output), "work-"); err != nil {
			return ffmpeg.Result{}, fmt.Errorf("working folder: %w", err)
		}
		defer os.RemoveAll(m.Dir)
		if err := tonemap.WriteTable(m.Dir, planned.Video.Source.Color); err != nil {
			return ffmpeg.Result{}, err
		}
	}
	report, err := t.runner.Produce(ctx, m, nil)
	if err == nil {
		err = encode.FixHeader(t.runner, media.Header{Video: planned.Video.Header(action)}, p.Output, media.MOV, &report)
	}
	return report, err
}

// viewRequest returns the conversion for a view.
func viewRequest(v View) (spec.Request, error) {
	quality := 23
	if v.Short == 0 {
		return spec.Resolve("mp4", spec.Options{})
	}
	return spec.Resolve("mp4", spec.Options{
		VideoCodec: spec.X264.Name,
		Preset:     "veryfast",
		CRF:        &quality,
		Profile:    "high",
		Resolution: strconv.Itoa(v.Short) + "p",
		Copy:       spec.CopyNever,
	})
}

// clipArgs returns the arguments for the ffmpeg that makes a clip. Encoded clips have no B-frames,
// so each frame has a single timestamp.
func clipArgs(c clip) ([]string, error) {
	p, planned, x, s, v := c.Params, c.plan, c.index, c.frames, c.view
	if err := cmp.Or(p.CheckPaths(), planned.Feasible()); err != nil {
		return nil, err
	}
	if !plan.HasSegment(x, s) || v.Burned && !streamOf(p.Info, v.Burn).IsBitmap() {
		return nil, &ffmpeg.Error{Kind: ffmpeg.Starved, Msg: "The video has no such clip."}
	}
	threads := strconv.Itoa(p.Threads)
	video, film := planned.Video, planned.Video.Source
	args := append(ffmpeg.GlobalArgs(p.Threads), "-threads", threads)
	args = append(args, encode.SegmentSeekArgs(x, s.From, v.Around(x, p.Info, s).From)...)
	guards := p.GuardArgs()
	if v.Burned {
		guards = slices.Concat(guards, []string{"-codec_whitelist", ffmpeg.DecodersFor(p.Info) + "," + ffmpeg.BitmapDecoders[streamOf(p.Info, v.Burn).Codec]})
	}
	args = append(args, c.card.InputArgs(film)...)
	args = append(args, guards...)
	args = append(args, "-i", p.Source())
	if v.Short == 0 {
		args = append(args, encode.VideoCopyArgs(video)...)
		args = append(args, "-copypriorss:v:0", "0") // nothing before the clip, wherever the seek landed
		args = append(args, copyLimit(x, s)...)
	} else {
		part := plan.Part{Cut: clipTrimFilter(x, s), Card: c.card}
		if video.Fields().Deinterlaces() {
			part.Cut = "settb=" + x.TimeBase.String() + "," + part.Cut
		}
		video.MatrixMayChange = true // a remuxed broadcast looks like any other file
		args = append(args, v.burnIn(film, c.encoderArgs(video, video.Chain(part)))...)
		args = append(args,
			ffmpeg.FPSModeFlag, "passthrough", ffmpeg.TimeBaseFlag, x.TimeBase.String(),
			"-threads", threads,
			"-frames:v", strconv.Itoa(s.To-s.From+1)) // one extra, to detect surplus frames
	}
	args = append(args, "-an", "-sn", "-dn", "-map_metadata", "-1", "-map_chapters", "-1",
		"-fs", strconv.FormatInt(p.MaxBytes, 10),
		"-video_track_timescale", strconv.FormatInt(x.TimeBase.Den, 10),
		"-movflags", c.movFlags())
	return append(args, "-f", "mp4", "file:"+p.Output), nil
}

// clipKeyInterval is more frames than a clip has.
const clipKeyInterval = 9999

// encoderArgs returns the arguments that select the video, filter it and encode it.
func (c clip) encoderArgs(video plan.Video, filter string) []string {
	if !c.card.IsZero() {
		return c.cardArgs(video, filter)
	}
	v := c.view
	return append(encode.VideoArgs(video, filter, c.Threads, 0),
		"-level", ffmpeg.Number(float64(v.OutputStream(video.Source).AVCLevel())/10), "-bf", "0", "-g", strconv.Itoa(clipKeyInterval),
		"-sc_threshold", "0", "-maxrate", strconv.Itoa(v.Rate), "-bufsize", strconv.Itoa(2*v.Rate),
		"-x264-params", "stitchable=1") // same headers in all clips
}

func (c clip) movFlags() string {
	const flags = "+frag_keyframe+empty_moov+default_base_moof"
	if c.card.IsZero() {
		return flags
	}
	return flags + "+delay_moov" // some drivers tell their codec header only with the first frame
}

// copyLimit returns the arguments that end a copied clip. A rough index does not know the number of frames, so
// its clip includes the next keyframe.
func copyLimit(x media.Index, s media.Segment) []string {
	const beyond = 100_000 // microseconds
	switch {
	case !x.Rough:
		return []string{"-frames:v", strconv.Itoa(s.To - s.From)}
	case s.To < len(x.Pictures):
		return []string{"-t", ffmpeg.TimeText(x.Micros(s.To) - x.Micros(s.From) + beyond)}
	}
	return nil
}

// clipTrimFilter is like [encode.SegmentTrimFilter]. For a rough index, it repeats or drops frames so that they are the ones
// that the index expects.
func clipTrimFilter(x media.Index, s media.Segment) string {
	if !x.Rough {
		return encode.SegmentTrimFilter(x, s)
	}
	return fmt.Sprintf("fps=%s:start_time=0,trim=start_pts=0:end_pts=%d,", x.Rate, s.To-s.From)
}

func streamOf(i media.Info, index int) media.Stream {
	for _, s := range i.Streams {
		if s.Index == index {
			return s
		}
	}
	return media.Stream{}
}

// Around returns the frames that must be decoded for a clip. A burned-in subtitle may have begun
// some seconds earlier.
func (v View) Around(x media.Index, info media.Info, s media.Segment) media.Segment {
	const longest = 7_000_000 // longest time a subtitle is shown, in microseconds
	s = x.Around(info, s)
	for v.Burned && s.From > 0 && x.Micros(s.From)-x.Micros(s.To-1) > -longest-clipTarget {
		s.From--
	}
	return s
}

// burnIn changes args, which select the video and its filter, to overlay the subtitles before all
// other filters. They are scaled to fit and aligned to the bottom, because the video may have been
// cropped differently than on the disc.
func (v View) burnIn(film media.Stream, args []string) []string {
	if !v.Burned {
		return args
	}
	const graph = "[0:%d]scale=%d:%d:force_original_aspect_ratio=decrease[text];" +
		"%s[text]overlay=x=(W-w)/2:y=H-h:eof_action=pass:repeatlast=0,%s[seen]"
	picture := "[" + ffmpeg.StreamSpec(film) + "]"
	if plain := ffmpeg.PlainColorFilter(film); plain != "" {
		picture += plain + "null[plain];[plain]"
	}

	args = slices.Clone(args)
	args[1], args[2] = "[seen]", "-filter_complex"
	args[3] = fmt.Sprintf(graph, v.Burn, film.Width, film.Height, picture, args[3])
	return args
}

// EncodesWith reports whether a node with these encoder bits can make the clips of v.
func (v View) EncodesWith(encoders uint64) bool {
	name := spec.X264.Name
	if v.OpenH264 {
		name = ffmpeg.OpenH264
	}
	if v.Card != 0 { // such clips have their own codec headers
		name = ffmpeg.SoftwareH264
	}
	return encoders&ffmpeg.EncoderBits([]string{name}) != 0
}
