package mediafile

import (
	"errors"
	"io"

	"malla/node/media"
	"malla/node/media/id3"
	"malla/node/media/internal/binio"
	"malla/node/media/matroska"
	"malla/node/media/mp4"
	"malla/node/media/mpeg"
	"malla/node/media/mpegaudio"
	"malla/node/media/videocodec"
)

// SniffLen is how many leading bytes of a file [Sniff] uses.
const SniffLen = binio.PageSize

// Sniff detects a file's container from its first bytes, ideally [SniffLen] of them. It rejects
// text, images, playlists and everything else that it does not know. It checks only the start of
// the file; ffprobe makes the final decision.
func Sniff(head []byte) (media.Container, bool) {
	head = head[:min(len(head), SniffLen)]
	if c, ok := sniffMagic(head); ok {
		return c, true
	}
	switch {
	case mp4.Sniff(head):
		return media.MOV, true
	case matroska.IsEBML(head):
		return matroska.Sniff(head)
	case mpeg.SniffTransport(head):
		return media.MPEGTS, true
	}
	if c, ok := videocodec.SniffAnnexB(head); ok {
		return c, true
	}
	return sniffTagged(head)
}

// SniffReader is like [Sniff] but skips ID3 tags of any size. uncounted reports that no header has
// the duration, so that the frames must be counted.
func SniffReader(r io.ReaderAt) (c media.Container, ok, uncounted bool, err error) {
	var at int64
	var head []byte
	buf := binio.GetPage()
	defer binio.PutPage(buf)
	for range id3.MaxTags {
		head, err = readHead(r, at, buf[:])
		if err != nil {
			return "", false, false, err
		}
		size, tag := id3.Size(head)
		if !tag {
			break
		}
		at += size
	}
	if at == 0 {
		c, ok = Sniff(head)
	} else {
		c, ok = sniffFrames(head, len(head)) // only audio follows such a tag
	}
	return c, ok, c.LacksDuration() || c == media.MP3 && !mpegaudio.HasFrameCount(head), nil
}

func readHead(r io.ReaderAt, at int64, head []byte) ([]byte, error) {
	n, err := r.ReadAt(head, at)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	return head[:n], nil
}

// maxJunk is how many bytes bad taggers may leave before the first MP3 frame.
const maxJunk = 4 << 10

// sniffTagged detects the container after any ID3 tags.
func sniffTagged(head []byte) (media.Container, bool) {
	junk := maxJunk
	for {
		size, tag := id3.Size(head)
		if !tag {
			return sniffFrames(head, junk)
		}
		if size >= int64(len(head)) {
			return media.MP3, true // the frames are beyond head; ffprobe decides
		}
		head = head[size:]
		junk = len(head) // padding after a tag can be long
	}
}

// allowsID3Prefix holds the containers that have their own header, but to which taggers still prepend ID3
// tags.
var allowsID3Prefix = map[media.Container]bool{media.FLAC: true, media.WavPack: true, media.TTA: true, media.APE: true, media.MPC7: true, media.MPC8: true}

// sniffFrames detects the formats that may follow an ID3 tag. MP3 frames may start after up to junk
// bytes.
func sniffFrames(head []byte, junk int) (media.Container, bool) {
	if c, ok := sniffMagic(head); ok && allowsID3Prefix[c] {
		return c, true
	}
	return mpegaudio.Sniff(head, junk)
}
