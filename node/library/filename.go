package library

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"malla/blobs/files"
	"malla/cluster/state"
)

var windowsPath = regexp.MustCompile(`^[A-Za-z]:\\`)

// CleanName returns a file name without folders or forbidden characters, shortened to the maximum
// length.
func CleanName(name string) string {
	name = files.ReadableName(name)
	if windowsPath.MatchString(name) {
		name = name[strings.LastIndexByte(name, '\\')+1:]
	}
	name = name[strings.LastIndexByte(name, '/')+1:]
	name = strings.TrimSpace(strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return -1
		}
		return r
	}, name))
	if len(name) <= state.MaxNameLen {
		return name
	}
	ext := path.Ext(name)
	if len(ext) > maxExt || strings.ContainsRune(ext, ' ') { // part of the name, not an extension
		ext = ""
	}
	end := state.MaxNameLen - len(ext)
	for end > 0 && !utf8.RuneStart(name[end]) {
		end--
	}
	return name[:end] + ext
}

// extensions maps MIME types to their file extensions, the usual one first.
var extensions = map[string][]string{
	"video/mp4":              strings.Fields("mp4 m4v mov qt f4v 3gp 3gpp 3g2 lrv insv mj2 360"),
	"video/quicktime":        strings.Fields("mov qt mp4 m4v f4v 3gp 3gpp 3g2 lrv insv mj2 360"),
	"video/3gpp":             strings.Fields("3gp 3gpp 3g2 mp4 m4v mov"),
	"audio/mp4":              strings.Fields("m4a m4b m4r mp4 m4v mov qt f4v 3gp 3gpp 3g2"),
	"video/x-matroska":       strings.Fields("mkv mk3d mka webm"),
	"audio/x-matroska":       strings.Fields("mka mkv webm"),
	"video/webm":             strings.Fields("webm mkv"),
	"audio/webm":             strings.Fields("webm weba mka mkv"),
	"video/x-msvideo":        strings.Fields("avi divx"),
	"video/x-flv":            strings.Fields("flv"),
	"video/mp2t":             strings.Fields("ts m2ts mts m2t trp tp"),
	"video/mpeg":             strings.Fields("mpg mpeg vob mod tod m2p evo vro m1v m2v mpv"),
	"video/mp4v-es":          strings.Fields("m4v"),
	"video/x-ms-wmv":         strings.Fields("wmv asf wma dvr-ms"),
	"audio/x-ms-wma":         strings.Fields("wma asf wmv"),
	"video/x-ms-wtv":         strings.Fields("wtv"),
	"video/ogg":              strings.Fields("ogv ogm ogg ogx"),
	"audio/ogg":              strings.Fields("ogg oga opus spx ogx"),
	"audio/mpeg":             strings.Fields("mp3 mp2 mp1 mpa mpga"),
	"audio/wav":              strings.Fields("wav wave bwf rf64"),
	"audio/flac":             strings.Fields("flac fla"),
	"audio/aac":              strings.Fields("aac adts"),
	"audio/aiff":             strings.Fields("aiff aif aifc"),
	"audio/amr":              strings.Fields("amr awb"),
	"audio/x-caf":            strings.Fields("caf"),
	"audio/basic":            strings.Fields("au snd"),
	"audio/x-w64":            strings.Fields("w64"),
	"audio/x-wavpack":        strings.Fields("wv"),
	"audio/x-tta":            strings.Fields("tta"),
	"audio/x-ape":            strings.Fields("ape"),
	"audio/x-musepack":       strings.Fields("mpc"),
	"audio/x-dsf":            strings.Fields("dsf"),
	"audio/x-dff":            strings.Fields("dff"),
	"video/h264":             strings.Fields("h264 264"),
	"video/h265":             strings.Fields("h265 265 hevc"),
	"audio/ac3":              strings.Fields("ac3"),
	"audio/eac3":             strings.Fields("eac3 ec3"),
	"audio/vnd.dts":          strings.Fields("dts"),
	"video/x-dv":             strings.Fields("dv dif"),
	"video/mxf":              strings.Fields("mxf"),
	"video/vnd.rn-realvideo": strings.Fields("rm rmvb"),
	"audio/vnd.rn-realaudio": strings.Fields("ra rm"),
}

// unknownExtension is the extension for files of unknown type. No system opens it automatically.
const unknownExtension = "bin"

// FileName returns the name for downloading an item. The name is valid on every system, and its
// extension matches the MIME type kind. The user's name is kept as a prefix: a song called
// "invoice.html" becomes "invoice.html.mp3". If the type is unknown, any audio or video extension
// is kept.
func FileName(name, kind string) string {
	if kind == "application/zip" { // a ladder
		return FileNamed(strings.TrimSuffix(name, ".zip"), "zip")
	}
	stem, known := strings.TrimRight(fileText(name), " ."), extensions[kind]
	dot := strings.LastIndexByte(stem, '.')
	ending := stem[dot+1:]
	isEnding := func(all []string) bool { return slices.Contains(all, strings.ToLower(ending)) }
	media := false
	for _, all := range extensions {
		media = media || dot >= 0 && isEnding(all)
	}
	if media {
		stem = stem[:dot]
	}
	switch {
	case len(known) > 0 && !(media && isEnding(known)):
		ending = known[0]
	case len(known) == 0 && !media:
		ending = unknownExtension
	}
	return FileNamed(stem, ending)
}

