package library

import "malla/httpapi/api"

func (c call) showPreferences() error {
	l := c.Library().Languages()
	return c.SendJSON(api.Preferences{AudioLanguage: l.Audio, SubtitleLanguage: l.Subtitles, SubtitleMode: l.Mode})
}

func (c call) changePreferences() error {
	var ask api.PreferencesChange
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	if err := c.Library().SetLanguages(ask.AudioLanguage, ask.SubtitleLanguage, ask.SubtitleMode); err != nil {
		return err
	}
	return c.showPreferences()
}
