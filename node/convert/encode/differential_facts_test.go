package encode

import (
	"cmp"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/language"

	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/nodetest/suite"
)

// facts are what other programs say about a file or a track. None of malla's readers is used for them.
type facts struct {
	texts map[string]string    // name -> value; empty is the same as missing
	times map[string][]float64 // name -> seconds
}

func newFacts() facts { return facts{map[string]string{}, map[string][]float64{}} }

func (f facts) setFlag(name string, on bool) {
	if on {
		f.texts[name] = "yes"
	}
}

// filmFacts describe a film.
type filmFacts struct {
	facts
	matroska bool
	tracks   map[string][]facts // by type
	start    float64
	frames   []float64
}

// describeFilm is [describeHeaders] with the times of the beeps.
func describeFilm(t *testing.T, path string) filmFacts {
	t.Helper()
	f := describeHeaders(t, path)
	f.addBeeps(t, path)
	return f
}

func describeHeaders(t *testing.T, path string) filmFacts {
	t.Helper()
	f := filmFacts{facts: newFacts(), tracks: map[string][]facts{}, matroska: slices.Contains([]string{".mkv", ".webm"}, filepath.Ext(path))}
	f.addMediaInfo(t, path)
	f.addProbed(t, path)
	if f.matroska {
		f.addExtracted(t, path, f.addMerged(t, path))
	}
	return f
}

func decodeOutput[T any](t *testing.T, into *T, program string, args ...string) {
	t.Helper()
	if err := json.Unmarshal(outputOf(t, exec.CommandContext(t.Context(), program, args...)), into); err != nil {
		t.Fatalf("%s: %v", program, err)
	}
}

func (f *filmFacts) addMediaInfo(t *testing.T, path string) {
	var told struct {
		Media struct{ Track []map[string]any }
	}
	decodeOutput(t, &told, suite.Tool(t, "mediainfo"), "--Output=JSON", path)
	for _, fields := range told.Media.Track {
		text := func(name string) string { value, _ := fields[name].(string); return value }
		if text("@type") == "General" {
			extra, _ := fields["extra"].(map[string]any)
			genre, _ := extra["GENRE"].(string)
			f.texts["genre"], f.texts["comment"] = cmp.Or(text("Genre"), genre), text("Comment")
		}
		kind := map[string]string{"Video": "video", "Audio": "audio", "Text": "subtitle"}[text("@type")]
		if kind == "" {
			continue
		}

		track := newFacts()
		track.texts["language"] = usualTag(text("Language"))
		if kind == "video" {
			track.texts["size"] = text("Width") + "x" + text("Height")
		}
		if !f.matroska {
			track.texts["name"], _, _ = strings.Cut(text("Title"), " / ") // then that of the handler
			if bytes, err := charmap.Macintosh.NewEncoder().String(track.texts["name"]); err == nil && utf8.ValidString(bytes) {
				track.texts["name"] = bytes // MediaInfo reads those of a MOV in that charset
			}
			track.texts["group"] = text("AlternateGroup")
		}
		f.tracks[kind] = append(f.tracks[kind], track)
	}
}

// usualTag returns one spelling for all that a language has.
func usualTag(code string) string {
	if tag := language.Make(code); tag != language.Und {
		return tag.String()
	}
	return ""
}

