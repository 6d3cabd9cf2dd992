package rules_test

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"malla/node/nodetest"
)

// The judges in this file use nothing of malla.

func output(t *testing.T, line string) string {
	words := strings.Fields(line)
	return string(must(exec.CommandContext(t.Context(), words[0], append([]string{"-v", "error"}, words[1:]...)...).Output()))
}

// factsOf lists what ffprobe and ffmpeg find in a file, and a replacement must have too.
func factsOf(t *testing.T, file string) (facts []string) {
	var found struct {
		Format                    map[string]any
		Streams, Chapters, Frames []map[string]any
	}
	check(json.Unmarshal([]byte(output(t, "ffprobe -of json -show_format -show_streams -show_chapters -show_frames "+file)), &found))
	add := func(values ...any) { facts = append(facts, strings.ReplaceAll(fmt.Sprintln(values...), "yuvj", "yuv")) }
	technical := regexp.MustCompile(`(?i)encoder|brand|minor_version|handler|vendor|duration|language=und`)
	for _, part := range slices.Concat(found.Streams, found.Chapters, []map[string]any{found.Format}) {
		tags, _ := part["tags"].(map[string]any)
		for name, value := range tags {
			if !technical.MatchString(fmt.Sprint(name, "=", value)) && part["codec_type"] != "data" {
				values := slices.Compact(strings.Split(strings.ReplaceAll(value.(string), ".000000Z", "Z"), ";")) // FFmpeg 9 joins two dates
				add(strings.ToLower(strings.ReplaceAll(name, "_", "")), strings.Join(values, ";"))
			}
		}
	}
	for _, s := range found.Streams {
		read := fmt.Sprint("ffmpeg -i ", file, " -map 0:", s["index"])
		switch {
		case s["codec_type"] != "data" && path.Ext(file) == ".mov": // an attached file has only their headers
		case s["codec_name"] == "pcm_s16le" || s["codec_name"] == "flac":
			add(output(t, read+" -f md5 -"))
		case s["codec_name"] == "aac":
			add(s["index"], s["channels"], output(t, read+" -c copy -bsf aac_adtstoasc -f md5 -"))
		case s["codec_type"] == "audio":
			add(s["index"], s["channels"], output(t, read+" -c copy -f md5 -"))
		case s["codec_type"] == "data" && s["codec_tag_string"] != "tmcd" && s["codec_tag_string"] != "text":
			// Newer versions read an attached file without exact edit lists, and guess its last duration.
			read = strings.Replace(read, " -i ", " -advanced_editlist 0 -i ", 1)
			add(s["codec_tag_string"], output(t, read+" -copyts -c copy -bsf setts=duration=1 -f framemd5 -"))
		case s["codec_type"] == "attachment":
			attached := file + ".mov"
			output(t, fmt.Sprint("ffmpeg -dump_attachment:", s["index"], " ", attached, " -i ", file, " -t 0 -f null -"))
			facts = append(facts, factsOf(t, attached)...)
		case s["codec_type"] == "subtitle":
			add(s["disposition"].(map[string]any)["forced"], regexp.MustCompile(`\d\d\b[^:.]`).ReplaceAllString(output(t, read+" -copyts -f webvtt -"), ""))
		}
	}
	frames := slices.DeleteFunc(found.Frames, func(f map[string]any) bool { return f["media_type"] != "video" })
	var times []float64
	for n, f := range frames {
		if stamp, ok := f["best_effort_timestamp_time"].(string); ok {
			times = append(times, must(strconv.ParseFloat(stamp, 64)))
		} else { // a program stream has a time for each packet, which may hold several frames
			times = append(times, times[n-1]+0.1)
		}
	}
	for n, f := range frames {
		add(n, len(frames), math.Round(50*(times[n]-times[0])), f["width"], f["height"], f["pix_fmt"],
			f["sample_aspect_ratio"], f["interlaced_frame"], f["top_field_first"])
	}
	return facts
}

// foreignBlocks walks through the top of a container, and returns what is no part of its usual structure.
func foreignBlocks(data []byte) (all [][]byte) {
	add := func(kind []byte, size uint32) {
		if !strings.Contains("ftyp moov mdat free wide fmt  data LIST bext JUNK idx1", string(kind)) {
			all = append(all, data[8:size])
		}
		data = data[size:]
	}
	switch {
	case string(data[4:8]) == "ftyp":
		for len(data) > 0 {
			add(data[4:8], binary.BigEndian.Uint32(data))
		}
	case string(data[:4]) == "RIFF":
		for data = data[12:]; len(data) > 0; {
			add(data[:4], (binary.LittleEndian.Uint32(data[4:])+9)&^1)
		}
	case data[0] == 0x1a:
		_, segment, _ := bytes.Cut(data, []byte("\x18\x53\x80\x67"))
		all = append(all, segment[8+binary.BigEndian.Uint32(segment[4:]):])
	}
	return all
}

func checkNothingIsLost(t *testing.T, original, result []byte, filter string) {
	t.Helper()
	in, out := nodetest.File(t, "in", original), nodetest.File(t, "out", result)
	has := factsOf(t, out)
	for _, fact := range factsOf(t, in) {
		if !slices.Contains(has, fact) {
			t.Fatalf("the result lacks %q; it has %q", fact, has)
		}
	}
	for _, block := range append(foreignBlocks(original), regexp.MustCompile(`Harbour(-(track|title|scene))?`).FindAll(original, -1)...) {
		if !bytes.Contains(result, block) {
			t.Errorf("the result lacks %q", block)
		}
	}
	if bytes.HasPrefix(result, []byte("fLaC")) {
		return
	}
	graph := fmt.Sprintf("[0:v]%s,settb=1,setpts=N[a];[1:v]%[1]s,settb=1,setpts=N[b];[a][b]ssim=f=-", filter)
	log := output(t, "ffmpeg -i "+in+" -i "+out+" -lavfi "+graph+" -an -f null -")
	scores := regexp.MustCompile(`All:(\S+)`).FindAllStringSubmatch(log, -1)
	for second := range max(1, len(scores)-9) {
		mean := 0.0
		for _, score := range scores[second : second+10] {
			mean += must(strconv.ParseFloat(score[1], 64)) / 10
		}
		if mean < 0.98 {
			t.Fatalf("got an SSIM of %.4f from frame %d on, want 0.98", mean, second)
		}
	}
}
