// Package classify works out what a folder contains, from its files and the names in its path: an
// album on one or more discs, an audiobook, a film in several files, a series or home videos. The
// result is a set of derived tags for each file, which supply what its own tags lack. The package
// does no I/O.
//
// The result depends only on the set of files: not on their order, and not on the tags that an
// earlier call has derived.
package classify

import (
	"cmp"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"malla/cluster/state"
)

// A File is a file in a [Folder] or one of its subfolders.
type File struct {
	In   string // slash-separated path relative to the folder: CD 1/01 Song.mp3
	Item *state.Media
}

// A Folder is a set of files that belong together. The songs of an album are directly in it or in
// one subfolder per disc.
type Folder struct {
	Path  string // path in the library
	Kind  string // one of [state.FolderKinds] if the owner chose one, otherwise empty
	Mixed bool   // subfolders have their own media, so the folder is not itself an album
	Files []File
	Next  int // next year

	Pictures map[string]bool // images in the folder, by relative path without extension
}

// Tags returns the derived tags of each file, in the order of f.Files. An entry is nil if nothing
// can be derived.
func (f Folder) Tags() []map[string]string {
	all := make([]map[string]string, len(f.Files))
	var songs, videos []int
	for i, one := range f.Files {
		switch one.Item.Content.Kind {
		case "audio":
			songs = append(songs, i)
		case "video":
			videos = append(videos, i)
		}
	}
	byPath := func(i, j int) int {
		a, b := f.Files[i], f.Files[j]
		return cmp.Or(cmp.Compare(a.In, b.In), cmp.Compare(a.Item.ID, b.Item.ID))
	}
	slices.SortFunc(songs, byPath) // where two files tie, the first one decides
	slices.SortFunc(videos, byPath)
	tell := func(files []int, tags []map[string]string) {
		for n, i := range files {
			maps.DeleteFunc(tags[n], func(_, value string) bool { return value == "" })
			if len(tags[n]) > 0 {
				all[i] = tags[n]
			}
		}
	}
	music, films := f.only(songs), f.only(videos)
	switch f.Kind {
	case "":
		tell(songs, music.songs())
		tell(videos, films.videos())
	case state.AlbumFolder, state.BookFolder:
		tell(songs, music.tagsForKind())
	default:
		tell(videos, films.tagsForKind())
	}
	return all
}

// only returns a copy of f with just the files at the given indexes.
func (f Folder) only(files []int) Folder {
	some := make([]File, len(files))
	for n, i := range files {
		some[n] = f.Files[i]
	}
	f.Files = some
	return f
}

var (
	// disc matches the folder of one of several discs, records or tapes, with an optional title: CD
	// 2 - Live.
	disc = regexp.MustCompile(`(?i)^(?:(?:sa)?cd|dis[ck]|disque|disco|диск|(?:\d+" )?vinyl|lp|cassette|digital\s+media)[ _.#-]*0*(\d{1,2})(?:$|[ ]*[-–:(\[].*)`)
	// titledDisc matches a disc title without a dash. It accepts fewer words, because others may
	// start an album title: Disco 80 Hits.
	titledDisc = regexp.MustCompile(`(?i)^(?:cd|dis[ck])[ _.#-]*0*(\d{1,2})[ _.]+\D`)
	// volume matches the folder of an untitled part of an album or book.
	volume = regexp.MustCompile(`(?i)^(?:vol(?:ume)?|part|pt|teil|parte|partie|tape|side|act)[ _.-]*0*(\d{1,2})$`)
	// discStructure matches the structural folders of a video disc, whose names carry no information.
	discStructure = regexp.MustCompile(`(?i)^(?:video_ts|bdmv|stream|avchd|private|vob|mpegav)$`)
)

// partOf reports whether a folder of this name is a part of its parent, and returns its number, if
// any.
func partOf(name string) (number string, ok bool) {
	for _, re := range []*regexp.Regexp{disc, titledDisc, volume} {
		if m := re.FindStringSubmatch(name); m != nil {
			return m[1], true
		}
	}
	return "", discStructure.MatchString(name)
}

// IsDisc reports whether the folder name denotes a disc or numbered part of an album.
func IsDisc(folder string) bool {
	number, ok := partOf(folder)
	return ok && number != ""
}

// WholeFolder returns the folder that folder is a part of: the album's for a disc, the film's for a DVD
// structure. Any other folder is returned unchanged.
func WholeFolder(folder string) string {
	for {
		above, name := path.Split(folder)
		above = strings.TrimSuffix(above, "/")
		if _, ok := partOf(name); !ok || above == "" || isGenericFolder(above) && !discStructure.MatchString(name) {
			return folder
		}
		folder = above
	}
}

// genericFolder matches generic folder names, such as Music or Jazz, which name neither an album nor an
// artist.
var genericFolder = regexp.MustCompile(`(?i)^(?:` + musicFolders + `|songs?|downloads?|descargas|unsorted|media|nas|mp3s?|flac|lossless|` +
	`soundtracks?|osts?|compilations?|samplers?|various(?: artists)?|va|singles?|albums?|classical|klassik|podcasts?|музыка|音乐|音楽|` +
	`rock|pop|jazz|blues|metal|folk|country|reggae|electronic|hip[ -]?hop|` + bookFolders + `|` + videoFolders + `|videos?)$`)

const (
	musicFolders  = `(?:my )?(?:music|musik|música|musique|musica)|audio`
	bookFolders   = `audio ?books?|h(?:ö|oe)rb(?:uch|ücher|uecher)|audiolibros?`
	filmFolders   = `films?|movies?|películas|filme`
	seriesFolders = `tv|tv shows?|series|serien|shows?`
	videoFolders  = filmFolders + `|` + seriesFolders
)

// Patterns for paths inside music, audiobook and video folders.
var (
	belowMusic  = regexp.MustCompile(`(?i)(?:^|/)(?:` + musicFolders + `|soundtracks?)/`)
	belowBooks  = regexp.MustCompile(`(?i)(?:^|/)(?:` + bookFolders + `)/(.*)`)
	belowVideos = regexp.MustCompile(`(?i)(?:^|/)(?:` + videoFolders + `)/`)
)

func isGenericFolder(folder string) bool { return genericFolder.MatchString(path.Base(folder)) }
