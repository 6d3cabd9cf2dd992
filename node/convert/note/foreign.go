package note

import "regexp"

var (
	trackArgument = regexp.MustCompile(`^[a-z]{1,16}(:\d{1,3})?$`)
	plainArgument = regexp.MustCompile(`^[\pL\pN ,.:;/()×+_%=-]{0,300}$`)
)

// Rebuild returns a note from a machine that is not trusted, with this program's own text. It returns false if the code
// is unknown, or an argument is not plain text.
func Rebuild(foreign Note) (Note, bool) {
	kind, known := kinds[foreign.Code]
	var values []string
	for _, m := range placeholder.FindAllStringSubmatch(kind.text, -1) {
		value := foreign.Args[m[1]]
		if !plainArgument.MatchString(value) || m[1] == "track" && !trackArgument.MatchString(value) {
			return Note{}, false
		}
		values = append(values, value)
	}
	return kind.With(values...), known
}
