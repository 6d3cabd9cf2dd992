package api

import "time"

// Album is a group of songs with the same album tags.
type Album struct {
	ID        string    `json:"id"` // for ?album=
	Title     string    `json:"title"`
	Artist    string    `json:"artist"`
	ArtistID  string    `json:"artist_id"`
	Year      int       `json:"year,omitzero"`
	Count     int       `json:"count"`            // number of songs
	Duration  float64   `json:"duration"`         // total, in seconds
	Poster    string    `json:"poster,omitempty"` // image URL
	Folder    string    `json:"folder,omitempty"` // its folder in your library; a cover.jpg there becomes its cover
	Owner     string    `json:"owner,omitempty"`  // owner's name, if it is not yours
	CreatedAt time.Time `json:"created_at"`       // when the newest song was added
	Audiobook bool      `json:"audiobook,omitempty"`

	Taste
}

// AlbumList is a page of albums.
type AlbumList struct {
	Albums []Album `json:"albums"`
	Next   string  `json:"next,omitempty"`
}

// Artist is an artist with songs in the library.
type Artist struct {
	ID     string `json:"id"` // for ?artist=
	Name   string `json:"name"`
	Albums int    `json:"albums"`
	Songs  int    `json:"songs"`
	Poster string `json:"poster,omitempty"` // image URL
	Owner  string `json:"owner,omitempty"`  // name of the songs' owner, if they are not yours

	Taste
}

// ArtistList is a page of artists.
type ArtistList struct {
	Artists []Artist `json:"artists"`
	Next    string   `json:"next,omitempty"`
}

// Genre is a genre of songs or films.
type Genre struct {
	Name  string `json:"name"`  // for ?genre=
	Count int    `json:"count"` // number of songs and films
}

// GenreList lists all genres.
type GenreList struct {
	Genres []Genre `json:"genres"`
}

// FileCopies describes how a file is replicated.
type FileCopies struct {
	Wanted   int  `json:"wanted"`             // the copies setting, or the number of nodes if that is lower
	Enough   bool `json:"enough"`             // the file has at least as many complete copies as an upload requires
	External bool `json:"external,omitempty"` // the file exists only in a served folder
}

// FileLocations is the response to GET /media/{ref}/copies.
type FileLocations struct {
	FileCopies
	Zones []string `json:"zones,omitempty"` // with several zones: those that have the whole file, as far as they can be reached
}

// Description holds the metadata of a film, episode, series, season, album or artist.
type Description struct {
	Plot      string   `json:"plot,omitempty"` // plain text, one paragraph per line
	Tagline   string   `json:"tagline,omitempty"`
	Genres    []string `json:"genres,omitempty"`
	AgeRating string   `json:"age_rating,omitempty"` // as written in the file, such as PG-13 or FSK 12
	Ratings   []Rating `json:"ratings,omitempty"`
	People    []Credit `json:"people,omitempty"`
	Logo      string   `json:"logo,omitempty"`    // URL of a PNG with the title
	Similar   []Media  `json:"similar,omitempty"` // films with the same genres

	IDs          map[string]string `json:"ids,omitempty"`           // external ids by site: imdb, tmdb, tvdb
	Collection   string            `json:"collection,omitempty"`    // name of the film's collection
	InCollection []Media           `json:"in_collection,omitempty"` // its other films, oldest first
	Poster       string            `json:"poster,omitempty"`        // for a season with its own poster: image URL
	Backdrop     string            `json:"backdrop,omitempty"`      // for a season with its own backdrop: image URL

	Match string `json:"match,omitempty"` // at TMDB, if that is on: matched, uncertain or none. Name TMDB as the source if it is matched
}

// Rating is a score from a review site.
type Rating struct {
	Source string  `json:"source,omitempty"` // such as imdb or themoviedb
	Value  float64 `json:"value"`            // from 0 to 10
}

// Credit is a member of the cast or crew.
type Credit struct {
	Name string `json:"name"`
	Job  string `json:"job"`            // director, writer or actor
	Role string `json:"role,omitempty"` // the character that an actor plays
}

// MediaChange renames an item or edits its tags. A tag value overrides the file's own, an empty
// string hides it, and null restores it. The file's content is not modified.
type MediaChange struct {
	Name string             `json:"name,omitempty"`
	Path string             `json:"path,omitempty"` // moves the file to this path in the library
	Tags map[string]*string `json:"tags,omitempty"`

	WrittenAt time.Time `json:"written_at,omitzero"` // modification time of the original file

	Guest *bool `json:"guest,omitempty"` // false adds a file that somebody else uploaded to your library; so does any other change

	OriginalID string `json:"original_id,omitempty"` // makes it a conversion of that file of yours, unless it is one already
	Superseded bool   `json:"superseded,omitempty"`  // with original_id: it was made before that file got its present content
}

