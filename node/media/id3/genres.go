package id3

import (
	"strings"

	"malla/node/media"
)

// Genres lists the genres that old taggers write as numbers (id3.org, ID3v2.3 appendix A). Higher
// numbers are not standardized.
var Genres = strings.Split(
	"Blues,Classic Rock,Country,Dance,Disco,Funk,Grunge,Hip-Hop,Jazz,Metal,New Age,Oldies,Other,Pop,R&B,Rap,Reggae,Rock,Techno,Industrial,"+
		"Alternative,Ska,Death Metal,Pranks,Soundtrack,Euro-Techno,Ambient,Trip-Hop,Vocal,Jazz+Funk,Fusion,Trance,Classical,Instrumental,Acid,House,Game,Sound Clip,Gospel,Noise,"+
		"AlternRock,Bass,Soul,Punk,Space,Meditative,Instrumental Pop,Instrumental Rock,Ethnic,Gothic,Darkwave,Techno-Industrial,Electronic,Pop-Folk,Eurodance,Dream,Southern Rock,Comedy,Cult,Gangsta,"+
		"Top 40,Christian Rap,Pop/Funk,Jungle,Native American,Cabaret,New Wave,Psychedelic,Rave,Showtunes,Trailer,Lo-Fi,Tribal,Acid Punk,Acid Jazz,Polka,Retro,Musical,Rock & Roll,Hard Rock", ",")

// unknownGenre stands for a genre that only FFmpeg can name. It is invalid UTF-8, which forces a
// fallback to FFmpeg.
const unknownGenre = "\xff"

// maxGenre is the highest number that FFmpeg has a name for.
const maxGenre = 191

// genreOf returns the genre that value names. value may start with a genre number, optionally in
// parentheses. It returns false for a number that only FFmpeg can resolve.
func genreOf(value string) (string, bool) {
	digits := strings.TrimPrefix(value, "(")
	if digits == value {
		digits = strings.TrimLeft(value, " \t\n\v\f\r")
	}
	digits = strings.TrimPrefix(digits, "+")
	end := strings.IndexFunc(digits, func(r rune) bool { return r < '0' || r > '9' })
	if end < 0 {
		end = len(digits)
	}
	if end == 0 {
		return value, !strings.HasPrefix(digits, "-") && digits == strings.TrimLeft(digits, " \t\n\v\f\r+")
	}
	n := media.Text(strings.TrimLeft(digits[:end], "0")).Count(1 << 20)
	switch {
	case end > 6:
		return "", false
	case int(n) < len(Genres):
		return Genres[n], true
	}
	return value, n > maxGenre
}
