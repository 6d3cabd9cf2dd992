package ffmpeg

import (
	"context"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"os"
	"strconv"
	"strings"

	"malla/node/media"
)

// A coverMode is the way in which an FFmpeg muxer accepts a cover.
type coverMode int

const (
	asStream     coverMode = iota // copied, undecoded
	asAttachment                  // an attached file: a stream would become a second video
	asComment                     // a tag: the muxer rejects a stream
)

var coverModes = map[media.Container]coverMode{media.Matroska: asAttachment, media.Ogg: asComment}

// coverMode returns how the output format stores a cover.
func (s Conversion) coverMode() coverMode { return coverModes[s.format.container] }

// coverTypes maps a codec to its MIME type and extension.
var coverTypes = map[string][2]string{"mjpeg": {"image/jpeg", "jpg"}, "png": {"image/png", "png"}}

// coverFile returns the path of the temporary file that passes the cover to a muxer.
func (p Params) coverFile() string { return p.Output + ".cover" }

// isFront reports whether a picture is marked as the front cover, or is in a container without
// picture types.
func isFront(info media.Info, cover media.Stream) bool {
	return cover.Default || info.Container == media.MOV || info.Container == media.Matroska || info.Container == media.ASF
}

// coverArgs returns the arguments that keep the cover. The picture type is a stream comment, which
// is set again because ffmpeg does not copy it from Ogg.
func coverArgs(p Params, s Conversion, c StreamMap) []string {
	if c.Cover == nil {
		if c.Film == nil {
			return []string{"-vn"}
		}
		return nil
	}
	switch s.coverMode() {
	case asAttachment:
		return attachArgs(p, c)
	case asComment:
		return []string{"-vn"}
	}
	n := "0"
	if c.Film != nil {
		n = "1"
	}
	from := streamSpec(*c.Cover)
	if p.read.coverData != nil {
		from = p.coverInputNumber() + ":0"
	}
	args := []string{"-map", from, "-c:v:" + n, "copy", "-disposition:v:" + n, "attached_pic"}
	if isFront(p.Info, *c.Cover) {
		args = append(args, "-metadata:s:v:"+n, "title=", "-metadata:s:v:"+n, "comment="+media.FrontCover)
	}
	return args
}

// attachArgs returns the arguments that attach the cover. In the output of [Runner.Audio] it gets a
// generic MIME type, or it would be read back as a stream.
func attachArgs(p Params, c StreamMap) []string {
	kind := coverTypes[c.Cover.Codec]
	name := "cover." + kind[1]
	if p.skipVideo {
		kind[0] = "application/octet-stream"
	}
	of := "-metadata:s:t:" + strconv.Itoa(len(c.Fonts))
	return []string{"-attach", "file:" + p.coverFile(), of, "mimetype=" + kind[0], of, "filename=" + name}
}

// joinedCover returns the arguments that restore the MIME type that [attachArgs] hid.
func joinedCover(s Conversion, c StreamMap) []string {
	if c.Cover == nil || s.coverMode() != asAttachment {
		return nil
	}
	return []string{"-metadata:s:t:" + strconv.Itoa(len(c.Fonts)), "mimetype=" + coverTypes[c.Cover.Codec][0]}
}

// coverInput returns the extra input of a conversion that stores its cover as a tag, or has repaired it.
func coverInput(p Params, s Conversion, c StreamMap) []string {
	switch {
	case c.Cover == nil:
	case s.coverMode() == asComment:
		return append(ownGuardArgs(tagsOnly, string(tagsOnly)), "-i", "file:"+p.coverFile())
	case s.coverMode() == asStream && p.read.coverData != nil:
		return pictureInput(p.coverFile(), c.Cover.Codec)
	}
	return nil
}

// coverInputNumber returns the number of [coverInput] among FFmpeg's inputs.
func (p Params) coverInputNumber() string {
	if p.tagsInput() != nil {
		return "2"
	}
	return "1"
}

// extractCover extracts the cover to a file if the muxer needs one. The caller removes the file.
func (r *Runner) extractCover(ctx context.Context, p Params, s Conversion, c StreamMap) error {
	if picture := p.read.coverData; c.Cover != nil && picture != nil {
		if s.coverMode() == asComment {
			picture = pictureTag(*c.Cover, true, picture)
		}
		return os.WriteFile(p.coverFile(), picture, 0o600)
	}
	if c.Cover == nil || s.coverMode() == asStream {
		return nil
	}
	args := append(globalArgs(1), "-threads", "1")
	args = append(args, p.guardArgs()...)
	args = append(args, "-i", p.source(), "-map", streamSpec(*c.Cover), "-c", "copy", "-frames:v", "1",
		"-fs", strconv.Itoa(media.MaxCover), "-f", "image2", "-update", "1", "file:"+p.coverFile())
	m := r.newInvocation(p, args)
	m.output, m.threads, m.maxBytes = p.coverFile(), 1, media.MaxCover
	if _, err := r.produce(ctx, m, nil); err != nil || s.coverMode() != asComment {
		return err
	}
	picture, err := os.ReadFile(p.coverFile())
	if err == nil {
		err = os.WriteFile(p.coverFile(), pictureTag(*c.Cover, isFront(p.Info, *c.Cover), picture), 0o600)
	}
	if err != nil {
		return fmt.Errorf("extract the cover: %w", err)
	}
	return nil
}

// pictureTag encodes a cover as an Ogg tag in an ffmetadata file (RFC 9639, section 8.8;
// wiki.xiph.org/VorbisComment).
func pictureTag(cover media.Stream, front bool, picture []byte) []byte {
	const depth = 24
	shows := 0 // picture type "other"
	if front {
		shows = 3
	}
	kind := coverTypes[cover.Codec][0]
	number := func(b []byte, n int) []byte { return binary.BigEndian.AppendUint32(b, uint32(n)) }
	block := append(number(number(nil, shows), len(kind)), kind...)
	for _, n := range []int{0, cover.Width, cover.Height, depth, 0, len(picture)} { // the first is the length of a description
		block = number(block, n)
	}
	text := base64.StdEncoding.EncodeToString(append(block, picture...))
	return []byte(";FFMETADATA1\nMETADATA_BLOCK_PICTURE=" + strings.ReplaceAll(text, "=", `\=`) + "\n")
}
