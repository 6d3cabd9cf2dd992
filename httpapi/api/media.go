package api

import "time"

// Media is an item of a library.
type Media struct {
	ID     string `json:"id"`
	Name   string `json:"name"`
	Kind   string `json:"kind"`              // audio or video; ladder for a result of the format hls, which lists leave out
	Type   string `json:"type"`              // MIME type
	Codecs string `json:"codecs,omitempty"`  // RFC 6381 codecs, to test browser support, such as avc1.64001f, mp4a.40.2
	UseHLS bool   `json:"use_hls,omitempty"` // players would stop early or choose the wrong track of the file itself
	Size   int64  `json:"size"`              // bytes
	// empty for a cue track, which is extracted from a larger file on demand, and for a served file that is not hashed yet
	SHA256    string            `json:"sha256"`
	Duration  float64           `json:"duration"` // seconds
	Streams   []Stream          `json:"streams"`
	Tags      map[string]string `json:"tags"`
	Edited    map[string]string `json:"edited,omitempty"` // tags that override the file's own; "" hides a tag
	CreatedAt time.Time         `json:"created_at"`
	WrittenAt time.Time         `json:"written_at,omitzero"` // modification time of the original file
	JobID     string            `json:"job_id,omitempty"`    // the conversion that produced it
	Poster    string            `json:"poster,omitempty"`    // image URL; add &size= with 160, 320 or 640 pixels
	Portrait  bool              `json:"portrait,omitempty"`  // for films: the poster is in portrait format, not a video frame
	Backdrop  string            `json:"backdrop,omitempty"`  // for videos: URL of a wide image for page headers; &size= also accepts 1280
	Landscape string            `json:"landscape,omitempty"` // for videos: URL of a wide image for lists
	Audiobook bool              `json:"audiobook,omitempty"` // it is an audiobook or part of one
	Words     string            `json:"words,omitempty"`     // URL of the lyrics
	Shelf     string            `json:"shelf,omitempty"`     // video category: film, episode, extra (bonus material) or own (home video)
	Series    string            `json:"series,omitempty"`    // title of the series, for an episode
	SeriesID  string            `json:"series_id,omitempty"` // for ?series=
	SeasonID  string            `json:"season_id,omitempty"` // also for ?series=
	FilmID    string            `json:"film_id,omitempty"`   // the same for all versions and parts of a film, whatever their names; for ?film=
	Season    *int              `json:"season,omitempty"`    // 0: specials
	Episode   int               `json:"episode,omitempty"`
	Version   string            `json:"version,omitempty"`   // version of a film, such as Director's Cut, 2160p or part 1
	Parts     []string          `json:"parts,omitempty"`     // for a film in several files: ids of the following parts
	Recorded  string            `json:"recorded,omitempty"`  // for home videos: the time on the camera's clock, such as 2019-07-11T18:30:00
	Thumbs    string            `json:"thumbs,omitempty"`    // URL of a WebVTT file with seek thumbnails
	Waveform  string            `json:"waveform,omitempty"`  // URL of a JSON file with 800 peaks from 0 to 255
	LostAt    time.Time         `json:"lost_at,omitzero"`    // since when parts of the file are missing from all disks
	MissingAt time.Time         `json:"missing_at,omitzero"` // since when the file is missing from its served folder
	Guest     bool              `json:"guest,omitempty"`     // uploaded by somebody else and not yet accepted by the owner; shared albums do not include it

	MinAge *int `json:"min_age,omitempty"` // for videos: the age in years that the age rating stands for; omitted if unrated

	Songs   int     `json:"songs,omitempty"`   // for an album in one file: the number of tracks in its cue sheet. Lists show the tracks instead of the file
	Within  *Within `json:"within,omitempty"`  // for a cue track: its position in the album file
	Problem string  `json:"problem,omitempty"` // why its cue sheet yields no tracks, its subtitles are not shown, or its age rating is not used

	// Normalized values of the tags.

	Title       string `json:"title,omitempty"`
	Artist      string `json:"artist,omitempty"`
	AlbumArtist string `json:"album_artist,omitempty"`
	Album       string `json:"album,omitempty"`
	AlbumID     string `json:"album_id,omitempty"`
	ArtistID    string `json:"artist_id,omitempty"` // for ?artist=; omitted if the song is listed under another artist
	Genre       string `json:"genre,omitempty"`
	Track       int    `json:"track,omitzero"`
	Disc        int    `json:"disc,omitzero"`
	Year        int    `json:"year,omitzero"`

	Personal
}

