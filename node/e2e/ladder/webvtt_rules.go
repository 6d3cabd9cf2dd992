package ladder

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/jpeg"
	"io/fs"
	"regexp"
	"slices"
	"strings"
)

type cue struct {
	start, end float64
	text       string
}

var (
	cuePattern    = regexp.MustCompile(`(?m)^([0-9:.]+) --> ([0-9:.]+).*\n(.*)`)
	mapPattern    = regexp.MustCompile(`^WEBVTT.*\n(?:.+\n)*?X-TIMESTAMP-MAP=(.*)`)
	localPattern  = regexp.MustCompile(`LOCAL:([0-9:.]+)`)
	mpegtsPattern = regexp.MustCompile(`MPEGTS:([0-9]+)`)
)

func cuesOf(text []byte) (cues []cue) {
	for _, found := range cuePattern.FindAllStringSubmatch(string(text), -1) {
		cues = append(cues, cue{timestamp(found[1]), timestamp(found[2]), found[3]})
	}
	return cues
}

func timestamp(text string) (seconds float64) {
	for part := range strings.SplitSeq(text, ":") {
		seconds = 60*seconds + number(part)
	}
	return seconds
}

func (in *inspection) timestampMaps() {
	for _, r := range in.subtitles {
		var cues []cue
		for _, s := range r.segments {
			header := mapPattern.Find(s.data)
			local, mpegts := localPattern.FindSubmatch(header), mpegtsPattern.FindSubmatch(header)
			if !in.require(local != nil && mpegts != nil, "%s has no X-TIMESTAMP-MAP in its header", s.file) {
				continue
			}
			for _, c := range cuesOf(s.data) {
				c.start += number(string(mpegts[1]))/90000 - timestamp(string(local[1]))
				cues = append(cues, c)
			}
		}
		want := CueStart + in.rungs[0].delay(CueStart)
		has := slices.ContainsFunc(cues, func(c cue) bool { return c.text == CueText && near(c.start, want, in.rungs[0].step()) })
		in.require(has, "%s has the cues %v, want %q at %.3f s", r.name, cues, CueText, want)
	}
}

func (in *inspection) subtitleLength() {
	in.require((len(in.subtitles) > 0) == (in.film.Subtitles != ""), "there are %d subtitles, but the source has %q", len(in.subtitles), in.film.Subtitles)
	for _, s := range in.subtitles {
		for _, r := range in.rungs {
			in.require(r.declared["SUBTITLES"] == s.declared["GROUP-ID"], "%s does not offer %s", r.name, s.name)
			in.require(near(s.seconds(), r.seconds(), 0.1), "%s lasts %.3f s, but %s %.3f", s.name, s.seconds(), r.name, r.seconds())
		}
	}
}

func (in *inspection) pictures() {
	_, err := in.readJPEG("poster.jpg")
	in.require(err == nil, "poster.jpg: %v", err)
	text, err := fs.ReadFile(in.folder, "thumbs.vtt")
	in.require(bytes.HasPrefix(text, []byte("WEBVTT")), "thumbs.vtt is not WebVTT: %v", err)

	end := 0.0
	for _, c := range cuesOf(text) {
		in.require(near(c.start, end, rounding), "a thumbnail starts at %.3f s, but the one before ends at %.3f", c.start, end)
		end = c.end
		shown, err := in.thumbnailClock(c.text)
		if in.require(err == nil, "the thumbnail %s: %v", c.text, err) {
			in.require(shown > c.start-keyframeSeconds && shown < c.end+0.1, "the thumbnail for %.1f to %.1f s shows %.1f", c.start, c.end, shown)
		}
	}
	in.require(near(end, in.rungs[0].seconds(), 0.1), "the thumbnails end at %.3f s, but the film at %.3f", end, in.rungs[0].seconds())
}

// thumbnailClock returns the time that a tile shows.
func (in *inspection) thumbnailClock(address string) (float64, error) {
	file, place, _ := strings.Cut(address, "#")
	var x, y, width, height int
	if _, err := fmt.Sscanf(place, "xywh=%d,%d,%d,%d", &x, &y, &width, &height); err != nil {
		return 0, err
	}
	sheet, err := in.readJPEG(resolve("thumbs.vtt", file))
	if err != nil {
		return 0, err
	}
	if !image.Rect(x, y, x+width, y+height).In(sheet.Bounds()) {
		return 0, fmt.Errorf("the picture has only %v", sheet.Bounds().Size())
	}
	return readClock(func(at float64) uint8 {
		return color.GrayModel.Convert(sheet.At(x+int(at*float64(width)), y+height/8)).(color.Gray).Y
	}), nil
}

func (in *inspection) readJPEG(name string) (image.Image, error) {
	data, err := fs.ReadFile(in.folder, name)
	if err != nil {
		return nil, err
	}
	return jpeg.Decode(bytes.NewReader(data))
}
