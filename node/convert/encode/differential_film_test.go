package encode

import (
	"encoding/xml"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"malla/node/convert/spec"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
)

// A filmDice makes films of four seconds with random headers, and options for them. Each audio track beeps at 2 s.
type filmDice struct {
	*rand.Rand
	t *testing.T

	sounds, subtitles int
	bitmaps           bool
}

func (d *filmDice) one(choices ...string) string { return choices[d.IntN(len(choices))] }
func (d *filmDice) chance(percent int) bool      { return d.IntN(100) < percent }

func (d *filmDice) file(name, text string) string { return mediatest.Write(d.t, name, []byte(text)) }

func beepFile(t *testing.T, extension string) string {
	const beep = "sine=1000:r=48000:d=4:samples_per_frame=480,volume='4*between(t,1.999,2.3)':eval=frame"
	return ffmpegtest.Make(t, "beep."+extension, "-f", "lavfi", "-i", beep, "-ac", "2")
}

func (d *filmDice) text() string {
	const ass = "[Script Info]\nScriptType: v4.00+\n\n[V4+ Styles]\nFormat: Name, Fontname, Fontsize\nStyle: Default,Arial,20\n\n" +
		"[Events]\nFormat: Layer, Start, End, Style, Name, MarginL, MarginR, MarginV, Effect, Text\nDialogue: 0,0:00:02.00,0:00:02.40,Default,,0,0,0,,Beep\n"
	const beep = "2\n00:00:02,000 --> 00:00:02,400\nBeep\n\n"
	switch d.IntN(5) {
	case 0:
		return d.file("styled.ass", ass)
	case 1:
		return d.file("early.srt", "1\n00:00:00,600 --> 00:00:01,500\nEarly\n\n"+beep)
	case 2:
		return d.file("late.srt", beep+"3\n00:00:02,700 --> 00:00:03,700\nLate\n")
	}
	return d.file("plain.srt", beep)
}

func (d *filmDice) name() string {
	return d.one("", "", "Main", "Español (Latinoamérica)", "日本語 5.1", "Director's commentary", `a=b;c\d "e"`, strings.Repeat("Long ", 50)+"name")
}

// film returns a film as mkvmerge or FFmpeg writes it.
func (d *filmDice) film() string {
	d.sounds, d.subtitles = d.IntN(4), d.IntN(4)
	if d.chance(65) {
		return d.mergedFilm()
	}
	return d.muxedFilm(d.one("mkv", "mp4", "mp4", "mov"))
}

func (d *filmDice) mergedFilm() string {
	args := append(d.mergedTrack(10), shortVideo(d.t))
	for range d.sounds {
		args = append(append(args, d.mergedTrack(25)...), beepFile(d.t, d.one("m4a", "ac3", "eac3", "flac", "opus", "opus", "mp3")))
	}
	for range d.subtitles {
		file := d.text()
		if d.chance(20) {
			d.bitmaps = true
			file = mediatest.Write(d.t, "box.sup", whiteBoxPGS(uint32(600+1400*d.IntN(2)), 2400))
		}
		args = append(append(args, d.mergedTrack(25)...), file)
	}

	if d.chance(50) {
		args = append(args, "--title", d.one("Big Buck Bunny", "Año: 1=2"))
	}
	if d.chance(70) {
		args = append(args, "--chapters", d.file("chapters.xml", d.editions()))
	}
	if d.chance(60) {
		args = append(args, "--global-tags", d.file("tags.xml", "<Tags>"+d.fileTags()+"</Tags>"))
	}
	for _, name := range []string{"font.ttf", "notes.txt", d.one("cover.jpg", "poster.jpg"), "cover_land.jpg"} {
		if !d.chance(20) {
			continue
		}
		file, kind := d.file(name, "content of "+name), map[string]string{".ttf": "font/ttf", ".txt": "text/plain"}[filepath.Ext(name)]
		if kind == "" {
			file, kind = ffmpegtest.CoverFile(d.t, name), "image/jpeg"
		}
		args = append(args, "--attachment-description", d.one("", "About "+name), "--attachment-mime-type", kind, "--attach-file", file)
	}
	d.t.Logf("mkvmerge %q", args)
	return merged(d.t, "film.mkv", args...)
}

