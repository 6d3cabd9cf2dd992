package naming

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Patterns of the file names that cameras, phones and chat apps generate.
var (
	// dateTimeName matches a date with a time.
	dateTimeName = regexp.MustCompile(
		`(?i)(?:^|\D)((?:19|20)\d\d)[-_.]?(\d\d)[-_.]?(\d\d)(?: at | um | à | a las? | alle | om | в | - |[ _t-]+)?(\d{1,2})[-_.: ]?(\d\d)[-_.: ]?(\d\d)(?:\d{3})?(?:\D|$)( ?[ap]m\b)?`)
	// dateName matches a date without a time.
	dateName = regexp.MustCompile(`(?i)^(?:vid|img|pxl|signal|whatsapp video|screen recording)[ _-]*(\d{4}-?\d\d-?\d\d)(?:$|[ _(-])`)
	// serialName matches a known prefix with a serial number or a Unix time.
	serialName = regexp.MustCompile(
		`(?i)^(?:(?:img|_mg|vid|mov|mvi|pxl|dji|sam|wp|trim)[_-]e?\d[\d_]*|(?:movi|file|pict|cimg|imgp|hpim|sany|zoom|ydxj|clip)_?\d{4}|` +
			`(?:mov|video)\d{3,4}|m2u\d{5}|_?dsc[fn_]?\d+|gopr\d{4}|g[xhlsp]\d{4,}|c\d{4}|p[\dabc]\d{6}|ma[hq]\d{5}|[a-d]\d{3}(?:_\d{8}_c\d{3}|c\d{3}_\d{6}\w{0,5})|` +
			`(?:snapchat-|received_|fb_vid_)\d+|screenrecording_[\d _-]+|(?:rpreplay_final|video-)(\d{10}))(?: ?\(\d+\)|~\d+| \d|(?: -)? copy|_hevc)?$`)
	// bareName matches a bare number or UUID. Some files on discs have such names too.
	bareName = regexp.MustCompile(`(?i)^(?:\d{5}|1\d{9}(?:\d{3})?|\d{3}_\d{4}|(?:trim\.)?[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})$`)
)

// parseCameraName parses the name of a home video and reports whether it is one. A bare number does not
// count for .mkv, which no camera writes.
func parseCameraName(name, ending string, p folderInfo) (t Title, ok bool) {
	if !strings.ContainsAny(name, "0123456789") {
		return t, false
	}
	t = Title{Kind: HomeVideo, Title: name, Season: None, Episode: None, Last: None}
	if m := dateTimeName.FindStringSubmatch(name); m != nil {
		_, behind, _ := strings.Cut(name, m[0])
		recorded := ending == "ts" || strings.Contains(m[0]+behind, m[6]+" - ") // a TV recording: 2012-03-02 20 15 00 - Name
		if at, ok := parseTime(m[1:]); ok && !recorded {
			t.Time = at.Format(time.DateTime)
			return t, true
		}
	}
	if m := dateName.FindStringSubmatch(name); m != nil {
		if at, err := time.Parse("20060102", strings.ReplaceAll(m[1], "-", "")); err == nil {
			t.Time = at.Format(time.DateOnly)
			return t, true
		}
	}
	if m := serialName.FindStringSubmatch(name); m != nil {
		if seconds, err := strconv.ParseInt(m[1], 10, 64); err == nil {
			t.Time = time.Unix(seconds, 0).UTC().Format(time.DateTime)
		}
		return t, true
	}
	known := p.library != mixedLibrary || p.season != none || p.year != 0 || p.release || p.disc
	return t, !known && ending != "mkv" && ending != "m2ts" && bareName.MatchString(name)
}

// parseTime parses year, month, day, hour, minute, second and an optional am or pm.
func parseTime(parts []string) (at time.Time, ok bool) {
	var n [6]int
	for i := range n {
		n[i], _ = strconv.Atoi(parts[i])
	}
	switch half := strings.ToLower(strings.TrimSpace(parts[6])); {
	case half == "pm" && n[3] < 12:
		n[3] += 12
	case half == "am" && n[3] == 12:
		n[3] = 0
	}
	at = time.Date(n[0], time.Month(n[1]), n[2], n[3], n[4], n[5], 0, time.UTC)
	return at, int(at.Month()) == n[1] && at.Day() == n[2] && at.Hour() == n[3] && at.Minute() == n[4] && at.Second() == n[5]
}
