package cards

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"

	"malla/httpapi/api"
	"malla/node/ffmpeg"
)

// causeOf returns the kind of error that a card has caused, or "".
func causeOf(err error) ffmpeg.Kind {
	told, ok := errors.AsType[*ffmpeg.Error](err)
	switch {
	case !ok:
		return ""
	case told.Kind == ffmpeg.CardFailed:
		return told.Cause
	}
	return told.Kind
}

// explain gives a test the reason and the cure for an error.
func explain(test *api.CardTest, card ffmpeg.Card, err error) {
	test.Reason, test.CureCode = reasonOf(err), cureOf(*test, card, err)
	if why, cure := deviceProblem(card); cure != "" {
		test.Reason, test.CureCode = why+"\n"+test.Reason, cure
	}
	test.Cure = api.Cures[test.CureCode]
}

// deviceProblem returns why this process cannot open the device file of a card, if it cannot. FFmpeg does not tell.
func deviceProblem(card ffmpeg.Card) (why string, cure api.CureCode) {
	if card.Device == "" {
		return "", ""
	}
	f, err := os.OpenFile(card.Device, os.O_RDWR, 0)
	switch {
	case err == nil:
		f.Close()
	case errors.Is(err, fs.ErrNotExist):
		return "The system has this card, but /dev/dri/" + card.Name + " is missing.", api.CureDevice
	case errors.Is(err, fs.ErrPermission):
		return fmt.Sprintf("malla may not open /dev/dri/%s, which belongs to %s.", card.Name, groupOf(card.Device)), api.CureGroup
	}
	return "", ""
}

// symptoms maps messages of FFmpeg to cures. The first match wins. An empty cure is the driver of the card's maker.
var symptoms = []struct {
	words *regexp.Regexp
	cure  api.CureCode
}{
	{regexp.MustCompile(`Cannot load (libcuda|nvcuda)`), api.CureNVIDIADriver},
	{regexp.MustCompile(`Cannot load (libnvidia-encode|libnvcuvid|nvEncodeAPI)`), api.CureNVIDIAEncoder},
	{regexp.MustCompile(`required nvenc API|minimum required Nvidia driver|UNSUPPORTED_PTX`), api.CureUpdate},
	{regexp.MustCompile(`CUDA_ERROR_OPERATING_SYSTEM`), api.CureNVIDIARoot},
	{regexp.MustCompile(`cuInit\(0\) failed`), api.CureNVIDIAStart},
	{regexp.MustCompile(`incompatible client key|(?i:out.of.memory)`), api.CureBusy},
	{regexp.MustCompile(`Failed to initialise VAAPI|No VA display|Device creation failed|amfrt`), ""},
	{regexp.MustCompile(`MFX session|MFX.*unsupported`), api.CureQuickSync},
	{regexp.MustCompile(`No such filter|Unrecognized (option|hwaccel)|Unknown decoder|Option .*not found`), api.CureFFmpeg},
	{regexp.MustCompile(`(?i)No capable devices|No usable encoding|not support|unsupported|doesn't support|No support for|qscale not available|` +
		`Failed setup for format|Impossible to convert between`), api.CureUnsupported},
}

func cureOf(test api.CardTest, card ffmpeg.Card, err error) api.CureCode {
	switch causeOf(err) {
	case ffmpeg.Padded:
		return api.CurePadding
	case ffmpeg.WrongPictures, ffmpeg.Stalled:
		return api.CureUpdate
	}

	log := logOf(err)
	_, bySandbox := errors.AsType[sandboxError](err)
	isCommon := test.Step == api.TestEncode && test.BitDepth == 8 && (test.Codec == "h264" || test.Codec == "hevc")
	if isCommon && strings.Contains(log, "No usable encoding") { // free drivers may lack these
		return driverCure(card)
	}
	for _, s := range symptoms {
		switch {
		case !s.words.MatchString(log) || (bySandbox && s.cure != api.CureNVIDIARoot):
		case s.cure == "":
			return driverCure(card)
		default:
			return s.cure
		}
	}
	if bySandbox {
		return api.CureSandbox
	}
	return api.CureReport
}

func driverCure(card ffmpeg.Card) api.CureCode {
	switch {
	case card.Device != "" && card.Maker == ffmpeg.Intel:
		return api.CureIntelDriver
	case card.Device != "" && card.Maker == ffmpeg.AMD:
		return api.CureAMDDriver
	}
	return api.CureDriver
}

func logOf(err error) string {
	told, ok := errors.AsType[*ffmpeg.Error](err)
	switch {
	case !ok:
		return err.Error()
	case told.Kind == ffmpeg.CardFailed:
		return told.Log
	}
	return told.Msg + "\n" + told.Log
}

// emptyLine matches the lines of a log that only say that something has failed.
var emptyLine = regexp.MustCompile(`^(|exit status \d+|FFmpeg could not convert the file\.|The file is damaged.*|The conversion needs more memory.*|` +
	`libva info.*|Error (initializing output stream|parsing global options).*)$`)

// reasonOf returns the first lines of an error that tell something.
func reasonOf(err error) string {
	const mostLines, longest = 4, 240
	all := strings.Split(Redact(logOf(err)), "\n")
	lines := slices.DeleteFunc(slices.Clone(all), emptyLine.MatchString)
	if len(lines) == 0 {
		lines = all
	}
	lines = lines[:min(len(lines), mostLines)]
	for i, line := range lines {
		lines[i] = strings.ToValidUTF8(line[:min(len(line), longest)], "")
	}
	return strings.TrimSpace(strings.Join(lines, "\n"))
}

var (
	pathPattern = regexp.MustCompile(`(^|[\s'"(=]|file:)(/[^\s'":)]+|[A-Za-z]:\\[^\s'"]+)`)
	systemPath  = regexp.MustCompile(`^/(dev|usr|lib|lib64|sys|proc|etc)(/|$)`)
)

// Redact removes the paths from a text, except for those of the system. They may have the names of people.
func Redact(text string) string {
	if home, err := os.UserHomeDir(); err == nil && len(home) > 1 { // it may have spaces
		text = strings.ReplaceAll(text, home, "/home")
	}
	return pathPattern.ReplaceAllStringFunc(text, func(found string) string {
		parts := pathPattern.FindStringSubmatch(found)
		if systemPath.MatchString(parts[2]) {
			return found
		}
		return parts[1] + "PATH"
	})
}
