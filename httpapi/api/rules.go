package api

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"time"
)

// NewRule describes a rule. It needs a preset, and one of folder, playlist and next_episodes.
type NewRule struct {
	Folder       *string `json:"folder,omitempty"`        // a path, with its subfolders; / is the whole library
	Playlist     string  `json:"playlist,omitempty"`      // id of one of the caller's playlists
	NextEpisodes int     `json:"next_episodes,omitempty"` // this many of each series that the caller is watching
	Preset       string  `json:"preset"`                  // name; the rule keeps a copy of it

	Codecs     []string `json:"codecs,omitempty"`       // only files whose video has one of these codecs; for songs, their audio
	NotCodecs  []string `json:"not_codecs,omitempty"`   // only files that have none of them
	MinHeight  int      `json:"min_height,omitempty"`   // pixels; a wide film counts as the 16:9 frame of its width
	MaxHeight  int      `json:"max_height,omitempty"`   // pixels
	MinBitRate int64    `json:"min_bit_rate,omitempty"` // bits per second, of the whole file
	MinAgeDays int      `json:"min_age_days,omitempty"` // since the file was modified or, if that is unknown, added

	MaxBytes int64   `json:"max_bytes,omitempty"` // storage limit for the rule's versions
	Replace  bool    `json:"replace,omitempty"`   // replace the originals in the folder, if the result is smaller and as good
	MinSSIM  float64 `json:"min_ssim,omitempty"`  // SSIM that a video needs for that, instead of the visual score

	AllowConvertOnly bool `json:"allow_convert_only,omitempty"` // convert-only nodes may make what replaces the originals
}

// Values of Rule.Status.
const (
	RuleActive    = "active"
	RulePaused    = "paused"
	RuleFull      = "full"
	RuleOrphaned  = "orphaned"
	RuleOverQuota = "over_quota"
)

// Rule converts files by itself, now and later.
type Rule struct {
	ID string `json:"id"`
	NewRule
	PlaylistName string          `json:"playlist_name,omitempty"`
	Format       string          `json:"format"`
	Options      json.RawMessage `json:"options"`
	// active, paused, full (at its storage limit), over_quota (its owner has too little space) or orphaned (its folder or playlist is gone)
	Status    string    `json:"status"`
	CreatedAt time.Time `json:"created_at"`

	Converting int   `json:"converting"` // number of files
	Versions   int   `json:"versions"`
	Bytes      int64 `json:"size_bytes"` // of the versions
	Failed     int   `json:"failed"`
	Skipped    int   `json:"skipped"`     // files whose job was canceled, or whose result was not kept
	Replaced   int   `json:"replaced"`    // originals
	Saved      int64 `json:"saved_bytes"` // by replacing them, once they have expired

	Remaining *RulePreview  `json:"remaining,omitempty"` // included only when a single rule is requested
	Problems  []RuleProblem `json:"problems,omitempty"`  // likewise: up to 100 failed and 100 skipped files
}

// RuleProblem says why a rule has no result for a file.
type RuleProblem struct {
	MediaID string `json:"media_id"`
	Path    string `json:"path"`
	Reason  string `json:"reason"`
	Failed  bool   `json:"failed,omitempty"` // otherwise it was skipped
}

// RulePreview says what a rule has yet to do. The expectations are for typical content, and can be off by half or more.
type RulePreview struct {
	Files      int     `json:"files"`
	OverLimit  int     `json:"files_over_limit,omitempty"` // further files, which do not fit within max_bytes
	Waiting    string  `json:"waiting,omitempty"`          // why some of the files cannot be converted now
	InputBytes int64   `json:"input_size_bytes"`
	Bytes      int64   `json:"expected_size_bytes"`
	Seconds    float64 `json:"expected_seconds"` // if the nodes have no other work
}

// RuleList has the caller's rules, oldest first.
type RuleList struct {
	Rules []Rule `json:"rules"`
}

// RuleChange changes a rule. Missing fields stay as they are.
type RuleChange struct {
	Paused   *bool  `json:"paused,omitempty"`    // pausing cancels its conversions, and keeps its versions
	MaxBytes *int64 `json:"max_bytes,omitempty"` // 0 removes the limit
}

func rulePath(id string) string { return "/rules/" + url.PathEscape(id) }

// Rules lists the user's rules.
func (c *Client) Rules(ctx context.Context) ([]Rule, error) {
	list, err := get[RuleList](ctx, c, "/rules")
	return list.Rules, err
}

// Rule returns a rule with its remaining work and its problems.
func (c *Client) Rule(ctx context.Context, id string) (Rule, error) {
	return get[Rule](ctx, c, rulePath(id))
}

// PreviewRule returns what a rule would do, without adding it.
func (c *Client) PreviewRule(ctx context.Context, ask NewRule) (RulePreview, error) {
	return send[RulePreview](ctx, c, http.MethodPost, "/rule-previews", ask)
}

// AddRule adds a rule, which starts at once. If the user has the same rule already, it returns that.
func (c *Client) AddRule(ctx context.Context, ask NewRule) (Rule, error) {
	return send[Rule](ctx, c, http.MethodPost, "/rules", ask)
}

// ChangeRule pauses or resumes a rule, or changes its storage limit.
func (c *Client) ChangeRule(ctx context.Context, id string, change RuleChange) (Rule, error) {
	return send[Rule](ctx, c, http.MethodPatch, rulePath(id), change)
}

// RetryRule has a rule try its failed and skipped files again.
func (c *Client) RetryRule(ctx context.Context, id string) error {
	return c.call(ctx, http.MethodPost, rulePath(id)+"/retry", nil, nil)
}

// DeleteRule deletes a rule and its versions.
func (c *Client) DeleteRule(ctx context.Context, id string) error {
	return c.call(ctx, http.MethodDelete, rulePath(id), nil, nil)
}
