package stream

import (
	"bytes"
	"context"
	"math"
	"strconv"
	"strings"

	"github.com/Eyevinn/mp4ff/mp4"

	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/input"
	"malla/node/media"
	"malla/node/stream/transcode"
)

// A audioMaker makes HLS audio clips on this node.
type audioMaker struct {
	Blobs   input.Blobs
	FFmpeg  AudioEncoder
	Plan    func(context.Context, state.Media) (plan, error)
	Scratch string // directory for temporary files
}

// AudioEncoder encodes AAC packets with FFmpeg.
type AudioEncoder interface {
	Listen(ctx context.Context, v ffmpeg.InputFile, h transcode.AudioSegment, take func(packet []byte) error) error
}

// make implements maker for "a1/17.m4s" and "a1/init.mp4". With a clip it also makes the following
// clips of the same run.
func (m *audioMaker) make(ctx context.Context, item state.Media, name string, keep func(part string, data []byte) error) error {
	p, err := m.Plan(ctx, item)
	if err != nil {
		return err
	}
	of, _ := parse(name)
	s, ok := p.audioTrack(of.track)
	as := of.surround()
	switch {
	case !ok || of.clip >= p.clips():
		return errNoPart
	case !of.isClip():
		data, err := audioInit(s, as)
		if err != nil {
			return err
		}
		return keep(name, data)
	}
	run := audioClips{plan: &p, sound: s, track: of, ends: p.audioEnds(s, as), next: of.clip, keep: keep}
	for end := min(of.clip-of.clip%audioRunClips+audioRunClips, p.clips()); run.next < end; {
		if err := m.run(ctx, &run, end); err != nil {
			return err
		}
	}
	return nil
}

// maxRead is roughly how many bytes of a video are fetched at once for its audio. The first clip
// has to wait for all of them.
const maxRead = 64 << 20

// run makes clips from run.next up to end, or fewer if that would exceed [maxRead].
func (m *audioMaker) run(ctx context.Context, run *audioClips, end int) error {
	p, from := run.plan, run.next
	var spans []media.Span
	if len(p.film) > 0 {
		for ; ; end = from + (end-from+1)/2 {
			spans = p.index.AudioSpans(p.starts[from], p.starts[end])
			if end == from+1 || media.Length(spans) <= maxRead {
				break
			}
		}
	}
	return reading{p.blob, spans, ffmpeg.MaxInputFiles}.with(ctx, m.Blobs, m.Scratch, func(in *input.File) error {
		if run.packets = nil; run.next >= end {
			return nil
		}
		hearing := transcode.AudioSegment{
			Track:    run.sound.Index,
			From:     run.first(run.next),
			To:       run.ends[end-1],
			Begin:    p.begins(),
			Surround: run.track.surround(),
		}
		return m.FFmpeg.Listen(ctx, in.InputFile(p.info), hearing, func(packet []byte) error {
			return run.take(packet, in)
		})
	})
}

// audioClips collects audio packets into clips.
type audioClips struct {
	plan    *plan
	sound   media.Stream
	track   part    // any part of the track
	ends    []int64 // end packet of each clip
	next    int     // clip in progress
	packets [][]byte
	keep    func(part string, data []byte) error
}

// first returns the first packet of a clip.
func (r *audioClips) first(clip int) int64 {
	if clip == 0 {
		return 0
	}
	return r.ends[clip-1]
}

// take adds a packet and stores the clip once it is complete, unless input bytes were missing.
func (r *audioClips) take(packet []byte, in *input.File) error {
	r.packets = append(r.packets, packet)
	from := r.first(r.next)
	if from+int64(len(r.packets)) < r.ends[r.next] {
		return nil
	}
	if err := in.Check(nil); err != nil {
		return err
	}
	data, err := audioClip(r.packets, r.next, from, r.track.surround().PacketSamples())
	if err != nil {
		return err
	}
	name := part{track: r.track.track, file: "m4s", clip: r.next}.String()
	r.packets, r.next = nil, r.next+1
	return r.keep(name, data)
}

func audioName(s media.Stream) string { return "a" + strconv.Itoa(s.Index) }

// audioTrack finds an audio track by name.
func (p *plan) audioTrack(name string) (media.Stream, bool) {
	for _, s := range p.audioTracks() {
		if audioName(s) == strings.TrimRight(name, "sd") {
			return s, true
		}
	}
	return media.Stream{}, false
}

// begins returns the start of the stream on the file's timeline, in seconds.
func (p *plan) begins() float64 {
	if len(p.film) > 0 {
		return float64(p.index.FileStart) / 1e6
	}
	return p.info.StartTime()
}

// audioEnds returns the end packet of each audio clip: the packet boundary nearest to the end of
// the plan's clip.
func (p *plan) audioEnds(s media.Stream, as transcode.Surround) []int64 {
	rate, _ := as.Format(s)
	ends, last := make([]int64, 0, p.clips()), int64(0)
	for _, at := range p.starts[1:] {
		last = max(last+1, int64(math.Round(at*float64(rate)/float64(as.PacketSamples()))))
		ends = append(ends, last)
	}
	return ends
}

// audioList returns the playlist of an audio track. Its durations differ slightly from the video's,
// and must be exact because players add them up.
func (p *plan) audioList(s media.Stream, of part) []byte {
	return p.list(of.track, p.audioTimes(s, of.surround()))
}

// audioTimes returns the end time of each audio clip in seconds.
func (p *plan) audioTimes(s media.Stream, as transcode.Surround) []float64 {
	rate, _ := as.Format(s)
	ends := make([]float64, 0, p.clips())
	for _, packet := range p.audioEnds(s, as) {
		ends = append(ends, float64(packet*as.PacketSamples())/float64(rate))
	}
	return ends
}

// audioInit returns the init segment of an audio track.
func audioInit(s media.Stream, as transcode.Surround) ([]byte, error) {
	rate, channels := as.Format(s)
	all := mp4.CreateEmptyInit()
	track := all.AddEmptyTrack(uint32(rate), "audio", "und")
	codec, config := "mp4a", mp4.Box(mp4.CreateEsdsBox(media.AACConfig(rate, channels)))
	if as == transcode.SurroundAC3 {
		codec, config = "ac-3", &mp4.Dac3Box{BSID: 8, ACMod: 7, LFEOn: 1, BitRateCode: 18} // 48 kHz, 5.1, 640 kbit/s (ETSI TS 102 366, annex F)
	}
	track.Mdia.Minf.Stbl.Stsd.AddChild(mp4.CreateAudioSampleEntryBox(codec, uint16(channels), 16, uint16(rate), config))
	var b bytes.Buffer
	err := all.Encode(&b)
	return b.Bytes(), err
}

// audioClip encodes the n-th audio clip, which starts at packet from, as an MP4 fragment.
func audioClip(packets [][]byte, n int, from, samples int64) ([]byte, error) {
	out, err := mp4.CreateFragment(uint32(n+1), 1)
	if err != nil {
		return nil, err
	}
	for i, packet := range packets {
		out.AddFullSample(mp4.FullSample{
			Sample:     mp4.Sample{Flags: mp4.SyncSampleFlags, Dur: uint32(samples), Size: uint32(len(packet))},
			DecodeTime: uint64((from + int64(i)) * samples),
			Data:       packet,
		})
	}
	var b bytes.Buffer
	err = out.Encode(&b)
	return b.Bytes(), err
}
