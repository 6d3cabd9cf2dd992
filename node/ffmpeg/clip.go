package ffmpeg

import (
	"context"
	"fmt"
	"os"
	"slices"
	"sort"
	"strconv"

	"malla/node/media"
)

// A View is a rendition of a video for a player that cannot play the original.
type View struct {
	Short int // shorter side in pixels; 0: the video is copied
	Rate  int // maximum bits per second

	Burned bool // burn in the bitmap subtitles of stream Burn
	Burn   int

	OpenH264 bool // encode with OpenH264 instead of libx264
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
	film.Width, film.Height = Conversion{shortSide: v.Short}.size(film)
	film.Color = media.Color{} // always SDR
	film.Codec, film.Profile, film.PixFmt, film.SampleAspect, film.Rotation, film.Mirrored = x264.codec, "High", "yuv420p", 0, 0, false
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
		if clips = clipsOf(x, 0); clips != nil {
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
		if all-end < minSegmentFrames {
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
	i := sort.Search(len(x.Keys), func(i int) bool { return x.Keys[i].Picture >= from+minSegmentFrames })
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
// with only the bytes that [media.Index.Needs] lists. Errors are as for [Runner.Segment]. The
// caller must check the number of frames.
func (r *Runner) Clip(ctx context.Context, p Params, x media.Index, s media.Segment, v View) (Report, error) {
	p, err := r.checkPolicy(p)
	if err != nil {
		return Report{}, err
	}
	if v.Short != 0 && !v.EncodesWith(EncoderBits(r.Encoders())) {
		return Report{}, noEncoder(x264.Name)
	}
	if p.To, err = viewConversion(v); err != nil {
		return Report{}, err
	}
	args, set, err := clipArgs(p, x, s, v)
	if err != nil {
		return Report{}, err
	}
	m := r.newInvocation(p.orDefaults(), args)
	m.duration = secondsOf(x, s)
	film, _ := p.Info.Video()
	if v.Short != 0 && set.toneMaps(film) {
		if m.dir, err = makeWorkDir(p, set); err != nil {
			return Report{}, err
		}
		defer os.RemoveAll(m.dir)
	}
	report, err := r.produce(ctx, m, nil)
	if err == nil {
		err = r.fixVideoHeader(set, p.Output, StreamMap{Film: &film, Copied: Copying{Film: v.Short == 0}}, &report)
	}
	return report, err
}

// viewConversion returns the conversion for a view.
func viewConversion(v View) (Conversion, error) {
	quality := 23
	if v.Short == 0 {
		return resolve("mp4", Options{})
	}
	return resolve("mp4", Options{
		VideoCodec: x264.Name,
		Preset:     "veryfast",
		CRF:        &quality,
		Profile:    "high",
		Resolution: strconv.Itoa(v.Short) + "p",
		Copy:       copyNever,
	})
}

// clipArgs returns the arguments for the ffmpeg that makes a clip. Encoded clips have no B-frames,
// so each frame has a single timestamp.
func clipArgs(p Params, x media.Index, s media.Segment, v View) ([]string, Conversion, error) {
	p, set, err := prepare(p)
	if err != nil {
		return nil, set, err
	}
	if !hasSegment(x, s) || v.Burned && !streamOf(p.Info, v.Burn).IsBitmap() {
		return nil, set, &Error{Kind: Starved, Msg: "The video has no such clip."}
	}
	threads := strconv.Itoa(p.Threads)
	film, _ := p.Info.Video()
	args := append(globalArgs(p.Threads), "-threads", threads)
	args = append(args, segmentSeekArgs(x, s.From, v.Around(x, p.Info, s).From)...)
	guards := p.guardArgs()
	if v.Burned {
		guards = slices.Concat(guards, []string{"-codec_whitelist", decodersFor(p.Info) + "," + bitmapDecoders[streamOf(p.Info, v.Burn).Codec]})
	}
	args = append(args, guards...)
	args = append(args, "-i", p.source())
	if v.Short == 0 {
		args = append(args, videoCopyArgs(film, set)...)
		args = append(args, "-copypriorss:v:0", "0") // nothing before the clip, wherever the seek landed
		args = append(args, copyLimit(x, s)...)
	} else {
		if set.deinterlaceFilter(film) != "" {
			set.segmentFilter = "settb=" + x.TimeBase.String() + "," // the deinterlacer counts in half ticks
		}
		set.broadcast = true // a remuxed one looks like any other file
		set.segmentFilter += clipTrimFilter(x, s)
		args = append(args, v.burnIn(film, videoArgs(p, set))...)
		args = append(args, "-level", number(float64(v.OutputStream(film).AVCLevel())/10), "-bf", "0", "-g", "9999",
			"-sc_threshold", "0", "-maxrate", strconv.Itoa(v.Rate), "-bufsize", strconv.Itoa(2*v.Rate),
			"-x264-params", "stitchable=1", // same headers in all clips
			fpsModeFlag, "passthrough", timeBaseFlag, x.TimeBase.String(),
			"-threads", threads,
			"-frames:v", strconv.Itoa(s.To-s.From+1)) // one extra, to detect surplus frames
	}
	args = append(args, "-an", "-sn", "-dn", "-map_metadata", "-1", "-map_chapters", "-1",
		"-fs", strconv.FormatInt(p.MaxBytes, 10),
		"-video_track_timescale", strconv.FormatInt(x.TimeBase.Den, 10),
		"-movflags", "+frag_keyframe+empty_moov+default_base_moof")
	return append(args, "-f", "mp4", "file:"+p.Output), set, nil
}

// copyLimit returns the arguments that end a copied clip. A rough index does not know the number of frames, so
// its clip includes the next keyframe.
func copyLimit(x media.Index, s media.Segment) []string {
	const beyond = 100_000 // microseconds
	switch {
	case !x.Rough:
		return []string{"-frames:v", strconv.Itoa(s.To - s.From)}
	case s.To < len(x.Pictures):
		return []string{"-t", timeText(x.Micros(s.To) - x.Micros(s.From) + beyond)}
	}
	return nil
}

// clipTrimFilter is like [segmentTrimFilter]. For a rough index, it repeats or drops frames so that they are the ones
// that the index expects.
func clipTrimFilter(x media.Index, s media.Segment) string {
	if !x.Rough {
		return segmentTrimFilter(x, s)
	}
	return fmt.Sprintf("fps=%s:start_time=0,trim=start_pts=0:end_pts=%d,", x.Rate, s.To-s.From)
}

// bitmapDecoders maps bitmap subtitle codecs to their decoders, which run only if a user selects such
// subtitles.
var bitmapDecoders = map[string]string{"hdmv_pgs_subtitle": "pgssub", "dvd_subtitle": "dvdsub", "dvb_subtitle": "dvbsub"}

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
	const graph = "[0:%d]scale=%d:%d:force_original_aspect_ratio=decrease[text];[0:%d][text]overlay=x=(W-w)/2:y=H-h:eof_action=pass:repeatlast=0,%s[seen]"
	args = slices.Clone(args)
	args[1], args[2] = "[seen]", "-filter_complex"
	args[3] = fmt.Sprintf(graph, v.Burn, film.Width, film.Height, film.Index, args[3])
	return args
}
