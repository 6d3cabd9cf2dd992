package subtitle

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

var (
	assOverride = regexp.MustCompile(`\{[^{}]*\}`)
	assColorTag = regexp.MustCompile(`(\\[1-4]?c)\s*(?:[&Hh]+([0-9A-Fa-f]{1,8})|([0-9A-F]{1,8}))`) // unlike \clip
)

// RecolorASS returns a script with every colour replaced by change, which gets and returns red, green and blue. The script
// then asks for the matrix of BT.601, with which every version of FFmpeg can draw it.
func RecolorASS(text string, change func([3]uint8) [3]uint8) string {
	recolor := func(abgr uint64) uint64 {
		rgb := change([3]uint8{uint8(abgr), uint8(abgr >> 8), uint8(abgr >> 16)})
		return abgr&0xff000000 | uint64(rgb[2])<<16 | uint64(rgb[1])<<8 | uint64(rgb[0])
	}

	var b strings.Builder
	s := newASSScript()
	for line := range strings.Lines(text) {
		s.read(line)
		name, values, _ := strings.Cut(strings.Trim(line, "\ufeff \t\r\n"), ":")
		switch strings.ToLower(name) {
		case "[script info]":
			b.WriteString(line + "YCbCr Matrix: TV.601\n")
		case "ycbcr matrix":
		case "style":
			b.WriteString("Style:" + s.recolorStyle(values, recolor) + "\n")
		case "dialogue":
			b.WriteString(assOverride.ReplaceAllStringFunc(line, func(tags string) string { return recolorTags(tags, recolor) }))
		default:
			b.WriteString(line)
		}
	}
	return b.String()
}

// assStyleStart has the first fields of a style in a script that does not name them.
var assStyleStart = strings.Split("name,fontname,fontsize,primarycolour,secondarycolour,outlinecolour,backcolour", ",")

// recolorStyle changes the colours among the values of a style. They are hexadecimal, or decimal in old scripts.
func (s *assScript) recolorStyle(line string, recolor func(uint64) uint64) string {
	values, names := strings.Split(line, ","), s.styleFields
	if names == nil {
		names = assStyleStart
	}
	for i, name := range names[:min(len(names), len(values))] {
		digits, base := strings.ToLower(strings.TrimSpace(values[i])), 10
		if hex := strings.TrimPrefix(strings.TrimPrefix(digits, "&h"), "0x"); hex != digits {
			digits, base = strings.TrimSuffix(hex, "&"), 16
		}
		if n, err := strconv.ParseInt(digits, base, 64); err == nil && strings.HasSuffix(name, "colour") {
			values[i] = fmt.Sprintf("&H%08X", recolor(uint64(n)))
		}
	}
	return strings.Join(values, ",")
}

// recolorTags changes the colours in a block of override tags.
func recolorTags(tags string, recolor func(uint64) uint64) string {
	return assColorTag.ReplaceAllStringFunc(tags, func(tag string) string {
		m := assColorTag.FindStringSubmatch(tag)
		n, _ := strconv.ParseUint(m[2]+m[3], 16, 64) // cannot fail: the pattern has only digits
		return fmt.Sprintf("%s&H%06X", m[1], recolor(n&0xffffff))
	})
}
