package ffmpeg

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"malla/node/media"
)

// safeMix is the option of aresample that lowers a downmix so that it cannot clip. By default,
// FFmpeg does that only for encoders that take integers.
const safeMix = "rematrix_maxval=1"

// layoutOf maps a channel count to ffmpeg's layout name.
var layoutOf = map[int]string{1: "mono", 2: "stereo", 6: "5.1"}

// layoutSpeakers maps FFmpeg's layout names to their speakers.
var layoutSpeakers = map[string]string{
	"mono": "FC", "stereo": "FL+FR", "2.1": "FL+FR+LFE",
	"3.0": "FL+FR+FC", "3.0(back)": "FL+FR+BC", "3.1": "FL+FR+FC+LFE",
	"4.0": "FL+FR+FC+BC", "4.1": "FL+FR+FC+LFE+BC", "quad": "FL+FR+BL+BR", "quad(side)": "FL+FR+SL+SR",
	"5.0": "FL+FR+FC+BL+BR", "5.0(side)": "FL+FR+FC+SL+SR", "5.1": "FL+FR+FC+LFE+BL+BR", "5.1(side)": "FL+FR+FC+LFE+SL+SR",
	"6.0": "FL+FR+FC+BC+SL+SR", "hexagonal": "FL+FR+FC+BL+BR+BC", "6.1": "FL+FR+FC+LFE+BC+SL+SR", "6.1(back)": "FL+FR+FC+LFE+BL+BR+BC",
	"7.0": "FL+FR+FC+BL+BR+SL+SR", "7.1": "FL+FR+FC+LFE+BL+BR+SL+SR",
}

// speakersOf returns the speakers of a layout such as "5.1" or "3 channels (FL+FR+BC)", or nil if it
// is unknown. A single surround pair counts as the side pair, whatever the layout calls it.
func speakersOf(layout string) []string {
	_, list, _ := strings.Cut(strings.TrimSuffix(layout, ")"), " channels (")
	if list = cmp.Or(layoutSpeakers[layout], list); list == "" {
		return nil
	}
	if !strings.Contains(list, "SL") {
		list = strings.Replace(list, "BL+BR", "SL+SR", 1)
	}
	return strings.Split(list, "+")
}

// holds reports whether a layout has a separate place for each of the speakers. A back centre may be
// shared by a rear pair that is otherwise unused.
func holds(layout string, speakers []string) bool {
	places := speakersOf(layout)
	free := func(name string) bool { return slices.Contains(places, name) && !slices.Contains(speakers, name) }
	for _, name := range speakers {
		if shared := name == "BC" && (free("BL") || free("SL")); !shared && !slices.Contains(places, name) {
			return false
		}
	}
	return len(speakers) > 0
}

// usualLayouts maps a number of unlabelled channels to the layout that FLAC and Vorbis give them.
var usualLayouts = map[int]string{1: "mono", 2: "stereo", 3: "3.0", 4: "quad", 5: "5.0", 6: "5.1", 7: "6.1", 8: "7.1"}

func isUnlabelled(s media.Stream) bool {
	return s.Layout == "" || s.Layout == "unknown" || s.Layout == strconv.Itoa(s.Channels)+" channels"
}

// isMisguessed reports whether FFmpeg would label a track 2.1 or 4.0 instead of as in [usualLayouts].
func isMisguessed(s media.Stream) bool {
	return isUnlabelled(s) && (s.Channels == 3 || s.Channels == 4)
}

// keepUnlabelledArgs returns the input options that keep such a guess out of a copy.
func (s Conversion) keepUnlabelledArgs(info media.Info) []string {
	if !slices.ContainsFunc(info.Streams, isMisguessed) || len(s.copiedTracks(info)) == 0 {
		return nil
	}
	return []string{"-guess_layout_max", "2"}
}

// labelFilter returns the filter that labels channels, in their order, with one of [layoutSpeakers].
func labelFilter(layout string) string {
	var order []string
	for i := range speakersOf(layout) {
		order = append(order, strconv.Itoa(i))
	}
	return "channelmap=" + strings.Join(order, "|") + ":" + layout + ","
}

// inputLayout returns the layout in which a track is encoded or mixed, and the filter that labels its
// channels so, if FFmpeg would get them wrong. The filter ends with a comma.
func (a audioCodec) inputLayout(sound media.Stream) (layout, filter string) {
	switch usual := usualLayouts[sound.Channels]; {
	case isMisguessed(sound):
		return usual, labelFilter(usual)
	case isUnlabelled(sound):
		return usual, ""
	case a.layouts == "":
	case strings.HasPrefix(sound.Layout, "2 channels (") && !strings.Contains(sound.Layout, "FC"): // FFmpeg mixes nothing without a front
		return "stereo", labelFilter("stereo")
	case sound.Layout == "6.1(back)": // FFmpeg would mix the back pair and the back centre
		return "6.1", "channelmap=0|1|2|3|6|4|5:6.1,"
	case sound.Layout == "hexagonal":
		return "6.0", "channelmap=0|1|2|5|3|4:6.0,"
	}
	return sound.Layout, ""
}

// layouts returns the allowed channel layouts of the output, or "" for any. For surround sound, that
// is the encoder's smallest layout that holds every channel, or else 5.1. FFmpeg would prefer one with
// as many channels, and mix or drop those that do not fit.
func (s Conversion) layouts(sound media.Stream) string {
	switch {
	case s.channels != 0:
		return layoutOf[s.channels]
	case sound.Channels <= 2 && s.loudness != 0: // FFmpeg 5 cannot choose across the filters for that
		return layoutOf[sound.Channels]
	case sound.Channels <= 2 && s.audio.layouts != "" && strings.Contains(sound.Layout, "("): // unusual speakers
		return layoutOf[sound.Channels]
	case sound.Channels <= 2:
		return s.audio.layouts
	case s.audio.maxChannels == 2:
		return layoutOf[2]
	case s.audio.layouts == "":
		return ""
	}
	own, _ := s.audio.inputLayout(sound)
	for layout := range strings.SplitSeq(s.audio.layouts, "|") {
		if holds(layout, speakersOf(own)) {
			return layout
		}
	}
	return layoutOf[6]
}

// channelsOf returns the number of output channels.
func (s Conversion) channelsOf(sound media.Stream) int {
	return cmp.Or(len(speakersOf(s.layouts(sound))), min(sound.Channels, s.audio.maxChannels))
}