// MediaChanges edits the tags of several items.
type MediaChanges struct {
	Media []string           `json:"media"` // names, paths or ids
	Tags  map[string]*string `json:"tags"`
}

// FolderList is a page of a folder's contents. Next is the cursor of the next page, and empty on
// the last.
type FolderList struct {
	Path    string       `json:"path"` // empty: the root folder
	Folders []FolderName `json:"folders"`
	Items   []Media      `json:"items"` // media files
	Files   []PlacedFile `json:"files"` // other files, such as covers, subtitles and booklets. With ?tree=true, all files, including media and subfolders
	Next    string       `json:"next,omitempty"`

	Libraries []string `json:"libraries,omitempty"` // in the root folder: other users whose folders you can list with ?owner=
}

// FolderName is a subfolder.
type FolderName struct {
	Name string `json:"name"`
	Path string `json:"path"`
	Kind string `json:"kind,omitempty"` // the content type that you set; see [FolderChange]
}

// PlacedFile is a summary of a file in a folder.
type PlacedFile struct {
	ID        string    `json:"id"`
	Name      string    `json:"name"` // unique name, as used in lists
	Path      string    `json:"path"` // empty if the file was just added and has no path yet
	Kind      string    `json:"kind"` // audio, video, file or ladder
	Size      int64     `json:"size"` // bytes
	SHA256    string    `json:"sha256"`
	WrittenAt time.Time `json:"written_at,omitzero"` // modification time of the original file
	LostAt    time.Time `json:"lost_at,omitzero"`    // since when parts of the file are missing from all disks
	MissingAt time.Time `json:"missing_at,omitzero"` // since when the file is missing from its served folder
	AwayAt    time.Time `json:"away_at,omitzero"`    // since when its disk or node is disconnected
	InPlace   bool      `json:"in_place,omitempty"`  // the file exists only in a served folder; the mesh keeps no copies
	External  bool      `json:"external,omitempty"`  // the file depends on a served folder, with or without copies: upload it before you delete the original
	Shelved   bool      `json:"shelved,omitempty"`   // its path was derived from its tags, not chosen by a user
	Problem   string    `json:"problem,omitempty"`   // why a cue sheet yields no tracks, or why subtitles are not shown

	OriginalID     string `json:"original_id,omitempty"`     // the file that it was converted from, which may be gone
	SupersededBy   string `json:"superseded_by,omitempty"`   // the file whose content has replaced what it was converted from
	ReplacedSHA256 string `json:"replaced_sha256,omitempty"` // of the original that a rule has replaced with it
	ReplacedSize   int64  `json:"replaced_size,omitempty"`   // bytes
}

// FolderChange moves a folder or sets its content type.
type FolderChange struct {
	Path string  `json:"path"`
	Kind *string `json:"kind,omitempty"` // series, films, videos (home videos), album or audiobook; empty: detect automatically
}

// Grant shares something of the caller's with another user of the mesh, or with everyone.
type Grant struct {
	ID        string    `json:"id"`
	Scope     string    `json:"scope"`             // library, album, playlist or media
	Ref       string    `json:"ref,omitempty"`     // id of the album, playlist or item
	Name      string    `json:"name,omitempty"`    // name of the album, playlist or item
	User      string    `json:"user"`              // a username, or everyone
	LeftOut   int       `json:"left_out,omitzero"` // songs that malla has moved to the album, and that are not shared; share it again to add them
	CreatedAt time.Time `json:"created_at"`

	LeftOutFiles []string `json:"left_out_files,omitempty"` // the paths of the songs that are left out

	AnyVersion bool `json:"any_version,omitempty"` // it goes on to another version of its video
}

// Opening names the user to share with.
type Opening struct {
	User string `json:"user"` // a username, or everyone

	AnyVersion bool `json:"any_version,omitempty"` // for one video: when its file is deleted or replaced, another version of the same length is shared instead
}

// Home is the contents of the home page, or the results of a search.
type Home struct {
	Shelves []HomeShelf `json:"shelves"` // empty rows are omitted
}

// SectionList is the response of GET /sections.
type SectionList struct {
	Sections []string `json:"sections"` // the names of those that have content
}

