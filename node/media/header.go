package media

import "golang.org/x/text/language"

// A Header is what a container says about a film, where FFmpeg does not keep that, or only in some versions. malla reads
// it from the input of a conversion, and writes it into the output.
//
// Nodes pass it on as JSON, so its fields keep their names.
type Header struct {
	Video    VideoHeader `json:"-"`
	Tracks   []TrackHeader
	Matroska *MatroskaHeader // nil: the file keeps FFmpeg's title, tags and chapters

	// Chapters is the number of visible chapters in the default edition, if FFmpeg counts others.
	Chapters *int

	// VideoStart is the second at which the chapters expect the video to begin, if that is known. FFmpeg delays all
	// tracks of a Matroska file by the priming of its audio, but not the chapters.
	VideoStart *float64
}

// A TrackHeader is the part of a [Header] about one track.
type TrackHeader struct {
	Type     string // video, audio or subtitle; empty for any other
	Language string // BCP 47, such as es-419; may be empty if three letters say as much
	Code     string // the three letters of the language, for a MOV in which FFmpeg has no number for it
	Flags    TrackFlags
	Atmos    bool `json:"-"` // it is E-AC-3 with objects

	// Only from Matroska to Matroska. With nil, the track keeps what FFmpeg wrote.
	Name *string
	Tags []byte // Tag elements
}

// SameLanguage reports whether two codes are spellings of one language, as de and ger are. Mandarin (cmn) says more than
// Chinese (chi), and is not the same.
func SameLanguage(a, b string) bool { return language.Make(a).String() == language.Make(b).String() }

// TrackFlags say what a track is for (RFC 9559, section 18).
type TrackFlags uint

// The flags.
const (
	DefaultTrack TrackFlags = 1 << iota
	DisabledTrack
	ForcedTrack
	ForcedSamples // the mark by which Apple's players know forced subtitles
	HearingImpairedTrack
	VisualImpairedTrack
	TextDescriptionsTrack
	OriginalTrack
	CommentaryTrack
)

// Has reports whether any of the flags is set.
func (f TrackFlags) Has(flags TrackFlags) bool { return f&flags != 0 }

// A MatroskaHeader has what only Matroska can hold in full: editions, nested chapters, and tags with levels.
type MatroskaHeader struct {
	Info     []byte // the elements with the title, and those by which files refer to each other
	Tags     []byte // Tag elements of the file and its chapters; nil: the file keeps FFmpeg's
	Chapters []byte // EditionEntry elements

	ChaptersUnread bool // they are damaged or too large, so the file keeps FFmpeg's

	Files []AttachedFile `json:"-"`

	// How they are written.
	Shift   float64           // seconds that are added to the times of chapters
	End     float64           // the second at which chapters are then cut off; 0: none
	Trimmed bool              // the file has only a part of the film
	Edits   map[string]string // canonical name of a tag -> the new value that FFmpeg has written; empty if it is removed
}

// IsEdited reports whether the tag with a canonical name has a new value, or is removed.
func (m MatroskaHeader) IsEdited(name string) bool {
	_, edited := m.Edits[name]
	return edited
}

// An AttachedFile describes an attachment of a Matroska file.
type AttachedFile struct{ Name, Description string }

// TrackOf returns the header of a stream of the file that h and info describe.
func (h Header) TrackOf(info Info, s Stream) (t TrackHeader, ok bool) {
	at, tracks := s.Index, 0
	for _, other := range info.Streams {
		if !other.IsFile() {
			tracks++
		}
	}
	for _, other := range info.Streams {
		isTag := other.Cover && info.Container == MOV && tracks > len(h.Tracks)
		if isTag && other.Index < s.Index {
			at--
		}
	}

	if s.IsFile() || at < 0 || at >= len(h.Tracks) || h.Tracks[at].Type != s.Type {
		return TrackHeader{}, false
	}
	return h.Tracks[at], true
}

// TracksOf returns the tracks of a type.
func (h Header) TracksOf(kind string) (some []TrackHeader) {
	for _, t := range h.Tracks {
		if t.Type == kind {
			some = append(some, t)
		}
	}
	return some
}

// Match returns the header for each track of a file whose tracks have these types. If the file has another number of
// tracks of a type, it is unknown which is which, and they get nil.
func (h Header) Match(types []string) []*TrackHeader {
	places := map[string][]int{} // type -> positions in the file
	for i, kind := range types {
		places[kind] = append(places[kind], i)
	}

	matched := make([]*TrackHeader, len(types))
	for kind, all := range places {
		tracks := h.TracksOf(kind)
		for n := 0; n < len(all) && len(all) == len(tracks); n++ {
			matched[all[n]] = &tracks[n]
		}
	}
	return matched
}

// An Edition is the list of chapters that players show at first, and what else a Matroska file has.
type Edition struct {
	Chapters   []Chapter
	Others     int  // further editions
	Unlisted   bool // it also has hidden or nested chapters
	Translated bool // a chapter has further names, in other languages
	Ordered    bool // players follow its chapters
	Reordered  bool // it makes players skip or repeat parts, or play other files
}

// IsPlain reports whether FFmpeg reads the chapters as players show them.
func (e Edition) IsPlain() bool { return e.Others == 0 && !e.Unlisted && !e.Translated && !e.Reordered }

// A Chapter is a named part of a film.
type Chapter struct {
	Period
	Title string
}

// ShortestChapter is the least number of seconds that a chapter must keep when it is cut.
const ShortestChapter = 0.5

// CutChapter returns what is left of a chapter in a film that begins at 0, and has a length unless that is 0. ok is false
// if that is a sliver or nothing.
func CutChapter(whole Period, length float64) (left Period, ok bool) {
	whole.To = max(whole.From, whole.To)
	left = Period{max(0, whole.From), whole.To}
	if length > 0 {
		left.To = min(whole.To, length)
	}

	outside := left.To < left.From || length > 0 && left.From >= length
	sliver := left.To-left.From < min(ShortestChapter, (whole.To-whole.From)/2)
	return left, !outside && !sliver
}
