package stream

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"malla/node/stream/transcode"
)

// A part is the parsed name of a file in a stream.
type part struct {
	// copy, v720, v720s4 (subtitle track 4 burned in), a1, a1s and a1d (see [part.surround]), s3, m128, o128, c128 (see [Streams.SongAs]), m128i (intro), or ""
	track string
	file  string // the name without track and clip number: master.m3u8, chapters.vtt, m3u8, init.mp4, m4s, captions.vtt
	clip  int    // from 0, if file is m4s, mp3, opus or aac
}

// songTracks maps a format to the prefix of its track names, which the bitrate follows.
var songTracks = map[transcode.FrameFormat]string{transcode.MP3Frames: "m", transcode.AACFrames: "c", transcode.OpusFrames: "o"}

// indexPart names a video's index, which clips depend on. Only nodes request it.
const indexPart = "index"

var (
	ofStream = regexp.MustCompile(`^(?:master\.m3u8|chapters\.vtt|index|rough|refit-\d{1,9})$`)
	ofTrack  = regexp.MustCompile(`^(copy|v[1-9]\d{1,3}(?:s\d{1,3})?(?:o|` + cardPattern + `)?|a\d{1,3}[sd]?)` +
		`(?:\.(m3u8)|/(init\.mp4)|/(0|[1-9]\d{0,5})\.(m4s))$`)
	ofSong     = regexp.MustCompile(`^([mco][1-9]\d{1,2}i?)/(0|[1-9]\d{0,5})\.(mp3|opus|aac)$`)
	ofCaptions = regexp.MustCompile(`^(s\d{1,3})[./](m3u8|captions\.vtt)$`)
)

// parse parses a part name. Each part has exactly one valid name.
func parse(name string) (part, bool) {
	if ofStream.MatchString(name) {
		return part{file: name}, true
	}
	if m := ofTrack.FindStringSubmatch(name); m != nil {
		n, _ := strconv.Atoi(m[4]) // 0 where it has none
		return part{track: m[1], file: m[2] + m[3] + m[5], clip: n}, true
	}
	if m := ofSong.FindStringSubmatch(name); m != nil && songTracks[transcode.FrameFormat(m[3])] == m[1][:1] {
		n, _ := strconv.Atoi(m[2])
		return part{track: m[1], file: m[3], clip: n}, true
	}
	if m := ofCaptions.FindStringSubmatch(name); m != nil {
		p := part{track: m[1], file: m[2]}
		return p, p.String() == name
	}
	return part{}, false
}

// String returns the part's name.
func (p part) String() string {
	switch {
	case p.track == "":
		return p.file
	case p.isClip():
		return fmt.Sprintf("%s/%d.%s", p.track, p.clip, p.file)
	case p.file == "m3u8":
		return p.track + ".m3u8"
	}
	return p.track + "/" + p.file
}

func (p part) isPlaylist() bool { return strings.HasSuffix(p.file, "m3u8") }
func (p part) isClip() bool     { return p.file == "m4s" || p.isSong() }
func (p part) isSong() bool     { return songTracks[transcode.FrameFormat(p.file)] != "" }
func (p part) isIntro() bool    { return p.isSong() && strings.HasSuffix(p.track, introMark) }
func (p part) isSound() bool    { return strings.HasPrefix(p.track, "a") || p.isSong() }
func (p part) isText() bool     { return strings.HasSuffix(p.file, "vtt") }

// surround returns the codec of an audio track with 5.1 channels, whose name ends with s for AAC or d for AC-3.
func (p part) surround() transcode.Surround {
	switch {
	case !strings.HasPrefix(p.track, "a"):
	case strings.HasSuffix(p.track, "s"):
		return transcode.SurroundAAC
	case strings.HasSuffix(p.track, "d"):
		return transcode.SurroundAC3
	}
	return ""
}

// MIME types of parts.
const (
	playlistType = "application/vnd.apple.mpegurl"
	clipType     = "video/mp4"
	textType     = "text/vtt; charset=utf-8"
)

func (p part) kind() string {
	switch {
	case p.isPlaylist():
		return playlistType
	case p.isText():
		return textType
	}
	return clipType
}

// after returns the clip n positions after p.
func (p part) after(n int) part {
	p.clip += n
	return p
}

// readsAcrossFile reports whether making a part reads all of a file, or many places in it.
func readsAcrossFile(name string) bool {
	return name == indexPart || name == roughPart || isRemux(name) || runKey(name) == "captions"
}

// audioRunClips is the number of audio clips that one run makes.
const audioRunClips = 20

// runKey returns the key of the run that makes a part. Parts with the same key are assigned to
// the same node, and are never made concurrently on a node.
func runKey(name string) string {
	p, _ := parse(name)
	switch {
	case p.isText() && p.track != "":
		return "captions" // a run reads the whole file and extracts all tracks
	case p.isClip() && p.isSound():
		return fmt.Sprintf("%s+%d", p.track, p.clip/audioRunClips*audioRunClips)
	case p.isClip():
		return fmt.Sprintf("%s/%d", p.track, p.clip)
	}
	return name
}