// HomeShelf is a row of the home page, or the results of one type.
type HomeShelf struct {
	Name  string     `json:"name"`
	Cards []HomeCard `json:"cards"`
	Total int        `json:"total,omitzero"` // in a search: the total number of results of this type
}

// HomeCard is an entry in a row. Exactly one field is set.
type HomeCard struct {
	Album    *Album    `json:"album,omitempty"`
	Series   *Series   `json:"series,omitempty"`
	Media    *Media    `json:"media,omitempty"`
	Artist   *Artist   `json:"artist,omitempty"`
	Playlist *Playlist `json:"playlist,omitempty"`
}

// Playback describes how a file is delivered to a player.
type Playback struct {
	Method  string           `json:"method"`            // direct: the original file; remux: the video is copied into a stream; transcode: it is re-encoded
	Reasons []PlaybackReason `json:"reasons,omitempty"` // why the file cannot be played directly
	Speed   float64          `json:"speed,omitzero"`    // recent encoding speed in seconds of video per second; below 1, playback stutters
	Version *Media           `json:"version,omitempty"` // another version to play instead: it needs no conversion, or this file is missing
}

// MediaSegments lists the parts of a video that players offer to skip, in order.
type MediaSegments struct {
	Segments []MediaSegment `json:"segments"`
}

// MediaSegment is a part of a video that players offer to skip.
type MediaSegment struct {
	Type  string  `json:"type"`  // intro, credits, recap or preview
	Start float64 `json:"start"` // seconds
	End   float64 `json:"end"`   // seconds
}

// PlaybackReason is a reason why a file cannot be played directly.
type PlaybackReason struct {
	Part   string `json:"part"`   // container, video or audio; quality: a lower one was chosen
	Format string `json:"format"` // the format that the player does not support, or the chosen quality
}

// Playlist is an ordered list of items.
type Playlist struct {
	ID        string    `json:"id"`
	Name      string    `json:"name"`
	Count     int       `json:"count"`            // number of entries
	Duration  float64   `json:"duration"`         // total, in seconds
	Poster    string    `json:"poster,omitempty"` // image URL
	Owner     string    `json:"owner,omitempty"`  // owner's name, if it is not yours
	CreatedAt time.Time `json:"created_at"`
	UpdatedAt time.Time `json:"updated_at"`
	Waiting   bool      `json:"waiting,omitempty"` // changes are waiting to sync with the other nodes
	Posters   []string  `json:"posters,omitempty"` // URLs of the images of its first four albums or videos

	// rules of a smart playlist. They are evaluated when it is opened, so lists of playlists do not count its entries
	Rules   *Rules   `json:"rules,omitempty"`
	Entries []Entry  `json:"entries,omitempty"` // included only when a single playlist is requested
	Missing []string `json:"missing,omitempty"` // files of an imported playlist that are not in the library
}

// Rules select the songs and films of a smart playlist. Omitted rules match everything.
type Rules struct {
	Kind         string `json:"kind,omitempty"`          // audio or video
	Genre        string `json:"genre,omitempty"`         // one of the song's genres
	Artist       string `json:"artist,omitempty"`        // artist or album artist
	FromYear     int    `json:"from_year,omitempty"`     // inclusive
	ToYear       int    `json:"to_year,omitempty"`       // inclusive
	AddedDays    int    `json:"added_days,omitempty"`    // added within this many days
	UnplayedDays int    `json:"unplayed_days,omitempty"` // not played within this many days
	Favourite    bool   `json:"favourite,omitempty"`     // only favourites
	MinRating    int    `json:"min_rating,omitempty"`    // 1 to 100
	MinPlays     int    `json:"min_plays,omitempty"`     // played at least this often
	MaxPlays     *int   `json:"max_plays,omitempty"`     // played at most this often; 0: never played
	Sort         string `json:"sort,omitempty"`          // as in GET /media
	Limit        int    `json:"limit,omitempty"`         // maximum number of entries; default 10,000
}

// Entry is an entry of a playlist. The same item can appear more than once.
type Entry struct {
	ID   string `json:"id"`
	Item Media  `json:"item"`
}

// NewPlaylist is a request to create a playlist.
type NewPlaylist struct {
	Name  string   `json:"name"`
	Media []string `json:"media,omitempty"` // names, paths or ids
	Rules *Rules   `json:"rules,omitempty"` // creates a smart playlist; use instead of media
}