// addProbed adds the times, and what MediaInfo does not show of an MP4.
func (f *filmFacts) addProbed(t *testing.T, path string) {
	type tags map[string]string
	var told struct {
		Format struct {
			Start media.Text `json:"start_time"`
			Tags  tags
		}
		Streams []struct {
			Type        string `json:"codec_type"`
			Codec       string `json:"codec_name"`
			Channels    media.Text
			Disposition map[string]int
			Tags        tags
		}
		Packets []struct {
			Stream int        `json:"stream_index"`
			At     media.Text `json:"pts_time"`
			Size   media.Text
		}
		Chapters []struct {
			Start media.Text `json:"start_time"`
			Tags  tags
		}
	}
	decodeOutput(t, &told, ffmpegtest.Installed(t).FFprobe, "-v", "error", "-of", "json", "-show_format", "-show_streams", "-show_chapters",
		"-show_entries", "packet=stream_index,pts_time,size", path)
	timecode := func(of tags) { f.texts["timecode"] = cmp.Or(f.texts["timecode"], of["timecode"], of["TIMECODE"]) }
	timecode(told.Format.Tags)
	f.start, f.texts["title"] = told.Format.Start.Number(), told.Format.Tags["title"]
	f.texts["date"], _, _ = strings.Cut(told.Format.Tags["creation_time"], ".")

	seen := map[string]int{}
	for index, s := range told.Streams {
		timecode(s.Tags)
		if s.Disposition["attached_pic"] != 0 {
			f.texts["cover"] = "yes"
			continue
		}
		if seen[s.Type] >= len(f.tracks[s.Type]) {
			continue
		}
		track := f.tracks[s.Type][seen[s.Type]]
		seen[s.Type]++
		track.texts["channels"] = string(s.Channels)
		for flag, name := range map[string]string{"default": "default", "forced": "forced", "comment": "commentary", "visual_impaired": "visual_impaired",
			"captions": "hearing_impaired"} {
			track.setFlag(name, s.Disposition[flag] != 0)
		}

		least := map[string]float64{"mov_text": 5, "hdmv_pgs_subtitle": 60}[s.Codec] // smaller packets show nothing
		for _, p := range told.Packets {
			switch {
			case p.Stream != index:
			case s.Type == "video":
				f.frames = append(f.frames, p.At.Number())
			case s.Type == "subtitle" && p.Size.Number() >= max(least, 3):
				track.times["cues"] = append(track.times["cues"], p.At.Number())
			}
		}
	}
	slices.Sort(f.frames)
	for _, c := range told.Chapters {
		if !f.matroska && c.Tags["title"] != "" {
			f.times["chapter "+c.Tags["title"]] = []float64{c.Start.Number()}
		}
	}
}

var endOfSilence = regexp.MustCompile(`silence_end: (\S+)`)

func (f *filmFacts) addBeeps(t *testing.T, path string) {
	for i, track := range f.tracks["audio"] {
		said, err := ffmpegtest.Command(t, "-nostdin", "-copyts", "-i", path, "-map", "0:a:"+strconv.Itoa(i),
			"-af", "silencedetect=-20dB:d=0.3", "-f", "null", "-").CombinedOutput()
		if err != nil {
			t.Fatalf("decode %s: %v\n%s", path, err, said)
		}
		if found := endOfSilence.FindSubmatch(said); found != nil {
			track.times["beep"] = []float64{media.Text(found[1]).Number()}
		}
	}
}

// aboutCoding matches mkvmerge's properties that follow from the codec or the muxer, or are compared in another way.
var aboutCoding = regexp.MustCompile(`^(codec_|tag_|audio_|color_|chroma_|(uid|number|packetizer|encoding|text_subtitles|minimum_timestamp|` +
	`default_duration|display_unit|display_dimensions|pixel_dimensions|language|language_ietf|content_encoding_algorithms|num_index_entries)$)`)

// addMerged adds what mkvmerge shows. It returns the tracks by their UIDs.
func (f *filmFacts) addMerged(t *testing.T, path string) map[string]facts {
	var told struct {
		Container struct{ Properties struct{ Title string } }
		Tracks    []struct {
			Type       string
			Properties map[string]json.RawMessage
		}
		Attachments []struct {
			Name        string `json:"file_name"`
			Type        string `json:"content_type"`
			Description string
			Size        int
		}
		Errors, Warnings []string
	}
	decodeOutput(t, &told, suite.Tool(t, "mkvmerge"), "-J", path)
	f.texts["title"], f.texts["complaints"] = told.Container.Properties.Title, strings.Join(append(told.Errors, told.Warnings...), " ")
	for _, a := range told.Attachments {
		f.texts["attachment "+a.Name] = fmt.Sprint(a.Type, " ", a.Size, " ", a.Description)
	}

	byUID, seen := map[string]facts{}, map[string]int{}
	for _, told := range told.Tracks {
		kind := strings.TrimSuffix(told.Type, "s")
		if seen[kind] >= len(f.tracks[kind]) {
			t.Fatalf("mkvmerge finds more %s tracks in %s than MediaInfo", kind, path)
		}
		track := f.tracks[kind][seen[kind]]
		seen[kind]++
		byUID[string(told.Properties["uid"])] = track
		for name, raw := range told.Properties {
			short, value := strings.TrimPrefix(strings.TrimPrefix(strings.TrimSuffix(name, "_track"), "flag_"), "track_"), string(raw)
			switch {
			case aboutCoding.MatchString(name):
			case short == "enabled":
				track.setFlag("disabled", value == "false")
			case value == "true" || value == "false":
				track.setFlag(short, value == "true")
			default:
				_ = json.Unmarshal(raw, &value) // what is no string stays as it is
				track.texts[short] = value
			}
		}
	}
	return byUID
}

