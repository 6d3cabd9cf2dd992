package settings

import (
	"cmp"
	"errors"
	"reflect"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
)

func (c call) showSettings() error {
	_, agreed := c.View().Settings()
	s := c.Settings()
	answer := api.MeshSettings{Settings: Shown(c.View(), s), Agreed: agreed, ChangedAt: api.WireTime(s.ChangedAt)}
	answer.Offline = c.View().OfflineMode()
	if c.Query("fields") == "true" {
		answer.Fields = api.SettingFields()
	}
	if agreed && c.Caller().User.Role == state.Admin && c.Overruled != nil {
		answer.Overruled = c.Overruled(c.R().Context())
	}
	return c.SendJSON(answer)
}

// settingsChange holds the settings to change.
type settingsChange struct{ *api.Settings }

// settingsTries is how often a change is attempted when concurrent changes interfere.
const settingsTries = 5

// changeSettings updates the settings that the request names.
func (c call) changeSettings() error {
	body, err := endpoint.ReadJSONText(c, api.MaxJSON)
	if err != nil {
		return err
	}
	for try := 1; ; try++ {
		before := c.Settings()
		if before.Changed == 0 {
			before.CutOff = state.DefaultCutOff // the mesh has no settings yet
		}
		before.Offline = c.View().OfflineMode()
		ask := settingsOf(before)
		shown := formatTelevisions(c.View(), before.Televisions)
		ask.Televisions = shown
		if err := endpoint.ReadObject(body, &ask); err != nil {
			return err
		}
		now, err := readSettings(ask, before)
		if err != nil {
			return err
		}
		c.switchOfflineMode(&now, before, body)
		if ask.Televisions != shown {
			if now.Televisions, err = c.parseTelevisions(ask.Televisions); err != nil {
				return err
			}
		}
		_, err = c.Propose(state.SetSettings{Settings: now, Before: before.Changed, At: c.Env.Now().UTC()})
		if err == nil {
			return c.showSettings()
		}
		if !errors.Is(err, state.ErrStale) || try == settingsTries {
			return err
		}
		c.Agreed(0) // another change was committed
	}
}

// eachSetting calls f with the API field and the stored field of each setting that is not converted
// by hand.
func eachSetting(wire *api.Settings, stored *state.Settings, f func(name string, wire, stored reflect.Value)) {
	for i, field := range api.SettingFields() {
		if field.State == "-" {
			continue
		}
		in := reflect.ValueOf(stored).Elem()
		for name := range strings.SplitSeq(field.State, ".") {
			in = in.FieldByName(name)
		}
		f(field.Name, reflect.ValueOf(wire).Elem().Field(i), in)
	}
}

// Shown returns settings as the API shows them, without secrets.
func Shown(view *state.View, s state.Settings) api.Settings {
	shown := settingsOf(s)
	shown.Televisions = formatTelevisions(view, s.Televisions)
	return shown
}

// settingsOf converts settings to their API type.
func settingsOf(s state.Settings) (out api.Settings) {
	eachSetting(&out, &s, func(_ string, wire, stored reflect.Value) {
		switch v := stored.Interface().(type) {
		case time.Duration:
			wire.SetInt(int64(v / time.Second))
		case state.Limit:
			if n, limited := v.Max(); limited {
				wire.Set(reflect.ValueOf(&n))
			}
		default:
			wire.Set(stored.Convert(wire.Type()))
		}
	})
	out.Upgrade, out.OIDCSignup = api.FinishUpgrade, cmp.Or(out.OIDCSignup, string(state.SignupInvite))
	out.DetectIntros, out.ZoneWait = !s.NoIntros, int64(s.Zones.Grace()/time.Second)
	if s.Hold {
		out.Upgrade = api.HoldUpgrade
	}
	if by := s.Provider; by.AdminClaim != "" {
		out.OIDCAdmin = by.AdminClaim + "=" + by.AdminValue
	}
	if out.TMDBKey != "" {
		out.TMDBKey = api.HiddenSecret
	}
	if out.OIDCSecret != "" {
		out.OIDCSecret = api.HiddenSecret
	}
	return out
}

// maxSettingSeconds is a number of seconds above any valid setting that still fits in a Duration.
const maxSettingSeconds = 100 * 365 * 24 * 3600

// readSettings converts settings from their API type, and validates them.
func readSettings(s api.Settings, old state.Settings) (now state.Settings, err error) {
	now = old
	now.NoIntros = !s.DetectIntros
	if now.Hold = s.Upgrade == api.HoldUpgrade; !now.Hold && s.Upgrade != api.FinishUpgrade {
		return now, state.InvalidField("upgrade", "%q: must be finish or hold", state.Shorten(s.Upgrade))
	}
	eachSetting(&s, &now, func(name string, wire, stored reflect.Value) {
		switch to := stored.Addr().Interface().(type) {
		case *time.Duration:
			*to = time.Duration(min(max(wire.Int(), -1), maxSettingSeconds)) * time.Second
		case *state.Limit:
			if *to = (state.Limit{}); !wire.IsNil() {
				*to = state.AtMost(wire.Elem().Int())
			}
			if !wire.IsNil() && wire.Elem().Int() < 0 {
				err = cmp.Or[error](err, state.InvalidField(name, "must be 0 or more, or null for no limit"))
			}
		default:
			stored.Set(wire.Convert(stored.Type()))
		}
	})
	switch now.Zones.Wait {
	case 0:
		now.Zones.Wait = time.Second // zero would mean the default
	case state.DefaultZoneWait:
		now.Zones.Wait = 0 // so that a mesh below OfflineLevel can change other settings
	}
	if s.TMDBKey == api.HiddenSecret {
		now.Online.TMDBKey = old.Online.TMDBKey
	}
	if err = cmp.Or(err, readProvider(&now.Provider, s.OIDCAdmin, old.Provider)); err != nil {
		return now, err
	}
	if _, err := ParsePublicURL(now.PublicURL); err != nil {
		return now, state.InvalidField("public_url",
			"%q: must be http://HOST or https://HOST, as people type it and without the path of a page, or empty", state.Shorten(now.PublicURL))
	}
	return now, now.Check()
}

// readProvider completes the single sign-on settings.
func readProvider(now *state.Provider, admin string, old state.Provider) error {
	now.AdminClaim, now.AdminValue, _ = strings.Cut(admin, "=")
	now.Issuer, now.Client, now.Name = strings.TrimSpace(now.Issuer), strings.TrimSpace(now.Client), strings.TrimSpace(now.Name)
	switch {
	case now.Secret != api.HiddenSecret:
	case now.Issuer == old.Issuer:
		now.Secret = old.Secret
	case now.Issuer == "":
		now.Secret = ""
	default: // otherwise one could obtain the secret by setting one's own provider
		return state.InvalidField("oidc_secret", "belongs to the previous provider: send the new provider's secret, or an empty one")
	}
	if *now == (state.Provider{Signup: state.SignupInvite}) {
		*now = state.Provider{}
	}
	return nil
}
