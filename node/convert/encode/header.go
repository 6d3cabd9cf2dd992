package encode

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/language"

	"malla/node/convert/check"
	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/matroska"
	"malla/node/media/mediafile"
	"malla/node/media/tagmap"
)

// FixHeader corrects the header of the output at path, which FFmpeg has just written, and the size in its report.
func FixHeader(r *ffmpeg.Runner, h media.Header, path string, c media.Container, report *ffmpeg.Result) (err error) {
	defer r.FailOnPanic(&err)
	if h.Video == (media.VideoHeader{}) && h.Tracks == nil {
		return nil
	}
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("write the header: %w", err)
	}
	size, err := rewriteHeader(h, f, report.Bytes, c)
	if err := errors.Join(err, f.Close()); err != nil {
		return fmt.Errorf("write the header: %w", err)
	}
	report.Bytes = size
	return nil
}

// rewriteHeader returns the new size of f.
func rewriteHeader(h media.Header, f *os.File, size int64, c media.Container) (int64, error) {
	if err := mediafile.WriteHeader(h, f, size, c); err != nil {
		return 0, err
	}
	st, err := f.Stat()
	if err != nil {
		return 0, err
	}
	size, err = mediafile.TrimPadding(f, st.Size(), c)
	if err != nil || size == st.Size() {
		return size, err
	}
	return size, f.Truncate(size)
}

// An outputEditor corrects what FFmpeg has written: the header, the tags and the frame rate. It updates the report.
type outputEditor struct {
	runner  *ffmpeg.Runner
	attempt attempt
	report  *Report
}

func (e *Encoder) edit(a attempt, report *Report) outputEditor {
	return outputEditor{runner: e.runner, attempt: a, report: report}
}

// completeHeader gives the output its [attempt.header], and adds notes about what it still lacks.
func (o outputEditor) completeHeader(ctx context.Context) (err error) {
	a, report := o.attempt, o.report
	defer o.runner.FailOnPanic(&err)
	into := a.plan.Format.Container
	if a.skipVideo {
		into = nonVideoTarget(a).container
	}
	report.header = a.header()
	if report.hasDolby && a.plan.Video.Source.DolbyVision {
		report.header.Video.Encoded, report.header.Video.Dolby = true, a.plan.Video.DynamicHDR().Record()
	}
	if err := FixHeader(o.runner, report.header, a.Output, into, &report.Result); err != nil || a.sample {
		return err
	}
	m := a.headerMaker()
	report.Notes = note.Add(report.Notes, slices.Concat(m.unreadNotes(), m.editionNotes(), m.objectNotes())...)
	if a.skipVideo || report.header.Tracks == nil {
		return nil
	}

	out, err := ffmpeg.OpenMultiFile(ctx, []string{a.Output})
	if err != nil {
		return err
	}
	defer out.Close()
	report.Notes = note.Add(report.Notes, check.HeaderNotes(report.header, mediafile.ReadHeader(out, out.Size, into))...)
	return nil
}

// A headerMaker decides what the header of an output says, and what it lacks of that of the input.
type headerMaker struct {
	plan   plan.Plan
	tracks plan.Tracks // of the output
	input  media.Info
	read   sourceData
	retag  map[string]string // see [Task]
}

func (a attempt) headerMaker() headerMaker {
	return headerMaker{plan: a.plan, tracks: a.tracks, input: a.Info, read: a.read, retag: a.Retag}
}

// header returns what the output should say about itself. That of [Encoder.Audio] includes the video track, for the assembly.
func (a attempt) header() (h media.Header) {
	if a.read.passedOn != nil {
		h = *a.read.passedOn
	} else if !a.sample && a.plan.Format.Kind == media.Video {
		m := a.headerMaker()
		h = media.Header{Tracks: m.trackHeaders(), Matroska: m.matroskaHeader(), VideoStart: m.videoStart()}
	}
	if edition := a.read.edition; !edition.IsPlain() {
		h.Chapters = new(len(edition.Chapters))
	}
	h.Video = a.videoHeader()
	return h
}

