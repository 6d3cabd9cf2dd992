package encode

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/matroska"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func shortVideo(t *testing.T) string {
	return ffmpegtest.Make(t, "video.mkv", "-f", "lavfi", "-i", "testsrc2=s=160x120:r=25:d=4", "-g", "50", "-preset", "veryfast")
}

func beepText(t *testing.T) string {
	return mediatest.Write(t, "beep.srt", []byte("1\n00:00:02,000 --> 00:00:02,400\nBeep\n"))
}

func taskFor(t *testing.T, in, format string, o spec.Options) Task {
	return Task{Params: ffmpeg.Params{Input: in, Info: ffmpegtest.Probe(t, ffmpegtest.Runner(t), in), Threads: 1}, Request: spectest.To(format, o)}
}

// trackFacts lists one fact of the tracks of a type.
func trackFacts(f filmFacts, kind, name string) string {
	var all []string
	for _, track := range f.tracks[kind] {
		all = append(all, track.texts[name])
	}
	return strings.Join(all, ",")
}

func TestHeaderKeepsRegionsAndEnablesOneTrack(t *testing.T) {
	suite.Slow(t)
	sound, text := beepFile(t, "ac3"), beepText(t)
	in := merged(t, "in.mkv", shortVideo(t), "--language", "0:es-419", sound, "--language", "0:es-ES", sound,
		"--language", "0:zh-Hant", "--default-track-flag", "0:0", text, "--language", "0:de", "--default-track-flag", "0:0", text)
	for format, defaults := range map[string]string{"mp4": "yes,", "mov": "yes,", "mkv": "yes,yes"} {
		t.Run(format, func(t *testing.T) {
			suite.LongExcept(t, "mp4")
			t.Parallel()
			r := ffmpegtest.Runner(t)
			results := resultsOf(t, r, taskFor(t, in, format, spec.Options{Preset: "ultrafast"}))
			back := convertedTo(t, r, results[0].path, "mkv", spec.Options{})
			for _, path := range []string{results[0].path, results[1].path, back} {
				f := describeHeaders(t, path)
				got := strings.Join([]string{trackFacts(f, "audio", "language"), trackFacts(f, "subtitle", "language"),
					trackFacts(f, "audio", "default"), trackFacts(f, "subtitle", "default")}, " ")
				if want := "es-419,es-ES zh-Hant,de " + defaults + " ,"; got != want {
					t.Errorf("%s: got %s, want %s", filepath.Base(path), got, want)
				}
				if groups := trackFacts(f, "audio", "group"); !f.matroska && groups != "1,1" {
					t.Errorf("%s: got the groups %s, want one", filepath.Base(path), groups)
				}
			}
		})
	}
}

func TestHeaderHasLanguagesThatTheShortCodeDoesNotName(t *testing.T) {
	for _, row := range []struct{ full, short, want string }{
		{"cmn", "chi", "cmn"}, {"yue", "chi", "yue"}, {"arb", "ara", "arb"}, {"nb", "nor", "nb"}, {"es-419", "spa", "es-419"},
		{"ger-at", "ger-at", "de-AT"}, {"zh", "chi", ""}, {"de", "ger", ""}, {"he", "heb", ""}, {"tl", "tgl", ""}, {"und", "", ""},
	} {
		if got := fullLanguage(row.full, row.short); got != row.want {
			t.Errorf("%s beside %s: got %q, want %q", row.full, row.short, got, row.want)
		}
	}
}

