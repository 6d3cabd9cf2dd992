// Package replace plans a conversion whose result may take the place of its original: it changes nothing but the codec of the
// video, and removes only the tracks that the user has named. It is pure. Package proof checks the result.
package replace

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/media"
	"malla/node/media/mediafile"
)

// DefaultMinSaving is how many percent smaller a result must usually be.
const DefaultMinSaving = 20

// An Objection says why a file must stay, as a clause for users.
type Objection string

func (o Objection) Error() string { return string(o) }

// Objections that are no fault of the file.
const (
	ErrOwnResult       Objection = "malla has shrunk it already"
	ErrNothingToChange Objection = "it has no track to remove"
)

// The state stores only the text of an objection. These words show its kind.
const (
	sizeWords   = " % of its size, and may have at most "
	damageWords = "the result would be incomplete"
)

// TooLarge returns the objection to a result with a size in percent of its original. verb is "has", or more careful.
func TooLarge(verb string, percent, most int64) Objection {
	return Objection(fmt.Sprintf("the result %s %d%s%d %%", verb, percent, sizeWords, most))
}

// Damaged returns the objection to a file with a note about a flaw.
func Damaged(text string) Objection {
	return Objection(damageWords + ". " + strings.TrimSuffix(text, "."))
}

// IsAboutSize reports whether an objection is from [TooLarge].
func (o Objection) IsAboutSize() bool { return strings.Contains(string(o), sizeWords) }

// IsAboutDamage reports whether an objection is from [Damaged].
func (o Objection) IsAboutDamage() bool { return strings.HasPrefix(string(o), damageWords) }

func objection(format string, args ...any) error {
	return Objection(strings.TrimSuffix(fmt.Sprintf(format, args...), "."))
}

// TrackOptions names the options with which users may remove tracks.
const TrackOptions = "audio_languages, subtitle_languages, drop_tracks"

// FilmOptions names those that [IsHarmless] accepts, and that are of use for replacing a film.
const FilmOptions = "video_codec, crf, target_ssim, target_vmaf, target_xpsnr, per_scene, preset, profile, tune, level, max_bitrate, " +
	"keyframe_interval, encoder, encoder_params, drop_dolby_layer"

// IsHarmless reports whether a request only chooses how to encode.
func IsHarmless(r spec.Request) bool {
	o := r.Options
	harmless := spec.Options{
		VideoCodec:       o.VideoCodec,
		AudioCodec:       o.AudioCodec,
		CRF:              o.CRF,
		Preset:           o.Preset,
		Profile:          o.Profile,
		TargetSSIM:       o.TargetSSIM,
		TargetVMAF:       o.TargetVMAF,
		TargetXPSNR:      o.TargetXPSNR,
		PerScene:         o.PerScene,
		Tune:             o.Tune,
		Level:            o.Level,
		MaxBitrate:       o.MaxBitrate,
		KeyframeInterval: o.KeyframeInterval,
		Encoder:          o.Encoder,
		EncoderParams:    o.EncoderParams,
		Copy:             o.Copy,
		Compression:      o.Compression,
		Preserve:         o.Preserve,
		DropDolbyLayer:   o.DropDolbyLayer,
	}
	if o.HDR == spec.HDRKeep {
		harmless.HDR = o.HDR
	}
	return o == harmless && r.Video.FilmGrain == 0
}

// ForFilms checks a request to replace a film, which may also name tracks to remove. It returns the request for [Plan], or
// a [*spec.OptionError].
func ForFilms(r spec.Request) (spec.Request, error) {
	refuse := func(field, reason string) (spec.Request, error) {
		return r, &spec.OptionError{Field: field, Reason: reason}
	}
	rest := r
	rest.Options.AudioLanguages, rest.Options.SubtitleLanguages, rest.Options.DropTracks = "", "", ""
	switch {
	case r.Format.Kind != media.Video:
		return refuse("purpose", "must be for video, such as save-space: only films are replaced")
	case r.Format.IsLadder():
		return refuse("purpose", "has the format hls, but a ladder cannot be a version of a film: choose another")
	case r.NamesAudioCodec():
		return refuse("options.audio_codec", "cannot be used to replace films, because their audio is always copied; omit it")
	case r.AudioLanguages == spec.NoTracks:
		return refuse("options.audio_languages", "cannot be none, because a film never loses its last audio track; name a language")
	case !IsHarmless(rest):
		return refuse("purpose", "this preset or these options would lose something. Choose save-space or av1, and use only "+
			TrackOptions+", "+FilmOptions)
	case r.MustCopyVideo() && rest.Options == r.Options:
		return refuse("options.video_codec", "a copy saves nothing; add audio_languages, subtitle_languages or drop_tracks")
	}
	o := r.Options
	o.Preserve = spec.On // older nodes would not mark the result
	return spec.Resolve(r.Format.Name, o)
}