// mergedTrack returns mkvmerge's options for a track that has each flag with a chance.
func (d *filmDice) mergedTrack(percent int) []string {
	args := []string{
		"--no-global-tags", "--no-track-tags", "--no-chapters", "--track-name", "0:" + d.name(), "--default-track-flag", "0:" + d.one("0", "1"),
		"--language", "0:" + d.one("und", "en", "en", "de", "fr", "es-419", "es-ES", "zh-Hant", "pt-BR", "sr-Latn-RS", "yue", "fil"),
	}
	for _, flag := range []string{"forced-display", "hearing-impaired", "visual-impaired", "text-descriptions", "original", "commentary"} {
		if d.chance(percent / 2) {
			args = append(args, "--"+flag+"-flag", "0:1")
		}
	}
	if d.chance(percent / 3) {
		args = append(args, "--track-enabled-flag", "0:0")
	}
	if d.chance(percent) {
		args = append(args, "--sync", "0:"+d.one("40", "120", "200"))
	}
	if d.chance(percent) {
		args = append(args, "--tags", "0:"+d.file("track.xml", "<Tags><Tag>"+simpleTag("SOURCE", d.one("Blu-ray", "Web"), "")+"</Tag></Tags>"))
	}
	return args
}

func simpleTag(name, value, more string) string {
	return "<Simple><Name>" + name + "</Name><String>" + value + "</String>" + more + "</Simple>"
}

func (d *filmDice) fileTags() string {
	level := func(n int, tags string) string {
		return fmt.Sprintf("<Tag><Targets><TargetTypeValue>%d</TargetTypeValue></Targets>%s</Tag>", n, tags)
	}
	own := simpleTag("GENRE", "Comedy", "")
	for _, tag := range []string{
		simpleTag("COMMENT", "Two\nlines", ""), simpleTag("IMDB", "tt1254207", ""), simpleTag("TIMECODE", "01:02:03:04", ""),
		simpleTag("ACTOR", "Ana", simpleTag("CHARACTER", "Bunny", "")) + simpleTag("ACTOR", "Bo", simpleTag("CHARACTER", "Frank", "")),
		simpleTag("SUMMARY", "A rabbit", "<TagLanguage>eng</TagLanguage>") + simpleTag("SUMMARY", "Un conejo", "<TagLanguage>spa</TagLanguage>"),
	} {
		if d.chance(30) {
			own += tag
		}
	}
	if d.chance(25) {
		return level(70, simpleTag("TITLE", "The Series", "")) + level(60, simpleTag("PART_NUMBER", "2", "")) + level(50, own+simpleTag("PART_NUMBER", "7", ""))
	}
	return level(50, own)
}

func (d *filmDice) editions() string {
	display := func(name, language string) string {
		return "<ChapterDisplay><ChapterString>" + name + "</ChapterString><ChapterLanguage>" + language + "</ChapterLanguage></ChapterDisplay>"
	}
	atom := func(name string, from float64, more string) string {
		return fmt.Sprintf("<ChapterAtom><ChapterTimeStart>00:00:%06.3f</ChapterTimeStart>%s%s</ChapterAtom>", from, display(name, "eng"), more)
	}
	until := func(to float64) string { return fmt.Sprintf("<ChapterTimeEnd>00:00:%06.3f</ChapterTimeEnd>", to) }

	more := d.one("", "", "", display("Pitido", "spa"), "<ChapterFlagHidden>1</ChapterFlagHidden>", atom("Nested", 2.2, ""))
	all := []string{atom("Opening", 0, "") + atom("Beep", 2, more)}
	if d.chance(30) {
		all = append(all, d.one(
			atom("Other", 0, "")+atom("Cut", 1.8, "")+atom("Credits", 3.4, ""),
			"<EditionFlagOrdered>1</EditionFlagOrdered>"+atom("Second half", 2, until(4))+atom("First half", 0, until(2))))
		all[d.IntN(2)] += "<EditionFlagDefault>1</EditionFlagDefault>"
	}
	return xml.Header + "<Chapters>\n<EditionEntry>" + strings.Join(all, "</EditionEntry><EditionEntry>") + "</EditionEntry></Chapters>"
}

