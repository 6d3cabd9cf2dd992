package state

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode"

	"malla/cluster/memdb"
)

// SettingsLevel is the first format level with mesh-wide settings.
const SettingsLevel = 5

// HoldLevel is the first format level at which the settings can hold back an upgrade.
const HoldLevel = 7

// A Signup says who may create an account.
type Signup string

const (
	SignupOpen     Signup = "open"     // anyone
	SignupApproval Signup = "approval" // anyone, with an administrator's approval
	SignupInvite   Signup = "invite"   // only with an invitation
	SignupClosed   Signup = "closed"   // nobody; the first administrator uses the one-time link
)

// Settings are the mesh-wide settings.
type Settings struct {
	Signup      Signup        `json:"signup"`
	PublicURL   string        `json:"public_url,omitempty"` // URL of the mesh for users; empty means the address of the request
	Copies      int           `json:"copies"`               // of every chunk, on different nodes
	Ack         string        `json:"ack"`                  // copies that must be durable before a write is acknowledged: majority or all
	Voters      int           `json:"voters"`               // number of Raft voters, if there are enough nodes
	TrashKeep   time.Duration `json:"trash_keep"`           // how long deleted items can be restored; 0 deletes at once
	JobsKeep    time.Duration `json:"jobs_keep"`            // how long ended jobs are listed
	MaxDuration time.Duration `json:"max_duration"`         // of an imported song or film
	NoIntros    bool          `json:"no_intros,omitempty"`  // do not search episodes for intros; since IntroLevel
	CutOff      time.Duration `json:"cut_off"`              // how long a node cut off from the mesh keeps working normally; 0 means forever
	Offline     bool          `json:"offline,omitempty"`    // see [View.OfflineMode]; since DurableLevel
	Limits      Limits        `json:"limits,omitzero"`      // default limits for users
	Provider    Provider      `json:"provider,omitzero"`    // single sign-on
	Hold        bool          `json:"hold,omitempty"`       // do not raise the format level; since HoldLevel
	Televisions Televisions   `json:"televisions,omitzero"` // what TVs can see; since PlaceLevel
	Jellyfin    bool          `json:"jellyfin,omitempty"`   // serve Jellyfin's API; since JellyfinLevel
	Online      Online        `json:"online,omitzero"`      // metadata services; since OnlineLevel
	Zones       ZoneSettings  `json:"zones,omitzero"`       // since OfflineLevel
	Analysis    Analysis      `json:"analysis,omitzero"`    // since UnhashedLevel

	SoftwarePlayback bool `json:"software_playback,omitempty"` // streams use no graphics card; since PreserveLevel

	// Unsynced lists the nodes that have not yet reported, since Offline was turned off, that no upload
	// waits there. It has their IDs between spaces. Since DurableLevel.
	Unsynced string `json:"unsynced,omitempty"`

	Changed   uint64    `json:"changed"` // log index of the last change
	ChangedAt time.Time `json:"changed_at"`
}

var settings = table[Settings]{Table: memdb.Table[Settings]{
	Name: "settings",
	Indexes: memdb.Indexes[Settings]{
		"id": memdb.Unique(func(*Settings) string { return key("mesh") }),
	},
}}

// The usual values of CutOff. There is no flag for it.
const (
	DefaultCutOff = time.Minute
	// OfflineCutOff is for offline mode. A home keeps its library through any likely outage, and a
	// user who is removed meanwhile keeps access there for as long.
	OfflineCutOff = 30 * 24 * time.Hour
)

// Limits of settings. For a cut-off of more than a year, use 0 (forever).
const (
	MaxCopies      = 9
	MaxVoters      = 7
	MinCutOff      = 10 * time.Second
	MaxCutOff      = 365 * 24 * time.Hour
	MaxMaxDuration = 10 * 365 * 24 * time.Hour
)

// Check returns an error for the first invalid setting.
func (s Settings) Check() error {
	switch s.Signup {
	case SignupOpen, SignupApproval, SignupInvite, SignupClosed:
	default:
		return InvalidField("signup", "%q: want open, approval, invite or closed", s.Signup)
	}
	if u := s.PublicURL; u != "" && !strings.HasPrefix(u, "http://") && !strings.HasPrefix(u, "https://") ||
		len(u) > 500 || strings.ContainsFunc(u, unicode.IsSpace) {
		return InvalidField("public_url", "%q: want http://… or https://…, or leave it empty to use the address of each request", u)
	}
	switch {
	case s.Copies < 1 || s.Copies > MaxCopies:
		return InvalidField("copies", "%d: want 1 to %d", s.Copies, MaxCopies)
	case s.Ack != "majority" && s.Ack != "all":
		return InvalidField("ack", "%q: want majority or all", s.Ack)
	case s.Voters < 1 || s.Voters > MaxVoters || s.Voters%2 == 0:
		return InvalidField("voters", "%d: want 1, 3, 5 or 7; an even number survives no more failures than the odd number below it", s.Voters)
	case s.TrashKeep < 0 || s.TrashKeep > MaxTrashKeep:
		return InvalidField("trash_keep", "want a time up to ten years (3650d), or 0 to delete at once")
	case s.JobsKeep <= 0 || s.JobsKeep > MaxJobRetention:
		return InvalidField("jobs_keep", "want a time such as 30d, at most ten years (3650d)")
	case s.MaxDuration <= 0 || s.MaxDuration > MaxMaxDuration:
		return InvalidField("max_duration", "want a time such as 100h, at most ten years (3650d)")
	case s.CutOff != 0 && (s.CutOff < MinCutOff || s.CutOff > MaxCutOff):
		return InvalidField("cut_off", "want a time from 10s to a year (365d), or 0 for never")
	}
	if err := cmp.Or(s.Limits.Check(), s.Online.Check(), s.Zones.Check(), s.Analysis.check()); err != nil {
		return err
	}
	return s.Provider.Check()
}