func TestHeaderOfMP4ShowsForcedSubtitles(t *testing.T) {
	suite.Slow(t)
	subtitle := func(language, forced, isDefault string) []string {
		return []string{"--language", "0:" + language, "--forced-display-flag", "0:" + forced, "--default-track-flag", "0:" + isDefault, beepText(t)}
	}
	film := []string{shortVideo(t), "--language", "0:en", beepFile(t, "ac3"), "--language", "0:de", beepFile(t, "ac3")}
	for _, row := range []struct {
		name           string
		subtitles      []string
		option         string
		enabled, flags string
	}{
		{"those of the audio", slices.Concat(subtitle("en", "0", "0"), subtitle("de", "1", "0"), subtitle("en", "1", "0")), "", ",,yes", "00c0c0"},
		{"not those of other audio", subtitle("de", "1", "0"), "", "", "c0"},
		{"not beside default ones", slices.Concat(subtitle("en", "1", "0"), subtitle("en", "0", "1")), "", ",yes", "c000"},
		{"a translation stays in the menu", subtitle("fr", "1", "0"), "", "yes", "00"},
		{"forced by an option", subtitle("en", "0", "0"), "1:forced", "yes", "c0"},
		{"not forced by an option", subtitle("en", "1", "0"), "1:forced=no", "", "00"},
	} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "those_of_the_audio")
			in := merged(t, "in.mkv", slices.Concat(film, row.subtitles)...)
			for _, made := range resultsOf(t, ffmpegtest.Runner(t), taskFor(t, in, "mp4", spec.Options{Subtitle: row.option})) {
				flags := ""
				for _, entry := range bytes.Split(mediatest.Read(t, made.path), []byte("tx3g"))[1:] {
					flags += fmt.Sprintf("%02x", entry[8])
				}
				if got := trackFacts(describeHeaders(t, made.path), "subtitle", "default"); got != row.enabled || flags != row.flags {
					t.Errorf("got the enabled tracks %q and the display flags %s, want %q and %s", got, flags, row.enabled, row.flags)
				}
			}
		})
	}
}

func TestHeaderOfASilentMP4LinksChaptersBesideATimecode(t *testing.T) {
	suite.Slow(t)
	tags := mediatest.Write(t, "tags.xml", []byte("<Tags><Tag>"+simpleTag("TIMECODE", "01:02:03:04", "")+"</Tag></Tags>"))
	in := merged(t, "in.mkv", shortVideo(t), "--global-tags", tags, "--chapters", chapterFile(t, chapterXML("A", 0, 2, "")+chapterXML("B", 2, 4, "")))
	for _, format := range []string{"mp4", "mov"} {
		t.Run(format, func(t *testing.T) {
			suite.LongExcept(t, "mp4")
			r := ffmpegtest.Runner(t)
			if info := ffmpegtest.Probe(t, r, convertedTo(t, r, in, format, spec.Options{})); info.HasSubtitles() || info.Chapters != 2 {
				t.Errorf("got %d chapters and subtitles: %v, want 2 and none", info.Chapters, info.HasSubtitles())
			}
		})
	}
}

func TestHeaderHasTheRegionOfASubtitleFile(t *testing.T) {
	suite.Slow(t)
	for format, want := range map[string]string{"mkv": "pt-BR", "mp4": "pt-BR", "webm": "pt region_missing subtitle"} {
		t.Run(format, func(t *testing.T) {
			suite.LongExcept(t, "mkv")
			p := taskFor(t, shortVideo(t), format, spec.Options{})
			file := media.Stream{Index: media.FirstFileTrack, Type: "subtitle", Codec: "subrip", Language: "por", Traits: media.Traits{FullLanguage: "pt-BR"}}
			p.Info.Streams, p.Texts = append(p.Info.Streams, file), []string{string(mediatest.Read(t, beepText(t)))}
			for _, made := range resultsOf(t, ffmpegtest.Runner(t), p) {
				got := append([]string{trackFacts(describeHeaders(t, made.path), "subtitle", "language")}, codesOf(made.notes)...)
				if strings.Join(got, " ") != want {
					t.Errorf("%s: got %s, want %s", filepath.Base(made.path), got, want)
				}
			}
		})
	}
}

