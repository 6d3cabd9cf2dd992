package web

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"malla/httpapi/problem"
	"malla/node/nodetest/suite"
)

// anyOf matches a text in which one of the expressions does.
func anyOf(expressions ...string) *regexp.Regexp {
	return regexp.MustCompile(strings.Join(expressions, "|"))
}

var (
	// shownFiles say what the page shows about conversions, rules, presets, uploads, nodes and folders.
	shownFiles = anyOf(
		`^node/(convert|ffmpeg|rules|probe|ingest|uploads|folders|filecheck|filefilter|originals|webhooks|cards|offline|space)/`,
		`^node/(checks|drain|folder_\w+|free_space|offline_mode|remove_node|saved_space|shrink|waiting_reason|library/(folders|jobs|pins|rule_\w+)|media/index\w*)\.go`,
		`^httpapi/(jobs|uploads|nodes|sources|checks|webhooks|zones|problem)/`,
		`^cluster/schedule/`,
		`^cluster/state/(attempts|conver\w+|deliveries|early_input|encoder_\w+|folder\w*|helpers|jobs?\w*|join_codes|level|node_pause|output_\w+)\.go`,
		`^cluster/state/(file_checks|pins|presets|redo_parts|rule_\w+|served_\w+|sources|stages|tasks|temp_files|trash_hold|uploads|webhooks)\.go`,
	)
	// Notes and reasons have codes. The log of a job stays in English, like FFmpeg's lines in it and the API reference.
	otherFiles = anyOf(`^node/convert/note/`, `^node/convert/plan/reasons\.go`, `^httpapi/jobs/log\.go`, `/routes\w*\.go`)
	// shownErrors are the files whose plain errors reach users. Others reach only the log.
	shownErrors = anyOf(`^node/convert/(spec|replace|survey)/`, `^node/originals/(originals|undo)\.go`, `^node/folders/(replaceable|undo)\.go`)

	// notShown are the surroundings of texts for logs, for the API reference and for matching, and of those that have a key in the dictionary.
	notShown = anyOf(
		`(?i)log\w*(\(.*\))?\.(Debug|Info|Warn|Error|Log)`, `^(panic|Log)$`,
		`^(Doc|doc|endpoint\.\w+)$`,
		`^(regexp\.|strings\.(Fields|Contains|Has|Cut|TrimPrefix|Replace))`,
		`^(Label|Hint|Meaning|formats|purposes)$`,
	)
	// notMessages read like messages, but are names, keys, or parts that are only used within a longer text.
	notMessages = anyOf(`^(of rules|with files|shell of a node, %s|of its own: %s)$`, `^(job\.completed|video_codec), `, `^%s % of its size`, `\n$`)

	refusal  = anyOf(`^(state\.)?(Errorf|InvalidField)$`)
	prose    = anyOf(`(?i)(^| )(the|an?|is|are|was|has|have|be|must|cannot|not|no|it|its|of|to|for|with|and|or|on|in|at|from|would|too|this|these|only|omit) `)
	sentence = regexp.MustCompile(`^[A-Z].* .*\.( %s)?$`)

	verb = regexp.MustCompile(`%[+#]?[\d.]*[sqdfgvw]`)
)

// isShown reports whether the page may show a text.
func (text sourceText) isShown() bool {
	if !shownFiles.MatchString(text.file) || otherFiles.MatchString(text.file) || slices.ContainsFunc(text.within, notShown.MatchString) {
		return false
	}
	isError := slices.Contains(text.within, "errors.New") || slices.Contains(text.within, "fmt.Errorf")
	if isError && !shownErrors.MatchString(text.file) {
		return false
	}
	if notMessages.MatchString(text.format) {
		return false
	}
	if strings.HasPrefix(text.file, "node/ffmpeg/") { // it also has FFmpeg's own words, but tells users in sentences
		return sentence.MatchString(text.format)
	}
	isRefusal := len(text.within) > 0 && refusal.MatchString(text.within[0]) && strings.Count(text.format, " ") > 1
	return isRefusal || prose.MatchString(text.format) || sentence.MatchString(text.format)
}

// shape returns a format with the same verb for every value.
func shape(format string) string {
	return verb.ReplaceAllString(strings.ReplaceAll(format, "%%", "%"), "%s")
}

// spanishMessages returns the translations of the nodes' messages: format -> text.
func spanishMessages(t *testing.T) map[string]string {
	t.Helper()
	all, entry := map[string]string{}, regexp.MustCompile(`(?m)^  '((?:[^'\\]|\\.)*)':\s+'((?:[^'\\]|\\.)*)',$`)
	for name, text := range sources(t, ".js") {
		if !strings.HasPrefix(name, "assets/js/i18n/messages-") {
			continue
		}
		for _, found := range entry.FindAllStringSubmatch(text, -1) {
			format := strings.NewReplacer(`\'`, `'`, `\n`, "\n").Replace(found[1])
			if _, twice := all[format]; twice {
				t.Errorf("%q is translated twice", format)
			}
			all[format] = found[2]
		}
	}
	return all
}

