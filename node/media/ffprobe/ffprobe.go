// Package ffprobe turns ffprobe's description of a file into a [media.Info], and decides which tracks make up
// the recording. It does not run ffprobe.
//
// [Parse] takes the program's output. Parsers that stand in for the program fill in a [Header], so that the
// same rules apply to both.
package ffprobe

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strings"

	"malla/node/media"
	"malla/node/media/tagmap"
)

// probeJSON is the part of ffprobe's output that malla requests. Numbers come as strings, with
// "N/A" for unknown. Values are kept as text so that one odd value does not fail the whole file.
type probeJSON struct {
	Format struct {
		Duration media.Text            `json:"duration"`
		BitRate  media.Text            `json:"bit_rate"`
		Start    media.Text            `json:"start_time"`
		Tags     map[string]media.Text `json:"tags"`
	} `json:"format"`
	Streams    []Stream        `json:"streams"`
	Chapters   []chapterJSON   `json:"chapters"`
	Programmes []programmeJSON `json:"programs"`
}

// Parse builds the Info for a file of the given size from ffprobe's JSON output: format,
// streams with side data, and chapters. It treats all of it as untrusted.
func Parse(data []byte, c media.Container, size int64) (media.Info, error) {
	info, err := parseProbe(data, c)
	info.Size = size
	info.ComputeBitRate()
	return info, err
}

// parseProbe is like [Parse] but does not set the size.
func parseProbe(data []byte, c media.Container) (media.Info, error) {
	var p probeJSON
	if err := json.Unmarshal(data, &p); err != nil {
		return media.Info{}, fmt.Errorf("parse ffprobe's output: %w", err)
	}
	return p.info(c)
}

// info converts p to an Info.
func (p probeJSON) info(c media.Container) (media.Info, error) {
	if len(p.Streams) > media.MaxStreams {
		return media.Info{}, fmt.Errorf("more than %d streams", media.MaxStreams)
	}
	info := media.Info{
		Container: c,
		Kind:      media.Audio,
		Duration:  p.Format.Duration.Seconds(),
		Estimated: c.HasRoughDuration(),
		BitRate:   p.Format.BitRate.Count(math.MaxInt64 / 2),
		Chapters:  min(len(p.Chapters), 10000),
		Tags:      map[string]string{},
	}
	seen := map[int]bool{}
	for _, s := range p.Streams {
		if s.Index == nil || *s.Index < 0 || *s.Index >= 1<<16 || seen[*s.Index] {
			return media.Info{}, errors.New("a stream has no unique index")
		}
		seen[*s.Index] = true
		info.Streams = append(info.Streams, s.stream(c))
	}
	if (c == media.Matroska || c == media.WebM) && strings.HasPrefix(string(tagmap.Lowered(p.Format.Tags)["encoder"]), "Lavf") {
		for i := range info.Streams { // FFmpeg writes a stream's end time, other muxers its duration
			s := &info.Streams[i]
			s.Duration = max(0, s.Duration-max(0, s.Start))
		}
	}
	chooseTracks(&info, p)
	preferFrontCover(info.Streams, p.Streams)
	markMain(info.Streams, p.Streams)
	fitDuration(&info, p)
	tagmap.CopyKept(info.Tags, p.Format.Tags)
	if c == media.Ogg { // Ogg stores tags with the stream
		for i, s := range p.Streams {
			if !info.Streams[i].Cover { // a cover's tags describe the picture
				tagmap.CopyKept(info.Tags, s.Tags)
			}
		}
	}
	if len(info.Tags) == 0 {
		info.Tags = nil
	}
	if _, ok := info.Video(); ok {
		info.Kind, info.Created = media.Video, tagmap.Lowered(p.Format.Tags)["creation_time"].Line(media.MaxTagBytes)
		info.Created = info.Created[strings.LastIndexByte(info.Created, ';')+1:] // FFmpeg 9 joins that of the header and that of a tag
	}
	if info.Duration == 0 {
		for _, s := range info.Streams {
			info.Duration = max(info.Duration, s.Duration)
		}
	}
	info.Type = media.MIMEType(c, info.Kind, string(p.Format.Tags["major_brand"]))
	return info, nil
}