func (d *filmDice) muxedFilm(format string) string {
	inputs, args := []string{"-i", shortVideo(d.t)}, []string{"-map", "0", "-c", "copy"}
	add := func(file string, flags ...string) {
		n := strconv.Itoa(strings.Count(strings.Join(inputs, " "), "-i "))
		inputs = append(inputs, "-itsoffset", d.one("0", "0", "0", "0.12"), "-i", file)
		args = append(args, "-map", n, "-metadata:s:"+n, "language="+d.one("und", "eng", "spa", "ger"), "-metadata:s:"+n, "title="+d.name(),
			"-disposition:"+n, d.one("0", "default")+d.one(append(flags, "", "", "")...))
	}
	for range d.sounds {
		add(beepFile(d.t, d.one("m4a", "ac3", "eac3", map[string]string{"mkv": "flac", "mp4": "opus", "mov": "m4a"}[format])),
			"+comment", "+visual_impaired+descriptions")
	}
	for range d.subtitles {
		add(d.text(), "+forced", "+hearing_impaired+captions")
	}
	if format != "mkv" {
		args = append(args, "-c:s", "mov_text")
	}

	if d.chance(50) {
		const chapters = ";FFMETADATA1\n[CHAPTER]\nTIMEBASE=1/1000\nSTART=0\nEND=2000\ntitle=Opening\n[CHAPTER]\nTIMEBASE=1/1000\nSTART=2000\nEND=4000\ntitle=Beep\n"
		inputs = append(inputs, "-i", d.file("chapters.txt", chapters))
	}
	for _, tag := range []string{"title=Big Buck Bunny", "genre=Comedy", "comment=One line", "creation_time=2008-04-10T12:00:00Z", "timecode=01:02:03:04"} {
		if d.chance(40) {
			args = append(args, "-metadata", tag)
		}
	}
	if d.chance(15) {
		args = append(args, "-metadata:s:0", "language=jpn", "-metadata:s:0", "title=Picture")
	}

	path := filepath.Join(d.t.TempDir(), "film."+format)
	args = append(append(append(inputs, args...), "-v", "error"), path)
	d.t.Logf("ffmpeg %q", args)
	outputOf(d.t, ffmpegtest.Command(d.t, args...))
	return path
}

// outputOf returns the output of a program, which must succeed.
func outputOf(t *testing.T, cmd *exec.Cmd) []byte {
	t.Helper()
	var complaints strings.Builder
	cmd.Stderr = &complaints
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", cmd, err, out, &complaints)
	}
	return out
}

// request returns a conversion that suits the last film.
func (d *filmDice) request() spec.Request {
	format := d.one("mkv", "mkv", "mkv", "mkv", "mp4", "mp4", "mov", "webm")
	var o spec.Options
	switch {
	case format == "webm":
		o.VideoCodec = "vp8"
	case d.chance(75):
		o.Preset = "ultrafast"
	}
	switch n := d.IntN(10); {
	case n == 0 && format != "mov":
		o.AudioCodec = "opus"
	case n == 1 && format != "webm":
		o.AudioCodec = d.one("aac", "ac3")
	case n == 2:
		o.AudioLanguages = d.one("es", "en,de", "none")
	case n == 3 && d.sounds > 0:
		o.Audio = strconv.Itoa(d.sounds) + ";1:channels=1" + d.one("", ",default")
	}
	switch n := d.IntN(10); {
	case n == 0:
		o.SubtitleLanguages = d.one("es,zh", "en", "none")
	case n == 1 && d.subtitles > 0 && !d.bitmaps:
		o.Subtitle = strconv.Itoa(d.subtitles) + d.one("", ":default", ":forced", ":forced=no")
	}
	if d.chance(20) {
		o.From = 1.03 // between two frames, whatever the priming of the audio
	}
	if d.chance(15) {
		o.To = 3.2
	}

	request, err := spec.Resolve(format, o)
	if err != nil {
		d.t.Fatalf("%s with %+v: %v", format, o, err)
	}
	return request
}
