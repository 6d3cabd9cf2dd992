package mp4

import (
	"cmp"
	"encoding/binary"
	"slices"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

// A movieEditor changes the moov box of a file that FFmpeg has written. All offsets are those before any insertion.
type movieEditor struct {
	out  binio.EditableFile
	file *binio.Reader // reads out
	moov box

	insertions   []insertion
	replacements []media.Patch // of equal length, which are right only together with the insertions
	err          error         // of out
}

// An insertion adds bytes to the last of some nested boxes.
type insertion struct {
	path []box // below moov
	at   int64
	data []byte
}

// overwrite changes bytes at once. So it also works if the moov box cannot grow.
func (e *movieEditor) overwrite(at int64, data []byte) {
	if e.err == nil {
		_, e.err = e.out.WriteAt(data, at)
	}
}

// insert adds bytes when the editor finishes. Those at one offset keep their order.
func (e *movieEditor) insert(path []box, at int64, data []byte) {
	if len(data) > 0 {
		e.insertions = append(e.insertions, insertion{path, at, data})
	}
}

// descend returns a track and the nested boxes of these kinds, or nil if one is missing.
func (e *movieEditor) descend(trak box, kinds ...string) []box {
	path := []box{trak}
	for _, kind := range kinds {
		next := find(e.file, path[len(path)-1], kind)
		if next.kind == "" {
			return nil
		}
		path = append(path, next)
	}
	return path
}

// sampleEntry returns the boxes from a track to its first sample entry, or nil.
func (e *movieEditor) sampleEntry(trak box) []box {
	entry := firstEntry(e.file, trak)
	if entry.kind == "" {
		return nil
	}
	return append(e.descend(trak, "mdia", "minf", "stbl", "stsd"), entry)
}

// firstEntry returns the first sample entry of a track, or the zero value.
func firstEntry(r *binio.Reader, trak box) box {
	const beforeEntries = 8 // the version and their number
	list := find(r, trak, "mdia", "minf", "stbl", "stsd")
	entry, ok := boxAt(r, list.from+beforeEntries, list.to)
	if !ok {
		return box{}
	}
	return entry
}

// finish makes the insertions, unless the moov box is too large or the offsets of the samples would overflow.
func (e *movieEditor) finish() error {
	old := media.Span{From: e.moov.from - 8, To: e.moov.to}
	if e.err != nil || e.insertions == nil || old.To-old.From > maxMoovSize {
		return cmp.Or(e.err, e.file.Err)
	}
	moov := e.file.Read(old.From, int(old.To-old.From))
	if moov == nil {
		return e.file.Err
	}

	for _, p := range e.replacements {
		copy(moov[p.From-old.From:], p.Data)
	}
	for _, in := range e.insertions {
		for _, a := range append([]box{e.moov}, in.path...) {
			size := moov[a.from-8-old.From:]
			binary.BigEndian.PutUint32(size, binary.BigEndian.Uint32(size)+uint32(len(in.data)))
		}
	}
	slices.SortStableFunc(e.insertions, func(a, b insertion) int { return cmp.Compare(a.at, b.at) })
	for _, in := range slices.Backward(e.insertions) {
		moov = slices.Insert(moov, int(in.at-old.From), in.data...)
	}

	growth := int64(len(moov)) - (old.To - old.From)
	next, ok := boxAt(e.file, old.To, e.file.Size)
	if left := next.to - old.To - growth; ok && next.kind == "free" && left >= 8 && left < maxMoovSize { // no sample moves
		e.overwrite(old.From, slices.Concat(moov, binio.Pack(uint32(left)), []byte("free")))
		return e.err
	}
	if old.To < e.file.Size && !shiftChunkOffsets(moov, growth) {
		return nil
	}
	return binio.Replace(e.out, old, moov, e.file.Size)
}
