package api

import (
	"math"
	"time"
)

// Waveform is the loudness of an audio file from start to end.
type Waveform struct {
	Version int   `json:"version"`
	Peaks   []int `json:"peaks"` // 800 numbers from 0 to 255; the loudest peak is 255
}

// WireTime returns t as the API sends it: in UTC and truncated to milliseconds, which every
// language can parse.
func WireTime(t time.Time) time.Time {
	if t.IsZero() {
		return time.Time{}
	}
	return t.UTC().Truncate(time.Millisecond)
}

// Done is the response to a request that returns no data.
type Done struct {
	OK bool `json:"ok"`
}

// ShownPassword is a request that needs a password.
type ShownPassword struct {
	Password string `json:"password"`
}

// Brought is the response to an upload through a public link.
type Brought struct {
	OK   bool   `json:"ok"`
	Name string `json:"name"` // the name as sent; the name in the library is not disclosed
}

// Embedded is an oEmbed preview of a public link (https://oembed.com).
type Embedded struct {
	Version  string `json:"version"`
	Type     string `json:"type"`
	Title    string `json:"title"`
	Author   string `json:"author_name"`
	Provider string `json:"provider_name"`
	Home     string `json:"provider_url"`

	Picture string `json:"thumbnail_url,omitempty"`
	Width   int    `json:"thumbnail_width,omitempty"`
	Height  int    `json:"thumbnail_height,omitempty"`

	HTML         string `json:"html,omitempty"` // a frame with the small player, if the link allows embedding
	PlayerWidth  int    `json:"width,omitempty"`
	PlayerHeight int    `json:"height,omitempty"`
}

// AppForm holds the parameters of every Subsonic request.
type AppForm struct {
	User  string `json:"u"`
	Token string `json:"t"` // MD5 of the password and the salt
	Salt  string `json:"s"`
}

// Founder is a request to create the first administrator.
type Founder struct {
	Token    string `json:"token"` // token from the setup link that the node printed
	Username string `json:"username"`
	Password string `json:"password"`
}

// SignIn is a request to sign in.
type SignIn struct {
	Username string `json:"username"`
	Password string `json:"password"`
	Code     string `json:"code,omitempty"` // two-factor code, if the account needs one
}

// Joining is a request to start single sign-on.
type Joining struct {
	Invitation string `json:"invitation,omitempty"` // token from the invitation link, if any
}

// TaskProgress is the progress of a running task.
type TaskProgress struct {
	Fraction float64 `json:"fraction"`          // 0 to 1
	Speed    float64 `json:"speed,omitempty"`   // seconds of media per second; 0 if unknown
	Waiting  bool    `json:"waiting,omitempty"` // the task is queued on its node behind others
	Moved    int64   `json:"moved,omitempty"`   // bytes fetched, written and stored; shows activity when the other fields do not change

	Fetching bool    `json:"fetching,omitempty"` // the task does not have its input yet
	FPS      float64 `json:"fps,omitempty"`      // frames encoded per second; 0 if unknown
	Size     int64   `json:"size,omitempty"`     // expected bytes of its output; 0 if unknown

	Phase     string  `json:"phase,omitempty"`      // as in [Task]
	PhaseDone float64 `json:"phase_done,omitempty"` // 0 to 1
	PhaseLeft float64 `json:"phase_left,omitempty"` // seconds until that phase ends, or else the encoder; 0 if unknown
}

// Round2 rounds x to two decimals, as the API sends numbers.
func Round2(x float64) float64 {
	if math.IsNaN(x) || math.IsInf(x, 0) {
		return 0 // JSON cannot represent NaN or infinity
	}
	return math.Round(x*100) / 100
}
