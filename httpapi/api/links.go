package api

import "time"

// Shared is a newly created public link. The URL is returned only once.
type Shared struct {
	URL       string    `json:"url"`
	ExpiresIn int       `json:"expires_in_min"`
	ID        string    `json:"id"`
	ExpiresAt time.Time `json:"expires_at"`
	Page      string    `json:"page"` // URL of the player page; url is the file itself
	LinkAddresses
}

// LinkAddresses are what a web site needs of a link. They are returned only when it is created.
type LinkAddresses struct {
	Player   string `json:"player,omitempty"`   // URL of the small player for a frame; it works while the link has embed
	Stream   string `json:"stream,omitempty"`   // URL of the HLS stream, for a link to one file
	Manifest string `json:"manifest,omitempty"` // URL of the DASH manifest, for a link to one ladder
	Poster   string `json:"poster,omitempty"`   // URL of the poster, for a link to one file; it works once the previews are ready
}

// Share is an active public link.
type Share struct {
	ID        string    `json:"id"`
	Token     string    `json:"token"` // the id, for DELETE /shares/; never the secret of the link
	Media     string    `json:"media"` // name of the item, or title of the shared collection
	MediaID   string    `json:"media_id"`
	CreatedAt time.Time `json:"created_at"`
	ExpiresAt time.Time `json:"expires_at,omitzero"` // omitted if the link never expires

	Scope   string `json:"scope,omitempty"`   // album, playlist, items or inbox; omitted for a single item
	Ref     string `json:"ref,omitempty"`     // id of the album or playlist
	Title   string `json:"title,omitempty"`   // title set by the owner
	Items   int    `json:"items"`             // current number of items
	LeftOut int    `json:"left_out,omitzero"` // songs that malla has moved to the album, and that the link does not include

	LeftOutFiles []string `json:"left_out_files,omitempty"` // the paths of those songs

	Protected bool      `json:"protected"` // the link needs a password
	Downloads int       `json:"downloads,omitempty"`
	StartsAt  time.Time `json:"starts_at,omitzero"`
	Used      int       `json:"used"` // number of visitors who downloaded or uploaded something
	UsedAt    time.Time `json:"used_at,omitzero"`
	Room      int64     `json:"room,omitempty"` // total bytes that an inbox accepts
	Got       int64     `json:"got,omitempty"`  // bytes received

	AnyVersion *bool `json:"any_version,omitempty"` // only for one video: whether it goes on to another version

	Embed bool  `json:"embed,omitempty"` // other sites may frame its small player
	CDN   *bool `json:"cdn,omitempty"`   // only for one ladder: whether a CDN may cache its segments

	Page string `json:"page,omitempty"` // URL of the web page; returned only when the link is created
	URL  string `json:"url,omitempty"`  // URL of the file; returned only when the link is created
	Feed string `json:"feed,omitempty"` // URL of the podcast feed; returned only when the link is created
	LinkAddresses
}

// ShareTerms are the options of a public link. Omitted fields keep their current or default value.
type ShareTerms struct {
	Title     *string `json:"title,omitempty"`
	Password  *string `json:"password,omitempty"`   // empty: no password
	Downloads *int    `json:"downloads,omitempty"`  // download limit; 0: unlimited
	StartsAt  *string `json:"starts_at,omitempty"`  // RFC 3339; empty: immediately
	ExpiresAt *string `json:"expires_at,omitempty"` // RFC 3339, or "never"; a new link lasts one week by default
	Room      *int64  `json:"room,omitempty"`       // total bytes that an inbox accepts

	AddLeftOut bool `json:"add_left_out,omitempty"` // for a link to an album: add the songs that it leaves out

	AnyVersion *bool `json:"any_version,omitempty"` // for one video: when its file is deleted or replaced, another version of the same length is shared instead

	Embed *bool `json:"embed,omitempty"` // let other sites frame its small player; not with a password or a download limit
	CDN   *bool `json:"cdn,omitempty"`   // for one ladder: let a CDN cache its segments, even after revoking; not with a password or a download limit
}

// NewShare is a request to create a public link to files, an album or a playlist, or an inbox for
// uploads.
type NewShare struct {
	Media    []string `json:"media,omitempty"`    // names, paths or ids
	Album    string   `json:"album,omitempty"`    // id
	Playlist string   `json:"playlist,omitempty"` // id
	Inbox    bool     `json:"inbox,omitempty"`
	ShareTerms
}

// SignedURL opens one item without credentials. URL is a path on any node.
type SignedURL struct {
	URL       string    `json:"url"`
	DeviceURL string    `json:"device_url"` // the absolute URL, for use on another device
	ExpiresIn int       `json:"expires_in_min"`
	ExpiresAt time.Time `json:"expires_at"`
}

// ShareList lists the caller's active public links.
type ShareList struct {
	Shares []Share `json:"shares"`
}