// Within is the position of a cue track in the file of another item.
type Within struct {
	ID     string  `json:"id"`          // id of the item that contains the track
	Number int     `json:"number"`      // track number, starting at 1
	From   float64 `json:"from"`        // seconds
	To     float64 `json:"to,omitzero"` // seconds; omitted: to the end
}

// Personal holds the fields of an item that depend on the caller. Lists include them only when
// paginated.
type Personal struct {
	Owner    string  `json:"owner,omitempty"`   // owner's name, if it is not yours
	Position float64 `json:"position,omitzero"` // playback position in seconds
	Seen     bool    `json:"seen,omitempty"`    // played to the end at least once
	Path     string  `json:"path,omitempty"`    // path in the library; for a cue track, the path of the album file
	Waiting  string  `json:"waiting,omitempty"` // what is waiting to sync with the other nodes: upload or changes

	Versions  int    `json:"versions,omitzero"`    // number of files that you can play as this song or video, if there are several
	VersionOf string `json:"version_of,omitempty"` // id of the version that lists show instead of this one

	AwayAt    time.Time `json:"away_at,omitzero"`    // since when the file's disk or node is disconnected
	WatchedAt time.Time `json:"watched_at,omitzero"` // when position or seen last changed

	Taste
}

// Stream is one track of an item.
type Stream struct {
	Type       string  `json:"type"` // video, audio, subtitle, cover, data
	Codec      string  `json:"codec"`
	Width      int     `json:"width,omitzero"`
	Height     int     `json:"height,omitzero"`
	FPS        float64 `json:"fps,omitzero"`
	Channels   int     `json:"channels,omitzero"`
	SampleRate int     `json:"sample_rate,omitzero"` // hertz
	BitRate    int64   `json:"bit_rate,omitzero"`    // bits per second
	Language   string  `json:"language,omitempty"`
	Title      string  `json:"title,omitempty"` // title of an audio or subtitle track, such as Commentary

	Forced          bool   `json:"forced,omitzero"`           // subtitles only for foreign dialogue and signs
	HearingImpaired bool   `json:"hearing_impaired,omitzero"` // subtitles that also describe sounds
	Projection      string `json:"projection,omitempty"`      // of 360° video, such as equirectangular
	Stereo3D        string `json:"stereo_3d,omitempty"`       // layout of 3D video, such as left_right
}

// MediaList is a page of items. Next is the cursor of the next page, and empty on the last.
type MediaList struct {
	Objects []string `json:"objects"` // only the names of the items
	Items   []Media  `json:"items"`
	Next    string   `json:"next,omitempty"`
	Total   int      `json:"total,omitzero"` // total number of items; set on the first of several pages
}

// Uploaded is the response to an upload.
type Uploaded struct {
	OK   bool   `json:"ok"`
	Name string `json:"name"` // its name in the library
	ID   string `json:"id"`
	Item Media  `json:"item"`
}

// Deleted is the response to a deletion.
type Deleted struct {
	OK     bool      `json:"ok"`
	ID     string    `json:"id"`
	Name   string    `json:"name"`
	GoesAt time.Time `json:"goes_at,omitzero"` // it stays in the trash until this time; omitted if it was deleted permanently
}

// Trashed is an item in the trash.
type Trashed struct {
	Media
	DeletedAt time.Time `json:"deleted_at"`
	GoesAt    time.Time `json:"goes_at"` // it can be restored at least until this time

	// Held marks the original of a film that a rule has replaced with a file whose audio may be worse. It stays
	// until it is restored or deleted by its id, even if the trash is emptied.
	Held bool `json:"held,omitempty"`
}

// TrashList is a page of the trash. Next is the cursor of the next page, and empty on the last.
type TrashList struct {
	Items []Trashed `json:"items"`
	Next  string    `json:"next,omitempty"`
	Total int       `json:"total"`          // items in the whole trash
	Held  int       `json:"held,omitempty"` // how many of those are held
	Index uint64    `json:"index"`          // state index of this list; pass it when you empty the trash
	Keep  int64     `json:"keep_seconds"`   // how long newly deleted items are kept; 0: they are deleted immediately
}

// Restored is the response to a restore.
type Restored struct {
	OK   bool   `json:"ok"`
	Name string `json:"name"` // its name in the library
	ID   string `json:"id"`
	Item Media  `json:"item"`
}

// Emptied is the response to emptying the trash.
type Emptied struct {
	OK      bool `json:"ok"`
	Deleted int  `json:"deleted"` // number of items
}
