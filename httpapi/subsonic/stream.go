package subsonic

import (
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"malla/cluster/state"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/node/library"
)

// sendSong sends a song: the original file, or a transcoded version if the app asks for one and
// is not downloading.
func (c call) sendSong(args url.Values, saved bool) error {
	m, err := c.Library().Playable(args.Get("id"))
	if err != nil {
		return err
	}
	if sound := TranscodingOf(&m, args); !saved && sound.Kilobits > 0 {
		version := c.Library().BestVersion(&m, func(version *state.Media) bool { return c.View().IsRuleVersion(version) && sound.isMetBy(version) })
		if !c.View().IsRuleVersion(version) || !sound.isMetBy(version) {
			return c.sendTranscoded(m, sound)
		}
		m = *version
	}
	if saved {
		c.W().Header().Set("Content-Disposition", "attachment")
	}
	return c.SendFile(m, endpoint.SendOptions{})
}

// sendTranscoded sends a song, transcoding it on the fly.
func (c call) sendTranscoded(m state.Media, sound Transcoding) error {
	if err := c.View().CheckAvailable(&m); err != nil {
		return err
	}
	audio, err := c.OpenAudio(m, &sound.Format, sound.Kilobits, sound.From)
	if err != nil {
		return err
	}
	defer audio.Close()
	return c.SendAudio(m, audio, endpoint.SendOptions{
		ETag:   fmt.Sprintf("%s-%s-%d-%g", m.Content.Blob.Ref.Short(), sound.Format, sound.Kilobits, sound.From),
		Header: http.Header{"Content-Type": {ContentTypes[sound.Format]}, "Content-Disposition": {"inline"}},
	})
}

// redirectToVideo redirects to the HLS stream of a film, or to its first subtitle track, with a signed
// URL that needs no password.
func (c call) redirectToVideo(id string, captions bool) error {
	m, err := c.Library().Playable(id)
	if err != nil {
		return err
	}
	part := endpoint.MasterPart
	if captions {
		all := library.Captions(c.View(), &m)
		if len(all) == 0 {
			return state.Errorf(state.NotFound, "the video has no text subtitles")
		}
		part = all[0].Part
	}
	query, _ := c.env.Links.SignFor(c.Caller(), m.ID, auth.MaxLinkTime)
	// The URL is relative because a proxy may serve this node under any path.
	c.W().Header().Set("Location", "../media/"+string(m.ID)+"/hls/"+part+"?"+query)
	c.W().Header().Set("Cache-Control", "no-store")
	c.W().WriteHeader(http.StatusFound)
	return nil
}

// sendCover sends cover art. A missing cover gets status 404, because apps permanently cache any
// other response.
func (c call) sendCover(app *Call) error {
	m, err := app.CoverItem()
	if err == nil {
		err = c.SendPoster(m, posterSize(app.Args.Get("size")))
	}
	if refusal := subsonicError(err); refusal != nil && refusal.Code == NotFound && c.Status() == 0 {
		c.W().Header().Set("Content-Type", XMLType)
		c.W().WriteHeader(http.StatusNotFound)
		_, err = c.W().Write(Root(c.env.Version, nil, refusal).XML())
	}
	return err
}

// posterSize returns the smallest poster size of at least size pixels, or else the largest.
func posterSize(size string) string {
	wanted, _ := strconv.Atoi(size)
	for _, one := range []int{160, 320} {
		if wanted > 0 && wanted <= one {
			return strconv.Itoa(one)
		}
	}
	return "640"
}
