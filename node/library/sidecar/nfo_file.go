package sidecar

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
)

// KindTag is the tag that says what an .nfo file describes. [NFO] always sets it.
const KindTag = "nfo_kind"

// Values of [KindTag].
const (
	MovieNFO   = "movie" // also a music video, or an unknown root element with usable fields
	SeriesNFO  = "tvshow"
	SeasonNFO  = "season"
	EpisodeNFO = "episodedetails"
	MusicNFO   = "music" // an album or an artist
	NotesNFO   = "notes" // no description: release notes, URLs, a MediaInfo report or an empty file; may have IDs
)

// DamagedTag is "1" if an .nfo file is or may be a description, but could not be read to its end. It may then
// have had an age rating that is not among its tags. A damaged file can be of any kind, also [NotesNFO].
const DamagedTag = "nfo_damaged"

const multiEpisode = "xbmcmultiepisode"

// nfoKinds maps the root elements of descriptions to kinds.
var nfoKinds = map[string]string{
	"movie": MovieNFO, "musicvideo": MovieNFO, "tvshow": SeriesNFO, "season": SeasonNFO,
	"episodedetails": EpisodeNFO, multiEpisode: EpisodeNFO, "album": MusicNFO, "artist": MusicNFO,
}

// foreignRoots are the root elements of files that are known not to be descriptions.
var foreignRoots = []string{"mediainfo", "html"}

var otherFields = []string{
	"year", "premiered", "aired", "releasedate", "season", "episode", "genre", "set", "rating", "ratings",
	"actor", "director", "credits", "writer", "id", "uniqueid",
}

// isField reports whether an element of that name is a field of a description.
func isField(name string) bool {
	return isRatingField(name) || idElements[name] != "" || slices.Contains(proseElements, name) || slices.Contains(otherFields, name)
}

// An nfoFile is a parsed .nfo file.
type nfoFile struct {
	kind    string
	damaged bool
	records []*element // the descriptions; several in a file for several episodes
	top     *element   // the whole file
	around  string     // the text outside of the records
}

func parseNFO(data []byte) *nfoFile {
	raw := decodeNFO(data)
	text := strings.TrimSuffix(printable(raw), "\uFFFD") // the file may end in the middle of a character
	r := readXML(text)
	f := &nfoFile{kind: NotesNFO, top: &r.top, around: r.top.text.String(), damaged: r.hidRating}
	f.findRecords(f.top)
	if len(f.records) == 0 {
		f.around = text
		erased := len(data) > 0 && bytes.Count(data, []byte{0xff}) == len(data) // as flash memory reads
		f.damaged = f.damaged || erased || isBinary(raw) || r.mayBeginDescription() || ratingTag.MatchString(text)
		return f
	}
	f.kind = cmp.Or(nfoKinds[f.records[0].name], MovieNFO)
	// NULs replace what a crash has lost. At the end they are padding, unless another episode may have been there.
	unpadded := strings.TrimRight(raw, "\x00")
	zeroed := strings.Contains(unpadded, "\x00") || f.kind == EpisodeNFO && len(raw)-len(unpadded) > 1
	f.damaged = f.damaged || r.broken || r.endsInTag || zeroed
	return f
}

// findRecords collects the descriptions among the descendants of parent.
func (f *nfoFile) findRecords(parent *element) {
	for _, e := range parent.children {
		before := len(f.records)
		switch {
		case slices.Contains(foreignRoots, e.name):
		case e.name != multiEpisode && f.isRecord(e, parent):
			f.records = append(f.records, e)
		default:
			f.findRecords(e)
			if e.name == multiEpisode && len(f.records) == before {
				f.records = append(f.records, e)
			}
		}
		// An open element with text of its own is part of release notes, such as <GROUP>.
		if len(f.records) > before && !e.closed && (f.records[before] == e || strings.TrimSpace(e.text.String()) == "") {
			f.damaged = true
		}
	}
}

func (f *nfoFile) isRecord(e, parent *element) bool {
	atTop := parent == f.top
	hasField := slices.ContainsFunc(e.children, func(c *element) bool { return isField(c.name) && c.closed && !c.isEmpty() })
	if nfoKinds[e.name] == "" {
		wraps := slices.ContainsFunc(e.children, func(c *element) bool { return nfoKinds[c.name] != "" && len(c.children) > 0 })
		return atTop && hasField && !wraps && !isField(e.name)
	}
	return hasField || (atTop || parent.name == multiEpisode) && !e.inText && strings.TrimSpace(e.text.String()) == ""
}

// mayBeginDescription reports whether a file without a description is XML that ends too early.
func (r *xmlReader) mayBeginDescription() bool {
	if len(r.top.children) == 0 {
		return r.hasProlog && r.endsInTag || !r.hasStrayed && (r.hasProlog || r.endsInTag)
	}
	root := r.top.children[0]
	return root.cut && !slices.Contains(foreignRoots, root.name) && (r.hasProlog || !r.hasStrayed)
}

// main returns the first description, or an empty element.
func (f *nfoFile) main() *element {
	if len(f.records) == 0 {
		return &element{}
	}
	return f.records[0]
}