// atmosFile returns E-AC-3 whose frames announce 16 objects.
func atmosFile(t *testing.T) string {
	const frameSize, lastFlag = 1536, 53 // bytes; the bit that says if additional information follows
	plain := mediatest.Read(t, ffmpegtest.Make(t, "plain.eac3", "-f", "lavfi", "-i", "sine=r=48000:d=4", "-ac", "6", "-b:a", "384k"))
	var marked []byte
	for frame := range slices.Chunk(plain, frameSize) {
		var text strings.Builder
		for _, b := range frame {
			fmt.Fprintf(&text, "%08b", b)
		}
		old := text.String()
		bits := fmt.Sprintf("%s%011b%s1%06b%016b%s%012b", old[:21], frameSize/2+1, old[32:lastFlag], 1, 0x0110, old[lastFlag+1:len(old)-18], 0)

		start, crc := len(marked), uint16(0)
		marked = append(marked, make([]byte, len(bits)/8)...)
		for i, digit := range []byte(bits) {
			marked[start+i/8] |= (digit - '0') << (7 - i%8)
			if i >= 16 {
				crc = crc<<1 ^ 0x8005*(crc>>15^uint16(digit-'0'))
			}
		}
		marked = append(marked, byte(crc>>8), byte(crc))
	}
	return mediatest.Write(t, "atmos.eac3", marked)
}

func TestHeaderKeepsTheMarkOfAtmos(t *testing.T) {
	suite.Slow(t)
	in := ffmpegtest.Make(t, "in.mkv", "-i", shortVideo(t), "-i", atmosFile(t), "-c", "copy")
	for _, format := range []string{"mp4", "mov"} {
		t.Run(format, func(t *testing.T) {
			suite.LongExcept(t, "mp4")
			for _, made := range resultsOf(t, ffmpegtest.Runner(t), taskFor(t, in, format, spec.Options{AudioCodec: "copy", Preset: "ultrafast"})) {
				data := mediatest.Read(t, made.path)
				at := bytes.Index(data, []byte("dec3"))
				if config := data[at+4 : at-4+int(data[at-1])]; len(config) != 7 || !bytes.HasSuffix(config, []byte{1, 16}) || codesOf(made.notes) != nil {
					t.Errorf("%s: got the box %x and the notes %s, want 16 objects and none", filepath.Base(made.path), config, codesOf(made.notes))
				}
				if !bytes.Equal(decodedSound(t, made.path), decodedSound(t, in)) {
					t.Errorf("%s: got other audio", filepath.Base(made.path))
				}
			}
		})
	}
	t.Run("encoded again", func(t *testing.T) {
		_, _, codes, err := notesOf(t, ffmpegtest.Runner(t), in, "mkv", spec.Options{AudioCodec: "eac3", AudioBitrate: 448_000})
		if err != nil || codes != "objects_missing" {
			t.Errorf("got the notes %q, %v, want objects_missing", codes, err)
		}
	})
}

func TestHeaderKeepsOpusInSync(t *testing.T) {
	suite.Slow(t)
	chapters := mediatest.Write(t, "chapters.txt", []byte("CHAPTER01=00:00:00.000\nCHAPTER01NAME=One\nCHAPTER02=00:00:02.000\nCHAPTER02NAME=Beep\n"))
	for _, row := range []struct {
		name, sound, format string
		options             spec.Options
	}{
		{"copied", "opus", "mkv", spec.Options{Preset: "ultrafast"}},
		{"copied into WebM", "opus", "webm", spec.Options{VideoCodec: "vp8"}},
		{"encoded", "flac", "mkv", spec.Options{Preset: "ultrafast", AudioCodec: "opus"}},
		{"AAC", "flac", "mkv", spec.Options{Preset: "ultrafast", AudioCodec: "aac"}},
	} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "copied")
			t.Parallel()
			in := merged(t, "in.mkv", shortVideo(t), beepFile(t, row.sound), beepText(t), "--chapters", chapters)
			for _, made := range resultsOf(t, ffmpegtest.Runner(t), taskFor(t, in, row.format, row.options)) {
				f := describeFilm(t, made.path)
				times := []float64{f.frames[50], f.tracks["subtitle"][0].times["cues"][0], f.times["chapter Beep"][0]}
				since := countedFrom(times, f.tracks["audio"][0].times["beep"][0])
				if slices.ContainsFunc(since, func(seconds float64) bool { return math.Abs(seconds) > 0.002 }) {
					t.Errorf("%s: got frame, subtitle and chapter %.4f s after the beep, want 0", filepath.Base(made.path), since)
				}
			}
		})
	}
}

