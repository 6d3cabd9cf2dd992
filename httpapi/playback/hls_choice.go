package playback

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"malla/httpapi/endpoint"
)

// surroundTracks maps a codec for surround sound to the suffix of its track's name, and to its name in RFC 6381.
var surroundTracks = map[string]struct{ suffix, codec string }{"aac": {"s", "mp4a.40.2"}, "ac3": {"d", "ac-3"}}

var (
	resolution    = regexp.MustCompile(`RESOLUTION=(\d+)x(\d+)`)
	audioChannels = regexp.MustCompile(`CHANNELS="\d+"`)
	bandwidths    = regexp.MustCompile(`BANDWIDTH=\d+`)
)

// surroundBandwidth is how many bits per second surround sound needs beyond those allowed for stereo.
const surroundBandwidth = 320_000

// narrowMaster reduces a master playlist to what a device has chosen and can decode.
func narrowMaster(master []byte, only *endpoint.StreamChoice) []byte {
	master = keepTracks(setDefaultTracks(master, only.Sound, only.Captions), only)
	all := variant.FindAll(master, -1)
	fits := slices.DeleteFunc(slices.Clone(all), func(lines []byte) bool { return isCopy(lines) && only.Encode })
	if len(fits) == 0 {
		return master
	}
	lowest := slices.MinFunc(fits, func(a, b []byte) int { return cmp.Compare(bandwidthOf(a), bandwidthOf(b)) })
	fits = slices.DeleteFunc(fits, func(lines []byte) bool {
		width, height := sizeOf(lines)
		return only.Bitrate > 0 && bandwidthOf(lines) > only.Bitrate || only.Width > 0 && width > only.Width || only.Height > 0 && height > only.Height
	})
	if i := slices.IndexFunc(fits, isCopy); i >= 0 { // many players take the highest bit rate, but none is better than the original
		most := bandwidthOf(fits[i])
		fits = slices.DeleteFunc(fits, func(lines []byte) bool { return bandwidthOf(lines) > most })
	}
	if len(fits) == 0 {
		fits = [][]byte{smallest(all, lowest)}
	}
	if only.TS { // FFmpeg's players would have the first clip of every quality encoded before they start
		return inTransportStream(master, slices.MaxFunc(fits, func(a, b []byte) int { return cmp.Compare(bandwidthOf(a), bandwidthOf(b)) }))
	}
	return variant.ReplaceAllFunc(master, func(lines []byte) []byte {
		if slices.ContainsFunc(fits, func(kept []byte) bool { return bytes.Equal(kept, lines) }) {
			return lines
		}
		return nil
	})
}

var (
	soundPlaylist = regexp.MustCompile(`TYPE=AUDIO,.*,URI="(a\d+[sd]?)\.m3u8"\n`)
	groupNames    = regexp.MustCompile(`,(?:AUDIO|SUBTITLES)="\w+"`)
)

// inTransportStream returns a master playlist with one quality of master, joined with its audio track in MPEG-TS.
func inTransportStream(master, variantLines []byte) []byte {
	tag, playlist, _ := bytes.Cut(variantLines, []byte("\n"))
	if width, _ := sizeOf(variantLines); width == 0 { // there is only audio
		return master
	}
	name := "ts-" + string(bytes.TrimSuffix(playlist, []byte(".m3u8\n")))
	if sound := soundPlaylist.FindSubmatch(master); sound != nil {
		name += "-" + string(sound[1])
	}
	return fmt.Appendf(nil, "#EXTM3U\n#EXT-X-VERSION:3\n%s\n%s.m3u8\n", groupNames.ReplaceAll(tag, nil), name)
}

// smallest returns the quality with the fewest pixels, or otherwise if none has fewer than that.
func smallest(all [][]byte, otherwise []byte) []byte {
	for _, lines := range all {
		least, _ := sizeOf(otherwise)
		if width, _ := sizeOf(lines); width < least {
			otherwise = lines
		}
	}
	return otherwise
}

func isCopy(variantLines []byte) bool { return bytes.HasSuffix(variantLines, []byte("\ncopy.m3u8\n")) }

func sizeOf(variantLines []byte) (width, height int) {
	tag, _, _ := bytes.Cut(variantLines, []byte("\n"))
	if found := resolution.FindSubmatch(tag); found != nil {
		width, _ = strconv.Atoi(string(found[1]))
		height, _ = strconv.Atoi(string(found[2]))
	}
	return width, height
}

// keepTracks removes all audio tracks but the default one, and the subtitles unless they are wanted.
func keepTracks(master []byte, only *endpoint.StreamChoice) (out []byte) {
	surround, isSurround := surroundTracks[only.Surround]
	for line := range bytes.Lines(master) {
		track := trackLine.FindSubmatchIndex(line)
		switch {
		case bytes.HasPrefix(line, []byte("#EXT-X-STREAM-INF:")):
			if !only.Subtitles {
				line = bytes.Replace(line, []byte(`,SUBTITLES="text"`), nil, 1)
			}
			if isSurround && bytes.Contains(line, []byte(`AUDIO="sound"`)) {
				line = bandwidths.ReplaceAllFunc(bytes.Replace(line, []byte("mp4a.40.2"), []byte(surround.codec), 1), func(field []byte) []byte {
					n, _ := strconv.ParseInt(string(bytes.TrimPrefix(field, []byte("BANDWIDTH="))), 10, 64)
					return fmt.Append(nil, "BANDWIDTH=", n+surroundBandwidth)
				})
			}
		case track == nil:
		case string(line[track[2]:track[3]]) == "SUBTITLES":
			if !only.Subtitles {
				continue
			}
		case !bytes.Contains(line, []byte(",DEFAULT=YES,AUTOSELECT=YES,CHANNELS=\"")):
			continue
		case isSurround:
			line = audioChannels.ReplaceAll(slices.Concat(line[:track[5]], []byte(surround.suffix), line[track[5]:]), []byte(`CHANNELS="6"`))
		}
		out = append(out, line...)
	}
	return out
}
