package ffmpegtest

import (
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
)

var (
	optionLine = regexp.MustCompile(`^  -(\S+) +<\w+> +(\S+) (?:.*\(from (\S+) to (\S+)\))?`)
	valueLine  = regexp.MustCompile(`^     (\S+) `)
	pixelsLine = regexp.MustCompile(`Supported pixel formats: (.*)`)
)

// helps has the text of FFmpeg's help for each topic that was asked for.
var helps sync.Map

func helpOn(t testing.TB, topic string) string {
	t.Helper()
	if text, ok := helps.Load(topic); ok {
		return text.(string)
	}
	text, err := Command(t, "-hide_banner", "-h", topic).Output()
	if err != nil {
		t.Fatal(err)
	}
	helps.Store(topic, string(text))
	return string(text)
}

// optionsOf returns the variables of card.sh. own has the least and the highest number and the named values for each option of the
// encoders. foreign has the options that only some video encoders have, which FFmpeg would ignore for the others.
func optionsOf(t testing.TB, encoders []string) string {
	t.Helper()
	var script strings.Builder
	script.WriteString("declare -A own\n")
	for _, name := range encoders {
		help, option := helpOn(t, "encoder="+name), ""
		fmt.Fprintf(&script, "own[%s pixels]='%s'\n", name, pixelsLine.FindStringSubmatch(help)[1])
		for line := range strings.Lines(help) {
			if found := optionLine.FindStringSubmatch(line); found != nil {
				option = fmt.Sprintf("own[%s %s]", name, found[1])
				fmt.Fprintf(&script, "%s='%d %d'\n", option, boundOf(found[3], math.MinInt32), boundOf(found[4], math.MaxInt32))
			} else if found := valueLine.FindStringSubmatch(line); found != nil && option != "" {
				fmt.Fprintf(&script, "%s+=' %s'\n", option, found[1])
			}
		}
	}
	return fmt.Sprintf("%sforeign=' %s '\n", &script, strings.Join(privateOptions(helpOn(t, "full")), " "))
}

func boundOf(text string, otherwise int) int {
	if n, err := strconv.Atoi(text); err == nil {
		return n
	}
	return otherwise
}

// privateOptions returns the options in FFmpeg's full help that occur only for single video encoders.
func privateOptions(help string) []string {
	private, isGeneric := map[string]bool{}, false
	for line := range strings.Lines(help) {
		if strings.HasSuffix(line, " AVOptions:\n") {
			isGeneric = strings.HasPrefix(line, "AVCodecContext")
		}
		name, isPrivate := "", false
		if found := optionLine.FindStringSubmatch(line); found != nil && !strings.Contains(found[2], "F") { // not of a filter
			name, isPrivate = found[1], !isGeneric && strings.HasPrefix(found[2], "E..V")
		} else if strings.HasPrefix(line, "-") { // of the program
			name, _, _ = strings.Cut(strings.Fields(line)[0][1:], "[")
		}
		wasPrivate, seen := private[name]
		private[name] = isPrivate && (wasPrivate || !seen)
	}
	maps.DeleteFunc(private, func(_ string, is bool) bool { return !is })
	return slices.Sorted(maps.Keys(private))
}
