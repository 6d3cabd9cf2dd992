package api

import (
	"context"
	"net/http"
)

// Preferences say with which tracks a user's videos start, on the web page and in Jellyfin apps.
type Preferences struct {
	AudioLanguage    string `json:"audio_language,omitempty"`    // such as es or pt-BR
	SubtitleLanguage string `json:"subtitle_language,omitempty"` // if omitted, that of the audio preference
	SubtitleMode     string `json:"subtitle_mode,omitempty"`     // when to show subtitles; forced if omitted
}

// PreferencesChange is the request to change preferences. Omitted fields are unchanged.
type PreferencesChange struct {
	AudioLanguage    *string `json:"audio_language,omitempty"`    // "" removes it
	SubtitleLanguage *string `json:"subtitle_language,omitempty"` // "" removes it
	SubtitleMode     *string `json:"subtitle_mode,omitempty"`
}

// Preferences returns the caller's preferences.
func (c *Client) Preferences(ctx context.Context) (Preferences, error) {
	return get[Preferences](ctx, c, "/preferences")
}

// SetPreferences changes the caller's preferences.
func (c *Client) SetPreferences(ctx context.Context, to PreferencesChange) (Preferences, error) {
	return send[Preferences](ctx, c, http.MethodPatch, "/preferences", to)
}
