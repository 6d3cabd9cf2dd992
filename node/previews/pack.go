package previews

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"image"
	"image/jpeg"
	"maps"
	"slices"
	"strings"
)

// posterSizes are the lengths of the posters' longer sides in pixels, largest first.
var posterSizes = []int{640, 320, 160}

const (
	posterQuality = 82 // JPEG quality
	thumbQuality  = 70
)

// A pack is a preview pack being written: a zip file whose parts are not compressed, so that each
// can be read on its own.
type pack struct {
	parts []string
	buf   bytes.Buffer
	zip   *zip.Writer
}

// An extra is a part that only some packs have.
type extra struct {
	name string
	data []byte
}

// packOf builds the preview pack from the frames and audio peaks sampled from a file, and returns
// it with the names of its parts.
func packOf(seen Decoded, duration float64, extras ...extra) (data []byte, parts []string, err error) {
	p := &pack{}
	p.zip = zip.NewWriter(&p.buf)
	if picture := poster(seen); picture != nil {
		for _, size := range posterSizes {
			picture = shrink(picture, size)
			if err := p.picture(fmt.Sprintf("poster-%d.jpg", size), picture, posterQuality); err != nil {
				return nil, nil, err
			}
		}
	}
	if len(seen.Thumbs) > 0 {
		files, err := thumbnailFiles(seen, duration)
		if err != nil {
			return nil, nil, err
		}
		for _, name := range slices.Sorted(maps.Keys(files)) {
			if err := p.add(name, files[name]); err != nil {
				return nil, nil, err
			}
		}
	}
	if len(seen.Peaks) > 0 {
		text, err := json.Marshal(waveform{1, bars(seen.Peaks)})
		if err != nil {
			return nil, nil, fmt.Errorf("write waveform: %w", err)
		}
		if err := p.add("waveform.json", text); err != nil {
			return nil, nil, err
		}
	}
	for _, e := range extras {
		if err := p.add(e.name, e.data); err != nil {
			return nil, nil, err
		}
	}
	if err := p.zip.Close(); err != nil {
		return nil, nil, fmt.Errorf("write pack: %w", err)
	}
	return p.buf.Bytes(), p.parts, nil
}

// add adds a part to the pack. It sets no date, so that equal previews have equal bytes.
func (p *pack) add(name string, data []byte) error {
	w, err := p.zip.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Store})
	if err == nil {
		_, err = w.Write(data)
	}
	if err != nil {
		return fmt.Errorf("pack %s: %w", name, err)
	}
	p.parts = append(p.parts, name)
	return nil
}

func (p *pack) picture(name string, picture *image.YCbCr, quality int) error {
	data, err := jpegOf(picture, quality)
	if err != nil {
		return err
	}
	return p.add(name, data)
}

func jpegOf(picture *image.YCbCr, quality int) ([]byte, error) {
	var b bytes.Buffer
	if err := jpeg.Encode(&b, picture, &jpeg.Options{Quality: quality}); err != nil {
		return nil, fmt.Errorf("write a picture: %w", err)
	}
	return b.Bytes(), nil
}

// thumbnailFiles returns the thumbnail track and its sprite sheets by their names.
func thumbnailFiles(seen Decoded, duration float64) (files map[string][]byte, err error) {
	files = map[string][]byte{"thumbs.vtt": []byte(cues(seen, duration))}
	for i, page := range spriteSheets(seen.Thumbs) {
		if files[fmt.Sprintf("thumbs-%d.jpg", i)], err = jpegOf(page, thumbQuality); err != nil {
			return nil, err
		}
	}
	return files, nil
}

// sheetSide is the number of rows and of columns in a thumbnail sprite sheet.
const sheetSide = 10

// spriteSheets arranges thumbnails of equal size in sprite sheets. The last sheet is only as large as
// needed.
func spriteSheets(thumbs []*image.YCbCr) []*image.YCbCr {
	size := thumbs[0].Rect.Size()
	var all []*image.YCbCr
	for ; len(thumbs) > 0; thumbs = thumbs[min(sheetSide*sheetSide, len(thumbs)):] {
		n := min(sheetSide*sheetSide, len(thumbs))
		page := image.NewYCbCr(image.Rect(0, 0, size.X*min(n, sheetSide), size.Y*((n+sheetSide-1)/sheetSide)), image.YCbCrSubsampleRatio420)
		for i := range page.Cb { // black background
			page.Cb[i], page.Cr[i] = 128, 128
		}
		for i, t := range thumbs[:n] {
			at := place(i, size)
			for y := range size.Y {
				copy(page.Y[page.YOffset(at.X, at.Y+y):], t.Y[y*t.YStride:][:size.X])
			}
			for y := range size.Y / 2 {
				to, from := page.COffset(at.X, at.Y+2*y), y*t.CStride
				copy(page.Cb[to:], t.Cb[from:][:size.X/2])
				copy(page.Cr[to:], t.Cr[from:][:size.X/2])
			}
		}
		all = append(all, page)
	}
	return all
}

// place returns the position of thumbnail n on its sheet.
func place(n int, size image.Point) image.Point {
	n %= sheetSide * sheetSide
	return image.Pt(n%sheetSide*size.X, n/sheetSide*size.Y)
}

// cues returns the WebVTT file that maps times to thumbnails. As players expect, each cue is a
// region of a sprite sheet (W3C Media Fragments).
func cues(seen Decoded, duration float64) string {
	var b strings.Builder
	b.WriteString("WEBVTT\n")
	size := seen.Thumbs[0].Rect.Size()
	for i := range seen.Thumbs {
		from, to := float64(i)*seen.Every, float64(i+1)*seen.Every
		if i == len(seen.Thumbs)-1 && duration > from {
			to = duration
		}
		at := place(i, size)
		fmt.Fprintf(&b, "\n%s --> %s\nthumbs-%d.jpg#xywh=%d,%d,%d,%d\n", vttTimestamp(from),
			vttTimestamp(to), i/(sheetSide*sheetSide), at.X, at.Y, size.X, size.Y)
	}
	return b.String()
}

// vttTimestamp formats seconds as a WebVTT timestamp.
func vttTimestamp(seconds float64) string {
	ms := int64(seconds*1000 + 0.5)
	return fmt.Sprintf("%02d:%02d:%02d.%03d", ms/3_600_000, ms/60_000%60, ms/1000%60, ms%1000)
}

// A waveform is the loudness of audio over time.
type waveform struct {
	Version int   `json:"version"`
	Peaks   []int `json:"peaks"` // 0 to 255, scaled to the loudest
}

const (
	waveBars = 800
	quietest = 1 << 10 // out of 32768; anything quieter is noise and is not scaled up
)

// bars reduces peaks to waveBars values. Each is a mean and not a maximum: the maxima over a few
// seconds are all alike, so a song would look like a solid block.
func bars(peaks []uint16) []int {
	means, top := make([]int, waveBars), quietest
	for i := range means {
		from := i * len(peaks) / waveBars
		to := max(from+1, (i+1)*len(peaks)/waveBars)
		sum := 0
		for _, p := range peaks[from:to] {
			sum += int(p)
		}
		means[i] = sum / (to - from)
		top = max(top, means[i])
	}
	for i, m := range means {
		means[i] = m * 255 / top
	}
	return means
}
