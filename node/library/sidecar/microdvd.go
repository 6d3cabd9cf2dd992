package sidecar

import (
	"regexp"
	"strconv"
	"strings"
)

// defaultFrameRate is the frame rate of most films. It is used if neither the subtitle file nor the video
// gives one.
const defaultFrameRate = 24000.0 / 1001

var (
	microDVD  = regexp.MustCompile(`^\s*\{(\d{1,8})\}\s*\{(\d{0,8})\}(.*)$`)
	mpl2      = regexp.MustCompile(`^\s*\[(\d{1,8})\]\s*\[(\d{0,8})\](.*)$`)
	plainTime = regexp.MustCompile(`^\s*(\d{1,2}):(\d\d):(\d\d)(?:[.,]\d+)?[:=,]\s*([^\d\s].*)$`)
	tmPlayer  = regexp.MustCompile(`^\s*(\d{1,2}):(\d\d):(\d\d)(?:[.,]\d+)?[:=,]\s*(.*)$`) // too lenient to detect the format
	rateLine  = regexp.MustCompile(`^\s*(\d{1,3}(?:[.,]\d{1,6})?)`)
	codes     = regexp.MustCompile(`\{([a-zA-Z]):([^{}]*)\}`)
)

// parseMicroDVD parses MicroDVD, whose times are frame numbers: {25}{50}Text|second line. A first
// line that starts and ends on the same frame gives the frame rate.
func parseMicroDVD(lines []string, rate float64) (cues []cue) {
	if rate <= 0 {
		rate = defaultFrameRate
	}
	for _, line := range joinWrapped(lines, microDVD) {
		m := microDVD.FindStringSubmatch(line)
		if len(cues) == 0 && m[1] == m[2] {
			if told := rateLine.FindStringSubmatch(m[3]); told != nil {
				if n, _ := strconv.ParseFloat(strings.Replace(told[1], ",", ".", 1), 64); n >= 5 && n <= 240 {
					rate = n
				}
				continue
			}
		}
		at := func(frame string) int {
			n, _ := strconv.Atoi(frame) // the pattern allows only a few digits
			return int(float64(n)*1000/rate + 0.5)
		}
		cues = append(cues, cue{from: at(m[1]), to: at(m[2]), text: cueText(codesToTags(m[3]))})
	}
	return cues
}

// joinWrapped returns the lines that match cueLine. Each takes in the words directly below it, which an editor has wrapped.
func joinWrapped(lines []string, cueLine *regexp.Regexp) (joined []string) {
	continues := func(line string) bool {
		return hasLetters(line) && !cueLine.MatchString(line) && !strings.ContainsAny(line[:1], "{[")
	}
	for i, line := range lines {
		if !cueLine.MatchString(line) {
			continue
		}
		end := i + 1
		for end < len(lines) && continues(lines[end]) {
			end++
		}
		joined = append(joined, strings.Join(lines[i:end], "|"))
	}
	return joined
}

// codesToTags converts MicroDVD style codes to tags: {y:i} applies to one line, {Y:i} to all.
func codesToTags(text string) string {
	all := ""
	lines := strings.Split(text, "|")
	for i, line := range lines {
		own := ""
		for _, code := range codes.FindAllStringSubmatch(line, -1) {
			switch code[1] {
			case "y":
				own += styleTags(code[2])
			case "Y":
				all += styleTags(code[2])
			}
		}
		lines[i] = styled(own, codes.ReplaceAllString(line, ""))
	}
	return styled(all, strings.Join(lines, "\n"))
}

func styleTags(code string) string {
	tags := ""
	for _, letter := range strings.ToLower(code) {
		if tag := string(letter); strings.Contains("biu", tag) && !strings.Contains(tags, tag) {
			tags += tag
		}
	}
	return tags
}

// styled wraps text in one tag for each letter of tags.
func styled(tags, text string) string {
	for _, tag := range tags {
		text = "<" + string(tag) + ">" + text + "</" + string(tag) + ">"
	}
	return text
}

// parseMPL2 parses MPL2, whose times are tenths of a second: [25][50]Text|/line in italics.
func parseMPL2(lines []string) (cues []cue) {
	const tenth = 100
	for _, line := range joinWrapped(lines, mpl2) {
		m := mpl2.FindStringSubmatch(line)
		texts := strings.Split(m[3], "|")
		for i, text := range texts {
			if rest, slanted := strings.CutPrefix(text, "/"); slanted {
				texts[i] = "<i>" + rest + "</i>"
			}
		}
		from, _ := strconv.Atoi(m[1])
		to, _ := strconv.Atoi(m[2])
		cues = append(cues, cue{from: from * tenth, to: to * tenth, text: cueText(strings.Join(texts, "\n"))})
	}
	return cues
}

// parseTMPlayer parses TMPlayer, which has only start times: 00:01:02:Text|second line.
func parseTMPlayer(lines []string) (cues []cue) {
	for _, line := range joinWrapped(lines, tmPlayer) {
		m := tmPlayer.FindStringSubmatch(line)
		cues = append(cues, cue{from: milliseconds([]string{m[1], m[2], m[3], "0"}), text: cueText(strings.ReplaceAll(m[4], "|", "\n"))})
	}
	return cues
}
