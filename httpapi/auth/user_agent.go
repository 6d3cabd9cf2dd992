package auth

import (
	"regexp"
	"strings"
)

// Order matters: Edge also claims to be Chrome, and Chrome to be Safari.
var (
	browsers = []struct{ sign, name string }{
		{"Edg", "Edge"},
		{"OPR/", "Opera"},
		{"SamsungBrowser", "Samsung Internet"},
		{"Firefox/", "Firefox"},
		{"FxiOS", "Firefox"},
		{"CriOS", "Chrome"},
		{"Chrome/", "Chrome"},
		{"Safari/", "Safari"},
	}
	systems = []struct{ sign, name string }{
		{"iPhone", "iPhone"}, {"iPad", "iPad"}, {"Android", "Android"}, {"Windows", "Windows"}, {"CrOS", "ChromeOS"}, {"Mac OS X", "macOS"}, {"Linux", "Linux"},
	}
	product = regexp.MustCompile(`^[A-Za-z0-9._-]{1,40}`)
)

// DescribeUserAgent summarizes a User-Agent as "Firefox, Linux" or a program name, or returns "". It helps
// users recognize their sessions and proves nothing.
func DescribeUserAgent(userAgent string) string {
	if !strings.HasPrefix(userAgent, "Mozilla/") {
		return product.FindString(userAgent)
	}
	var words []string
	for _, list := range [][]struct{ sign, name string }{browsers, systems} {
		for _, known := range list {
			if strings.Contains(userAgent, known.sign) {
				words = append(words, known.name)
				break
			}
		}
	}
	return strings.Join(words, ", ")
}
