package api

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"time"
)

// A SpaceState says how far a video is with being replaced by a smaller one.
type SpaceState string

// The states of a video.
const (
	SpaceConverting SpaceState = "converting"
	SpaceWaiting    SpaceState = "waiting"
	SpaceReplaced   SpaceState = "replaced"
	SpaceDamaged    SpaceState = "damaged"
	SpaceStays      SpaceState = "stays"
)

// A SpaceReason says why a video waits or stays. Those that malla shrink has too mean the same there.
type SpaceReason string

// Why a video waits.
const (
	SpaceNoRule      SpaceReason = "no_rule"
	SpacePaused      SpaceReason = "paused"
	SpaceNotAllowed  SpaceReason = "not_allowed"
	SpaceOffline     SpaceReason = "offline"
	SpaceNotHashed   SpaceReason = "not_hashed"
	SpaceOverQuota   SpaceReason = "over_quota"
	SpaceTooNew      SpaceReason = "too_new"
	SpaceRetry       SpaceReason = "retry"
	SpaceNotUpgraded SpaceReason = "not_upgraded"
	SpaceQueued      SpaceReason = "queued"
	SpaceWriting     SpaceReason = "writing"
	SpaceUnwritten   SpaceReason = "unwritten"
)

// Why a video stays.
const (
	SpaceAlreadyShrunk SpaceReason = "already_shrunk"
	SpaceRestored      SpaceReason = "restored"
	SpaceCondition     SpaceReason = "condition"
	SpaceSmallSaving   SpaceReason = "small_saving"
	SpaceWouldDiffer   SpaceReason = "would_differ"
	SpaceBeingWritten  SpaceReason = "being_written"
	SpaceHardLinks     SpaceReason = "hard_links"
	SpaceLink          SpaceReason = "link"
	SpacePartOfDisc    SpaceReason = "part_of_disc"
	SpaceNameTaken     SpaceReason = "name_taken"
	SpaceNoAccess      SpaceReason = "no_access"
	SpaceDiskFull      SpaceReason = "no_space"
	SpaceMissing       SpaceReason = "missing"
	SpaceConversion    SpaceReason = "conversion"
	SpaceAlsoUploaded  SpaceReason = "also_uploaded"
	SpaceNotAccepted   SpaceReason = "not_accepted"
	SpaceCanceled      SpaceReason = "canceled"
	SpaceFailed        SpaceReason = "failed"
)

// SpaceReport says what replacing the videos of a folder saves. The expectations are for typical content, and can be off by half or more.
type SpaceReport struct {
	Folder string `json:"folder"`         // its path; / is the whole library
	Rule   *Rule  `json:"rule,omitempty"` // that replaces the videos of this folder, or of one above it

	RulesBelow  []FolderRule `json:"rules_below,omitempty"` // the subfolders that have a replacing rule of their own
	WithoutRule int          `json:"without_rule"`          // waiting videos that no rule takes

	Videos    int          `json:"videos"`
	Bytes     int64        `json:"size_bytes"`
	Expected  int64        `json:"expected_size_bytes"` // when all videos have had their turn
	Saved     int64        `json:"saved_bytes"`         // by those that are replaced
	Kept      int64        `json:"kept_bytes"`          // of the originals that can still be restored
	Unchecked int          `json:"unchecked"`           // videos that can be checked for damage, and have not been
	Counts    SpaceCounts  `json:"counts"`
	Codecs    []CodecShare `json:"codecs"` // the largest first

	ReadOnly []ReadOnlyFolder `json:"read_only,omitempty"` // external folders with waiting videos that do not allow replacing

	Files []SpaceFile `json:"files"`          // those that are being converted, then the largest savings, then the largest files
	Next  string      `json:"next,omitempty"` // the cursor for the next page
}

// FolderRule says that a rule replaces the videos of a folder.
type FolderRule struct {
	Folder string `json:"folder"`
	Paused bool   `json:"paused,omitempty"` // and so are the rules of all folders above
}

// SpaceCounts has the number of videos in each state.
type SpaceCounts struct {
	Converting int `json:"converting"`
	Waiting    int `json:"waiting"`
	Replaced   int `json:"replaced"`
	Damaged    int `json:"damaged"`
	Stays      int `json:"stays"`
}

// CodecShare sums up the videos with one codec.
type CodecShare struct {
	Codec  string `json:"codec"` // FFmpeg's name
	Videos int    `json:"videos"`
	Bytes  int64  `json:"size_bytes"`
}

// ReadOnlyFolder is an external folder in which rules may not replace files.
type ReadOnlyFolder struct {
	Path   string `json:"path"`          // in the library
	Videos int    `json:"videos"`        // that wait for it
	ID     string `json:"id,omitempty"`  // for PATCH /sources/{id}; only for administrators
	Dir    string `json:"dir,omitempty"` // on its node; only for administrators
}

// SpaceFile is a video in a [SpaceReport].
type SpaceFile struct {
	ID       string  `json:"id"`
	Path     string  `json:"path"`
	Codec    string  `json:"codec"`
	Bytes    int64   `json:"size_bytes"`
	Duration float64 `json:"duration_seconds"`

	State   SpaceState  `json:"state"`                 // converting, waiting, replaced, damaged or stays
	Reason  SpaceReason `json:"reason,omitempty"`      // why it waits or stays; the manual lists the codes
	Details string      `json:"reason_text,omitempty"` // in English, if there is more to say

	Expected int64         `json:"expected_size_bytes,omitzero"` // missing if it will probably stay
	Sample   *SampleRecipe `json:"sample,omitempty"`             // the body for POST /convert/preview, while it waits or is converted

	Job      string   `json:"job_id,omitempty"`
	Progress float64  `json:"progress,omitzero"` // 0 to 100
	Machines int      `json:"machines,omitzero"` // that work on it now
	ETA      *float64 `json:"eta_seconds,omitempty"`

	Original  int64     `json:"original_size_bytes,omitzero"` // of a replaced video
	UndoUntil time.Time `json:"undo_until,omitzero"`          // missing if its original is gone, or no rule has replaced it

	CheckedAt time.Time `json:"checked_at,omitzero"`         // by POST /check with remember
	Damaged   bool      `json:"damaged,omitempty"`           // by that check, whatever the state is
	DamageAt  *float64  `json:"damage_at_seconds,omitempty"` // of the first damage, if that is known
}

// SampleRecipe is the conversion that a rule asks for.
type SampleRecipe struct {
	InputFile    string          `json:"input_file"`
	OutputFormat string          `json:"output_format"`
	Options      json.RawMessage `json:"options"`
}

// SpaceReport returns a page of the report for a folder. The query has the parameters of GET /space.
func (c *Client) SpaceReport(ctx context.Context, query url.Values) (SpaceReport, error) {
	return get[SpaceReport](ctx, c, "/space?"+query.Encode())
}

// UndoReplacement puts back the original of a replaced video.
func (c *Client) UndoReplacement(ctx context.Context, id string) error {
	return c.call(ctx, http.MethodPost, "/space/"+url.PathEscape(id)+"/undo", nil, nil)
}

// CompareWithOriginal returns a frame of a replaced video, and the same of its original.
func (c *Client) CompareWithOriginal(ctx context.Context, id string) (Preview, error) {
	return get[Preview](ctx, c, "/space/"+url.PathEscape(id)+"/comparison")
}
