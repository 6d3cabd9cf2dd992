package stream

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/Eyevinn/mp4ff/aac"
	"github.com/Eyevinn/mp4ff/mp4"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/media"
	"malla/node/mpegts"
	"malla/node/stream/transcode"
)

// ofTS matches the parts of a rendition in MPEG-TS, such as ts-v720-a1.m3u8 and ts-v720-a1/17.ts. It has one video track and at
// most one audio track. The node that is asked joins their clips, so that all players share the encoding and the cache.
var ofTS = regexp.MustCompile(`^(ts-(copy|v[1-9]\d{1,3}(?:s\d{1,3})?)(?:-(a\d{1,3}[sd]?))?)(?:\.m3u8|/(0|[1-9]\d{0,5})\.ts)$`)

const (
	tsType  = "video/mp2t"
	tsClock = 90_000 // per second
)

// openTS is [Streams.Open] for a name that matches ofTS.
func (s *Streams) openTS(ctx context.Context, item state.Media, name, variant string) (blobs.Reader, string, error) {
	p, err := s.plans.of(ctx, item)
	if err != nil {
		return nil, "", err
	}
	found := ofTS.FindStringSubmatch(name)
	rendition, video, audio, clip := found[1], found[2], found[3], found[4]
	from := tsSource{ctx: ctx, streams: s, item: item, plan: &p, variant: variant, surround: part{track: audio}.surround()}
	sound, heard := p.audioTrack(audio)
	if heard {
		from.sound, from.soundName = &sound, audio
	}
	var seen bool
	from.quality, seen = p.quality(video)
	original, _ := p.info.Video()
	n, _ := strconv.Atoi(clip)
	if !seen || !heard && audio != "" || n >= p.clips() || video == copyName && original.Codec != "h264" && original.Codec != "hevc" {
		return nil, "", errNoPart
	}
	if clip == "" {
		return inMemory{bytes.NewReader(p.tsList(rendition))}, playlistType, nil
	}
	frames, err := from.frames(n)
	if err != nil {
		return nil, "", err
	}
	data, err := from.muxer().Segment(frames, mpegts.Packets(frames))
	return inMemory{bytes.NewReader(data)}, tsType, err
}

// tsList returns the media playlist of a rendition in MPEG-TS.
func (p *plan) tsList(name string) []byte {
	var b strings.Builder
	fmt.Fprintf(&b, "#EXTM3U\n#EXT-X-VERSION:3\n#EXT-X-TARGETDURATION:%.0f\n#EXT-X-PLAYLIST-TYPE:VOD\n", math.Ceil(p.longest()))
	for n, end := range p.starts[1:] {
		fmt.Fprintf(&b, "#EXTINF:%.6f,\n%s/%d.ts\n", end-p.starts[n], name, n)
	}
	b.WriteString("#EXT-X-ENDLIST\n")
	return []byte(b.String())
}

// A tsSource turns the clips of a video track and an audio track into frames for MPEG-TS.
type tsSource struct {
	ctx     context.Context
	streams *Streams
	item    state.Media
	plan    *plan
	quality quality
	variant string

	sound     *media.Stream // nil: there is none
	soundName string
	surround  transcode.Surround

	// These are known after the first clip.
	parameterSets []byte // players need them before each keyframe
	isHEVC        bool
}

func (w *tsSource) muxer() mpegts.Muxer {
	return mpegts.Muxer{Sound: w.sound != nil, HEVC: w.isHEVC, AC3: w.surround == transcode.SurroundAC3}
}

// frames returns the video and audio of a clip.
func (w *tsSource) frames(n int) ([]mpegts.Frame, error) {
	frames, err := w.videoFrames(n)
	if err != nil || w.sound == nil {
		return frames, err
	}
	heard, err := w.audioFrames(n)
	return append(frames, heard...), err
}

