package api

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"strings"
	"sync"
	"time"
)

// Settings apply to all nodes of the mesh. Times are in seconds. Limits are the defaults for users
// without their own; null means unlimited.
type Settings struct {
	Signup        string `json:"signup" group:"people" choices:"open,approval,invite,closed" help:"who can create an account: open, approval, invite or closed"`
	PublicURL     string `json:"public_url" group:"people" unit:"url" help:"public address of the mesh, used in links"`
	Copies        int    `json:"copies" group:"safety" help:"copies of every file, on different nodes"`
	Ack           string `json:"ack" group:"safety" choices:"majority,all" help:"copies on disk before an upload is acknowledged: majority or all"`
	Voters        int    `json:"voters" group:"safety" choices:"1,3,5,7" help:"number of voting nodes, if there are enough: 1, 3, 5 or 7"`
	TrashKeep     int64  `json:"trash_keep" group:"keeping" unit:"days" help:"how long deleted files can be restored; 0 deletes immediately"`
	JobsKeep      int64  `json:"jobs_keep" group:"keeping" unit:"days" help:"how long finished conversions are listed"`
	MaxDuration   int64  `json:"max_duration" group:"keeping" unit:"hours" help:"maximum length of a song or video"`
	Offline       bool   `json:"offline" group:"zones" choices:"false,true" help:"let a node that cannot reach the others keep serving, and accept uploads and playlist edits that sync later: true or false"`
	CutOff        int64  `json:"cut_off" group:"zones" unit:"days" help:"how long a node keeps serving while it is offline, even users who were removed meanwhile; 0 for no limit"`
	ZoneWait      int64  `json:"zone_wait" group:"zones" unit:"hours" state:"Zones.Wait" help:"how long a zone can be offline before its files are copied to the others"`
	ZoneBandwidth *int64 `json:"zone_bandwidth" group:"zones" unit:"bytes" state:"Zones.Rate" help:"bytes per second that a node sends for copies in other zones; playback is not limited"`
	ZoneHours     string `json:"zone_hours" group:"zones" state:"Zones.Hours" help:"when copies are made in other zones, such as 22:00-06:00; empty for any time"`
	DetectIntros  bool   `json:"detect_intros" group:"playback" choices:"true,false" state:"-" help:"compare the audio of episodes to find their intros: true or false"`
	PauseAnalysis bool   `json:"pause_analysis" group:"playback" choices:"false,true" state:"Analysis.Paused" help:"stop reading served files in the background for hashes, previews and intros: true or false"`
	AnalysisHours string `json:"analysis_hours" group:"playback" state:"Analysis.Hours" help:"when served files are read in the background, such as 22:00-07:00; empty for any time"`
	Televisions   string `json:"televisions" state:"-" help:"what TVs on the home network show, without a password: off, house, user:NAME or playlist:NAME"`
	Jellyfin      bool   `json:"jellyfin" group:"people" choices:"false,true" help:"allow Jellyfin apps to connect at /jellyfin: true or false"`
	Upgrade       string `json:"upgrade" group:"safety" choices:"finish,hold" state:"-" help:"once all nodes run a new version: finish completes the upgrade, hold waits so that you can downgrade"`
	LimitBytes    *int64 `json:"limit_bytes" group:"limits" unit:"bytes" state:"Limits.Bytes" help:"storage per user, including trash and unfinished uploads"`
	LimitUploads  *int64 `json:"limit_uploads" group:"limits" state:"Limits.Uploads" help:"unfinished uploads per user"`
	LimitJobs     *int64 `json:"limit_jobs" group:"limits" state:"Limits.Jobs" help:"queued and running conversions per user"`
	LimitShares   *int64 `json:"limit_shares" group:"limits" state:"Limits.Shares" help:"active public links per user"`
	LimitRequests *int64 `json:"limit_requests" group:"limits" state:"Limits.Requests" help:"requests per minute, per user and node"`
	OIDCIssuer    string `json:"oidc_issuer" group:"provider" unit:"url" state:"Provider.Issuer" help:"address of the OpenID Connect provider for single sign-on"`
	OIDCClient    string `json:"oidc_client" group:"provider" state:"Provider.Client" help:"client id of the mesh at the provider"`
	OIDCSecret    string `json:"oidc_secret" group:"provider" unit:"secret" state:"Provider.Secret" help:"client secret of the mesh at the provider; it is never shown again"`
	OIDCName      string `json:"oidc_name" group:"provider" state:"Provider.Name" help:"name of the provider on the login button"`
	OIDCAdmin     string `json:"oidc_admin" group:"provider" state:"-" help:"claim and value that make a user an administrator, such as groups=admins"`
	OIDCSignup    string `json:"oidc_signup" group:"provider" choices:"open,approval,invite,closed" state:"Provider.Signup" help:"who can create an account with single sign-on: open, approval, invite or closed"`

	SoftwarePlayback bool `json:"software_playback" group:"playback" choices:"false,true" help:"transcode for playback on the processor, even if a graphics card works: true or false"`

	TMDBKey            string `json:"tmdb_key" group:"online" unit:"secret" state:"Online.TMDBKey" help:"your TMDB API key, to fetch descriptions and posters; it is never shown again; empty turns TMDB off"`
	TMDBLanguage       string `json:"tmdb_language" group:"online" state:"Online.TMDBLanguage" help:"language and country for TMDB, such as es-MX; empty for English"`
	MusicBrainzContact string `json:"musicbrainz_contact" group:"online" state:"Online.MusicBrainzContact" help:"your email address or website, to fetch missing album covers; empty turns MusicBrainz off"`
}

