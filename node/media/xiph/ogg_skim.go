package xiph

import (
	"bytes"

	"malla/node/media/ffprobe"
	"malla/node/media/internal/binio"
)

// SkimOgg reads the header packets and the granule position of the last page.
func SkimOgg(r *binio.Reader) (h ffprobe.Header, ok bool) {
	first, ok := pageAt(r, 0)
	if !ok || first.flags&2 == 0 {
		return h, false
	}
	stream := &oggStream{file: r, page: first, at: first.body()}
	open := func() *binio.Reader {
		spans, ok := stream.packet()
		if !ok {
			return nil
		}
		spans.from = r.Source
		return binio.NewBuffered(&spans, spans.size)
	}
	head := open()
	if head == nil {
		return h, false
	}
	var lasts func(packet []byte) int64
	var mark string
	words := open()
	switch b := head.ReadUpTo(0, 64); {
	case bytes.HasPrefix(b, []byte("\x01vorbis")):
		h, lasts, ok = readVorbis(b, open())
		mark = "\x03vorbis"
	case bytes.HasPrefix(b, []byte("OpusHead")):
		h, lasts, ok = readOpus(b)
		mark = "OpusTags"
	default:
		ok = false
	}
	if !ok || words == nil || string(words.Read(0, len(mark))) != mark {
		return h, false
	}
	said, ok := readComment(words, int64(len(mark)), words.Size-int64(len(mark)))
	if !ok || words.Err != nil || !stream.beginsAtZero(lasts, h.Audio.Codec == "vorbis") {
		return h, false
	}
	h.Covers = said.covers
	h.Length, ok = lastGranule(r, first.serial)
	if !ok || IsChained(r) {
		return h, false
	}
	h.Audio.Tags, ok = said.labels.Kept(vorbisNames)
	return h, ok
}

// beginsAtZero reports whether the audio starts at time zero, that is, whether the packets of the
// first audio page last as long as its granule position says. If longer is set, they may last
// longer, for codecs with pre-roll.
func (s *oggStream) beginsAtZero(lasts func(packet []byte) int64, longer bool) bool {
	page, ok := pageAt(s.file, s.page.at+s.page.size)
	if !ok || s.next < len(s.page.table) || page.flags != 0 || page.serial != s.page.serial || page.granule <= 0 {
		return false
	}
	var all int64
	at := page.body()
	begin := at
	for _, n := range page.table {
		at += int64(n)
		if n == 255 {
			continue
		}
		samples := lasts(s.file.ReadUpTo(begin, int(min(2, at-begin))))
		if samples == 0 {
			return false
		}
		all += samples
		begin = at
	}
	return all == page.granule || longer && all > page.granule
}

// lastGranule returns the granule position of the last page. ok is false unless the final pages are
// contiguous up to the last byte and all belong to that stream.
func lastGranule(r *binio.Reader, serial uint32) (granule int64, ok bool) {
	at := max(0, r.Size-maxOggPage)
	tail := r.ReadUpTo(at, maxOggPage)
	for {
		next := bytes.Index(tail, []byte("OggS"))
		if next < 0 {
			return 0, false
		}
		at, tail = at+int64(next), tail[next:]
		if p, ok := pageAt(r, at); ok {
			for ; ok && p.serial == serial; p, ok = pageAt(r, p.at+p.size) {
				if p.granule > 0 {
					granule = p.granule
				}
				if p.at+p.size == r.Size {
					return granule, granule > 0
				}
			}
			return 0, false
		}
		at, tail = at+1, tail[1:]
	}
}