// PlaylistChange updates a playlist. Omitted fields are unchanged. Moved and added entries go after
// a given entry, or to the end.
type PlaylistChange struct {
	Name   *string   `json:"name,omitempty"`
	Media  *[]string `json:"media,omitempty"`  // names, paths or ids; replaces all entries
	Add    []string  `json:"add,omitempty"`    // names, paths or ids
	Remove []string  `json:"remove,omitempty"` // ids of entries
	Move   []string  `json:"move,omitempty"`   // ids of entries, in their new order
	After  string    `json:"after,omitempty"`  // id of an entry, or first; empty: at the end
	Rules  *Rules    `json:"rules,omitempty"`  // replaces the current rules
}

// PlaylistList lists the playlists that the caller can read, without their entries.
type PlaylistList struct {
	Playlists []Playlist `json:"playlists"`
}

// Progressed is the caller's playback progress in an item.
type Progressed struct {
	Seconds *float64 `json:"seconds,omitempty"`
	Seen    *bool    `json:"seen,omitempty"` // played to the end at least once

	// Dismissed hides the item from the caller's list of items to resume, until they play it again.
	Dismissed *bool `json:"dismissed,omitempty"`
}

// QuoteList is a page of search results from lyrics and subtitles.
type QuoteList struct {
	Quotes  []Quote `json:"quotes"`
	Next    string  `json:"next,omitempty"`   // cursor to continue the search; can be set even if this page is empty
	Skipped int     `json:"skipped,omitzero"` // number of lyrics and subtitle files that are currently unreadable
}

// Quote is a line of lyrics or subtitles.
type Quote struct {
	Media Media `json:"media"`
	Line
}

// Series is a TV series.
type Series struct {
	ID        string    `json:"id"` // for ?series=
	Title     string    `json:"title"`
	Year      int       `json:"year,omitzero"`
	Seasons   []int     `json:"seasons"`           // season numbers, except 0; see specials
	Specials  int       `json:"specials,omitzero"` // number of episodes outside any season
	Episodes  int       `json:"episodes"`
	Seen      int       `json:"seen,omitzero"`        // number of episodes that the caller has watched
	Next      *Media    `json:"next,omitempty"`       // the caller's next episode
	Poster    string    `json:"poster,omitempty"`     // image URL
	Portrait  bool      `json:"portrait,omitempty"`   // the poster is in portrait format, not a video frame
	Backdrop  string    `json:"backdrop,omitempty"`   // URL of a wide image
	Folder    string    `json:"folder,omitempty"`     // its folder in your library; a poster.jpg there becomes its poster
	Owner     string    `json:"owner,omitempty"`      // owner's name, if it is not yours
	AgeRating string    `json:"age_rating,omitempty"` // that you have set for its later episodes
	CreatedAt time.Time `json:"created_at"`           // when the newest episode was added
	Taste
}

// SeriesChange is the request to edit a series.
type SeriesChange struct {
	AgeRating *string `json:"age_rating"` // such as 12 or TV-MA; "" removes it
}

// SeriesList is a page of series.
type SeriesList struct {
	Series []Series `json:"series"`
	Next   string   `json:"next,omitempty"`
}

// Taste is the caller's user data for an item, album or artist: favourite, rating and play count.
// The play count of an album is the sum for its songs.
type Taste struct {
	FavouriteAt time.Time `json:"favourite_at,omitzero"` // when it was marked as a favourite; omitted if it is not one
	Rating      int       `json:"rating,omitzero"`       // 1 to 100
	Plays       int       `json:"plays,omitzero"`
	PlayedAt    time.Time `json:"played_at,omitzero"` // when the last play started
	LaterAt     time.Time `json:"later_at,omitzero"`  // when the file was saved for later
}

// TasteChange updates the caller's user data. Omitted fields are unchanged.
type TasteChange struct {
	Favourite *bool `json:"favourite,omitempty"`
	Rating    *int  `json:"rating,omitempty"` // 1 to 100; 0 removes it
	Later     *bool `json:"later,omitempty"`  // whether the file is saved for later

	At time.Time `json:"at,omitzero"` // when it was marked as a favourite; default: now
}

// NewPlay reports that the caller played an item.
type NewPlay struct {
	At      time.Time `json:"at,omitzero"`       // when playback started; default: now
	Seconds *float64  `json:"seconds,omitempty"` // seconds played; omitted: long enough to count
	Count   int       `json:"count,omitempty"`   // number of plays imported from another program, the last of which started at the given time; default 1
}

// Words are the lyrics of a song.
type Words struct {
	Timed bool   `json:"timed"` // every line has a timestamp
	Lines []Line `json:"lines"`
}

// Line is a line of lyrics.
type Line struct {
	At   float64 `json:"at"` // seconds
	Text string  `json:"text"`
}