// A SettingField describes a setting for a form or a command.
type SettingField struct {
	Name    string   `json:"name"`
	Help    string   `json:"help"`
	Type    string   `json:"type"`              // text, number, boolean, or limit: a number or null
	Unit    string   `json:"unit,omitempty"`    // unit to display: days, hours, seconds or bytes; or url or secret
	Choices []string `json:"choices,omitempty"` // all allowed values
	Group   string   `json:"group,omitempty"`   // section of the settings page; empty: it has its own form

	State string `json:"-"` // path of its field in the replicated state; "-": it is converted by hand
}

// SettingFields returns the table of settings, built from the struct tags of [Settings], in order.
// The API, the command, the web page and /openapi.json all use it. Bounds are in
// [state.Settings.Check].
var SettingFields = sync.OnceValue(func() (all []SettingField) {
	for _, f := range reflect.VisibleFields(reflect.TypeFor[Settings]()) {
		all = append(all, SettingField{
			Name: f.Tag.Get("json"), Help: f.Tag.Get("help"), Unit: f.Tag.Get("unit"), Group: f.Tag.Get("group"), State: cmp.Or(f.Tag.Get("state"), f.Name),
			Type:    cmp.Or(map[reflect.Kind]string{reflect.String: "text", reflect.Bool: "boolean", reflect.Pointer: "limit"}[f.Type.Kind()], "number"),
			Choices: strings.FieldsFunc(f.Tag.Get("choices"), func(r rune) bool { return r == ',' }),
		})
	}
	return all
})

// Values of the upgrade setting.
const (
	FinishUpgrade = "finish"
	HoldUpgrade   = "hold"
)

// HiddenSecret replaces a secret setting in responses. Writing it back leaves the setting
// unchanged.
const HiddenSecret = "(hidden)"

// MeshSettings is the response to GET /settings.
type MeshSettings struct {
	Settings
	Agreed    bool        `json:"agreed"`              // false: the mesh has no settings yet, and each node uses its flags
	ChangedAt time.Time   `json:"changed_at,omitzero"` // time of the last change
	Overruled []Overruled `json:"overruled,omitempty"` // for administrators: node flags that are ignored because they differ from the settings

	Fields []SettingField `json:"fields,omitempty"` // only with ?fields=true
}

// Overruled is a node's flag that a mesh setting overrides.
type Overruled struct {
	Node    string `json:"node"`
	Setting string `json:"setting"` // as in [Settings]
	Flag    string `json:"flag"`
	Value   string `json:"value"` // value of the flag
	Holds   string `json:"holds"` // value in effect
}

// ShortTime formats a duration as flags and settings accept it: 7d, 12h, 90s.
func ShortTime(d time.Duration) string {
	const day = 24 * time.Hour
	switch {
	case d == 0:
		return "0"
	case d%day == 0:
		return fmt.Sprintf("%dd", d/day)
	case d%time.Hour == 0:
		return fmt.Sprintf("%dh", d/time.Hour)
	case d%time.Minute == 0:
		return fmt.Sprintf("%dm", d/time.Minute)
	}
	return d.String()
}

// Settings returns the settings of the mesh.
func (c *Client) Settings(ctx context.Context) (MeshSettings, error) {
	return get[MeshSettings](ctx, c, "/settings")
}

// Usage returns the caller's usage and limits.
func (c *Client) Usage(ctx context.Context) (Usage, error) { return get[Usage](ctx, c, "/usage") }

// FreeTrash permanently deletes a user's trash. It is for administrators.
func (c *Client) FreeTrash(ctx context.Context, user string) (Emptied, error) {
	return send[Emptied](ctx, c, http.MethodDelete, "/users/"+url.PathEscape(user)+"/trash", nil)
}

// ChangeSettings updates settings of the mesh. The keys of change are the JSON names in [Settings];
// a nil value removes a limit. It is for administrators.
func (c *Client) ChangeSettings(ctx context.Context, change map[string]any) (MeshSettings, error) {
	return send[MeshSettings](ctx, c, http.MethodPatch, "/settings", change)
}
