package auth

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/unicode/norm"
)

// Latin1ToUTF8 reads text that is not UTF-8 as Latin-1, which Windows PowerShell 5.1 sends, and many clients in Basic authentication.
// That is a guess, so it may be used to check a password, but never to set one.
func Latin1ToUTF8(text string) string {
	if utf8.ValidString(text) {
		return text
	}
	text, _ = charmap.ISO8859_1.NewDecoder().String(text) // every byte is valid
	return text
}

// spellings returns the texts from which the hash of a password may have been made: the password itself, and what earlier versions
// made of it in a charset of single bytes. They read each byte that was not UTF-8 as U+FFFD.
//
// The second text always has U+FFFD, which [Passwords.Hash] refuses. It can therefore only match a hash that was made by that mistake, and
// such a hash has always accepted any invalid byte in those places.
func spellings(password string) []string {
	var sent []byte
	for _, r := range norm.NFC.String(password) {
		sent = append(sent, byte(min(r, unicode.MaxLatin1))) // 0xFF, which is never valid, stands for a letter of another charset
	}
	misread := string([]rune(string(sent)))
	if misread == password || !strings.ContainsRune(misread, utf8.RuneError) {
		return []string{password}
	}
	return []string{password, misread}
}