func (m headerMaker) trackHeaders() (all []media.TrackHeader) {
	if film := m.plan.Tracks.Film(); film != nil {
		all = append(all, m.trackHeader(*film))
	}

	main := m.mainSound()
	for i, sound := range m.tracks.Sounds() {
		t := m.trackHeader(sound)
		if i == main {
			t.Flags |= media.DefaultTrack
		}
		if t.Name != nil && *t.Name != "" {
			t.Name = new(*t.Name + downmixSuffix(m.plan.Audio, sound))
		}
		all = append(all, t)
	}

	return append(all, m.subtitleHeaders()...)
}

func (m headerMaker) subtitleHeaders() (all []media.TrackHeader) {
	for _, sub := range m.tracks.Subtitles() {
		t := m.trackHeader(sub.Stream)
		if sub.Default && (!t.Flags.Has(media.DisabledTrack) || m.plan.SubtitleTracks != nil) {
			t.Flags = t.Flags&^media.DisabledTrack | media.DefaultTrack
		}
		if !sub.Forced {
			t.Flags &^= media.ForcedTrack | media.ForcedSamples
		}
		all = append(all, t)
	}
	if m.plan.Format.Container == media.MOV {
		m.showForced(all)
	}
	return all
}

// showForced makes players of MP4 show the forced ones among the subtitles. Few of them read the role.
//
// Apple's players show marked subtitles with audio in their language, and do not list them. So subtitles that go with no
// audio track get no mark. Other players show the enabled track: a forced one, unless there is a default one.
func (m headerMaker) showForced(all []media.TrackHeader) {
	sounds, main := m.tracks.Sounds(), m.mainSound()
	var ofMain, ofNone []int
	for i, sub := range m.tracks.Subtitles() {
		if !sub.Forced || all[i].Flags.Has(media.DisabledTrack) {
			continue
		}
		goesWith := func(sound media.Stream) bool { return plan.MayShareLanguage(sub.Stream, sound) }
		if !slices.ContainsFunc(sounds, goesWith) {
			ofNone = append(ofNone, i)
			continue
		}
		all[i].Flags |= media.ForcedSamples
		if goesWith(sounds[main]) {
			ofMain = append(ofMain, i)
		}
	}

	hasDefault := slices.ContainsFunc(all, func(t media.TrackHeader) bool { return t.Flags.Has(media.DefaultTrack) })
	if shown := slices.Concat(ofMain, ofNone); !hasDefault && len(shown) > 0 {
		all[shown[0]].Flags |= media.DefaultTrack
	}
}

// mainSound returns the position of the audio track that plays at first. It is not one that the input disables, if there is another.
func (m headerMaker) mainSound() int {
	heard, _ := m.plan.MainAudio()
	sounds := m.tracks.Sounds()
	enabled := func(s media.Stream) bool { return !m.trackHeader(s).Flags.Has(media.DisabledTrack) }

	main := max(0, slices.IndexFunc(sounds, func(s media.Stream) bool { return s.Index == heard.Index && s.Variant == heard.Variant }))
	other := slices.IndexFunc(sounds, func(s media.Stream) bool { return enabled(s) && !s.IsExtra() })
	if other >= 0 && !enabled(sounds[main]) && m.plan.AudioLanguages == "" {
		return other
	}
	return main
}

// trackHeader returns what a track keeps of its source, but for the default flag.
func (m headerMaker) trackHeader(s media.Stream) media.TrackHeader {
	t, _ := m.read.header.TrackOf(m.input, s)
	t.Type, t.Flags = s.Type, t.Flags&^media.DefaultTrack
	t.Language = fullLanguage(cmp.Or(t.Language, s.FullLanguage, s.Language), s.Language)
	t.Code = m.plan.Format.LanguageCode(s.Language)
	if s.Variant != 0 { // the user wants to hear it
		t.Flags &^= media.DisabledTrack
	}
	if m.plan.Format.Container != media.Matroska {
		t.Name, t.Tags = nil, nil
	}
	return t
}

