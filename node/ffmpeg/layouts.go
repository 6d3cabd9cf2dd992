package ffmpeg

import (
	"cmp"
	"strconv"
	"strings"

	"malla/node/media"
)

// SafeMix is the option of aresample that lowers a downmix so that it cannot clip. By default,
// FFmpeg does that only for encoders that take integers.
const SafeMix = "rematrix_maxval=1"

// LayoutOf maps a channel count to ffmpeg's layout name.
var LayoutOf = map[int]string{1: "mono", 2: "stereo", 6: "5.1"}

// LayoutSpeakers maps FFmpeg's layout names to their speakers.
var LayoutSpeakers = map[string]string{
	"mono": "FC", "stereo": "FL+FR", "2.1": "FL+FR+LFE",
	"3.0": "FL+FR+FC", "3.0(back)": "FL+FR+BC", "3.1": "FL+FR+FC+LFE",
	"4.0": "FL+FR+FC+BC", "4.1": "FL+FR+FC+LFE+BC", "quad": "FL+FR+BL+BR", "quad(side)": "FL+FR+SL+SR",
	"5.0": "FL+FR+FC+BL+BR", "5.0(side)": "FL+FR+FC+SL+SR", "5.1": "FL+FR+FC+LFE+BL+BR", "5.1(side)": "FL+FR+FC+LFE+SL+SR",
	"6.0": "FL+FR+FC+BC+SL+SR", "hexagonal": "FL+FR+FC+BL+BR+BC", "6.1": "FL+FR+FC+LFE+BC+SL+SR", "6.1(back)": "FL+FR+FC+LFE+BL+BR+BC",
	"7.0": "FL+FR+FC+BL+BR+SL+SR", "7.1": "FL+FR+FC+LFE+BL+BR+SL+SR",
}

// SpeakersOf returns the speakers of a layout such as "5.1" or "3 channels (FL+FR+BC)", or nil if it
// is unknown. A single surround pair counts as the side pair, whatever the layout calls it.
func SpeakersOf(layout string) []string {
	_, list, _ := strings.Cut(strings.TrimSuffix(layout, ")"), " channels (")
	list = cmp.Or(LayoutSpeakers[layout], list)
	if list == "" {
		return nil
	}
	if !strings.Contains(list, "SL") {
		list = strings.Replace(list, "BL+BR", "SL+SR", 1)
	}
	return strings.Split(list, "+")
}

// UsualLayouts maps a number of unlabelled channels to the layout that FLAC and Vorbis give them.
var UsualLayouts = map[int]string{1: "mono", 2: "stereo", 3: "3.0", 4: "quad", 5: "5.0", 6: "5.1", 7: "6.1", 8: "7.1"}

func IsUnlabelled(s media.Stream) bool {
	return s.Layout == "" || s.Layout == "unknown" || s.Layout == strconv.Itoa(s.Channels)+" channels"
}

// IsMisguessed reports whether FFmpeg would label a track 2.1 or 4.0 instead of as in [UsualLayouts].
func IsMisguessed(s media.Stream) bool {
	return IsUnlabelled(s) && (s.Channels == 3 || s.Channels == 4)
}

// LabelFilter returns the filter that labels channels, in their order, with one of [LayoutSpeakers].
func LabelFilter(layout string) string {
	var order []string
	for i := range SpeakersOf(layout) {
		order = append(order, strconv.Itoa(i))
	}
	return "channelmap=" + strings.Join(order, "|") + ":" + layout + ","
}
