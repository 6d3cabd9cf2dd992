package mp4

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"io"
	"math"
	"slices"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
)

// maxSample is the size in bytes of the largest frame that is loaded.
const maxSample = 256 << 20

// A videoFile is an MP4 that FFmpeg has written, whose first track is a video.
type videoFile struct {
	moov, mdat media.Span // with their headers
	data       int64      // offset of the content of mdat
	index      loadedBox
	samples    []demux.Packet
	tick       float64 // seconds
	wide       bool    // offsets and sizes get 64 bits
}

func openVideo(r *binio.Reader) (v videoFile, ok bool) {
	index, data := loadMovie(r)
	top, _ := boxesIn(r, 0, r.Size)
	unit, _, ok := timeHeader(index.find("trak", "mdia", "mdhd"))
	if !ok || len(data) != 1 || !bytes.HasPrefix(index.find("trak", "mdia", "hdlr").after(8), []byte("vide")) {
		return v, false
	}
	v = videoFile{data: data[0].from, index: index, tick: unit.Float(), wide: r.Size+media.MaxGrowth > math.MaxUint32}
	at := int64(0)
	for _, a := range top {
		switch a.kind {
		case "moov":
			v.moov = media.Span{From: at, To: a.to}
		case "mdat":
			v.mdat = media.Span{From: at, To: a.to}
		}
		at = a.to
	}

	whole := encodeBox("moov", index)
	x := segmentIndex{whole, binio.NewReader(bytes.NewReader(whole), int64(len(whole)))}
	v.samples, at = x.samples(), v.data
	for _, s := range v.samples {
		if s.Pos < at || s.Size <= 0 || s.Size > maxSample || s.Pos > v.mdat.To-int64(s.Size) {
			return v, false
		}
		at = s.Pos + int64(s.Size)
	}
	return v, len(v.samples) > 0 && sampleTimes(x.r, x.table(), v.samples)
}

// FirstFrame returns the first packet of the video in a file that FFmpeg has written, or nil.
func FirstFrame(r *binio.Reader) []byte {
	v, ok := openVideo(r)
	if !ok {
		return nil
	}
	return r.Read(v.samples[0].Pos, int(v.samples[0].Size))
}

// RewriteVideo changes the packets of the first track of f, which r reads, and returns its new size. After an error the file is of no use.
func RewriteVideo(f io.WriterAt, r *binio.Reader, change media.FrameChange) (size int64, err error) {
	v, ok := openVideo(r)
	if !ok {
		return 0, cmp.Or(r.Err, media.ErrLayout)
	}
	out := binio.NewOverwriter(f, r)
	replace := func(old media.Span, data []byte) (at int64) {
		out.Keep(old.From)
		at = out.At()
		out.Take(old.To - old.From)
		out.Put(data)
		return at
	}

	// Both headers first get their final size, and their content at the end.
	var moovAt int64
	if v.moov.From < v.mdat.From {
		moovAt = replace(v.moov, v.movie(out.Moved))
	}
	mdatAt := replace(media.Span{From: v.mdat.From, To: v.data}, v.dataHeader(0))
	if err := v.changeSamples(out, change); err != nil {
		return 0, err
	}
	out.Keep(v.mdat.To)
	header := v.dataHeader(out.At() - mdatAt)
	if v.moov.From > v.mdat.From {
		moovAt = replace(v.moov, v.movie(out.Moved))
	}
	if size, err = out.Finish(); err != nil {
		return 0, err
	}
	if size > r.Size+media.MaxGrowth {
		return 0, media.ErrLayout
	}

	_, err = f.WriteAt(header, mdatAt)
	if err == nil {
		_, err = f.WriteAt(v.movie(out.Moved), moovAt)
	}
	return size, err
}

func (v videoFile) changeSamples(out *binio.Overwriter, change media.FrameChange) error {
	for i, s := range v.samples {
		out.Keep(s.Pos)
		old := out.Take(int64(s.Size))
		if out.Err() != nil {
			break
		}
		packet, err := change(old, float64(s.PTS-v.samples[0].PTS)*v.tick)
		if err != nil {
			return err
		}
		out.Put(packet)
		v.samples[i].Size = int32(len(packet))
	}
	return out.Err()
}

// dataHeader returns the header of an mdat box of a size.
func (v videoFile) dataHeader(size int64) []byte {
	if v.wide {
		return slices.Concat(binio.Pack(uint32(1)), []byte("mdat"), binio.Pack(size))
	}
	return append(binio.Pack(uint32(size)), "mdat"...)
}

// movie returns the moov box with the current sizes of the samples, and moved chunks. Its own size depends on neither.
func (v videoFile) movie(moved func(int64) int64) []byte {
	tracks := 0
	var rebuild func(kind string, content loadedBox) []byte
	rebuild = func(kind string, content loadedBox) []byte {
		switch {
		case kind == "stsz" && tracks == 1:
			table := binio.Pack([3]uint32{2: uint32(len(v.samples))})
			for _, s := range v.samples {
				table = binary.BigEndian.AppendUint32(table, uint32(s.Size))
			}
			return encodeBox(kind, table)
		case kind == "stco", kind == "co64":
			return v.chunkOffsets(kind, content, moved)
		case kind == "trak":
			tracks++
		case !slices.Contains([]string{"moov", "mdia", "minf", "stbl"}, kind):
			return encodeBox(kind, content)
		}
		var parts [][]byte
		for kind, content := range content.children {
			parts = append(parts, rebuild(kind, content))
		}
		return encodeBox(kind, parts...)
	}
	return rebuild("moov", v.index)
}

func (v videoFile) chunkOffsets(kind string, old loadedBox, moved func(int64) int64) []byte {
	const head = 8 // the version and the number of rows
	widths := map[string]int{"stco": 4, "co64": 8}
	oldWidth := widths[kind]
	if v.wide {
		kind = "co64"
	}
	table := slices.Clone(old[:min(head, len(old))])
	for row := range slices.Chunk(old.after(head), oldWidth) {
		table = append(table, binio.Pack(moved(int64(binio.Uint(row))))[8-widths[kind]:]...)
	}
	return encodeBox(kind, table)
}