// fullLanguage returns a language tag if it is valid, and says more than the short code that FFmpeg copies.
func fullLanguage(full, short string) string {
	const longest = 64
	if len(full) > longest {
		return ""
	}
	tag, err := language.Raw.Parse(full)
	if err != nil {
		return ""
	}
	code, rest, regional := strings.Cut(tag.String(), "-")
	switch {
	case !regional && media.SameLanguage(code, short):
		return ""
	case regional && full == short && len(code) == 3: // Matroska's old form, as in ger-at
		base, _ := spec.BaseLanguage(code)
		return base + "-" + rest
	}
	return tag.String()
}

// matroskaHeader returns the chapters and tags that go from Matroska into Matroska, or nil.
func (m headerMaker) matroskaHeader() *media.MatroskaHeader {
	if m.read.header.Matroska == nil || m.plan.Format.Container != media.Matroska {
		return nil
	}
	kept := *m.read.header.Matroska
	kept.Shift, kept.End, kept.Trimmed = -m.input.StartTime()-m.plan.From, m.plan.RecordingEnd(), m.plan.IsTrimmed()
	if m.plan.To != 0 {
		kept.End = m.plan.To - m.plan.From
	}

	kept.Edits = m.tagEdits()
	if slices.ContainsFunc(matroska.SeriesTags, kept.IsEdited) || kept.IsEdited("track") { // Matroska calls that PART_NUMBER too
		kept.Tags = nil
	}
	return &kept
}

// tagEdits returns [media.MatroskaHeader].Edits.
func (m headerMaker) tagEdits() map[string]string {
	edits := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(m.retag)) {
		canonical := tagmap.Canonical(name)
		edits[canonical] = cmp.Or(m.retag[name], edits[canonical]) // an empty one may be another name of the same tag
	}
	if withoutGains(m.plan.Audio, m.tracks) != nil {
		for _, name := range plan.GainTags {
			edits[tagmap.Canonical(name)] = ""
		}
	}
	return edits
}

// videoStart returns [media.Header].VideoStart. It is unknown if the first frame is not that of the input.
func (m headerMaker) videoStart() *float64 {
	film := m.plan.Tracks.Film()
	if film == nil || m.plan.From != 0 || m.plan.Video.FPS != 0 {
		return nil
	}
	return new(film.Start - m.input.StartTime())
}

// unreadNotes says which parts of a Matroska file were left to FFmpeg, because they are damaged or too large.
func (m headerMaker) unreadNotes() (notes []note.Note) {
	source := m.read.header.Matroska
	if source == nil {
		return nil
	}
	if source.ChaptersUnread && m.plan.Format.Caps.Chapters {
		notes = append(notes, note.ChaptersSimplified.With())
	}
	if source.Tags == nil && m.plan.Format.Container == media.Matroska {
		notes = append(notes, note.TagsSimplified.With())
	}
	return notes
}

// editionNotes says what the output lacks of the chapters of a Matroska file.
func (m headerMaker) editionNotes() (notes []note.Note) {
	if m.matroskaHeader() != nil {
		return nil
	}
	edition := m.read.edition
	if edition.Others > 0 && m.plan.KeepsChapters() {
		notes = append(notes, note.EditionsMissing.With(strconv.Itoa(edition.Others)))
	}
	if edition.Unlisted && m.plan.KeepsChapters() {
		notes = append(notes, note.HiddenChaptersMissing.With())
	}
	if edition.Reordered {
		notes = append(notes, note.ChapterOrderMissing.With())
	}
	return notes
}

// objectNotes names the audio tracks that lose their objects. No encoder keeps them, not even that of their own codec.
func (m headerMaker) objectNotes() (notes []note.Note) {
	sounds := m.tracks.Sounds()
	for i, sound := range sounds {
		source, _ := m.read.header.TrackOf(m.input, sound)
		if (source.Atmos || plan.HasObjects(sound)) && !m.tracks.Copies(sound) {
			notes = append(notes, note.ObjectsMissing.With(note.Track("audio", i, len(sounds))))
		}
	}
	return notes
}
