package auth

import (
	"bytes"
	"compress/gzip"
	_ "embed"
	"io"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"malla/cluster/state"
)

// CheckNewPassword is like [CheckPassword], but also rejects common passwords and those based on
// the user name. It is not applied to existing passwords.
func CheckNewPassword(field, password, user string) error {
	if err := checkHashable(field, password); err != nil {
		return err
	}
	if strings.Contains(password, "???") { // as Windows PowerShell 5.1 sends words outside Latin-1
		return state.InvalidField(field, "has question marks that may be letters lost in another encoding: send it in UTF-8, or choose one without ???")
	}
	if isCommon(password, user, "malla") {
		return state.InvalidField(field, "is too common and easy to guess: use three or four unrelated words, or a password manager")
	}
	return nil
}

// commonWords is a gzipped list of words in common passwords. See common/LICENSE.txt for its source.
//
//go:embed common/words.gz
var commonWords []byte

// moreWords adds Spanish words, media server terms and more recent words.
const moreWords = `
administrator admin1234 adminadmin amorcito barcelona bienvenido bienvenida bitcoin cambiame cambiar caramelo changeit
clave colombia contrasena contrasenia corazon default dropbox elefante emby espana estrella facebook familia fortnite
futbol guest hola holahola homeserver instagram jellyfin kodi library linkedin madrid manchester mariposa media
mediaserver mexico mimamamemima minombre movies murcielago music musica navidrome netflix nextcloud nothing owner papito
peliculas photos plex princesa qwertz raspberry raspberrypi realmadrid root secreto server share signin song songs
spotify synology system teamo tequiero tiktok tinkerbell ubuntu unknown user username usuario valencia video videos
whatsapp youtube`

// commonList returns all common words, one per line.
var commonList = sync.OnceValue(func() string {
	r, err := gzip.NewReader(bytes.NewReader(commonWords))
	if err != nil {
		panic(err) // only if the binary is corrupt
	}
	text, err := io.ReadAll(r)
	if err != nil {
		panic(err)
	}
	return "\n" + string(text) + strings.Join(strings.Fields(moreWords), "\n") + "\n"
})

// commonSuffix matches what people append to a word to satisfy a password rule: 1, 123, !, a year.
var commonSuffix = regexp.MustCompile(`^[^\pL\d]{0,2}(\d{0,4}|12345\d*)[^\pL\d]{0,2}$`)

// isCommon reports whether password is a common word or one of own, possibly repeated, with a
// suffix, or with digits for letters.
func isCommon(password string, own ...string) bool {
	text := foldText(password)
	if isCommonWord(text) {
		return true
	}
	rest := text
	for _, word := range own {
		rest = strings.ReplaceAll(rest, foldText(word), "")
	}
	return rest != text && isCommonWord(strings.TrimFunc(rest, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }))
}

func isCommonWord(text string) bool {
	text = repeatedUnit(text)
	if isSequence(text) {
		return true
	}
	known := func(word string) bool { return strings.Contains(commonList(), "\n"+word+"\n") }
	for i := range len(text) + 1 {
		if !commonSuffix.MatchString(text[i:]) {
			continue
		}
		word := text[:i]
		if word == "" || known(word) || slices.ContainsFunc(substitutions, func(d *strings.Replacer) bool { return known(d.Replace(word)) }) {
			return true
		}
	}
	return false
}

// substitutions undo common character substitutions: p@ssw0rd, 1qaz@WSX.
var substitutions = []*strings.Replacer{
	strings.NewReplacer("1", "i", "!", "i", "0", "o", "3", "e", "4", "a", "@", "a", "5", "s", "$", "s", "7", "t"),
	strings.NewReplacer("1", "l", "!", "l", "0", "o", "3", "e", "4", "a", "@", "a", "5", "s", "$", "s", "7", "t"),
	strings.NewReplacer("!", "1", "@", "2", "#", "3", "$", "4", "%", "5", "^", "6", "&", "7", "*", "8", "(", "9", ")", "0"), // with the shift key
}

// foldText returns text in lower case without accents.
func foldText(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFKD.String(text))
}

// repeatedUnit returns the shortest string that text is a repetition of.
func repeatedUnit(text string) string {
	if i := strings.Index((text + text)[min(1, len(text)):], text) + 1; i > 0 && i < len(text) {
		return text[:i]
	}
	return text
}

// isSequence reports whether text is a run such as "abcd", "4321" or "aaaa".
func isSequence(text string) bool {
	all := []rune(text)
	for i := 2; i < len(all); i++ {
		if all[i]-all[i-1] != all[1]-all[0] {
			return false
		}
	}
	return len(all) < 3 || max(all[1]-all[0], all[0]-all[1]) <= 1
}
