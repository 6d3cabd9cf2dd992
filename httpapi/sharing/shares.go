package sharing

import (
	"strconv"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/links"
	"malla/httpapi/podcast"
	"malla/node/library"
	"malla/node/media"
)

// share creates a public link to the caller's item, valid for ?minutes= (default 60). For
// compatibility, the value is clamped to between one minute and seven days.
func (c call) share() error {
	if err := c.checkLinkScope(state.OneItem); err != nil {
		return err
	}
	m, err := c.Library().Own(c.Param("ref"))
	if err != nil {
		return err
	}
	minutes := 60
	if text := c.Query("minutes"); text != "" {
		if minutes, err = strconv.Atoi(text); err != nil {
			return state.InvalidField("minutes", "must be a whole number")
		}
	}
	minutes = min(max(minutes, 1), int(state.MaxShareTime.Minutes()))
	token := auth.NewShareToken()
	id, _ := auth.ShareIDOf(token)
	now, ttl := c.Env.Now().UTC(), time.Duration(minutes)*time.Minute
	if _, err := c.Propose(state.AddShare{ID: id, Owner: c.UserID(), Media: m.ID, For: ttl, At: now}); err != nil {
		return err
	}
	base := c.BaseURL()
	return c.SendJSON(api.Shared{
		URL:       base + "/s/" + token,
		ExpiresIn: minutes,
		ID:        string(id),
		ExpiresAt: api.WireTime(now.Add(ttl)),
		Page:      base + endpoint.LinkPath + token,

		LinkAddresses: addressesOf(base+endpoint.LinkPath+token, &m),
	})
}

// checkLinkScope refuses a token that may not do itself what a link of that kind lets visitors do.
func (c call) checkLinkScope(kind state.Scope) error {
	if kind == state.Inbox && c.Caller().CheckScope(auth.Upload) != nil {
		return state.Errorf(state.Denied, "this link lets others upload, so the token needs the scope upload too: create one with both")
	}
	if kind != state.Inbox && c.Caller().CheckScope(auth.Read) != nil {
		return state.Errorf(state.Denied, "this link lets others download, so the token needs the scope read too: create one with both")
	}
	return nil
}

// addressesOf returns the addresses below the page of a link. only is its item, or nil if it can have several.
func addressesOf(page string, only *state.Media) api.LinkAddresses {
	all := api.LinkAddresses{Player: page + links.PlayerPath}
	if only == nil {
		return all
	}
	file := page + "/media/" + string(only.ID)
	all.Poster = file + "/poster?size=1280"
	if only.Within == nil { // a track of a cue sheet has no stream
		all.Stream = file + "/hls/" + endpoint.MasterPart
	}
	if only.IsLadder() {
		all.Manifest = file + "/hls/" + media.LadderManifest
	}
	return all
}

// makeShare creates a public link of any kind.
func (c call) makeShare() error {
	var ask api.NewShare
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	now := c.Env.Now().UTC()
	s := state.Share{Owner: c.UserID(), CreatedAt: now, ExpiresAt: now.Add(state.MaxShareTime)}
	if err := c.Library().Link(&s, library.LinkTarget{Media: ask.Media, Album: ask.Album, Playlist: ask.Playlist, Inbox: ask.Inbox}); err != nil {
		return err
	}
	if err := c.checkLinkScope(s.Scope); err != nil {
		return err
	}
	if err := c.applyShareTerms(&s, ask.ShareTerms); err != nil {
		return err
	}
	token := auth.NewShareToken()
	s.ID, _ = auth.ShareIDOf(token)
	if _, err := c.Propose(state.OpenLink{Share: s}); err != nil {
		return err
	}
	told, base := c.shareOf(&s), c.BaseURL()
	told.Page = base + endpoint.LinkPath + token
	if s.Scope != state.Inbox {
		told.URL, told.Feed = base+"/s/"+token, told.Page+"/"+podcast.Name
		told.LinkAddresses = addressesOf(told.Page, c.View().Item(s.Media))
	}
	if told.Manifest != "" {
		told.Feed = "" // podcast apps cannot play a ladder
	}
	return c.SendJSON(told)
}

