package encode

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"malla/node/ffmpeg"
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
func (a attempt) coverMode() coverMode { return coverModes[a.plan.Format.Container] }

// coverFile returns the path of the temporary file that passes the cover to a muxer.
func (a attempt) coverFile() string { return a.Output + ".cover" }

// isFront reports whether a picture is marked as the front cover, or is in a container without
// picture types.
func isFront(info media.Info, cover media.Stream) bool {
	return cover.Default || info.Container == media.MOV || info.Container == media.Matroska || info.Container == media.ASF
}

// coverArgs returns the arguments that keep the cover. The picture type is a stream comment, which
// is set again because ffmpeg does not copy it from Ogg.
func coverArgs(a attempt) []string {
	if a.tracks.Cover() == nil {
		if a.tracks.Film() == nil {
			return []string{"-vn"}
		}
		return nil
	}
	switch a.coverMode() {
	case asAttachment:
		return attachArgs(a)
	case asComment:
		return []string{"-vn"}
	}
	n := "0"
	if a.tracks.Film() != nil {
		n = "1"
	}
	from := ffmpeg.StreamSpec(*a.tracks.Cover())
	if a.read.coverData != nil {
		from = a.coverInputNumber() + ":0"
	}
	args := []string{"-map", from, "-c:v:" + n, "copy", "-disposition:v:" + n, "attached_pic"}
	if isFront(a.Info, *a.tracks.Cover()) {
		args = append(args, "-metadata:s:v:"+n, "title=", "-metadata:s:v:"+n, "comment="+media.FrontCover)
	}
	return args
}

// attachArgs returns the arguments that attach the cover. In the output of [Encoder.Audio] it gets a
// generic MIME type, or it would be read back as a stream.
func attachArgs(a attempt) []string {
	kind := ffmpeg.CoverTypes[a.tracks.Cover().Codec]
	file := a.attachedCover()
	name := cmp.Or(file.Name, "cover."+kind[1])
	if a.skipVideo {
		kind[0] = "application/octet-stream"
	}
	of := "-metadata:s:t:" + strconv.Itoa(len(a.tracks.Fonts()))
	args := []string{"-attach", "file:" + a.coverFile(), of, "mimetype=" + kind[0], of, "filename=" + name}
	if file.Description != "" {
		args = append(args, of, "title="+file.Description)
	}
	return args
}

// attachedCover describes the cover if it is attached to the input. FFmpeg lists such files after the tracks.
func (a attempt) attachedCover() media.AttachedFile {
	m, tracks := a.read.header.Matroska, len(a.read.header.Tracks)
	streams := slices.DeleteFunc(slices.Clone(a.Info.Streams), media.Stream.IsFile)
	if at := a.tracks.Cover().Index - tracks; m != nil && at >= 0 && at < len(m.Files) && len(streams) == tracks+len(m.Files) {
		return m.Files[at]
	}
	return media.AttachedFile{}
}

// joinedCover returns the arguments that restore the MIME type that [attachArgs] hid.
func joinedCover(a attempt) []string {
	if a.tracks.Cover() == nil || a.coverMode() != asAttachment {
		return nil
	}
	return []string{"-metadata:s:t:" + strconv.Itoa(len(a.tracks.Fonts())), "mimetype=" + ffmpeg.CoverTypes[a.tracks.Cover().Codec][0]}
}

// coverInput returns the extra input of a conversion that stores its cover as a tag, or has repaired it.
func coverInput(a attempt) []string {
	switch {
	case a.tracks.Cover() == nil:
	case a.coverMode() == asComment:
		return append(ffmpeg.OwnGuardArgs(tagsOnly, string(tagsOnly)), "-i", "file:"+a.coverFile())
	case a.coverMode() == asStream && a.read.coverData != nil:
		return ffmpeg.PictureInput(a.coverFile(), a.tracks.Cover().Codec)
	}
	return nil
}

// coverInputNumber returns the number of [coverInput] among FFmpeg's inputs.
func (a attempt) coverInputNumber() string {
	if a.tagsInput() != nil {
		return "2"
	}
	return "1"
}

// extractCover extracts the cover to a file if the muxer needs one. The caller removes the file.
func (e *Encoder) extractCover(ctx context.Context, a attempt) error {
	if picture := a.read.coverData; a.tracks.Cover() != nil && picture != nil {
		if a.coverMode() == asComment {
			picture = pictureTag(*a.tracks.Cover(), true, picture)
		}
		return os.WriteFile(a.coverFile(), picture, 0o600)
	}
	if a.tracks.Cover() == nil || a.coverMode() == asStream {
		return nil
	}
	args := append(ffmpeg.GlobalArgs(1), "-threads", "1")
	args = append(args, a.GuardArgs()...)
	args = append(args, "-i", a.Source(), "-map", ffmpeg.StreamSpec(*a.tracks.Cover()), "-c", "copy", "-frames:v", "1",
		"-fs", strconv.Itoa(media.MaxCover), "-f", "image2", "-update", "1", "file:"+a.coverFile())
	m := e.invocation(a, args)
	m.Output, m.Threads, m.MaxBytes = a.coverFile(), 1, media.MaxCover
	if _, err := e.runner.Produce(ctx, m, nil); err != nil || a.coverMode() != asComment {
		return err
	}
	picture, err := os.ReadFile(a.coverFile())
	if err == nil {
		err = os.WriteFile(a.coverFile(), pictureTag(*a.tracks.Cover(), isFront(a.Info, *a.tracks.Cover()), picture), 0o600)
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
	kind := ffmpeg.CoverTypes[cover.Codec][0]
	number := func(b []byte, n int) []byte { return binary.BigEndian.AppendUint32(b, uint32(n)) }
	block := append(number(number(nil, shows), len(kind)), kind...)
	for _, n := range []int{0, cover.Width, cover.Height, depth, 0, len(picture)} { // the first is the length of a description
		block = number(block, n)
	}
	text := base64.StdEncoding.EncodeToString(append(block, picture...))
	return []byte(";FFMETADATA1\nMETADATA_BLOCK_PICTURE=" + strings.ReplaceAll(text, "=", `\=`) + "\n")
}
