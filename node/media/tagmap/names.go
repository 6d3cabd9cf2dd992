package tagmap

import (
	"cmp"
	"regexp"
	"strings"
)

// A Place says where each format stores a tag. The places are those of MusicBrainz Picard's tag
// mapping, which most players follow.
type Place struct {
	Name    string // canonical
	vorbis  string // field of a Vorbis comment, and the name of a custom frame or atom
	Frames  string // ID3 frames; the first is written
	Atoms   string // MP4 atoms; the first is written
	aliases string // further names, among them FFmpeg's
}

// tagPlaces lists the tags that formats name differently. Lists are separated by spaces.
var tagPlaces = []Place{
	{"title", "TITLE", "TIT2 TT2", "\xa9nam", "tracktitle"},
	{"artist", "ARTIST", "TPE1 TP1", "\xa9ART \xa9aut", ""},
	{"album", "ALBUM", "TALB TAL", "\xa9alb", "albumtitle"},
	{"album_artist", "ALBUMARTIST", "TPE2 TP2", "aART", ""},
	{"composer", "COMPOSER", "TCOM TCM", "\xa9wrt \xa9com", ""},
	{"genre", "GENRE", "TCON TCO", "\xa9gen gnre", ""},
	{"date", "DATE", "TYER TYE TDRC", "\xa9day", "year daterecorded"},
	{"release_date", "RELEASEDATE", "TDRL", "", "datereleased"},
	{"original_date", "ORIGINALDATE", "TORY TOR TDOR", "", "originalyear originalreleaseyear originalreleasetime"},
	{"track", "TRACKNUMBER", "TRCK TRK", "trkn \xa9trk", "partnumber tracknum"},
	{"track_total", "TRACKTOTAL", "", "", "totaltracks totalparts"},
	{"disc", "DISCNUMBER", "TPOS TPA", "disk", "disk disknumber partofset"},
	{"disc_total", "DISCTOTAL", "", "", "totaldiscs"},
	{"disc_subtitle", "DISCSUBTITLE", "TSST", "", "setsubtitle"},
	{"compilation", "COMPILATION", "TCMP TCP", "cpil", "itunescompilation iscompilation"},
	{"comment", "COMMENT", "COMM COM", "\xa9cmt \xa9inf", "comments"},
	{"description", "DESCRIPTION", "", "desc \xa9des", ""},
	{"synopsis", "SYNOPSIS", "TDES", "ldes", ""},
	{LyricsTag, "LYRICS", "USLT ULT", "\xa9lyr", "unsyncedlyrics"},
	{"synced_lyrics", "SYNCEDLYRICS", "", "", ""},
	{"grouping", "GROUPING", "TIT1 TT1 GRP1 GP1", "\xa9grp", "contentgroup contentgroupdescription"},
	{"subtitle", "SUBTITLE", "TIT3 TT3", "", ""},
	{"work", "WORK", "", "\xa9wrk", ""},
	{"movement_name", "MOVEMENTNAME", "MVNM MVN", "\xa9mvn", ""},
	{"movement", "MOVEMENT", "MVIN MVI", "\xa9mvi", ""},
	{"movement_total", "MOVEMENTTOTAL", "", "\xa9mvc", ""},
	{"conductor", "CONDUCTOR", "TPE3 TP3", "", ""},
	{"performer", "PERFORMER", "", "", "leadperformer"},
	{"remixer", "REMIXER", "TPE4 TP4", "", "remixedby modifiedby"},
	{"lyricist", "LYRICIST", "TEXT TXT", "", ""},
	{"director", "DIRECTOR", "", "\xa9dir", ""},
	{"original_artist", "ORIGINALARTIST", "TOPE TOA", "", ""},
	{"original_album", "ORIGINALALBUM", "TOAL TOT", "", "originalalbumtitle"},
	{"original_lyricist", "ORIGINALLYRICIST", "TOLY TOL", "", ""},
	{"original_filename", "ORIGINALFILENAME", "TOFN TOF", "", ""},
	{"publisher", "PUBLISHER", "TPUB TPB", "", "label organization"},
	{"copyright", "COPYRIGHT", "TCOP TCR", "cprt \xa9cpy", ""},
	{"language", "LANGUAGE", "TLAN TLA", "", ""},
	{"bpm", "BPM", "TBPM TBP", "tmpo", "tmpo beatsperminute"},
	{"initial_key", "INITIALKEY", "TKEY TKE", "", "key"},
	{"mood", "MOOD", "", "", "tmoo"},
	{"isrc", "ISRC", "TSRC TRC", "", ""},
	{"media", "MEDIA", "TMED TMT", "", ""},
	{"website", "WEBSITE", "WOAR WAR", "", ""},
	{"url", "URL", "WXXX WXX", "", ""},
	{"encoded_by", "ENCODEDBY", "TENC TEN", "", ""},
	{"encoder", "ENCODER", "TSSE TSS", "\xa9too \xa9swr \xa9enc", "software"},
	{"title_sort", "TITLESORT", "TSOT TST", "sonm", "sortname titlesortorder"},
	{"artist_sort", "ARTISTSORT", "TSOP TSP", "soar", "sortartist artistsortorder"},
	{"album_sort", "ALBUMSORT", "TSOA TSA", "soal", "sortalbum albumsortorder"},
	{"album_artist_sort", "ALBUMARTISTSORT", "TSO2 TS2", "soaa", "sortalbumartist albumartistsortorder"},
	{"composer_sort", "COMPOSERSORT", "TSOC TSC", "soco", "sortcomposer composersortorder"},
	{"show_sort", "SHOWSORT", "", "sosn", "sortshow"},
	{"show", "SHOW", "", "tvsh", ""},
	{"season_number", "SEASON_NUMBER", "", "tvsn", ""},
	{"episode_sort", "EPISODE_SORT", "", "tves", ""},
	{"episode_id", "EPISODE_ID", "", "tven", ""},
	{"network", "NETWORK", "", "tvnn", ""},
	{"media_type", "MEDIA_TYPE", "", "stik", ""},
	{"itunes_advisory", "ITUNESADVISORY", "", "rtng", ""},
	{"keywords", "KEYWORDS", "", "keyw \xa9key", "tkwd"},
	{"category", "CATEGORY", "", "catg", "tcat"},
	{"location", "LOCATION", "", "\xa9xyz", "location.iso6709"},
	{"make", "MAKE", "", "\xa9mak", ""},
	{"model", "MODEL", "", "\xa9mod", ""},
	{"recorded", "com.apple.quicktime.creationdate", "", "", ""},
}

