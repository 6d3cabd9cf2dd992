package ffprobe

import (
	"cmp"
	"strconv"

	"malla/node/media"
)

// A Header holds the information read from a file's headers.
type Header struct {
	Video    *Stream        // the video stream, with its times; it precedes the audio; nil if there is none
	Audio    Stream         // the audio stream, without its times; Codec is empty if there is none
	TimeBase media.Rational // time base of Start and Length
	Start    int64
	Length   int64
	Duration int64 // declared duration of the file in microseconds, if it has one
	Covers   []Stream
	Tags     map[string]media.Text // file-level tags
	Chapters int

	// Counted means that Length was found by counting frames, since no header has it.
	Counted bool
}

// Info describes a file as ffprobe would. ok is false if it has neither audio nor video.
func (h Header) Info(c media.Container, size int64) (info media.Info, ok bool) {
	if h.Length <= 0 || !h.TimeBase.Valid() {
		return media.Info{}, false
	}
	info, err := h.toProbe(size).info(c)
	if err != nil {
		return media.Info{}, false
	}
	info.Size = size
	if h.Counted {
		info.SetMeasuredDuration(float64(media.Rescale(h.Length, h.TimeBase, media.Microseconds)) / 1e6)
	}
	info.ComputeBitRate()
	_, heard := info.Audio()
	_, seen := info.Video()
	return info, heard || seen
}

// coverTimeBase is FFmpeg's time base for cover art.
var coverTimeBase = media.Rational{Num: 1, Den: 90000}

// toProbe returns what ffprobe would print for the file.
func (h Header) toProbe(size int64) probeJSON {
	var p probeJSON
	start, length := media.Rescale(h.Start, h.TimeBase, media.Microseconds), cmp.Or(h.Duration, media.Rescale(h.Length, h.TimeBase, media.Microseconds))
	p.Format.Duration = Seconds(media.Microseconds, length)
	p.Format.BitRate = Int(int64(float64(size) * 8 * 1e6 / float64(length)))
	p.Format.Tags, p.Chapters = h.Tags, make([]chapterJSON, h.Chapters)
	if h.Video != nil {
		p.Streams = append(p.Streams, *h.Video)
	}
	if h.Audio.Codec != "" {
		h.Audio.Type, h.Audio.Start, h.Audio.Duration = "audio", Seconds(h.TimeBase, h.Start), Seconds(h.TimeBase, h.Length)
		p.Streams = append(p.Streams, h.Audio)
	}
	p.Streams = append(p.Streams, h.Covers...)
	for i := range p.Streams {
		p.Streams[i].Index = &i
		if i >= len(p.Streams)-len(h.Covers) {
			p.Streams[i].Start = Seconds(coverTimeBase, media.Rescale(start, media.Microseconds, coverTimeBase))
			p.Streams[i].Duration = Seconds(coverTimeBase, media.Rescale(length, media.Microseconds, coverTimeBase))
		}
	}
	return p
}

// Seconds formats ticks of the time base r as seconds, as ffprobe does.
func Seconds(r media.Rational, ticks int64) media.Text {
	return media.Text(strconv.FormatFloat(float64(ticks)*r.Float(), 'f', 6, 64))
}

// Int formats a number as ffprobe does.
func Int(n int64) media.Text { return media.Text(strconv.FormatInt(n, 10)) }

// layouts names the channel layouts for one and two channels. More channels are left to FFmpeg.
var layouts = [...]media.Text{"", "mono", "stereo"}

// ChannelLayout names the layout of one or two channels.
func ChannelLayout[N byte | uint16 | int](channels N) media.Text { return layouts[channels] }