// An xmlNode is an element of the tags or chapters that mkvextract writes.
type xmlNode struct {
	XMLName  xml.Name
	Text     string    `xml:",chardata"`
	Children []xmlNode `xml:",any"`
}

func (n xmlNode) all(name string) []xmlNode {
	return slices.DeleteFunc(slices.Clone(n.Children), func(c xmlNode) bool { return c.XMLName.Local != name })
}

func (n xmlNode) child(name string) xmlNode { return append(n.all(name), xmlNode{})[0] }

// outline returns all that a node has but times, in one order.
func (n xmlNode) outline() string {
	var parts []string
	for _, c := range n.Children {
		if !strings.HasPrefix(c.XMLName.Local, "ChapterTime") {
			parts = append(parts, c.outline())
		}
	}
	slices.SortStableFunc(parts, func(a, b string) int {
		return strings.Compare(a[:strings.IndexByte(a, '(')], b[:strings.IndexByte(b, '(')])
	})
	return n.XMLName.Local + "(" + strings.TrimSpace(n.Text) + strings.Join(parts, " ") + ")"
}

var aboutEncoder = regexp.MustCompile(`^(ENCODER|DURATION|BPS|NUMBER_OF_|_STATISTICS_|HANDLER_NAME|VENDOR_ID)`)

func (f *filmFacts) addExtracted(t *testing.T, path string, tracks map[string]facts) {
	dir := t.TempDir()
	args := []string{path, "tags", filepath.Join(dir, "tags"), "chapters", filepath.Join(dir, "chapters")}
	outputOf(t, exec.CommandContext(t.Context(), suite.Tool(t, "mkvextract"), args...))
	read := func(name string) (root xmlNode) {
		data, _ := os.ReadFile(filepath.Join(dir, name)) // it writes no file if there are none
		if err := xml.Unmarshal(data, &root); len(data) > 0 && err != nil {
			t.Fatalf("%s of %s: %v", name, path, err)
		}
		return root
	}

	for _, tag := range read("tags").Children {
		of, targets := f.facts, tag.child("Targets")
		if uid := targets.child("TrackUID").Text; uid != "" {
			if of = tracks[uid]; of.texts == nil {
				t.Fatalf("%s has tags for the track %s, which it lacks", path, uid)
			}
		}
		for _, simple := range tag.all("Simple") {
			if name := simple.child("Name").Text; !aboutEncoder.MatchString(name) {
				of.texts["tag "+name+" at "+cmp.Or(targets.child("TargetTypeValue").Text, "50")] += simple.outline()
			}
		}
	}
	f.addEditions(read("chapters").Children)
}

func (f *filmFacts) addEditions(editions []xmlNode) {
	shown := max(0, slices.IndexFunc(editions, func(e xmlNode) bool { return e.child("EditionFlagDefault").Text == "1" }))
	for i, edition := range editions {
		f.texts["editions"] += edition.outline()
		f.setFlag("ordered", i == shown && edition.child("EditionFlagOrdered").Text == "1")
		for _, atom := range edition.all("ChapterAtom") {
			kind := "chapter "
			if i != shown {
				kind = "other edition's chapter "
			} else if atom.child("ChapterFlagHidden").Text == "1" {
				kind = "hidden chapter "
			}
			f.addChapter(kind, atom)
			for _, nested := range atom.all("ChapterAtom") {
				f.addChapter(strings.Replace(kind, "chapter", "nested chapter", 1), nested)
			}
		}
	}
}

// addChapter adds a chapter by its English name.
func (f *filmFacts) addChapter(kind string, atom xmlNode) {
	if name := atom.child("ChapterDisplay").child("ChapterString").Text; name != "" {
		f.times[kind+name] = []float64{media.Text(atom.child("ChapterTimeStart").Text).Clock()}
	}
}
