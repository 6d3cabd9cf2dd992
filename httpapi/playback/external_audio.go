package playback

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"

	"malla/cluster/state"
	"malla/node/library"
)

// externalAudioPrefix is the prefix of external audio tracks (sidecar files) in a video's HLS stream. The
// track's playlist is d-ID.m3u8, and the parts of its own stream are under d-ID/.
const externalAudioPrefix = "d-"

// withExternalAudio adds external audio tracks to the master playlist of a video that has its own audio.
func (c call) withExternalAudio(master []byte, film *state.Media) []byte {
	first := bytes.Index(master, []byte("#EXT-X-STREAM-INF"))
	if first < 0 || !bytes.Contains(master, []byte(`AUDIO="sound"`)) {
		return master
	}
	out := bytes.Clone(master[:first])
	for _, d := range library.AudioTracks(c.View(), film) {
		language := ""
		if d.Language != "" {
			language = fmt.Sprintf(`,LANGUAGE="%s"`, d.Language)
		}
		out = fmt.Appendf(out, "#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID=\"sound\",NAME=\"%s\"%s,DEFAULT=NO,AUTOSELECT=NO,CHANNELS=\"%d\",URI=\"%s%s.m3u8\"\n",
			quotable(d.File.FileName()), language, min(2, cmp.Or(d.Stream.Channels, 1)), externalAudioPrefix, d.File.ID)
	}
	return append(out, master[first:]...)
}

// fileOfPart maps a part of a video's stream to its source file and to the part's name in that
// file's own stream. Access to the video includes its external audio tracks.
func (c call) fileOfPart(film *state.Media, part string) (file state.Media, own string, err error) {
	if !strings.HasPrefix(part, externalAudioPrefix) {
		return *film, part, nil
	}
	for _, d := range library.AudioTracks(c.View(), film) {
		name, track := externalAudioPrefix+string(d.File.ID), fmt.Sprint("a", d.Stream.Index)
		if part == name+".m3u8" {
			return d.File, track + ".m3u8", nil
		}
		if clip, ok := strings.CutPrefix(part, name+"/"); ok && strings.HasPrefix(clip, track+"/") {
			return d.File, clip, nil
		}
	}
	return file, "", state.Errorf(state.NotFound, "this video has no such external audio track")
}

// quotable removes the characters that are not allowed in a quoted string of a playlist.
func quotable(text string) string {
	return strings.Map(func(r rune) rune {
		if r < ' ' || r == '"' {
			return -1
		}
		return r
	}, text)
}
