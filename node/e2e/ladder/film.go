package ladder

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
)

// A Film is a source that can be recognised in its ladder.
//
// The top quarter of each frame is a clock: it shows the frame's time as black and white blocks, so every frame is a
// flash. The second quarter has moving stripes, which comb if the film is interlaced. Each audio track beeps half a
// second after every full second, at a pitch of its own.
type Film struct {
	Name          string  // its extension selects the container
	Width, Height int     // as stored
	Aspect        float64 // of a pixel; 0: square
	Rate          float64 // frames per second
	Seconds       float64
	Tracks        []Track
	Subtitles     string // their language; empty: none

	Interlaced bool
	HDR        bool       // 10 bits, with a white of 1,000 nits
	Uneven     bool       // every other second has only a third of the frames
	Noisy      [2]float64 // from when to when the lower half is expensive to encode
}

// A Track is an audio track of a [Film].
type Track struct {
	Language string // as in the source, such as spa
	Tag      string // as in a playlist, such as es
	Codec    string
	Layout   string  // such as stereo or 5.1
	From, To float64 // seconds; a To of 0 is the end of the film
}

// The only cue of a film's subtitles.
const (
	CueText  = "Buenos días"
	CueStart = 7.0
)

const (
	clockBits  = 16
	clockTicks = 250 // in a second
	ntsc       = 24000.0 / 1001
)

// Bilingual is like a rip of a disc.
var Bilingual = Film{Name: "film.mkv", Width: 384, Height: 216, Rate: ntsc, Seconds: 20, Subtitles: "spa", Tracks: []Track{
	{Language: "eng", Tag: "en", Codec: "ac3", Layout: "5.1"},
	{Language: "spa", Tag: "es", Codec: "flac", Layout: "stereo"},
}}

// Pitch returns the frequency of a track's beeps. The first track is 0.
func Pitch(track int) float64 { return 500 * float64(track+1) }

// Make returns the path of the film.
func (f Film) Make(t testing.TB) string {
	t.Helper()
	inputs, outputs := []string{"-f", "lavfi", "-i", f.pictures()}, []string{"-map", "0"}
	for i, track := range f.Tracks {
		beeps := fmt.Sprintf("aevalsrc='0.4*sin(2*PI*%g*t)*between(mod(t,1),0.5,0.6)':c=%s:s=48000:d=%g,atrim=start=%g",
			Pitch(i), track.Layout, cmp.Or(track.To, f.Seconds), track.From)
		inputs = append(inputs, "-f", "lavfi", "-i", beeps)
		outputs = append(outputs, "-map", fmt.Sprint(i+1), fmt.Sprint("-c:a:", i), track.Codec, fmt.Sprint("-metadata:s:a:", i), "language="+track.Language)
	}
	if f.Subtitles != "" {
		inputs = append(inputs, "-f", "srt", "-i", fmt.Sprintf("data:text/plain,1\n00:00:%02.0f,000 --> 00:00:%02.0f,000\n%s\n", CueStart, CueStart+2, CueText))
		outputs = append(outputs, "-map", fmt.Sprint(len(f.Tracks)+1), "-metadata:s:s:0", "language="+f.Subtitles)
	}

	video := "-c:v libx264 -preset superfast -crf 20 -g 37" // its keyframes are not on the ladder's grid
	switch {
	case f.Interlaced:
		video = "-c:v mpeg2video -q:v 3 -bf 2 -flags +ildct+ilme"
	case f.HDR:
		video = "-c:v libx265 -preset ultrafast -x265-params keyint=37:log-level=error -color_primaries bt2020 -color_trc smpte2084 -colorspace bt2020nc"
	}
	outputs = append(outputs, strings.Fields(video)...)
	return ffmpegtest.Make(t, f.Name, append(append(inputs, outputs...), "-copyts", ffmpeg.FPSModeFlag, "vfr")...)
}

// pictures returns the filter graph that draws the film.
func (f Film) pictures() string {
	fields := 1.0
	if f.Interlaced {
		fields = 2
	}
	timing := fmt.Sprintf("r=%v:d=%g", f.Rate*fields, f.Seconds)
	clock := fmt.Sprintf("255*mod(floor(round(floor(N/%g)*%v)/pow(2,floor(X/4))),2)", fields, clockTicks/f.Rate)
	const stripes = "128+100*sin(2*PI*(X/16+5*T))"
	graph := fmt.Sprintf("color=s=%dx2:%s,format=gray,geq=lum='if(Y,%s,%s)':i=n,scale=%d:%d:flags=neighbor,format=yuv420p[top];",
		4*clockBits, timing, stripes, clock, f.Width, f.Height/2)
	graph += fmt.Sprintf("testsrc2=s=%dx%d:%s", f.Width, f.Height/2, timing)
	if f.Noisy[1] > 0 {
		graph += fmt.Sprintf(",noise=c0s=60:c0f=t:enable='between(t,%g,%g)'", f.Noisy[0], f.Noisy[1])
	}
	graph += fmt.Sprintf("[bottom];[top][bottom]vstack,setsar=%v", cmp.Or(f.Aspect, 1))
	switch {
	case f.Interlaced:
		graph += ",interlace=lowpass=0"
	case f.HDR:
		graph += ",lutyuv=y='16+(val-16)*0.75',format=yuv420p10le,setparams=color_primaries=bt2020:color_trc=smpte2084:colorspace=bt2020nc"
	case f.Uneven:
		graph += ",select='lt(mod(t,2),1)+not(mod(n,3))'"
	}
	return graph
}

// frames returns how many different frames a ladder must have.
func (f Film) frames() (count int) {
	for n := 0; float64(n)/f.Rate < f.Seconds; n++ {
		if !f.Uneven || math.Mod(float64(n)/f.Rate, 2) < 1 || n%3 == 0 {
			count++
		}
	}
	return int(math.Ceil(float64(count) / math.Ceil(f.Rate/maxFrameRate)))
}

// beeps returns when a track beeps.
func (f Film) beeps(track Track) (times []float64) {
	for at := 0.5; at < cmp.Or(track.To, f.Seconds); at++ {
		if at >= track.From {
			times = append(times, at)
		}
	}
	return times
}

// readClock returns the seconds that a clock shows. light returns the brightness, 0 to 255, at a share of its width.
func readClock(light func(x float64) uint8) float64 {
	ticks := 0
	for bit := range clockBits {
		if light((float64(bit)+0.5)/clockBits) > 110 {
			ticks |= 1 << bit
		}
	}
	return float64(ticks) / clockTicks
}