// spacedNames maps Vorbis fields to the names of their custom frames and atoms.
var spacedNames = map[string]string{
	"MUSICBRAINZ_TRACKID": "MusicBrainz Track Id", "MUSICBRAINZ_ALBUMID": "MusicBrainz Album Id", "MUSICBRAINZ_ARTISTID": "MusicBrainz Artist Id",
	"MUSICBRAINZ_ALBUMARTISTID": "MusicBrainz Album Artist Id", "MUSICBRAINZ_RELEASEGROUPID": "MusicBrainz Release Group Id",
	"MUSICBRAINZ_RELEASETRACKID": "MusicBrainz Release Track Id", "MUSICBRAINZ_WORKID": "MusicBrainz Work Id", "MUSICBRAINZ_DISCID": "MusicBrainz Disc Id",
	"RELEASETYPE": "MusicBrainz Album Type", "RELEASESTATUS": "MusicBrainz Album Status", "RELEASECOUNTRY": "MusicBrainz Album Release Country",
	"ACOUSTID_ID": "Acoustid Id", "ACOUSTID_FINGERPRINT": "Acoustid Fingerprint",
}

// placeByKey finds a place by the [tagKey] of any of its names, and placeByID by a frame or an atom.
var placeByKey, placeByID = func() (byKey, byID map[string]Place) {
	byKey, byID = map[string]Place{}, map[string]Place{}
	for _, p := range tagPlaces {
		for _, name := range append(strings.Fields(p.aliases), p.Name, p.vorbis) {
			byKey[tagKey(name)] = p
		}
		for id := range strings.FieldsSeq(p.Frames + " " + p.Atoms) {
			byID[id] = p
		}
	}
	for field, spaced := range spacedNames {
		p := Place{Name: strings.ToLower(field), vorbis: field}
		byKey[tagKey(field)], byKey[tagKey(spaced)] = p, p
	}
	return byKey, byID
}()

// nameNoise matches what does not change the meaning of a lower-case name: a vendor, a Matroska
// target, and separators.
var nameNoise = regexp.MustCompile(`^(com\.apple\.quicktime\.|(wm|album|movie|episode|track)/)|[ _/-]`)

func tagKey(name string) string { return nameNoise.ReplaceAllString(strings.ToLower(name), "") }

