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
	tracks  []media.Stream
	names   []string // of their files
	texts   []byte
	leftOut int // external files that cannot be used
}

// readSubtitleFiles validates the subtitle files of a request for an item. External ones come first, so that their tracks keep their
// numbers when the user adds a file.
func readSubtitleFiles(item state.Media, ask state.Conversion) (s subtitleFiles, err error) {
	if len(ask.External)+len(ask.Subtitles) == 0 {
		return s, nil
	}
	info := probe.InfoOf(item.Content)
	room := min(spec.MaxSubtitles, media.MaxStreams-len(info.Streams)) - len(ask.Subtitles)
	if room < 0 {
		return s, state.InvalidField("subtitles", "are too many: a result can have %d subtitle tracks", spec.MaxSubtitles)
	}
	var texts []string
	for i, file := range slices.Concat(ask.External, ask.Subtitles) {
		name := path.Base(strings.ReplaceAll(file.Name, `\`, "/"))
		track, text, err := readSubtitleFile(item, info, name, file.Data)
		switch isExternal := i < len(ask.External); {
		case isExternal && (err != nil || len(texts) == room):
			s.leftOut++
		case err != nil:
			return s, state.InvalidField("subtitles", "cannot use %q: %v", media.Text(name).Line(media.MaxTitleBytes), err)
		default:
			track.Index = media.FirstFileTrack + len(texts)
			s.tracks, s.names, texts = append(s.tracks, track), append(s.names, name), append(texts, text)
		}
	}
	if texts != nil {
		s.texts, err = json.Marshal(texts)
	}
	return s, err
}

// readSubtitleFile returns the track of one file, without its index.
func readSubtitleFile(item state.Media, info media.Info, name string, data []byte) (track media.Stream, text string, err error) {
	film, _ := info.Video()
	named := sidecar.TrackFromSuffix(item.FileName(), name)
	if _, beside := sidecar.TrackOf(item.FileName(), name, false); !beside { // its name is that of some release
		named.Title = ""
	}
	text, codec, err := sidecar.TrackText(data, named.Language, film.FPS, time.Duration(info.Duration*float64(time.Second)))
	if err != nil {
		return track, "", err
	}
	track = media.Stream{
		Type: "subtitle", Codec: codec, Start: film.Start, Default: named.Default,
		Title: media.Text(named.Title).Line(media.MaxTitleBytes), Traits: media.Traits{Forced: named.Forced, HearingImpaired: named.Hearing},
	}
	if base, sure := language.Make(named.Language).Base(); sure == language.Exact {
		track.Language = base.ISO3()
		if strings.Contains(named.Language, "-") { // many players show only the name and the three letters
			track.FullLanguage, track.Title = named.Language, cmp.Or(track.Title, named.Language)
		}
	}
	return track, text, nil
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
