package jellyfin

import (
	"bytes"
	"cmp"
	"fmt"
	"image"
	"image/draw"
	"image/jpeg"
	"math"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/catalog"
	"malla/node/library/sidecar"
)

// seasonImages maps the image types that a season can have of its own to kinds of artwork.
var seasonImages = map[string]string{"primary": "", "backdrop": catalog.Backdrop, "thumb": catalog.Landscape}

// imageOf returns the file whose previews hold an entry's image of the given type, or nil.
func (c *call) imageOf(e *entry, imageType string) (file *state.Media) {
	if e.itemType == typeBoxSet && !strings.EqualFold(imageType, "logo") { // it has those of its first film
		e = c.entryOf(e.label.Entries[0])
	}
	if e == nil || e.video.File == nil {
		return nil
	}
	images := c.imagesOf(e)
	part := state.Poster
	switch imageType = strings.ToLower(imageType); {
	case imageType == "primary" && e.isVideo():
		file = images.Poster()
	case imageType == "primary":
		file = images.Series()
	case imageType == "thumb" && e.isVideo():
		file = images.Artwork(catalog.Landscape)
	case imageType == "thumb" || imageType == "backdrop":
		file = images.Artwork(catalog.Backdrop)
	case imageType == "logo":
		file, part = images.Artwork(catalog.Logo), library.LogoPart
	}
	if kind, ok := seasonImages[imageType]; ok && e.itemType == typeSeason {
		file = cmp.Or(images.Season(kind), file)
	}
	if file == nil || !file.Looks.Has(part) {
		return nil
	}
	return file
}

// imagesOf returns the images of an entry that has a file.
func (c *call) imagesOf(e *entry) *library.Images {
	if e.images == nil {
		e.images = new(library.ImagesOf(c.View(), e.video.File))
	}
	return e.images
}

// imageTag returns a text that changes with the image.
func imageTag(file *state.Media) string { return file.Looks.Pack.Ref.Short() }

func (c *call) addImageTags(item object, e *entry) {
	tags := object{}
	for _, imageType := range []string{"Primary", "Thumb", "Logo"} {
		file := c.imageOf(e, imageType)
		if file == nil {
			continue
		}
		if tags[imageType] = imageTag(file); imageType == "Primary" {
			item["PrimaryImageAspectRatio"] = map[bool]float64{true: 2.0 / 3, false: 16.0 / 9}[library.IsPortrait(file)]
		}
	}
	item["ImageTags"] = tags
	if file := c.imageOf(e, "Backdrop"); file != nil {
		item["BackdropImageTags"] = []string{imageTag(file)}
	}
	if series := e.parent.ancestor(typeSeries); series != nil {
		if file := c.imageOf(series, "Primary"); file != nil {
			item["SeriesPrimaryImageTag"] = imageTag(file)
		}
		if file := c.imageOf(series, "Backdrop"); file != nil {
			item["ParentBackdropItemId"], item["ParentBackdropImageTags"] = item["SeriesId"], []string{imageTag(file)}
		}
	}
}

// imageTypes are the types of images that an item can have.
var imageTypes = []string{"Primary", "Thumb", "Logo", "Backdrop"}

func (c *call) listImages() error {
	e, err := c.entry(c.params[0])
	if err != nil {
		return err
	}
	all := []object{}
	for _, imageType := range imageTypes {
		if file := c.imageOf(e, imageType); file != nil {
			all = append(all, object{"ImageType": imageType, "ImageIndex": 0, "ImageTag": imageTag(file), "Size": 0})
		}
	}
	return c.SendJSON(all)
}

var errNoImage = state.Errorf(state.NotFound, "this item has no such image")

func (c *call) sendImage() error {
	e, err := c.entry(c.params[0])
	if err != nil {
		return err
	}
	file := c.imageOf(e, c.params[1])
	if file == nil {
		return errNoImage
	}
	part, contentType := c.posterPart(file), "image/jpeg"
	if strings.EqualFold(c.params[1], "logo") {
		part, contentType = library.LogoPart, "image/png"
	}
	data, err := c.ReadPreview(file, part)
	if err != nil {
		return err
	}
	c.sendPreview(file, part, contentType, data)
	return nil
}

// posterPart returns the smallest poster that is at least as large as requested, or else the largest.
func (c *call) posterPart(file *state.Media) string {
	wanted := 0
	for _, name := range []string{"width", "height", "maxwidth", "maxheight", "fillwidth", "fillheight"} {
		n, _ := strconv.Atoi(c.query.Get(name))
		wanted = max(wanted, n)
	}
	part := state.Poster
	for _, size := range []int{160, 320, 640, 1280} {
		if name := fmt.Sprintf("poster-%d.jpg", size); file.Looks.Has(name) {
			if part = name; size >= cmp.Or(wanted, math.MaxInt) {
				break
			}
		}
	}
	return part
}

func (c *call) sendPreview(file *state.Media, part, contentType string, data []byte) {
	h := c.W().Header()
	h.Set("Content-Type", contentType)
	h.Set("ETag", `"`+imageTag(file)+"-"+part+`"`)
	h.Set("Cache-Control", "private, no-cache")
	if c.query.Get("tag") == imageTag(file) {
		h.Set("Cache-Control", "private, max-age=31536000, immutable")
	}
	c.SendContent(data)
}

// trickplay describes the thumbnails that players show while seeking.
type trickplay struct {
	Width, Height         int // of one thumbnail
	TileWidth, TileHeight int // thumbnails per row and per column of a sheet
	ThumbnailCount        int
	Interval              int // milliseconds
	Bandwidth             int
}

const (
	thumbsIndex = "thumbs.vtt"
	sheetSide   = 10 // as package previews arranges them
)

func (c *call) trickplayOf(m *state.Media) (trickplay, bool) {
	if !m.Looks.Has(thumbsIndex) {
		return trickplay{}, false
	}
	index, err := c.ReadPreview(m, thumbsIndex)
	cues := sidecar.Dialogue(index, "", 0)
	if err != nil || len(cues) < 2 {
		return trickplay{}, false
	}
	t := trickplay{TileWidth: sheetSide, TileHeight: sheetSide, ThumbnailCount: len(cues), Interval: int(math.Round(cues[1].At * 1000))}
	_, err = fmt.Sscanf(cues[0].Text, "thumbs-0.jpg#xywh=0,0,%d,%d", &t.Width, &t.Height)
	return t, err == nil
}

// sendTrickplay sends a sheet of thumbnails. Apps expect the last sheet to be as large as the others.
func (c *call) sendTrickplay() error {
	m, err := c.video(c.params[0])
	if err != nil {
		return err
	}
	part := "thumbs-" + strings.ToLower(c.params[1])
	t, ok := c.trickplayOf(&m)
	if !ok || !m.Looks.Has(part) {
		return errNoImage
	}
	data, err := c.ReadPreview(&m, part)
	if err == nil {
		data, err = padded(data, image.Rect(0, 0, t.Width*t.TileWidth, t.Height*t.TileHeight))
	}
	if err != nil {
		return err
	}
	c.sendPreview(&m, part, "image/jpeg", data)
	return nil
}

// padded extends a JPEG image with black to the given size.
func padded(data []byte, size image.Rectangle) ([]byte, error) {
	sheet, err := jpeg.Decode(bytes.NewReader(data))
	if err != nil || sheet.Bounds() == size {
		return data, err
	}
	full := image.NewRGBA(size)
	draw.Draw(full, sheet.Bounds(), sheet, image.Point{}, draw.Src)
	var out bytes.Buffer
	err = jpeg.Encode(&out, full, nil)
	return out.Bytes(), err
}