func TestHeaderHasEditedTagsBesideTheOthers(t *testing.T) {
	suite.Slow(t)
	actors := simpleTag("ACTOR", "Ana", "") + simpleTag("ACTOR", "Bo", "")
	tags := "<Tags><Tag>" + simpleTag("TITLE", "Old", "") + simpleTag("GENRE", "Drama", "") + simpleTag("COMMENT", "Gone", "") + actors + "</Tag></Tags>"
	p := taskFor(t, merged(t, "in.mkv", shortVideo(t), "--title", "Old", "--global-tags", mediatest.Write(t, "tags.xml", []byte(tags))), "mkv", spec.Options{})
	p.Retag = map[string]string{"title": "New", "genre": "Comedy", "comment": ""}

	f := describeHeaders(t, resultsOf(t, ffmpegtest.Runner(t), p)[0].path)
	got := fmt.Sprintf("%s %s %q %q %d", f.texts["title"], f.texts["genre"], f.texts["comment"], f.texts["tag TITLE at 50"],
		strings.Count(f.texts["tag ACTOR at 50"], "ACTOR"))
	if want := `New Comedy "" "" 2`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestHeaderKeepsTheTitleWhenTheEpisodeIsEdited(t *testing.T) {
	suite.Slow(t)
	tags := mediatest.Write(t, "tags.xml", []byte("<Tags><Tag>"+simpleTag("TITLE", "Pilot", "")+"</Tag></Tags>"))
	r, p := ffmpegtest.Runner(t), taskFor(t, merged(t, "in.mkv", shortVideo(t), "--global-tags", tags), "mkv", spec.Options{})
	p.Retag = map[string]string{"episode_sort": "5"}
	if got := ffmpegtest.Probe(t, r, resultsOf(t, r, p)[0].path).Tags["title"]; got != "Pilot" {
		t.Errorf("got the title %q, want Pilot", got)
	}
}

func TestHeaderHasNoOldValueOfAnEditedTag(t *testing.T) {
	suite.Slow(t)
	tag := func(targets string, tags ...string) string {
		return "<Tag><Targets>" + targets + "</Targets>" + strings.Join(tags, "") + "</Tag>"
	}
	level := func(n string) string { return "<TargetTypeValue>" + n + "</TargetTypeValue>" }
	tags := tag(level("70"), simpleTag("TITLE", "Series", ""), simpleTag("COMMENT", "Stale remark", ""), simpleTag("GENRE", "Stale genre", "")) +
		tag(level("60"), simpleTag("PART_NUMBER", "2", "")) +
		tag("<EditionUID>11</EditionUID>", simpleTag("TITLE", "Stale edition", "")) +
		tag(level("50"), simpleTag("TITLE", "Stale title", ""), simpleTag("TITLE", "Stale translation", "<TagLanguage>spa</TagLanguage>"),
			simpleTag("GENRE", "Stale too", "<TagLanguage>spa</TagLanguage>"), simpleTag("PART_NUMBER", "7", ""), simpleTag("DATE_RELEASED", "Stale date", ""))
	in := merged(t, "in.mkv", shortVideo(t), "--global-tags", mediatest.Write(t, "tags.xml", []byte("<Tags>"+tags+"</Tags>")),
		"--chapters", chapterFile(t, "<EditionUID>11</EditionUID>"+chapterXML("One", 0, 4, "")))

	for edited, want := range map[string]string{"artist": "New Comedy Series 2 7", "episode_sort": "New Comedy Series 2 5"} {
		t.Run(edited, func(t *testing.T) {
			suite.LongExcept(t, "artist")
			r, p := ffmpegtest.Runner(t), taskFor(t, in, "mkv", spec.Options{})
			p.Retag = map[string]string{"title": "New", "genre": "Comedy", "comment": "", "date": "", edited: "5"}
			made := resultsOf(t, r, p)[0]

			read := ffmpegtest.Probe(t, r, made.path).Tags
			got := strings.Join([]string{read["title"], read["genre"], read["show"], read["season_number"], read["episode_sort"]}, " ")
			if stale := regexp.MustCompile(`Stale [a-z]+`).FindAll(mediatest.Read(t, made.path), -1); got != want || stale != nil {
				t.Errorf("got %q and the old values %q, want %q and none", got, stale, want)
			}
			if codesOf(made.notes) != nil {
				t.Errorf("got the notes %s, want none", codesOf(made.notes))
			}
		})
	}
}

func TestHeaderKeepsEditionsOrSaysSo(t *testing.T) {
	suite.Slow(t)
	const isDefault, ordered = "<EditionFlagDefault>1</EditionFlagDefault>", "<EditionFlagOrdered>1</EditionFlagOrdered>"
	link := `<ChapterSegmentUID format="hex">00112233445566778899aabbccddeeff</ChapterSegmentUID>`
	two := []string{chapterXML("A", 0, 1, "") + chapterXML("B", 1, 2, "") + chapterXML("C", 2, 4, ""), isDefault + chapterXML("All", 0, 4, "")}
	linked := []string{ordered + chapterXML("Start", 0, 1, "") + chapterXML("Opening", 0, 9, link) + chapterXML("Rest", 1, 4, "")}
	cutInTags := func(film []byte) []byte { return film[:len(film)-20] }
	deep := ""
	for range 13 {
		deep = chapterXML("Deep", 0, 4, deep)
	}

	for _, row := range []struct {
		name     string
		editions []string
		damage   func([]byte) []byte
		format   string
		to       float64
		want     string // the number of editions, and the notes
	}{
		{"tags are cut off", two, cutInTags, "mkv", 0, "2 [tags_simplified]"},
		{"chapters cannot be read", []string{deep, two[1]}, nil, "mkv", 0, "1 [chapters_simplified]"},
		{"a link", linked, nil, "mkv", 0, "1 []"},
		{"a link in a trim", linked, nil, "mkv", 3, "1 [linked_chapters_missing]"},
		{"MP4", two, nil, "mp4", 0, "0 [editions_missing]"},
	} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "tags_are_cut_off")
			in, o := merged(t, "in.mkv", shortVideo(t), "--chapters", chapterFile(t, row.editions...)), spec.Options{To: row.to, Preset: "ultrafast"}
			if row.damage != nil {
				in, o = mediatest.Write(t, "damaged.mkv", row.damage(mediatest.Read(t, in))), spec.Options{} // a copy is not split
			}
			for _, made := range resultsOf(t, ffmpegtest.Runner(t), taskFor(t, in, row.format, o)) {
				editions := strings.Count(describeHeaders(t, made.path).texts["editions"], "EditionEntry")
				if got := fmt.Sprint(editions, codesOf(made.notes)); got != row.want {
					t.Errorf("%s: got %s, want %s", filepath.Base(made.path), got, row.want)
				}
			}
		})
	}
}

