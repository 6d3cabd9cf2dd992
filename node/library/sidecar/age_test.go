package sidecar

import (
	"strings"
	"testing"
)

func TestAge(t *testing.T) {
	const unrated = -1
	for want, ratings := range map[int]string{
		0:  "G|TV-Y|TV-G|FSK 0|DE:0|FSK o.A.|U|GB:U|ES:A|ES:APTA|TP|Spain:A/i|Apta para todos los públicos",
		7:  "TV-Y7|TV-Y7-FV|ES:7|ES:7/i|+7",
		8:  "GB:PG|UK:PG",
		10: "PG|Rated PG|US:PG|TV-PG",
		12: "FSK 12|FSK12|fsk-12|FSK: 12|FSK\u00a012|DE:12|DE-12|Germany:FSK ab 12|ab 12 Jahren|12|12+|12A|UK:12A|" +
			"FR:12|NR-12|No recomendada para menores de 12 años|DE:12 / DE:FSK 12|US:NR / DE:12",
		13:      "PG-13|pg13|US:Rated PG-13|Rated PG-13 for peril: some of it at sea|DE:6 / US:PG-13",
		14:      "TV-14|TV-14-DLV",
		17:      "R|Rated R|USA:R|TV-MA",
		18:      "NC-17|FSK 18|GB:R18|ES:X|IN:A|AU:R|Keine Jugendfreigabe",
		unrated: "|NR|Not Rated|Unrated|N/A|Approved|A|M|99|1995|-1|1.8|1/2|0-18|6 or 16|DE:",
	} {
		for rating := range strings.SplitSeq(ratings, "|") {
			if got, ok := Age(rating); ok != (want != unrated) || ok && got != want {
				t.Errorf("%q is %d, %v; want %d", rating, got, ok, want)
			}
		}
	}
	for rating, want := range map[string]string{"US:Rated R": "R", "DE:6 / US:PG-13": "PG-13", "NR": "NR", "": ""} {
		if got := AgeLabel(rating); got != want {
			t.Errorf("%q is shown as %q, want %q", rating, got, want)
		}
	}
}

func TestAgeOfCountries(t *testing.T) {
	for want, ratings := range map[int]string{
		0: "SE:Btl|FR:U|Tous publics|NL:AL|AU:G|AU-G|CA:G|BR:L|BR-L|IT:T|IN:U|ES:APTA|AR:ATP|FI-S|LT-V|Brasil:Livre|" +
			"Sverige:Barntillåten|" +
			"TR:Genel İzleyici Kitlesi|PL:b.o.|ID:SU|KR:All|MX:AA|ES:A/i/fig|Rated G|RU:0+",
		6:  "NL-6|RU:6+|BE:MG6|TR:6A|Österreich:6",
		7:  "CL:TE+7|ZA:7-9PG|LT:N-7|PL:od 7 lat|IN:U/A 7+|ES:7/i/fig|SG:PG",
		8:  "CA:C8|Canada:PG (Ontario)|CA:TV-PG",
		11: "SE:11 / SE:11+ / SE:Från 11 år|SE: 11|SE-11",
		12: "DE:FSK 12 / DE:FSK-12 / DE:FSK12 / DE:12 / DE:ab 12|France:-12|-12|FR-12|PT:M/12|M/12|FI:K-12|JP:PG12|ES:12|U/A|RO:AP-12|" +
			"KZ:БА|MX:B|DE-FSK-12|Germany-12|Alemania:12|DEU:12|Interdit aux moins de 12 ans|ＰＧ１２",
		13: "Rated PG-13 for some violence|USA:PG-13 (certificate #39431)|PH:R-13|NZ:RP13|AR:+13|Rated: PG-13|MPAA: PG-13",
		14: "CA:14A|BR-14|IT:VM14|BR:A14|KZ:Б14",
		15: "UK:15|Australia:MA15+|MA 15+|MA15+|AU:M|AU:PG|IE:15A|JP:R15+|MX:B-15|BBFC 15|Rated UK:15",
		16: "Rated FSK 16|NZ:R16|FR-16|SG:NC16|New Zealand:M|GR:K16",
		18: "AU:R18+|CA:18A|CA:R|AU:X18+|SG:M18|CL:18V|RO:IM-18|South Korea:18|Hong Kong:III|HK:3|XXX|ZA:X18",
		21: "SG:R21|ID:21+|AU:RC|Finland:Banned|MX-D",
	} {
		for rating := range strings.SplitSeq(ratings, "|") {
			if got, ok := Age(rating); !ok || got != want {
				t.Errorf("%q: got %d, %v, want %d", rating, got, ok, want)
			}
		}
	}
}