// A message that is new or reworded in Go would silently be English on the Spanish page. Its translation goes into i18n/messages-*.js.
func TestMessagesOfTheNodesAreTranslated(t *testing.T) {
	suite.Slow(t)
	messages, translated := spanishMessages(t), map[string]bool{}
	for format := range messages {
		translated[shape(format)] = true
	}

	said, missing, shown := map[string]bool{}, []string{}, 0
	for _, text := range sourceTree(t).texts() {
		said[shape(text.format)] = true
		if !text.isShown() {
			continue
		}
		shown++
		if !translated[shape(text.format)] {
			missing = append(missing, fmt.Sprintf("%s: %q", text.file, text.format))
		}
	}
	if shown < 500 {
		t.Errorf("found %d messages for users, want at least 500", shown)
	}
	if len(missing) > 0 {
		t.Errorf("these messages have no Spanish text:\n%s", strings.Join(slices.Compact(slices.Sorted(slices.Values(missing))), "\n"))
	}

	for format, text := range messages {
		if !said[shape(format)] {
			t.Errorf("no node says %q", format)
		}
		for _, n := range references(text, `\{\+?(\d)\}`) {
			if values := strings.Count(shape(format), "%s"); int(n[0]-'0') > values {
				t.Errorf("the translation of %q has {%s}, want at most {%d}", format, n, values)
			}
		}
	}
}

func TestNotesAreTranslatedWithTheirArguments(t *testing.T) {
	source, err := os.ReadFile("../node/convert/note/kinds.go")
	if err != nil {
		t.Fatal(err)
	}
	arguments := func(text, entry string) (all []string) {
		for _, m := range regexp.MustCompile(entry).FindAllStringSubmatch(text, -1) {
			all = append(all, fmt.Sprint(m[1], slices.Sorted(slices.Values(references(m[2], `\{(\w+)`)))))
		}
		return all
	}
	got, want := arguments(sources(t, ".js")["assets/js/i18n/notes-es.js"], `(?m)^  (\w+): '(.*)',$`), arguments(string(source), `\("(\w+)",\s+"(.*)"\)`)
	if len(want) == 0 || !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestIdleReasonsAreTranslated(t *testing.T) {
	source, err := os.ReadFile("../httpapi/api/idle.go")
	if err != nil {
		t.Fatal(err)
	}
	codes := references(string(source), `IdleCode = "(\w+)"`)
	for _, language := range []string{"en", "es"} {
		texts := sources(t, ".js")["assets/js/i18n/"+language+"-progress.js"]
		for _, entry := range []string{`'idle\.(\w+)':`, `'idle\.cure\.(\w+)':`} {
			got := slices.DeleteFunc(references(texts, entry), func(code string) bool { return code == "text" })
			if len(codes) == 0 || !slices.Equal(got, codes) {
				t.Errorf("%s, %s: got %v, want %v", language, entry, got, codes)
			}
		}
	}
}

// The page has a text for each code that it shows. TestBothLanguagesSayEverything checks that it is in Spanish too.
func TestCodesOfTheNodesHaveTexts(t *testing.T) {
	suite.Slow(t)
	tree, keys := sourceTree(t), []string{}
	for name, text := range sources(t, ".js") {
		if strings.HasPrefix(name, "assets/js/i18n/es") {
			keys = append(keys, references(text, `(?m)^  '([^']+)':`)...)
		}
	}
	var problems []string
	for _, kind := range problem.Kinds() {
		problems = append(problems, kind.Name)
	}

	for _, row := range []struct {
		prefix string
		codes  []string
		except string // codes that the page says in another way
	}{
		{"task.kind.", tree.codes("cluster/state", "TaskKind", ""), "segment"},
		{"task.state.", tree.codes("cluster/state", "TaskState", ""), ""},
		{"task.cause.", tree.codes("cluster/state", "Cause", ""), ""},
		{"takeover.cause.", tree.codes("cluster/state", "Cause", ""), ""},
		{"jobs.step.", tree.codes("httpapi/api", "", "Step"), "upload encode"},
		{"jobs.phase.", tree.codes("node/ffmpeg", "Phase", ""), ""},
		{"tracks.action.", tree.codes("node/convert/plan", "Action", ""), "encode"},
		{"graphics.step.", tree.codes("httpapi/api", "CardStep", ""), ""},
		{"graphics.cure.", tree.codes("httpapi/api", "CureCode", ""), ""},
		{"space.reason.", tree.codes("httpapi/api", "SpaceReason", ""), ""},
		{"problem.", problems, ""},
	} {
		if len(row.codes) == 0 {
			t.Errorf("%s: found no codes", row.prefix)
		}
		for _, code := range row.codes {
			if !slices.Contains(keys, row.prefix+code) && !slices.Contains(strings.Fields(row.except), code) {
				t.Errorf("%s%s has no Spanish text", row.prefix, code)
			}
		}
	}
}