func TestHeaderLeavesNoPaddingInASmallFile(t *testing.T) {
	suite.Slow(t)
	tags := mediatest.Write(t, "tags.xml", []byte("<Tags><Tag>"+simpleTag("SYNOPSIS", strings.Repeat("word ", 4000), "")+"</Tag></Tags>"))
	r, in := ffmpegtest.Runner(t), merged(t, "in.mkv", shortVideo(t), "--global-tags", tags)
	out := convertedTo(t, r, in, "mkv", spec.Options{})
	if got, most := len(mediatest.Read(t, out)), len(mediatest.Read(t, in)); got > most {
		t.Errorf("got %d bytes, want at most the %d of the original", got, most)
	}

	x, ok, err := matroska.CueIndex(bytes.NewReader(mediatest.Read(t, out)), ffmpegtest.Probe(t, r, out))
	if !ok || len(x.Keys) != 2 {
		t.Errorf("got %d keyframes from the cues and %v, want 2", len(x.Keys), err)
	}
}

func chapterXML(name string, from, to int, more string) string {
	const form = "<ChapterAtom><ChapterTimeStart>00:00:%02d</ChapterTimeStart><ChapterTimeEnd>00:00:%02d</ChapterTimeEnd>" +
		"<ChapterDisplay><ChapterString>%s</ChapterString></ChapterDisplay>%s</ChapterAtom>"
	return fmt.Sprintf(form, from, to, name, more)
}