// SetSettings replaces the mesh settings. Before is the log index of the last change that the
// caller has seen, or 0 if there are no settings yet. It fails with Stale if they have changed
// since, so that no update is lost.
type SetSettings struct {
	Settings Settings  `json:"settings"`
	Before   uint64    `json:"before,omitempty"`
	At       time.Time `json:"at"`
}

func (c SetSettings) level() int {
	if c.Settings.SoftwarePlayback {
		return PreserveLevel
	}
	if c.Settings.Analysis != (Analysis{}) {
		return UnhashedLevel
	}
	if c.Settings.Offline || c.Settings.Unsynced != "" {
		return DurableLevel
	}
	if c.Settings.Zones != (ZoneSettings{}) {
		return OfflineLevel
	}
	if c.Settings.Online != (Online{}) {
		return OnlineLevel
	}
	if c.Settings.Jellyfin {
		return JellyfinLevel
	}
	if c.Settings.NoIntros {
		return IntroLevel
	}
	if c.Settings.Hold {
		return HoldLevel
	}
	return c.Settings.Televisions.level()
}

func (c SetSettings) apply(t *tx) (string, error) {
	if err := c.Settings.Check(); err != nil {
		return "", err
	}
	old := cmp.Or(settings.Get(t.records, "id", key("mesh")), &Settings{})
	if old.Changed != c.Before {
		return "", Errorf(Stale, "somebody else has just changed the settings: review them and try again")
	}
	if c.Settings.Televisions != old.Televisions { // a deleted user or playlist must not block other changes
		if err := t.checkTelevisions(c.Settings.Televisions); err != nil {
			return "", err
		}
	}
	s := c.Settings
	s.Changed, s.ChangedAt = t.index, c.At
	settings.put(t, &s)
	return "", nil
}

// Settings returns the mesh settings, or false if none have been committed, for example while a
// node runs an older version. Each node then uses its flags.
func (v *View) Settings() (Settings, bool) {
	return deref(settings.Get(v.records, "id", key("mesh")))
}

// OfflineMode reports whether nodes keep working without a majority. A mesh at OfflineLevel has no
// such setting, so the answer is what the upgrade would choose.
func (v *View) OfflineMode() bool {
	s, agreed := v.Settings()
	return s.Offline || agreed && v.ImpliesOfflineMode(s)
}

// ImpliesOfflineMode reports whether the mesh is at OfflineLevel, and s would turn offline mode on.
func (v *View) ImpliesOfflineMode(s Settings) bool {
	return v.Level() == OfflineLevel && v.expectsOutages(s)
}

// MayHoldUploads reports whether a node may have waiting uploads that it has not reported.
func (v *View) MayHoldUploads(node NodeID) bool {
	if v.IsConvertOnly(node) {
		return false
	}
	s, _ := v.Settings()
	s.CutOff = OfflineCutOff // at OfflineLevel, a node may have missed that it was shortened
	return s.Offline || v.ImpliesOfflineMode(s) || slices.Contains(strings.Fields(s.Unsynced), string(node))
}

// expectsOutages reports whether a mesh has several zones and a long cut-off.
func (v *View) expectsOutages(s Settings) bool {
	zones := map[string]bool{}
	for n := range nodes.Each(v.records, "id", "") {
		zones[n.Zone] = true
	}
	return len(zones) > 1 && (s.CutOff == 0 || s.CutOff >= time.Hour)
}

// chooseOfflineMode migrates the settings to DurableLevel. At OfflineLevel, every new mesh got
// OfflineCutOff.
func (t *tx) chooseOfflineMode() {
	s, agreed := t.view().Settings()
	switch {
	case agreed && t.view().expectsOutages(s):
		s.Offline = true
	case s.CutOff == OfflineCutOff && t.view().Level() == OfflineLevel:
		s.CutOff = DefaultCutOff
	default:
		return
	}
	s.Changed = t.index
	settings.put(t, &s)
}

// AdmitsStrangers reports whether anyone can get an account without an invitation or approval.
func (s Settings) AdmitsStrangers() bool {
	return s.Signup == SignupOpen || s.Provider.Issuer != "" && s.Provider.Signup == SignupOpen
}
