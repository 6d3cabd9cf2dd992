package plan

import (
	"cmp"
	"slices"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// cost is what a conversion is expected to take in CPU seconds.
type cost struct{ film, rest float64 }

func (c cost) all() float64 { return c.film + c.rest }

// Measured costs.
const (
	StartCost    = 0.06   // CPU seconds for ffmpeg to start and exit
	DecodeCost   = 2e-9   // CPU seconds to decode a pixel
	copyCost     = 2e-9   // CPU seconds to copy a byte
	loudnessCost = 10e-6  // CPU seconds to measure the loudness of a millisecond of audio
	firstPass    = 0.7    // extra cost of a first pass, as a share of the video's cost
	sceneSearch  = 0.6    // likewise, of finding a CRF for each scene
	packetCost   = 4.5e-6 // CPU seconds to copy a packet and to read its header again
	listingCost  = 10e-6  // CPU seconds for ffprobe to list a packet
	walkCost     = 1e-6   // CPU seconds to find a packet between the frames of a film
)

// Cost returns the expected CPU seconds for converting a file, or 0 if it cannot be converted. rate
// is what the mesh has learned for this [spec.Request.CostClass], or 0 if unknown. Cost is pure.
func (p Plan) Cost(rate float64) float64 {
	if p.Format.Fits(p.Input) != nil {
		return 0
	}
	return costOf(p, rate).all()
}

// CostClass is [spec.Request.CostClass] for this input. SVT-AV1 3.1 does not allow its fastest presets for 4K, which
// changes its speed and the versions with which it can share a film.
func (p Plan) CostClass() string {
	const fastestFor4K, pixelsOf4K = 9, 5_460_480
	class, v := p.Request.CostClass(), p.Video
	fast := v.Codec.Name == spec.SVTAV1.Name && !p.UsesHardware() && v.SVTSpeed() > fastestFor4K
	if fast && v.Out.Width*v.Out.Height >= pixelsOf4K {
		return class + " " + ffmpeg.LargeClass
	}
	return class
}

func costOf(p Plan, learned float64) cost {
	w := cost{rest: StartCost + restCost(p)}
	if p.Tracks.Film() == nil && !p.Tracks.Copied().Sound && learned > 0 {
		w.rest = StartCost + learned*float64(units(p))/1e9
	}
	if p.Tracks.Copied().Film || p.Tracks.Copied().Sound {
		w.rest += copyCost * float64(p.Input.Size)
	}
	if p.Tracks.Film() != nil && !p.Tracks.Copied().Film {
		w.film = rateOf(p, learned) * float64(units(p)) / 1e9
	}
	return w
}

// restCost returns the cost of the audio tracks.
func restCost(p Plan) float64 {
	sum := 0.0
	for _, sound := range p.Tracks.Sounds() {
		ms := float64(millis(p, sound))
		if !p.Tracks.Copies(sound) {
			sum += encodeCost(p, sound)
		}
		if p.Audio.MeasuresLoudness(p.Tracks) {
			sum += ms * loudnessCost
		}
	}
	return sum
}

// encodeCost returns the cost of encoding an audio track. [rates] are for two channels.
func encodeCost(p Plan, sound media.Stream) float64 {
	pairs := float64(max(2, p.Audio.ChannelsOf(sound))) / 2
	return float64(millis(p, sound)) * pairs * cmp.Or(rates[p.Audio.For(sound).Codec.Encoder], rates[spec.PCM.Encoder]) / 1e9
}

// rateOf returns the learned rate of the video encoder, or else the built-in one.
func rateOf(p Plan, learned float64) float64 {
	if learned > 0 {
		return learned
	}
	rate := cmp.Or(rates[p.EncoderClass()], rates[p.Video.Codec.Name+" "+spec.Presets[p.Video.Speed()]])
	if p.UsesHardware() {
		rate = cardRate
	}
	if p.Video.PerScene {
		rate *= 1 + sceneSearch
	}
	if p.HasTargetRate() && p.Video.Encoder != spec.Hardware {
		rate *= 1 + firstPass
	}
	return rate * p.Video.Ladder().Weight()
}

// Units returns the amount of work in a whole conversion: encoded pixels, or milliseconds of audio.
// A task's CPU nanoseconds divided by its units give the rate of its [spec.Request.CostClass].
// Copying has 0 units, since nothing can be learned from it.
func (p Plan) Units() int64 {
	if p.Format.Fits(p.Input) != nil {
		return 0
	}
	return units(p)
}

func units(p Plan) int64 {
	switch {
	case p.Tracks.Film() != nil && p.Tracks.Copied().Film, p.Tracks.Film() == nil && p.Tracks.Copied().Sound:
		return 0
	case p.Tracks.Film() == nil:
		sound, _ := p.MainAudio()
		return millis(p, sound)
	}
	seconds := cmp.Or(p.Tracks.Film().Duration, p.Input.Duration)
	fps := cmp.Or(p.Video.FPS, p.Tracks.Film().FPS, media.DefaultFPS)
	return int64(p.Trimmed(seconds) * fps * float64(p.Video.Pixels()))
}

// SegmentUnits is like [Plan.Units] for one video segment.
func (v Video) SegmentUnits(part media.Segment) int64 {
	return int64(float64(part.To-part.From)*v.framesPerInput()) * v.Pixels()
}

// millis returns the duration of an audio track in the output, in milliseconds.
func millis(p Plan, sound media.Stream) int64 {
	seconds := cmp.Or(sound.Duration, p.Input.Duration)
	return int64(p.Trimmed(seconds)*1000 + 0.5)
}

// cardRate is like [rates] for a slot of a graphics card. It is a guess.
const cardRate = 8

// rates maps a [spec.Request.CostClass] to CPU nanoseconds per unit on one thread. It applies until
// the mesh has learned its own rates, and was measured with FFmpeg 5.1 on 720p with motion. Noise
// can make VP9 six times slower.
var rates = map[string]float64{
	"libx264 ultrafast": 35, "libx264 superfast": 55, "libx264 veryfast": 55, "libx264 faster": 80, "libx264 fast": 110,
	"libx264 medium": 120, "libx264 slow": 270, "libx264 slower": 400, "libx264 veryslow": 570,
	"libx265 ultrafast": 70, "libx265 superfast": 90, "libx265 veryfast": 155, "libx265 faster": 155, "libx265 fast": 180,
	"libx265 medium": 220, "libx265 slow": 430, "libx265 slower": 1100, "libx265 veryslow": 1800,
	"libvpx-vp9 ultrafast": 90, "libvpx-vp9 superfast": 90, "libvpx-vp9 veryfast": 100, "libvpx-vp9 faster": 120,
	"libvpx-vp9 fast": 180, "libvpx-vp9 medium": 270, "libvpx-vp9 slow": 900, "libvpx-vp9 slower": 900, "libvpx-vp9 veryslow": 900,
	"libvpx ultrafast": 60, "libvpx superfast": 60, "libvpx veryfast": 65, "libvpx faster": 145, "libvpx fast": 170,
	"libvpx medium": 250, "libvpx slow": 300, "libvpx slower": 300, "libvpx veryslow": 300,
	"libsvtav1 ultrafast": 45, "libsvtav1 superfast": 55, "libsvtav1 veryfast": 70, "libsvtav1 faster": 100, "libsvtav1 fast": 140,
	"libsvtav1 medium": 240, "libsvtav1 slow": 400, "libsvtav1 slower": 1200, "libsvtav1 veryslow": 4500,
	"libaom-av1 ultrafast": 450, "libaom-av1 superfast": 450, "libaom-av1 veryfast": 450, "libaom-av1 faster": 450, "libaom-av1 fast": 450,
	"libaom-av1 medium": 700, "libaom-av1 slow": 1200, "libaom-av1 slower": 2000, "libaom-av1 veryslow": 4500,
	"mpeg4":      30,
	"ffv1":       40,
	"libmp3lame": 12e3, "aac": 15e3, "libvorbis": 12e3, "libopus": 15e3, "flac": 3e3, "alac": 4e3, "ac3": 5e3, "eac3": 5e3, "pcm_s16le": 1e3,
}

// packetRate returns the packets per second of an audio track.
func packetRate(sound media.Stream) float64 {
	const usual, trueHD = 50, 1200
	if spec.IsTrueHD(sound) {
		return trueHD
	}
	return usual
}

// packetsOf returns about how many packets some audio tracks have in the requested range.
func packetsOf(p Plan, sounds []media.Stream) (sum float64) {
	for _, sound := range sounds {
		sum += packetRate(sound) * p.Trimmed(p.Input.Duration)
	}
	return sum
}

// outputPackets is like [packetsOf] for the audio of the output.
func outputPackets(p Plan) (sum float64) {
	for _, sound := range p.Tracks.Sounds() {
		if !p.Tracks.Copies(sound) {
			sound = media.Stream{}
		}
		sum += packetsOf(p, []media.Stream{sound})
	}
	return sum
}

// ExtractCost returns the expected CPU seconds of making the extract; see [Plan.ReadsExtract].
func (p Plan) ExtractCost() float64 {
	sounds := slices.DeleteFunc(slices.Clone(p.Input.Streams), func(s media.Stream) bool { return s.Type != "audio" })
	return StartCost + walkCost*packetsOf(p, sounds) + copyCost*float64(p.Size().Extract())
}

// writingCost returns the expected CPU seconds for FFmpeg to write the audio of the output from an extract or from pieces, without encoding.
func (p Plan) writingCost() float64 {
	return StartCost + packetCost*outputPackets(p) + copyCost*float64(p.Size().GuessAudio())
}
