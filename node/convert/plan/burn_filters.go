package plan

import (
	"cmp"
	"fmt"
	"math"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/tonemap"
)

// Subtitles are drawn last, since tone mapping would tint them. They have the size and the place that a player gives
// them on the uncropped picture. Only those that a crop would cut off move into the picture.

func burnFilter(v Video, part Part) string {
	switch {
	case v.Burned.IsText():
		return v.Overlay().textFilters(part.Start)
	case v.Burned.IsBitmap():
		return v.Overlay().bitmapFilters()
	}
	return ""
}

// An area is a rectangle in pixels of the output, whose own top left corner is at 0, 0.
type area struct{ x, y, width, height int }

func even(n float64) int { return 2 * int(math.Round(n/2)) }

// An Overlay places the subtitles that are burned into a video.
type Overlay struct {
	video     Video
	picture   area // of the output
	uncropped area // the picture without the user's crop
}

// Overlay returns how subtitles are drawn on the video.
func (v Video) Overlay() Overlay {
	m, _ := spec.ParseMargins(v.Crop)
	in := afterCrop(v, afterEven(v, v.decoded()))
	across := func(n int) int { return even(float64(n*v.Out.Width) / float64(max(1, in.Width))) }
	down := func(n int) int { return even(float64(n*v.Out.Height) / float64(max(1, in.Height))) }
	uncropped := area{-across(m[2]), -down(m[0]), v.Out.Width + across(m[2]) + across(m[3]), v.Out.Height + down(m[0]) + down(m[1])}
	return Overlay{video: v, picture: area{0, 0, v.Out.Width, v.Out.Height}, uncropped: uncropped}
}

// CroppedShares returns the shares of the picture that the user crops at the top, bottom, left and right.
func (o Overlay) CroppedShares() [4]float64 {
	all := o.uncropped
	w, h := float64(all.width), float64(all.height)
	return [4]float64{float64(-all.y) / h, float64(all.y+all.height-o.picture.height) / h, float64(-all.x) / w, float64(all.x+all.width-o.picture.width) / w}
}

// pixelShape returns the width of a pixel on the screen, divided by its height.
func (v Video) pixelShape() float64 {
	if pixel := pixelAspect(v.Source); pixel.Valid() && math.Abs(pixel.Float()-1) > 0.01 {
		return pixel.Float()
	}
	return 1
}

// isFitted reports whether subtitles are burned in that must be fitted to a crop or a shape.
func (o Overlay) isFitted() bool {
	stretched := o.video.pixelShape() != 1
	if o.video.Burned.IsText() {
		return stretched || o.uncropped != o.picture
	}
	return o.video.Burned.IsBitmap() && (stretched || o.canvas() != o.picture)
}

// Files in the working directory of a child that draws text.
const (
	BurnFile = "subtitles.ass"
	FontDir  = "fonts"
)

// BurnsText reports whether the segments of a file need [encode.Task.BurnText].
func (v Video) BurnsText() bool { return v.Burned.IsText() }

// IsDimmed reports whether subtitles are burned into HDR, where their white would be the brightest that it has.
func (o Overlay) IsDimmed() bool { return o.video.Burned.Type != "" && o.video.KeepsHDR() }

// BurnsEmbeddedText reports whether finding that text means reading the whole input.
func (v Video) BurnsEmbeddedText() bool { return v.BurnsText() && !v.Burned.IsFile() }

func (o Overlay) isASS() bool { return o.video.Burned.Codec == "ass" || o.video.Burned.Codec == "ssa" }

// IsStoredShape reports whether an ASS script for a frame of this size was made for the stored pixels. Its author
// then expects players to stretch it with the picture.
func (o Overlay) IsStoredShape(width, height float64) bool {
	all := o.uncropped
	return o.isASS() && math.Abs(width*float64(all.height)/(height*float64(all.width))-1) < 0.02
}

// TextFilter returns the filter that draws the script in a file of the working directory.
func (o Overlay) TextFilter(file string) string {
	filter := "subtitles=f=" + file + ":fontsdir=" + FontDir
	if !o.isASS() {
		filter += `:force_style=FontName\\=Go`
	}
	return filter
}

// textFilters returns the filters that draw text. For that, the frames get their times in the input.
func (o Overlay) textFilters(start int64) string {
	v := o.video
	filter, all := o.TextFilter(BurnFile), o.uncropped
	if v.pixelShape() != 1 && !v.StretchesText {
		filter += fmt.Sprintf(":original_size=%.0fx%d", float64(all.width)*v.pixelShape(), all.height)
	}
	if o.IsDimmed() { // see [tonemap.TextColor]; FFmpeg 7 draws with the matrix of the frames
		filter = "setparams=colorspace=smpte170m," + filter + ",setparams=colorspace=" + v.Color().Matrix
	}
	if all != o.picture {
		filter = fmt.Sprintf("pad=%d:%d:%d:%d,%s,crop=%d:%d:%[3]d:%[4]d", all.width, all.height, -all.x, -all.y, filter, o.picture.width, o.picture.height)
	}
	if start == 0 {
		return filter
	}
	// In FFmpeg 7, setpts drops the frame rate and the durations. blend takes them from its first input, and the pixels from its second.
	shift := "round(" + ffmpeg.TimeText(start) + "/TB)"
	return "split[timed][bare];[bare]setpts=PTS+" + shift + "," + filter + ",setpts=PTS-" + shift + "[drawn];[timed][drawn]blend=all_opacity=0"
}

