package matroska

import (
	"cmp"
	"fmt"
	"slices"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
)

// Elements that only [AddExtras] needs.
const (
	idChapters       = 0x1043a770
	idEdition        = 0x45b9
	idChapter        = 0xb6
	idChapterDisplay = 0x80
	idChapterName    = 0x85
	idAttachedFile   = 0x61a7
	idFileComment    = 0x467e
	idTitle          = 0x7ba9
	idTrackName      = 0x536e
	idFullLanguage   = 0x22b59d
	idInterlaced     = 0x9a
	idFieldOrder     = 0x9d

	idMaxAddition     = 0x55ee
	idAdditionMapping = 0x41e4
	idAdditionValue   = 0x41f0
	idAdditionType    = 0x41e7
	idAdditionData    = 0x41ed
)

// masters lists the elements that are entered, with the children that are no extras.
var masters = map[uint64]struct {
	name  string
	known []uint64
}{
	0:         {"file", []uint64{idEBML, idSegment}},
	idSegment: {"Segment", []uint64{idSeekHead, idCues, idCluster, idInfo, idTracks, idChapters, idAttachments, idTags}},
	idInfo:    {"Info", []uint64{idScale, 0x4489, 0x4461, 0x73a4, 0x4d80, 0x5741}}, // duration, date, UID and programs
	idTracks:  {"Tracks", []uint64{idTrackEntry}},
	idTrackEntry: {"TrackEntry", []uint64{
		idNumber, idType, idVideo, idTrackUID, idLanguage, idFullLanguage, idMaxAddition, 0xe1, // audio format
		0x88, 0x55aa, 0x55ab, 0x55ac, 0x55ad, 0x55ae, 0x55af, // flags that are dispositions
		0x86, 0x63a2, 0x258688, 0xaa, 0x56aa, 0x56bb, // the codec
		0x9c, 0x6de7, 0x6df8, 0x23e383, 0x234e7a, 0x23314f, 0x6d80, // lacing, caches, durations and compression
	}},
	// Frames have these too, except for the light levels.
	idColour: {"Colour", []uint64{idMastering, 0x55b1, 0x55b2, 0x55b3, 0x55b4, 0x55b5, 0x55b6, 0x55b7, 0x55b8, 0x55b9, 0x55ba, 0x55bb}},
	// Sizes and 3D.
	idVideo:          {"Video", []uint64{idColour, 0xb0, 0xba, 0x54b0, 0x54ba, 0x54b2, 0x2eb524, 0x2383e3, 0x53b8}},
	idChapters:       {"Chapters", []uint64{idEdition}},
	idEdition:        {"EditionEntry", []uint64{idChapter, 0x45bc, 0x45db}},           // UID and default
	idChapter:        {"ChapterAtom", []uint64{idChapterDisplay, 0x73c4, 0x91, 0x92}}, // UID and times
	idChapterDisplay: {"ChapterDisplay", []uint64{0x437c, 0x437d, 0x437e}},            // languages, which muxers fill in unasked
	idAttachments:    {"Attachments", []uint64{idAttachedFile}},
	idAttachedFile:   {"AttachedFile", []uint64{0x466e, 0x4660, 0x465c, 0x46ae}}, // name, type, data and UID
	idTags:           {"Tags", []uint64{idTag}},
	idTag:            {"Tag", []uint64{idTargets, idSimpleTag}},
	idSimpleTag:      {"SimpleTag", []uint64{idTagName, 0x447a, 0x447b, 0x4484, 0x44b4}}, // languages and default
}

var (
	textElements = []uint64{idTitle, idTrackName, idChapterName, idFileComment, idTagString}
	enabledFlags = []uint64{0xb9, 0x4598} // of a track and a chapter
)

// removableKinds has the types of the tracks that users may remove.
var removableKinds = map[uint64]string{2: "audio", 0x11: "subtitle"}

// AddExtras walks through all elements of a file, except those in clusters.
func AddExtras(x *demux.Extras) { addExtrasIn(x, 0, 0, x.File.Size) }