func chapterFile(t *testing.T, editions ...string) string {
	all := "<Chapters>\n<EditionEntry>" + strings.Join(editions, "</EditionEntry><EditionEntry>") + "</EditionEntry></Chapters>"
	return mediatest.Write(t, "chapters.xml", []byte(xml.Header+all))
}

// An older node does not pass a header on.
func TestHeaderOfAnAssemblyFollowsThePlanWithoutAPassedOne(t *testing.T) {
	suite.Slow(t)
	r, dir := ffmpegtest.Runner(t), t.TempDir()
	p := taskFor(t, merged(t, "in.mkv", shortVideo(t), beepFile(t, "ac3"), beepFile(t, "ac3")), "mp4", spec.Options{Preset: "ultrafast"})
	x := ffmpegtest.Index(t, r, p.Input, p.Info)
	j := Join{Segments: []media.Segment{{To: len(x.Pictures)}}, Parts: []string{filepath.Join(dir, "part")}, Rest: filepath.Join(dir, "rest")}
	p.Output = j.Parts[0]
	if _, err := New(r).Segment(t.Context(), p, x, j.Segments[0], nil); err != nil {
		t.Fatal(err)
	}
	outputOf(t, ffmpegtest.Command(t, "-i", p.Input, "-map", "0:a", "-f", "mp4", j.Rest))

	p.Output = filepath.Join(dir, "out.mp4")
	if _, err := New(r).Assemble(t.Context(), p, x, j, nil); err != nil {
		t.Fatal(err)
	}
	if got := trackFacts(describeHeaders(t, p.Output), "audio", "default"); got != "yes," {
		t.Errorf("got the enabled tracks %q, want the first", got)
	}
}

func FuzzPassedHeader(f *testing.F) {
	a := attempt{Task: Task{Params: ffmpeg.Params{Output: filepath.Join(f.TempDir(), "rest")}}}
	if err := os.WriteFile(a.Output, nil, 0o600); err != nil {
		f.Fatal(err)
	}
	if err := passHeaderOn(a, &Report{header: media.Header{Tracks: []media.TrackHeader{{Type: "audio", Language: "es-419"}}}}); err != nil {
		f.Fatal(err)
	}
	if h, err := readPassedHeader(a.Output); err != nil || h == nil || h.Tracks[0].Language != "es-419" {
		f.Fatalf("got %+v, %v, want the header that was passed on", h, err)
	}
	f.Add(mediatest.Read(f, a.Output))
	f.Fuzz(func(t *testing.T, data []byte) {
		if h, err := parsePassedHeader(bytes.NewReader(data), int64(len(data))); h != nil && err != nil {
			t.Errorf("got both a header and %v", err)
		}
	})
}
