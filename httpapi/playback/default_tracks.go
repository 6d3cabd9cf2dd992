package playback

import (
	"bytes"
	"regexp"
)

// trackLine matches the audio and subtitle tracks in a master playlist.
var trackLine = regexp.MustCompile(`(?m)^#EXT-X-MEDIA:TYPE=(AUDIO|SUBTITLES),.*URI="([^"]+)\.m3u8".*$`)

var isDefault = regexp.MustCompile(`,DEFAULT=(?:YES|NO)\b`)

// setDefaultTracks makes the named tracks the default ones in a master playlist. TVs show no track menu
// and play the default. A name that matches no track is ignored.
func setDefaultTracks(master []byte, sound, captions string) []byte {
	wanted := map[string]string{"AUDIO": sound, "SUBTITLES": captions}
	there := map[string]bool{}
	for _, track := range trackLine.FindAllSubmatch(master, -1) {
		kind, name := string(track[1]), string(track[2])
		there[kind] = there[kind] || name == wanted[kind]
	}
	return trackLine.ReplaceAllFunc(master, func(line []byte) []byte {
		track := trackLine.FindStringSubmatch(string(line))
		kind, name := track[1], track[2]
		if !there[kind] {
			return line
		}
		first := []byte(",DEFAULT=NO")
		if name == wanted[kind] {
			first = []byte(",DEFAULT=YES")
			line = bytes.Replace(line, []byte(",AUTOSELECT=NO"), []byte(",AUTOSELECT=YES"), 1) // required for a default track (RFC 8216)
		}
		return isDefault.ReplaceAll(line, first)
	})
}