func TestAgeReadsEveryNamedRatingWithItsCountry(t *testing.T) {
	for country, ratings := range namedRatings {
		for want, names := range ratings {
			for name := range strings.SplitSeq(names, ", ") {
				for _, separator := range []string{":", "-", ": "} {
					rating := strings.Replace(country, anyCountry, "AT", 1) + separator + name
					if got, ok := Age(rating); !ok || got != want {
						t.Errorf("%q: got %d, %v, want %d", rating, got, ok, want)
					}
				}
			}
		}
	}
}

const notUnderstood = -1

// ageOrNot returns the result of Age as one number.
func ageOrNot(rating string) int {
	if years, ok := Age(rating); ok {
		return years
	}
	return notUnderstood
}

func TestAgeFailsClosed(t *testing.T) {
	for _, c := range []struct {
		rating string
		want   int
		label  string
	}{
		{"G / TV-MA / PG", 17, "TV-MA"},
		{"DE:6/US:R", 17, "R"},
		{"PT:M/12, GB:15; NL:6 | G", 15, "15"},
		{"AU:G/PG", 15, "PG"},
		{"NR / N/A / FSK 6 / ", 6, "FSK 6"},
		{"Rated PG for peril, language and sci-fi action/violence", 10, "PG"},
		{"Rated PG for peril; Rated R for gore", 17, "R"},
		{"DE:12 / Germany:ab zwölf", 12, "12"},
		{"Rated PG for peril, MY:P13x", notUnderstood, "MY:P13x"},
		{"G / gory", notUnderstood, "gory"},
		{"US:G / MY:gory", notUnderstood, "MY:gory"},
		{"US:G, gory", notUnderstood, "gory"},
		{"DE:NR / DE:gory / US:G", notUnderstood, "DE:gory"},
		{"DE:6 / DE:nicht unter 18", notUnderstood, "DE:nicht unter 18"},
		{"DE:6 / DE:R", notUnderstood, "DE:R"},
		{"TV-14 / TV-gory", notUnderstood, "TV-gory"},
		{"PG (uncut 18)", notUnderstood, "PG (uncut 18)"},
		{"Unrated for gore", notUnderstood, "Unrated for gore"},
		{"IMDb: 7", notUnderstood, "IMDb: 7"},
		{"7,5", notUnderstood, "7,5"},
		{"FSK", notUnderstood, "FSK"},
		{"C", notUnderstood, "C"},
		{"S", notUnderstood, "S"},
		{"T", notUnderstood, "T"},
		{"MA", notUnderstood, "MA"},
	} {
		if got, label := ageOrNot(c.rating), AgeLabel(c.rating); got != c.want || label != c.label || IsUnrated(c.rating) {
			t.Errorf("%q: got %d, %q, unrated %v, want %d, %q, false", c.rating, got, label, IsUnrated(c.rating), c.want, c.label)
		}
	}
}

func TestAgeIsUnrated(t *testing.T) {
	for want, ratings := range map[bool]string{
		true: "| |NR|nr|Not Rated|NOT RATED|Unrated|N/A|US:NR|US-NR|Rated|Rated |Rated NR|US:Rated|DE:|USA:Not Rated / NR|" +
			"NR/Unrated|Unknown",
		false: "G|0|NR-12|NR / R|NR / gory|Approved|?|Not suitable|Ungeprüft",
	} {
		for rating := range strings.SplitSeq(ratings, "|") {
			if got := IsUnrated(rating); got != want {
				t.Errorf("%q: got %v, want %v", rating, got, want)
			}
		}
	}
}

func FuzzAge(f *testing.F) {
	f.Add("DE:FSK 12 / US:Rated PG-13 for peril")
	f.Fuzz(func(t *testing.T, rating string) {
		AgeLabel(rating)
		if years, _ := Age(rating); years < 0 || years > highestAge {
			t.Errorf("%q is %d, want years from 0 to %v", rating, years, highestAge)
		}
		if got := ageOrNot(rating); got != notUnderstood && IsUnrated(rating) {
			t.Errorf("%q: got %d and unrated, want one of them", rating, got)
		}
		if got := ageOrNot(rating + " / FSK 18"); got != notUnderstood && got < 18 {
			t.Errorf("%q before FSK 18: got %d, want at least 18", rating, got)
		}
	})
}