func (w *tsSource) videoFrames(n int) (frames []mpegts.Frame, err error) {
	pictures, err := w.samples(part{track: w.quality.name, file: "m4s", clip: n})
	if err == nil && w.parameterSets == nil {
		err = w.readParameterSets()
	}
	if err != nil {
		return nil, err
	}
	clock, early := w.plan.index.Clock(), int64(0)
	if w.quality.name == copyName { // what the edit list does in MP4
		early = clock / reordering
	}
	for _, s := range pictures {
		f := mpegts.Frame{Shown: (s.PresentationTime() - early) * tsClock / clock, Due: (int64(s.DecodeTime) - early) * tsClock / clock, Key: s.IsSync()}
		f.Data = w.accessUnit(s)
		frames = append(frames, f)
	}
	return frames, nil
}

// accessUnit returns a picture in Annex B format, with exactly one delimiter. A damaged picture is left to the player's decoder.
func (w *tsSource) accessUnit(s mp4.FullSample) []byte {
	const lengthSize = 4
	delimiter, typeMask := []byte{0x09, 0xf0}, byte(0x1f)
	if w.isHEVC {
		delimiter, typeMask = []byte{0x46, 0x01, 0x50}, 0x7e
	}
	data := appendUnits(nil, delimiter)
	if s.IsSync() {
		data = append(data, w.parameterSets...)
	}
	for rest := s.Data; len(rest) > lengthSize; {
		end := lengthSize + min(int64(binary.BigEndian.Uint32(rest)), int64(len(rest)-lengthSize))
		if unit := rest[lengthSize:end]; len(unit) > 0 && unit[0]&typeMask != delimiter[0] {
			data = appendUnits(data, unit)
		}
		rest = rest[end:]
	}
	return data
}

func appendUnits(data []byte, units ...[]byte) []byte {
	for _, unit := range units {
		data = append(append(data, 0, 0, 0, 1), unit...)
	}
	return data
}

// audioFrames returns the audio of a clip, with several packets per frame to save space.
func (w *tsSource) audioFrames(n int) (frames []mpegts.Frame, err error) {
	const together = 6
	packets, err := w.samples(part{track: w.soundName, file: "m4s", clip: n})
	if err != nil {
		return nil, err
	}
	rate, _ := w.surround.Format(*w.sound)
	for i, s := range packets {
		packet, err := w.packet(s.Data)
		if err != nil {
			return nil, err
		}
		if i%together == 0 && (i == 0 || len(packets)-i >= together) { // the last one has the rest
			at := int64(s.DecodeTime) * tsClock / int64(rate)
			frames = append(frames, mpegts.Frame{Sound: true, Shown: at, Due: at})
		}
		last := &frames[len(frames)-1]
		last.Data = append(last.Data, packet...)
	}
	return frames, nil
}

// packet returns an audio packet that describes itself: AC-3 as it is, and AAC with an ADTS header.
func (w *tsSource) packet(data []byte) ([]byte, error) {
	if w.surround == transcode.SurroundAC3 {
		return data, nil
	}
	rate, channels := w.surround.Format(*w.sound)
	head, err := aac.NewADTSHeader(rate, byte(channels), aac.AAClc, uint16(len(data)))
	if err != nil {
		return nil, err
	}
	return append(head.Encode(), data...), nil
}

// readParameterSets reads the codec and its parameter sets from the init segment.
func (w *tsSource) readParameterSets() error {
	f, err := w.open(part{track: w.quality.name, file: "init.mp4"})
	if err != nil {
		return err
	}
	codec, units := f.header.ParameterSets()
	if codec == "" {
		return errClip
	}
	w.isHEVC = codec == "hevc"
	w.parameterSets = appendUnits([]byte{}, units...)
	return nil
}

// samples returns the samples of a part.
func (w *tsSource) samples(p part) ([]mp4.FullSample, error) {
	t, err := w.open(p)
	return t.samples, err
}

func (w *tsSource) open(p part) (track, error) {
	body, _, err := w.streams.OpenVariant(w.ctx, w.item, p.String(), "", w.variant)
	if err != nil {
		return track{}, err
	}
	defer body.Close()
	return readFragments(body)
}