// applyShareTerms applies the requested options to a link.
func (c call) applyShareTerms(s *state.Share, ask api.ShareTerms) error {
	set(&s.Title, ask.Title)
	set(&s.Downloads, ask.Downloads)
	set(&s.Room, ask.Room)
	set(&s.AnyVersion, ask.AnyVersion)
	set(&s.Embed, ask.Embed)
	set(&s.CDN, ask.CDN)
	if err := setTime("starts_at", &s.StartsAt, ask.StartsAt, ""); err != nil {
		return err
	}
	if err := setTime("expires_at", &s.ExpiresAt, ask.ExpiresAt, "never"); err != nil {
		return err
	}
	if ask.Password == nil || *ask.Password == "" {
		set(&s.Password, ask.Password)
		return nil
	}
	hashed, err := c.Passwords.Hash(c.R().Context(), *ask.Password)
	if err != nil {
		return err
	}
	s.Password = hashed
	return nil
}

func set[T any](to, from *T) {
	if from != nil {
		*to = *from
	}
}

// setTime parses text into *to, unless text is nil. The value none stands for the zero time.
func setTime(field string, to *time.Time, text *string, none string) error {
	if text == nil {
		return nil
	}
	if *text == none {
		*to = time.Time{}
		return nil
	}
	at, err := time.Parse(time.RFC3339, *text)
	if err != nil {
		return state.InvalidField(field, "must be a time such as 2027-01-31T18:00:00Z, or %q", none)
	}
	*to = at.UTC()
	return nil
}

// changeShare changes the options of a link.
func (c call) changeShare() error {
	var ask api.ShareTerms
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	for s := range c.View().SharesOf(c.UserID()) {
		if s.ID != state.ShareID(c.Param("id")) {
			continue
		}
		if err := c.checkLinkScope(s.Scope); err != nil {
			return err
		}
		changed := *s
		if err := c.applyShareTerms(&changed, ask); err != nil {
			return err
		}
		if _, err := c.Propose(state.ChangeLink{
			ID:        s.ID,
			Owner:     s.Owner,
			Terms:     changed.Terms,
			ExpiresAt: changed.ExpiresAt,
			At:        c.Env.Now().UTC(),
		}); err != nil {
			return err
		}
		if ask.AddLeftOut {
			if err := c.Library().CompleteLink(s); err != nil {
				return err
			}
			for now := range c.View().SharesOf(c.UserID()) {
				if now.ID == s.ID {
					changed = *now
				}
			}
		}
		return c.SendJSON(c.shareOf(&changed))
	}
	return state.Errorf(state.NotFound, "no such share")
}

func (c call) listShares() error {
	list := api.ShareList{Shares: []api.Share{}}
	for s := range c.Library().Links() {
		list.Shares = append(list.Shares, c.shareOf(s))
	}
	return c.SendJSON(list)
}

func (c call) shareOf(s *state.Share) api.Share {
	told := api.Share{
		ID:           string(s.ID),
		Token:        string(s.ID),
		Media:        c.Library().LinkTitle(s),
		MediaID:      string(s.Media),
		CreatedAt:    api.WireTime(s.CreatedAt),
		ExpiresAt:    api.WireTime(s.ExpiresAt),
		Scope:        string(s.Scope),
		Ref:          s.Ref,
		Title:        s.Title,
		Protected:    s.Password != "",
		Downloads:    s.Downloads,
		StartsAt:     api.WireTime(s.StartsAt),
		Used:         s.Used,
		UsedAt:       api.WireTime(s.UsedAt),
		Room:         s.Room,
		Got:          s.Got,
		Embed:        s.Embed,
		LeftOutFiles: library.LeftOutPaths(c.View(), s.AsGrant()),
	}
	told.LeftOut = len(told.LeftOutFiles)
	for m := range c.View().LinkedItems(s) {
		if told.Items++; s.Scope == "" {
			told.Media = m.Name
		}
		if s.Scope == "" && m.Content.Kind == "video" {
			told.AnyVersion = new(s.AnyVersion)
		}
		if s.Scope == "" && (m.IsLadder() || s.CDN) {
			told.CDN = new(s.CDN)
		}
	}
	if x, ok := c.View().Trashed(s.Media); ok && s.AnyVersion {
		told.Media, told.AnyVersion = x.Media.Name, new(true)
	}
	return told
}

// unshare revokes a link, given its id or its token.
func (c call) unshare() error {
	id := state.ShareID(c.Param("id"))
	if hashed, ok := auth.ShareIDOf(string(id)); ok {
		id = hashed
	}
	return endpoint.Commit(c, state.RemoveShare{ID: id, Owner: c.UserID()})
}
