package cuesheet

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"malla/cluster/state"
	"malla/node/library/sidecar"
	"malla/node/media"
)

const (
	maxSheets = 100 // per folder
	// minAlbumDuration is the minimum duration in seconds for a file to be a whole album when the folder
	// has other audio files. Most folders with a cue sheet have one file per song.
	minAlbumDuration = 10 * 60
)

// A folder holds the cue sheets and audio files that may belong together.
type folder struct {
	owner      state.UserID
	sheets     []*sheet
	audioFiles []*audioFile
}

type sheet struct {
	file *state.Media
	sidecar.Sheet
	err error // why it cannot be parsed; shown to users
}

type audioFile struct {
	*state.Media
	alone    bool   // it is the only audio file in its folder
	known    bool   // it has been checked, and its sheet has not changed since
	embedded string // the embedded sheet; "" if there is none or it has not been read
}

func folderAt(view *state.View, at folderKey) *folder {
	f := &folder{owner: at.owner}
	for m := range view.SidecarsIn(at.owner, at.folder) {
		if isSheet(m) && m.Content.Blob.Size <= sidecar.MaxSheet && len(f.sheets) < maxSheets {
			f.sheets = append(f.sheets, &sheet{file: m})
		}
	}
	for m := range view.MediaIn(at.owner, at.folder) {
		if m.Content.Kind == string(media.Audio) && !m.Guest && m.MissingAt == 0 {
			f.audioFiles = append(f.audioFiles, &audioFile{Media: m})
		}
	}
	for _, one := range f.audioFiles {
		one.alone = len(f.audioFiles) == 1
		one.known = one.Cut != nil && one.Cut.Blob == one.Content.Blob.Ref && (one.Cut.By == "" || one.Cut.By == one.ID || f.has(one.Cut))
	}
	return f
}

// has reports whether the sheet that produced c still exists unchanged.
func (f *folder) has(c *state.CueSheetResult) bool {
	return slices.ContainsFunc(f.sheets, func(one *sheet) bool { return one.file.ID == c.By && one.file.Content.Blob.Ref == c.Sheet })
}

// upToDate reports, without reading any file, whether there is nothing to do.
func (f *folder) upToDate() bool {
	album, done := false, map[state.MediaID]bool{}
	for _, one := range f.audioFiles {
		if one.mayHaveEmbedded() || one.HasCueTracks() && !one.known || one.Problem != "" && !one.usesEmbedded() {
			return false
		}
		if one.HasCueTracks() {
			done[one.Cut.By] = true
		}
		album = album || one.mayBeAlbum()
	}
	return !slices.ContainsFunc(f.sheets, func(one *sheet) bool { return !done[one.file.ID] && (album || one.file.Problem != "") })
}

func (s *audioFile) mayBeAlbum() bool { return s.alone || s.Content.Duration >= minAlbumDuration }

// sheetFormats are the formats in which CD rippers embed cue sheets.
var sheetFormats = []media.Container{media.FLAC, media.Ogg, media.WavPack, media.APE, media.TTA, media.MPC7, media.MPC8}

// mayHaveEmbedded reports whether the file's tags should be checked for a cue sheet.
func (s *audioFile) mayHaveEmbedded() bool {
	return slices.Contains(sheetFormats, media.Container(s.Content.Container)) && s.mayBeAlbum() && !s.known
}

// usesEmbedded reports whether the file's tracks, or their absence, come from its embedded sheet.
func (s *audioFile) usesEmbedded() bool { return s.known && s.Cut.By == s.ID }

// A claim is a cue sheet's list of tracks, matched to an audio file.
type claim struct {
	sheet *sheet
	audio *audioFile
	songs []sidecar.SheetTrack
	match int // quality of the name match; lower is better
}

// How well a file name in a cue sheet matches an audio file, best first.
const (
	sameName = iota
	sameStem // the file has since been converted to another format
	likeSheet
	onlyOne
	noMatch
)

func (s *sheet) fails(why string) string {
	return fmt.Sprintf("The cue sheet %q cannot be used: %s", s.file.FileName(), why)
}

func (s *sheet) matches(name string, one *audioFile) int {
	file := one.FileName()
	switch {
	case state.Folded(name) == state.Folded(file):
		return sameName
	case state.Folded(stem(name)) == state.Folded(stem(file)):
		return sameStem
	case len(s.Files) > 1:
		return noMatch
	case state.Folded(stem(s.file.FileName())) == state.Folded(stem(file)), state.Folded(stem(s.file.FileName())) == state.Folded(file):
		return likeSheet
	case one.alone:
		return onlyOne
	}
	return noMatch
}

func stem(name string) string { return name[:len(name)-len(path.Ext(name))] }

