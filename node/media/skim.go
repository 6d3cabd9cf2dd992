package media

import (
	"cmp"
	"io"
	"strconv"
	"sync"
)

// A headerInfo holds the information read from a file's headers.
type headerInfo struct {
	video    *streamJSON // the video stream, with its times; it precedes the audio; nil if there is none
	audio    streamJSON  // the audio stream, without its times; Codec is empty if there is none
	timeBase Rational    // time base of start and length
	start    int64
	length   int64
	duration int64 // declared duration of the file in microseconds, if it has one
	covers   []streamJSON
	tags     map[string]Text // file-level tags
	chapters int

	// counted means that length was found by counting frames, since no header has it.
	counted bool
}

// headerReaders maps a container to its header parser.
var headerReaders = map[Container]func(*fileReader) (headerInfo, bool){
	MP3: readMP3, FLAC: readFLAC, MOV: readMP4, Ogg: readOgg, WAV: readWAV, AAC: readADTS, AIFF: readAIFF, ASF: readASF,
}

// Skim describes a media file from its headers alone. ok is false for most kinds of video, and for
// any file that FFmpeg might read differently. It returns only read errors, and needs less than a
// megabyte of memory whatever the file contains.
func Skim(f io.ReaderAt, size int64) (info Info, ok bool, err error) {
	w := newFileReader(f, size)
	defer w.release()
	info, ok = skim(w)
	return info, ok && w.err == nil, w.err
}

// newFileReader returns a buffered reader, for a file that is read in many small steps.
func newFileReader(f io.ReaderAt, size int64) *fileReader {
	return &fileReader{from: &pageCache{from: f}, size: size}
}

// skim reads the headers. It returns false if anything is ambiguous.
func skim(w *fileReader) (Info, bool) {
	c, known, _, err := SniffReader(w.from)
	w.err = err
	read := headerReaders[c]
	if err != nil || !known || read == nil || HasTooManyTags(w.from, w.size) {
		return Info{}, false
	}
	s, ok := read(w)
	if !ok {
		return Info{}, false
	}
	return s.describe(c, w.size)
}

// layouts names the channel layouts for one and two channels. More channels are left to FFmpeg.
var layouts = [...]Text{"", "mono", "stereo"}

// coverTimeBase is FFmpeg's time base for cover art.
var coverTimeBase = Rational{1, 90000}

// toProbe returns what ffprobe would print for the file.
func (s headerInfo) toProbe(size int64) probeJSON {
	var p probeJSON
	start, length := Rescale(s.start, s.timeBase, Microseconds), cmp.Or(s.duration, Rescale(s.length, s.timeBase, Microseconds))
	p.Format.Duration = Microseconds.text(length)
	p.Format.BitRate = intText(int64(float64(size) * 8 * 1e6 / float64(length)))
	p.Format.Tags, p.Chapters = s.tags, make([]chapterJSON, s.chapters)
	if s.video != nil {
		p.Streams = append(p.Streams, *s.video)
	}
	if s.audio.Codec != "" {
		s.audio.Type, s.audio.Start, s.audio.Duration = "audio", s.timeBase.text(s.start), s.timeBase.text(s.length)
		p.Streams = append(p.Streams, s.audio)
	}
	p.Streams = append(p.Streams, s.covers...)
	for i := range p.Streams {
		p.Streams[i].Index = &i
		if i >= len(p.Streams)-len(s.covers) {
			p.Streams[i].Start = coverTimeBase.text(Rescale(start, Microseconds, coverTimeBase))
			p.Streams[i].Duration = coverTimeBase.text(Rescale(length, Microseconds, coverTimeBase))
		}
	}
	return p
}

// text formats ticks of the time base r as seconds, as ffprobe does.
func (r Rational) text(ticks int64) Text {
	return Text(strconv.FormatFloat(float64(ticks)*r.Float(), 'f', 6, 64))
}

func intText(n int64) Text { return Text(strconv.FormatInt(n, 10)) }

// A pageCache reads a file in pages and caches the last few, since headers are read in many small
// steps. It is not safe for concurrent use.
type pageCache struct {
	from io.ReaderAt
	kept [4]page
	next int // index of the page to replace next
}

type page struct {
	at   int64
	data []byte // nil if not read yet
	err  error  // error that follows data
}

// pageSize is how many bytes a buffered reader reads at once.
const pageSize = 64 << 10

// buffers are reused, since a scan reads the headers of thousands of files.
var buffers = sync.Pool{New: func() any { return new([pageSize]byte) }}

// release returns the buffers of a reader from [newFileReader] to the pool.
func (w *fileReader) release() {
	p := w.from.(*pageCache)
	for i, one := range p.kept {
		if one.data != nil {
			putPage((*[pageSize]byte)(one.data[:pageSize]))
		}
		p.kept[i] = page{}
	}
}

func (p *pageCache) ReadAt(b []byte, at int64) (n int, err error) {
	for n < len(b) {
		one := p.page((at + int64(n)) / pageSize * pageSize)
		within := at + int64(n) - one.at
		if within >= int64(len(one.data)) {
			return n, one.err
		}
		n += copy(b[n:], one.data[within:])
	}
	return n, nil
}

func (p *pageCache) page(at int64) *page {
	for i := range p.kept {
		if p.kept[i].data != nil && p.kept[i].at == at {
			return &p.kept[i]
		}
	}
	one := &p.kept[p.next]
	p.next = (p.next + 1) % len(p.kept)
	if one.data == nil {
		one.data = getPage()[:]
	}
	n, err := p.from.ReadAt(one.data[:pageSize], at)
	if err == nil && n < pageSize {
		err = io.EOF
	}
	*one = page{at, one.data[:n], err}
	return one
}

// getPage returns a buffer, which the caller passes to [putPage] afterwards.
func getPage() *[pageSize]byte {
	return buffers.Get().(*[pageSize]byte)
}

// putPage makes a buffer available again.
func putPage(b *[pageSize]byte) {
	buffers.Put(b)
}

// channelLayout names the layout of one or two channels.
func channelLayout[N byte | uint16 | int](channels N) Text { return layouts[channels] }

// describe describes a file as ffprobe would. ok is false if it has neither audio nor video.
func (s headerInfo) describe(c Container, size int64) (info Info, ok bool) {
	if s.length <= 0 || !s.timeBase.Valid() {
		return Info{}, false
	}
	info, err := s.toProbe(size).info(c)
	if err != nil {
		return Info{}, false
	}
	info.Size = size
	if s.counted {
		info.SetMeasuredDuration(float64(Rescale(s.length, s.timeBase, Microseconds)) / 1e6)
	}
	info.computeBitRate()
	_, heard := info.Audio()
	_, seen := info.Video()
	return info, heard || seen
}