// canvas returns the frame for which the bitmaps were made. It is larger than the uncropped picture if the
// video has lost its bars before.
func (o Overlay) canvas() area {
	const wide, dvdWidth = 16.0 / 9, 720
	all, film, text := o.uncropped, o.video.Source, o.video.Burned
	shape := float64(all.width) * o.video.pixelShape() / float64(max(1, all.height))
	own := min(shape, wide) // DVDs do not say
	switch {
	case text.Width == film.Width && text.Height >= film.Height && film.Upright():
		own = shape * float64(film.Height) / float64(text.Height)
	case text.Width > dvdWidth && text.Height > 0:
		own = float64(text.Width) / float64(text.Height)
	case text.Width == 0 && text.Codec == "hdmv_pgs_subtitle" && film.Width > dvdWidth:
		own = wide
	}
	w, h := all.width, all.height
	switch ratio := shape / cmp.Or(own, 1); {
	case ratio > 1.03:
		h = even(float64(h) * ratio)
	case ratio < 0.97:
		w = even(float64(w) / ratio)
	}
	return area{all.x - even(float64(w-all.width)/2), all.y - even(float64(h-all.height)/2), w, h}
}

// bitmapFilters returns the filters that draw bitmaps.
func (o Overlay) bitmapFilters() string {
	const narrowest, mostCut = 0.74, 0.4 // shares of the canvas; 4:3 has three quarters of 16:9
	overlay := "overlay=eof_action=pass:repeatlast=0:format=yuv420"
	if o.video.Depth() > 8 {
		overlay += "p10"
	}
	dim := ""
	if o.IsDimmed() {
		dim = tonemap.BitmapFilter(o.video.Source.Color) + ","
	}
	c, begin := o.canvas(), fmt.Sprintf("%s;[%s]%sscale=", ffmpeg.BeforeBitmaps, ffmpeg.StreamSpec(o.video.Burned), dim)
	if float64(o.picture.width) < narrowest*float64(c.width) { // long lines would not fit
		c.width, c.height = o.picture.width, even(float64(c.height*o.picture.width)/float64(c.width))
		c.x, c.y = 0, o.picture.height-c.height
	}
	above, below := max(0, -c.y), max(0, c.y+c.height-o.picture.height)
	if float64(max(above, below)) > mostCut*float64(c.height) {
		c.width, c.height = even(float64(c.width*o.picture.height)/float64(c.height)), o.picture.height
		c.x, c.y, above, below = even(float64(o.picture.width-c.width)/2), 0, 0, 0
	}
	if above+below == 0 {
		return fmt.Sprintf("%s%d:%d[text];%s[text]%s:x=%d:y=%d", begin, c.width, c.height, ffmpeg.BeforeBitmaps, overlay, c.x, c.y)
	}
	half := even(float64(c.height) / 2)
	return fmt.Sprintf("%s%d:%d,format=yuva420p,split[top][bottom];[top]crop=iw:%d:0:0%s[upper];[bottom]crop=iw:ih-%[4]d:0:%[4]d%[6]s[lower];",
		begin, c.width, c.height, half, keepInside("top", c.width, half, above), keepInside("bottom", c.width, c.height-half, below)) +
		fmt.Sprintf("%s[upper]%s:x=%d:y=%d[half];[half][lower]%[2]s:x=%[3]d:y=%[5]d", ffmpeg.BeforeBitmaps, overlay, c.x, c.y, c.y+half-below)
}

// keepInside returns the filters that make the top or bottom half of the bitmaps cut lines taller. If anything is
// in the outer lines, which the picture lacks, they move all of it inwards by that much.
func keepInside(side string, width, height, cut int) string {
	if cut == 0 {
		return ""
	}
	outer, stays, moves := 0, 0, cut
	if side == "bottom" {
		outer, stays, moves = height-cut, cut, 0
	}
	// The mask is full or empty. One step would round a short word away.
	const toMask = `alphaextract,scale=32:4:flags=area,lut=255*gt(val\,0),scale=1:1:flags=area,lut=255*gt(val\,0),scale=2:2:flags=neighbor,format=yuva420p,geq=`
	const full = `255*gt(lum(0\,0)\,128)`
	return fmt.Sprintf(",split=3[%[1]s1][%[1]s2][%[1]s3];[%[1]s1]pad=iw:%[3]d:0:%[6]d:black@0[%[1]sstays];[%[1]s2]pad=iw:%[3]d:0:%[7]d:black@0[%[1]smoves];"+
		"[%[1]s3]crop=iw:%[4]d:0:%[5]d,%[9]slum=%[8]s:cb=%[8]s:cr=%[8]s:a=%[8]s,scale=%[2]d:%[3]d:flags=neighbor[%[1]smask];"+
		"[%[1]sstays][%[1]smoves][%[1]smask]maskedmerge", side, width, height+cut, cut, outer, stays, moves, full, toMask)
}