// claims matches each audio file with its best cue sheet, and returns the problems of unusable
// sheets.
func (f *folder) claims() (by map[*audioFile]claim, problems map[*sheet]string) {
	by, problems = map[*audioFile]claim{}, map[*sheet]string{}
	var all []claim
	for _, one := range f.sheets {
		if one.err != nil {
			problems[one] = one.fails(one.err.Error() + ".")
			continue
		}
		for _, file := range one.Files {
			if countAudioTracks(file.Songs) < 2 {
				continue // the album has one file per song
			}
			best := claim{one, nil, file.Songs, noMatch}
			for _, s := range f.audioFiles {
				if match := one.matches(file.Name, s); match < best.match {
					best.audio, best.match = s, match
				}
			}
			if best.audio == nil && !slices.ContainsFunc(f.audioFiles, (*audioFile).mayBeAlbum) {
				continue // as above; the sheet dates from before the album was split
			}
			if best.audio == nil {
				problems[one] = one.fails(fmt.Sprintf("it refers to %q, which is not in this folder.", file.Name))
				continue
			}
			if why := tooLong(file.Songs, best.audio); why != "" {
				problems[one] = one.fails(why)
				continue
			}
			all = append(all, best)
		}
	}
	slices.SortStableFunc(all, func(a, b claim) int { return cmp.Compare(a.match, b.match) }) // ties stay in name order
	for _, c := range all {
		if _, taken := by[c.audio]; !taken {
			by[c.audio] = c
		}
	}
	return by, problems
}

// countAudioTracks returns the number of audio tracks, not counting data tracks.
func countAudioTracks(songs []sidecar.SheetTrack) (n int) {
	for _, s := range songs {
		if !s.Data {
			n++
		}
	}
	return n
}

// tooLong returns an explanation if the last track starts after the end of the file, or else "".
func tooLong(songs []sidecar.SheetTrack, s *audioFile) string {
	const guess = 1.05 // tolerance for an estimated duration
	length := s.Content.Duration
	if s.Content.Estimated {
		length *= guess
	}
	last := songs[len(songs)-1]
	if length == 0 || float64(last.At) < length*state.FramesPerSecond {
		return ""
	}
	return fmt.Sprintf("song %s begins at %s, but %q ends at %s. The cue sheet belongs to another file.",
		last.Tags["track"], clock(float64(last.At)/state.FramesPerSecond), s.FileName(), clock(length))
}

func clock(seconds float64) string {
	const minute = 60
	return fmt.Sprintf("%d:%02d", int(seconds)/minute, int(seconds)%minute)
}

// commands returns the commands that bring the state up to date.
func (f *folder) commands(songOf func(state.Content) (state.Content, string)) (all []state.Command) {
	by, problems := f.claims()
	for _, one := range f.audioFiles {
		c := state.CutMedia{Owner: f.owner, ID: one.ID, Cut: state.CueSheetResult{Blob: one.Content.Blob.Ref}}
		claimed, beside := by[one]
		problem := ""
		switch {
		case beside:
			c.Cut.By, c.Cut.Sheet = claimed.sheet.file.ID, claimed.sheet.file.Content.Blob.Ref
			c.Content, c.Songs = tracksOf(one.Media, claimed.sheet.Sheet, claimed.songs, songOf)
		case one.embedded != "":
			c.Cut.By = one.ID
			c.Content, c.Songs, problem = embeddedTracks(one, songOf)
		case one.usesEmbedded():
			continue // nothing has changed since
		}
		if now := one.Cut; now == nil && (c.Cut.By != "" || one.mayHaveEmbedded()) ||
			now != nil && (now.Blob != c.Cut.Blob || now.By != c.Cut.By || now.Sheet != c.Cut.Sheet) {
			all = append(all, c)
		}
		for _, sheet := range f.sheets {
			if one.alone && len(c.Songs) == 0 && problem == "" {
				problem = problems[sheet] // a user who views the song does not see the sheet
			}
		}
		if problem != one.Problem {
			all = append(all, state.NoteProblem{Owner: f.owner, ID: one.ID, Blob: one.Content.Blob.Ref, Problem: problem})
		}
	}
	for _, one := range f.sheets {
		if problem := problems[one]; problem != one.file.Problem {
			all = append(all, state.NoteProblem{Owner: f.owner, ID: one.file.ID, Blob: one.file.Content.Blob.Ref, Problem: problem})
		}
	}
	return all
}

// embeddedTracks returns the tracks of the cue sheet embedded in a file.
func embeddedTracks(one *audioFile, songOf func(state.Content) (state.Content, string)) (content state.Content, songs []state.CueSheetTrack, problem string) {
	const none = "The embedded cue sheet cannot be used: "
	sheet, err := sidecar.ParseCueSheet([]byte(one.embedded))
	if err != nil {
		return content, nil, none + err.Error() + "."
	}
	if len(sheet.Files) > 1 {
		return content, nil, none + "it refers to several files."
	}
	told := sheet.Files[0].Songs
	if countAudioTracks(told) < 2 {
		return content, nil, ""
	}
	if why := tooLong(told, one); why != "" {
		return content, nil, none + why
	}
	content, songs = tracksOf(one.Media, sheet, told, songOf)
	return content, songs, ""
}