// Plan returns the plan with which a request keeps all of a file. Its error is an [Objection], or says that the file is unusable.
func Plan(r spec.Request, info media.Info) (plan.Plan, error) {
	p, err := planAsAsked(r, info)
	if _, objects := errors.AsType[Objection](err); !objects || r.Options.Encoder != spec.Hardware {
		return p, err
	}
	o := r.Options
	o.Encoder = spec.Auto // software may keep what a card would lose
	if r, err = spec.Resolve(r.Format.Name, o); err != nil {
		return p, err
	}
	return planAsAsked(r, info)
}

func planAsAsked(r spec.Request, info media.Info) (plan.Plan, error) {
	if film, _ := info.Video(); film.Shrunk && !r.MustCopyVideo() {
		return plan.Plan{}, ErrOwnResult
	}
	keeping, err := spec.Resolve(r.Format.Name, withNamedTracks(keepingOptions(r, info), plan.New(r, info)))
	var p plan.Plan
	if err == nil {
		p = plan.New(keeping, info)
		err = p.Check()
	}
	if refusal, ok := errors.AsType[*spec.OptionError](err); ok {
		why, _, _ := strings.Cut(refusal.Reason, "; ") // the advice is for a single conversion
		return p, objection("%s", why)
	}
	if err != nil {
		return p, err
	}
	return p, objectionToPlan(p)
}

// keepingOptions turns off what a conversion usually does to suit more players.
func keepingOptions(r spec.Request, info media.Info) spec.Options {
	o := r.Options
	if r.Format.Kind != media.Video {
		return o
	}
	o.AudioCodec = spec.CopyCodec
	if info.Container == media.MOV && r.Format.Container == media.Matroska {
		o.CameraData = spec.AttachCameraData
	}
	if r.Video.Codec.Lossless || r.MustCopyVideo() {
		return o
	}
	o.Deinterlace, o.HDR = spec.DeinterlaceNever, spec.HDRKeep
	film, _ := info.Video()
	if film.Depth() == "10" {
		o.VideoBitDepth = 10
	}
	// x265 has no interlacing that players understand, and garbles the camera's data in AVCHD.
	if o.VideoCodec == spec.X265.Name && (film.Interlaced || info.Container == media.MPEGTS && film.Codec == spec.X264.ID) {
		o.VideoCodec = spec.X264.Name
	}
	return o
}

func objectionToPlan(p plan.Plan) error {
	switch loss := FirstLoss(p.Notes()); {
	case p.MustCopyVideo() && len(p.Tracks.Removed()) == 0:
		return ErrNothingToChange
	case !mediafile.ListsExtras(p.Input.Container):
		return objection("malla cannot list all the metadata of %s files", p.Input.Container.Name())
	case p.Video.Source.Codec == "dvvideo":
		return objection("only DV stores the date and the time code of each frame")
	case p.Video.Source.Color.Dolby():
		return objection("its Dolby Vision has no ordinary base layer (profile 5), so malla cannot check its colours")
	case slices.ContainsFunc(p.Tracks, plan.Track.IsTelemetry):
		return objection("other programs need the data track of its camera where it is")
	case loss != "":
		return objection("the result would differ. %s", loss)
	case p.Format.Kind == media.Audio:
	case !p.EncodesVideo() && len(p.Tracks.Removed()) == 0:
		return objection("its video has this codec already")
	case p.EncodesVideo() && len(p.Video.Filters()) > 0:
		return objection("its video would need the filter %s", p.Video.Filters()[0])
	}
	return nil
}

// FirstLoss returns the text of the first note that tells of a loss, or "".
func FirstLoss(notes []note.Note) string {
	if i := slices.IndexFunc(notes, func(n note.Note) bool { return n.Lost }); i >= 0 {
		return notes[i].Text
	}
	return ""
}

// MaxPercent returns how large a result may be, in percent of its original, or 0 for any size. minSaving is nil unless the user has chosen it.
func MaxPercent(copiesVideo bool, minSaving *int) int {
	switch {
	case minSaving != nil:
		return 100 - *minSaving
	case copiesVideo:
		return 0
	}
	return 100 - DefaultMinSaving
}