func addExtrasIn(x *demux.Extras, parent uint64, at, end int64) {
	master, single := masters[parent], 0
	for at < end {
		id, size, head, _ := readHeader(x.File, at) // the file remembers read errors
		if size < 0 && id == idSegment {
			size = end - at - head
		}
		if head == 0 || size < 0 || size > end-at-head {
			x.Bytes(master.name+"/trailer", at, end)
			return
		}
		from := at + head
		at = from + size
		if id == idSegment || id == idEdition {
			single++
		}
		switch _, isMaster := masters[id]; {
		case single > 1: // FFmpeg reads only one, or mixes them
			x.Unread("second " + masters[id].name)
			return
		case id == idVoid || id == idCRC:
		case !slices.Contains(master.known, id):
			addExtra(x, master.name, id, from, at)
		case id == idTrackEntry:
			x.InTrack(removableKinds[numberOf(x.File.Read(from, int(min(at-from, maxTracks))), idType)], func() {
				addExactLanguage(x, from, at)
				addMaxAddition(x, x.File.Read(from, int(min(at-from, maxTracks))))
				addExtrasIn(x, id, from, at)
			})
		case isMaster:
			addExtrasIn(x, id, from, at)
		}
	}
}

// addExactLanguage adds the language tag of a track, if it says more than the short code that FFmpeg reads.
func addExactLanguage(x *demux.Extras, from, to int64) {
	const name, longestCode = "exact language of a track", 3
	if to-from > maxTracks {
		x.Unread(name)
		return
	}
	entry := x.File.Read(from, int(to-from))
	tag, code := textOf(entry, idFullLanguage), cmp.Or(textOf(entry, idLanguage), "eng")
	isShort := len(tag) <= longestCode && len(code) <= longestCode
	repeatsCode := isShort && media.SameLanguage(tag, code)
	if tag != "" && !repeatsCode {
		x.Value(name, tag)
	}
}

// addMaxAddition adds that the blocks of a track may have additions. mkvmerge also says so for Dolby Vision, which needs none.
func addMaxAddition(x *demux.Extras, entry []byte) {
	mappings := childrenOf(entry, idAdditionMapping)
	hasOthers := slices.ContainsFunc(mappings, func(e element) bool {
		_, isDolby := dolbyMapping(e.body)
		return !isDolby
	})
	if most := numberOf(entry, idMaxAddition); most != 0 && (len(mappings) == 0 || hasOthers) {
		x.Value(fmt.Sprintf("TrackEntry/%X", idMaxAddition), fmt.Sprint(most))
	}
}

func dolbyMapping(mapping []byte) (_ media.Extra, ok bool) {
	return media.DolbyExtra(string(binio.Pack(uint32(numberOf(mapping, idAdditionType)))), childOf(mapping, idAdditionData))
}

func addExtra(x *demux.Extras, parent string, id uint64, from, to int64) {
	name, start := fmt.Sprintf("%s/%X", parent, id), x.File.Read(from, int(min(to-from, 8)))
	switch {
	case id == idInterlaced || id == idFieldOrder:
		if value := binio.Uint(start); value != 0 && value != 2 { // which mean progressive or undetermined
			x.Flag(media.InterlacingExtra)
		}
	case id == idAdditionMapping && to-from <= media.MaxExtraBytes: // muxers differ in the name and the order of its parts
		mapping := x.File.Read(from, int(to-from))
		if dolby, ok := dolbyMapping(mapping); ok {
			x.Value(dolby.Name, dolby.Data)
			return
		}
		x.Value(name, fmt.Sprintf("%d %d %x", numberOf(mapping, idAdditionValue), numberOf(mapping, idAdditionType), childOf(mapping, idAdditionData)))
	case slices.Contains(textElements, id):
		x.Text(name, from, to)
	case slices.Contains(enabledFlags, id) && binio.Uint(start) == 0:
		x.Unread("disabled " + parent)
	case slices.Contains(enabledFlags, id):
	default:
		x.Bytes(name, from, to)
	}
}
