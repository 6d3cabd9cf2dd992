package mp4

import (
	"path"
	"slices"
	"strings"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
	"malla/node/media/tagmap"
)

// structure lists, for each box that has others, the children that are no extras. Those that are keys themselves are entered.
var structure = map[string]string{
	"":     "ftyp styp moov mdat moof mfra sidx",
	"moov": "mvhd iods trak mvex udta meta",
	"trak": "tkhd tapt edts tref mdia udta meta",
	"edts": "elst",
	"mdia": "mdhd hdlr minf",
	"minf": "vmhd smhd nmhd gmhd sthd hdlr dinf stbl",
	"stbl": "stts ctts cslg stss stps sdtp stsc stsz stz2 stco co64 sgpd sbgp",
	"udta": "meta chpl loci",
	"meta": "hdlr keys",

	sampleEntry: "avcC hvcC av1C vpcC esds d263 glbl pasp colr fiel btrt mdcv clli wave chan dac3 dec3 dOps dfLa alac damr pcmC",
}

const sampleEntry = "entry"

func isPadding(kind string) bool { return kind == "free" || kind == "skip" || kind == "wide" }

// idleBoxes have the values with which phones say that a video is nothing special.
var idleBoxes = map[string]string{"SDLN": "SEQ_PLAY", "smrd": "TRUEBLUE"}

// removableKinds has the handlers of the tracks that users may remove.
var removableKinds = map[string]string{"soun": "audio", "sbtl": "subtitle", "subt": "subtitle", "subp": "subtitle"}

// AddExtras walks through all boxes of a file.
func AddExtras(x *demux.Extras) { extraWalker{Extras: x}.enter("", box{to: x.File.Size}) }

type extraWalker struct {
	*demux.Extras
	handler string // of the current track
}

// each visits the boxes in a, except padding. Bytes that are no box are an extra.
func (w extraWalker) each(where string, a box, visit func(name string, b box)) {
	for at := a.from; at < a.to; {
		b, ok := boxAt(w.File, at, a.to)
		switch {
		case !ok && b.kind == "mdat" && b.to == at: // it lasts until the end
			return
		case !ok:
			w.Bytes(path.Join(where, "trailer"), at, a.to)
			return
		case !isPadding(b.kind):
			visit(path.Join(where, b.kind), b)
		case !isLeftover(w.File, b):
			w.Padding(path.Join(where, b.kind), b.from, b.to)
		}
		at = b.to
	}
}

// isLeftover reports whether padding has only the name of GPAC, or the defaults of the fragments in which an iPhone has recorded.
func isLeftover(r *binio.Reader, a box) bool {
	const longestName = 128
	all, ok := boxesIn(r, a.from, a.to)
	return string(r.Read(a.from, 8)) == "IsoMedia" && a.to-a.from <= longestName ||
		ok && !slices.ContainsFunc(all, func(b box) bool { return b.kind != "trex" && b.kind != "mehd" })
}

// changesSpeed reports whether an edit list plays a part at another rate, which FFmpeg ignores.
func changesSpeed(r *binio.Reader, list box) bool {
	columns := 3 + 2*int(min(1, fieldAt(r, list, 0)>>24))
	return !eachRow(r, list, 8, columns, func(row []byte) bool { return binio.Uint(row[4*columns-4:][:4]) == 1<<16 })
}

func (w extraWalker) enter(where string, a box) {
	switch {
	case a.kind == "meta" && string(w.File.Read(a.from+4, 4)) != "hdlr":
		a.from += 4
	case a.kind == "mdia":
		w.handler = string(w.File.Read(find(w.File, a, "hdlr").from+8, 4))
	}
	known := strings.Fields(structure[a.kind])
	w.each(where, a, func(name string, b box) {
		switch {
		case b.kind == "elst" && changesSpeed(w.File, b):
			w.Unread("playback speed")
		case a.kind == "moov" && b.kind == "trak":
			handler := w.File.Read(find(w.File, find(w.File, b, "mdia"), "hdlr").from+8, 4)
			w.InTrack(removableKinds[string(handler)], func() { w.enter(name, b) })
		case slices.Contains(known, b.kind) && structure[b.kind] != "":
			w.enter(name, b)
		case slices.Contains(known, b.kind), idleBoxes[b.kind] != "" && string(content(w.File, b)) == idleBoxes[b.kind]:
		case a.kind == sampleEntry && b.kind == "clap" && isWholeFrame(w.File, a, b):
		case a.kind == sampleEntry:
			w.entryPart(name, b)
		case a.kind == "stbl" && b.kind == "stsd":
			w.each(name, box{from: b.from + 8, to: b.to}, w.entry)
		case a.kind == "meta" && b.kind == "ilst":
			w.each(name, b, w.item)
		case a.kind == "udta" && b.kind[0] == 0xa9: // after a length and a language
			w.Text(name, b.from+4, b.to)
		case a.kind == "udta" && b.kind == "name":
			w.Text(name, b.from, b.to)
		default:
			w.Bytes(name, b.from, b.to)
		}
	})
}

// entry enters the boxes after the fixed fields of a sample entry. That of a data track says what its samples mean.
func (w extraWalker) entry(name string, b box) {
	switch {
	case isCameraHandler(w.handler):
		w.Bytes(name, b.from, b.to)
	case b.kind == "tx3g" && fieldAt(w.File, b, 8)>>30 != 0:
		w.Unread("forced subtitles")
	case w.handler == "vide":
		w.enter(path.Dir(name), box{sampleEntry, b.from + videoEntrySize, b.to})
	case w.handler == "soun":
		w.enter(path.Dir(name), box{sampleEntry, b.from + soundEntrySize(w.File, b), b.to})
	}
}

// entryPart adds a box of a sample entry.
func (w extraWalker) entryPart(name string, b box) {
	if dolby, ok := media.DolbyExtra(b.kind, content(w.File, b)); ok {
		w.Value(dolby.Name, dolby.Data)
	} else {
		w.Bytes(name, b.from, b.to)
	}
}

// isWholeFrame reports whether the clean aperture among the boxes of a sample entry crops nothing.
func isWholeFrame(r *binio.Reader, boxes, clap box) bool {
	const sizeAt = 24
	size := fieldAt(r, boxes, sizeAt-videoEntrySize)
	field := func(n int64) uint64 { return fieldAt(r, clap, 4*n) } // of the fractions for width, height and their offsets
	return field(0) == size>>16*field(1) && field(2) == size&0xffff*field(3) && field(4) == 0 && field(6) == 0
}

// item adds the values of a tag, except the pictures and numbers that ffprobe reads.
func (w extraWalker) item(name string, item box) {
	const text, jpeg, png, integer, float = 1, 13, 14, 21, 23
	w.each(name, item, func(_ string, b box) {
		switch kind := fieldAt(w.File, b, 0); {
		case b.kind == "mean" || b.kind == "name":
		case b.kind != "data":
			w.Bytes(name, b.from, b.to)
		case kind == text:
			w.Text(name, b.from+8, b.to)
		case item.kind == "covr" && (kind == jpeg || kind == png), item.kind[0] == 0 && kind >= integer && kind <= float:
		case item.kind != "trkn" && item.kind != "disk" && item.kind != "hdvd" && tagmap.NumberSize(item.kind) == 0:
			w.Bytes(name, b.from+8, b.to)
		}
	})
}