const (
	maxFileName = 200 // bytes; file systems allow 255, and programs add a suffix while downloading
	maxExt      = 16  // including the dot; anything longer is part of the name
)

// reservedNames matches the names that Windows reserves, with any extension.
var reservedNames = regexp.MustCompile(`(?i)^(con|prn|aux|nul|com[0-9¹²³]|lpt[0-9¹²³]|conin\$|conout\$) *(\.|$)`)

// FileNamed builds a safe file name from a text and an extension.
func FileNamed(text, ending string) string {
	stem := strings.TrimSpace(fileText(text))
	if stem == "" || stem[0] == '.' { // a leading dot would hide the file
		stem = "_" + strings.TrimLeft(stem, ".")
	}
	return safeName(stem, "."+ending)
}

// safeName joins stem and ext, avoiding reserved and overlong names.
func safeName(stem, ext string) string {
	if reservedNames.MatchString(stem + ext) {
		stem = "_" + stem
	}
	if most := maxFileName - len(ext); len(stem) > most {
		stem = strings.ToValidUTF8(stem[:most], "")
	}
	return stem + ext
}

// plainName makes the name of a folder or non-media file valid on every system.
func plainName(name string) string {
	name = cmp.Or(strings.TrimSpace(strings.TrimRight(fileText(name), " .")), "_")
	ext := path.Ext(name)
	if len(ext) > maxExt {
		ext = ""
	}
	return safeName(strings.TrimSuffix(name, ext), ext)
}

// NameOf returns the name for downloading a file; see [FileName]. A non-media file keeps its
// extension, which is what identifies its type.
func NameOf(m *state.Media) string {
	if m.Content.Kind == state.Sidecar {
		return plainName(m.FileName())
	}
	return FileName(m.Name, m.Content.Type)
}

// fileText replaces or removes the characters that some systems forbid in file names or display
// misleadingly.
func fileText(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case strings.ContainsRune(`/\:*?"<>|`, r), unicode.IsControl(r):
			return '_'
		case unicode.IsSpace(r):
			return ' '
		case unicode.Is(unicode.Cf, r) && r != '\u200c' && r != '\u200d': // the zero-width joiner and non-joiner are part of words
			return -1
		}
		return r
	}, text)
}

const (
	beginIsolate = '\u2068' // FSI of UAX #9
	endIsolate   = '\u2069' // PDI
)

// isBidiControl reports whether r is a bidirectional embedding, override or isolate control.
func isBidiControl(r rune) bool {
	return '\u202a' <= r && r <= '\u202e' || '\u2066' <= r && r <= endIsolate
}

// Isolated wraps user text so that its bidirectional controls cannot affect the text around it.
func Isolated(text string) string {
	if !strings.ContainsFunc(text, isBidiControl) {
		return text
	}
	out, open := []rune{beginIsolate}, 1
	for _, r := range text {
		switch {
		case r == endIsolate && open == 1:
			continue // it would close our isolate
		case r == endIsolate:
			open--
		case '\u2066' <= r && r <= beginIsolate:
			open++
		}
		out = append(out, r)
	}
	return string(out) + strings.Repeat(string(endIsolate), open)
}

// FileNames assigns unique names within one folder. It maps each case-folded name to the item or
// folder that has it.
type FileNames map[string]string

// Of returns a name for m that is unique even on systems that ignore case. there reports that m was
// added before.
func (taken FileNames) Of(m *state.Media) (name string, there bool) {
	return taken.Take(NameOf(m), string(m.ID))
}

// Take is like Of for anything with a name and an id.
func (taken FileNames) Take(name, by string) (free string, there bool) {
	ext := path.Ext(name)
	stem := strings.TrimSuffix(name, ext)
	for n := 2; ; n++ {
		switch taken[state.Folded(name)] {
		case "":
			taken[state.Folded(name)] = by
			return name, false
		case by:
			return name, true
		}
		name = fmt.Sprintf("%s (%d)%s", stem, n, ext)
	}
}

// FolderNames is like [FileNames] for files that keep their folders. It maps folder paths to the
// names in them.
type FolderNames map[string]FileNames

// Of returns the download path for the file at the library path where.
func (all FolderNames) Of(where string, m *state.Media) string {
	dir, file := path.Split(where)
	name := NameOf(m)
	if m.Content.Kind != state.Sidecar {
		name = FileName(file, m.Content.Type)
	}
	name, _ = all.in(dir).Take(name, string(m.ID))
	return path.Join(all.folder(dir), name)
}

func (all FolderNames) folder(dir string) string {
	if dir = strings.TrimSuffix(dir, "/"); dir == "" {
		return ""
	}
	above, name := path.Split(dir)
	name, _ = all.in(above).Take(plainName(name), "/"+name)
	return path.Join(all.folder(above), name)
}

func (all FolderNames) in(dir string) FileNames {
	if all[dir] == nil {
		all[dir] = FileNames{}
	}
	return all[dir]
}
