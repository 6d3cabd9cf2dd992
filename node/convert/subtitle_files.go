package convert

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/language"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/convert/spec"
	"malla/node/library/sidecar"
	"malla/node/media"
	"malla/node/probe"
)

// Subtitle files that come with a request become further tracks of its input. Their texts are one blob,
// a JSON list, which the job references.

// subtitleFiles holds such tracks.
type subtitleFiles struct {
	tracks []media.Stream
	texts  []byte
}

// readSubtitleFiles validates the subtitle files for an item.
func readSubtitleFiles(item state.Media, info media.Info, to spec.Format, files []state.SubtitleFile) (s subtitleFiles, err error) {
	film, _ := info.Video()
	switch {
	case len(files) == 0:
		return s, nil
	case to.Kind != media.Video:
		return s, state.InvalidField("subtitles", "cannot be added to %s: choose a video format, or leave them out", to.Name)
	case len(files) > spec.MaxSubtitles || len(files)+len(info.Streams) > media.MaxStreams:
		return s, state.InvalidField("subtitles", "are too many: a result can have %d subtitle tracks", spec.MaxSubtitles)
	}
	var texts []string
	for i, file := range files {
		name := path.Base(strings.ReplaceAll(file.Name, `\`, "/"))
		named := sidecar.TrackFromSuffix(item.FileName(), name)
		if _, beside := sidecar.TrackOf(item.FileName(), name, false); !beside { // its name is that of some release
			named.Title = ""
		}
		text, codec, err := sidecar.TrackText(file.Data, named.Language, film.FPS, time.Duration(info.Duration*float64(time.Second)))
		if err != nil {
			return s, state.InvalidField("subtitles", "cannot use %q: %v", media.Text(name).Line(media.MaxTitleBytes), err)
		}
		track := media.Stream{
			Index: media.FirstFileTrack + i, Type: "subtitle", Codec: codec, Start: film.Start, Default: named.Default,
			Title: media.Text(named.Title).Line(media.MaxTitleBytes), Traits: media.Traits{Forced: named.Forced, HearingImpaired: named.Hearing},
		}
		if base, sure := language.Make(named.Language).Base(); sure == language.Exact {
			track.Language = base.ISO3()
			if strings.Contains(named.Language, "-") { // many players show only the name and the three letters
				track.FullLanguage, track.Title = named.Language, cmp.Or(track.Title, named.Language)
			}
		}
		s.tracks, texts = append(s.tracks, track), append(texts, text)
	}
	s.texts, err = json.Marshal(texts)
	return s, err
}

// storeSubtitles stores the texts of a draft's subtitle files, and describes them for its job. It returns nil if there are none.
// Call release once the job is added, or has been refused.
func (p *Planner) storeSubtitles(ctx context.Context, s subtitleFiles) (_ *state.Content, release func(), err error) {
	if s.tracks == nil {
		return nil, func() {}, nil
	}
	blob, release, err := p.cfg.Inputs.StoreSmall(ctx, s.texts)
	if err != nil {
		return nil, nil, fmt.Errorf("store the subtitles: %w", err)
	}
	return new(probe.Describe(blob, media.Info{Streams: s.tracks})), release, nil
}

// recipeWord names the subtitle files in a recipe.
func (s subtitleFiles) recipeWord() string {
	if s.tracks == nil {
		return ""
	}
	return " subtitles=" + blobs.RefOf(fmt.Append(slices.Clip(s.texts), s.tracks)).String()
}