var (
	// withLanguage matches a name to which FFmpeg has added a language.
	withLanguage = regexp.MustCompile(`^(?i:(lyrics)-.*|(.+)-[a-z]{3})$`)
	// withTarget matches the Matroska target that FFmpeg puts before a name.
	withTarget = regexp.MustCompile(`^(album|movie|episode|track)/`)
	// underscored replaces what Matroska or a Vorbis comment cannot have in a name.
	underscored = strings.NewReplacer(" ", "_", "=", "_")
)

// Canonical returns the lower-case name that a tag has in [Tags], whatever a format calls it.
func Canonical(name string) string {
	if p, ok := placeByKey[tagKey(name)]; ok {
		return p.Name
	}
	if p, ok := placeByID[name]; ok && len(name) == 4 { // FFmpeg names some tags after their frames
		return p.Name
	}
	if p, ok := placeByKey[tagKey(withLanguage.ReplaceAllString(name, "$1$2"))]; ok {
		return p.Name
	}
	return underscored.Replace(withTarget.ReplaceAllString(strings.ToLower(name), ""))
}

// statistics matches the names of tags about the encoding of one track.
const statistics = `(bps|duration|number_of_frames|number_of_bytes|source_id|_statistics_\w{1,30}|itunsmpb|encod(er|ing)_?(options|settings|params))(-[a-z]{3})?`

// Canonical names that say nothing about the recording itself.
var (
	// muxerTag matches the tags that FFmpeg writes correctly for the new file.
	muxerTag = regexp.MustCompile(`^(encoder|creation_time|timecode|metadata_block_picture|chapter\d+.*|waveformatextensible_channel_mask)$`)

	// staleTag matches the tags that describe the bytes of one file, and are wrong in any other.
	staleTag = regexp.MustCompile(`^(major_brand|minor_version|compatible_brands|handler_name|vendor_id|` +
		`tlen|tle|tsiz|tsi|tflt|tden|coverart(mime|type)?|id3v2_priv\..*|wmfsdk.*|wm/encodingsettings|isvbr|deviceconformancetemplate|vbr_peak|buffer_average|aspectratio[xy]|` +
		statistics + `)$`)
	statisticsTag = regexp.MustCompile(`^` + statistics + `$`)

	// privateTag matches the notes of programs and devices. They are kept, but nobody misses them.
	privateTag = regexp.MustCompile(`^$|^(itun[a-z]{4}$|itunes_|com\.|wm/|mp3gain_|encoded_by$|cdec$|writing_frontend$|gapless_playback$|hd_video$)`)
)

// PlaceOfID returns the place that has an ID3 frame or an MP4 atom, or the zero value.
func PlaceOfID(id string) Place { return placeByID[id] }

// NumberSize returns the size in bytes of the integer that an MP4 atom holds, or 0.
func NumberSize(atom string) int { return numberAtoms[atom] }

// IsFromMuxer reports whether FFmpeg writes a tag correctly for a new file.
func IsFromMuxer(name string) bool { return muxerTag.MatchString(name) }

// IsStale reports whether a tag describes the bytes of one file, and is wrong in any other.
func IsStale(name string) bool { return staleTag.MatchString(name) }

// IsStatistic reports whether a tag describes the encoding of one track.
func IsStatistic(name string) bool { return statisticsTag.MatchString(name) }

// numberAtoms maps the atoms that hold an integer to its size in bytes.
var numberAtoms = map[string]int{"cpil": 1, "stik": 1, "rtng": 1, "tmpo": 2, "\xa9mvi": 2, "\xa9mvc": 2, "tvsn": 4, "tves": 4}

// Place returns where the formats store t. It is zero for a custom tag.
func (t Tag) Place() Place { return placeByKey[tagKey(t.Name)] }

// VorbisName returns the name of t in a Vorbis comment.
func (t Tag) VorbisName() string {
	usual := t.Place().vorbis
	if usual == "" || strings.EqualFold(usual, t.Label) || strings.EqualFold(t.Label, "label") { // which is as common as PUBLISHER
		return strings.ReplaceAll(t.Label, "=", "_")
	}
	return usual
}

// CustomName returns the name of t in a custom frame or atom.
func (t Tag) CustomName() string {
	if strings.HasPrefix(t.Name, "replaygain_") {
		return t.Name // some players know only this spelling
	}
	return cmp.Or(spacedNames[t.Place().vorbis], t.Place().vorbis, t.Label)
}
