package mp4

import (
	"bytes"
	"encoding/binary"
	"io"
	"slices"
	"sort"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
	"malla/node/media/videocodec"
)

// av1HeaderWithin is how many bytes of a packet are searched for its sequence header.
const av1HeaderWithin = 4 << 10

// RewriteAV1Header returns the patches, in ascending order, that replace the sequence header of a segment by what change makes of it.
// They also put it into the index, where FFmpeg writes what SVT-AV1 reports before it has chosen its coding tools. There are none
// if nothing would change, if the file is not AV1 as malla writes it, or if its keyframes have different headers.
func RewriteAV1Header(f io.ReaderAt, size int64, change func(header []byte) []byte) []media.Patch {
	r := binio.NewReader(f, size)
	content, data := loadMovie(r)
	if kind, _ := videoConfig(sampleDescriptions(content)); kind != "av1C" || len(data) != 1 {
		return nil
	}
	mdat, moov := data[0], media.Span{From: data[0].to, To: size}
	index := encodeBox("moov", content)
	if !bytes.Equal(r.ReadUpTo(moov.From, len(index)+1), index) {
		return nil
	}

	x := segmentIndex{index, binio.NewReader(bytes.NewReader(index), int64(len(index)))}
	samples := x.samples()
	header, patches := patchAV1Samples(r, mdat, samples, change)
	if header == nil || r.Err != nil {
		return nil
	}
	growth := []int64{0} // before each patch, and after the last
	for i, p := range patches {
		growth = append(growth, growth[i]+p.Growth())
	}
	moved := func(at int64) int64 {
		return at + growth[sort.Search(len(patches), func(i int) bool { return patches[i].To > at })]
	}
	if !x.setSizes(samples) || !moveChunks(index, moved) {
		return nil
	}
	index, ok := x.withAV1Header(header)
	if !ok || patches == nil && bytes.Equal(index[8:], content) {
		return nil
	}
	return slices.Concat([]media.Patch{resizeBox(r, mdat, growth[len(patches)])}, patches, []media.Patch{{Span: moov, Data: index}})
}

// patchAV1Samples returns the changed sequence header and the patches that put it into the samples, whose sizes it corrects.
// The header is nil unless the first sample has one, and no other has a different one.
func patchAV1Samples(r *binio.Reader, mdat box, samples []demux.Packet, change func([]byte) []byte) (header []byte, patches []media.Patch) {
	var first []byte
	end, buffer := mdat.from, make([]byte, av1HeaderWithin)
	for i, s := range samples {
		if s.Pos < end || s.Size <= 0 || s.Pos > mdat.to-int64(s.Size) {
			return nil, nil
		}
		end = s.Pos + int64(s.Size)
		start := r.ReadInto(buffer[:min(len(buffer), int(s.Size))], s.Pos)
		found := videocodec.AV1Header(start)
		switch {
		case i == 0 && len(found) > 0:
			first = slices.Clone(found)
			header = change(first)
		case i > 0 && found == nil:
			continue
		case i == 0 || !bytes.Equal(found, first):
			return nil, nil
		}
		if !bytes.Equal(header, first) {
			p, _ := videocodec.ReplaceAV1Header(start, header)
			p.From, p.To = p.From+s.Pos, p.To+s.Pos
			patches = append(patches, p)
			samples[i].Size += int32(p.Growth())
		}
	}
	return header, patches
}

// resizeBox returns the patch of a box's size.
func resizeBox(r *binio.Reader, a box, by int64) media.Patch {
	if string(r.Read(a.from-4, 4)) == a.kind {
		return media.Patch{Span: media.Span{From: a.from - 8, To: a.from - 4}, Data: binio.Pack(uint32(8 + a.to - a.from + by))}
	}
	return media.Patch{Span: media.Span{From: a.from - 8, To: a.from}, Data: binio.Pack(uint64(16 + a.to - a.from + by))}
}

// A segmentIndex is a whole moov box in memory, whose first track is changed.
type segmentIndex struct {
	data []byte
	r    *binio.Reader // reads data
}

// path returns the nested boxes from moov to the sample table.
func (x segmentIndex) path() []box {
	path := []box{{"moov", 8, x.r.Size}}
	for i, kind := range []string{"trak", "mdia", "minf", "stbl"} {
		path = append(path, find(x.r, path[i], kind))
	}
	return path
}

func (x segmentIndex) table() box { return x.path()[4] }

// samples returns the size and the position of each sample, or nil.
func (x segmentIndex) samples() []demux.Packet {
	const mostOfOneSize = 1 << 16
	table := x.table()
	all := sampleSizes(x.r, table)
	if sizes := findOnly(x.r, table, "stsz"); sizes.to-sizes.from == 12 { // all have one size, as a single frame has
		count := min(fieldAt(x.r, sizes, 8), mostOfOneSize)
		all = slices.Repeat([]demux.Packet{{Size: int32(fieldAt(x.r, sizes, 4))}}, int(count))
	}
	if len(all) == 0 || !sampleOffsets(x.r, table, all) {
		return nil
	}
	return all
}

// setSizes writes the sizes of the result of samples. It returns false if they differ, but the table has room for only one.
func (x segmentIndex) setSizes(samples []demux.Packet) bool {
	sizes := findOnly(x.r, x.table(), "stsz")
	if sizes.to-sizes.from == 12 {
		binary.BigEndian.PutUint32(x.data[sizes.from+4:], uint32(samples[0].Size))
		return !slices.ContainsFunc(samples, func(s demux.Packet) bool { return s.Size != samples[0].Size })
	}
	for i, s := range samples {
		binary.BigEndian.PutUint32(x.data[sizes.from+12+4*int64(i):], uint32(s.Size))
	}
	return true
}

// withAV1Header returns the moov box with another sequence header in its av1C box (AV1 in ISOBMFF, section 2.3).
func (x segmentIndex) withAV1Header(header []byte) (moov []byte, ok bool) {
	const beforeOBUs = 4
	path := x.path()
	entry := firstEntry(x.r, path[1])
	config := find(x.r, box{from: entry.from + videoEntrySize, to: entry.to}, "av1C")
	obus := config.from + beforeOBUs
	if obus > config.to {
		return nil, false
	}
	p, ok := videocodec.ReplaceAV1Header(x.data[obus:config.to], header)
	if !ok {
		return nil, false
	}
	for _, a := range append(path, find(x.r, x.table(), "stsd"), entry, config) {
		size := resizeBox(x.r, a, p.Growth())
		copy(x.data[size.From:], size.Data)
	}
	return slices.Concat(x.data[:obus+p.From], p.Data, x.data[obus+p.To:]), true
}
