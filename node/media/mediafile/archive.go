package mediafile

import (
	"bytes"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// archiveSignatures lists the signatures of archives and compressed files.
var archiveSignatures = []struct {
	magic string
	what  string
}{
	{"PK\x03\x04", "a ZIP archive"}, {"PK\x05\x06", "an empty ZIP archive"}, {"PK\x07\x08", "a part of a ZIP archive"},
	{"7z\xbc\xaf\x27\x1c", "a 7z archive"}, {"Rar!\x1a\x07", "a RAR archive"},
	{"\x1f\x8b\x08", "compressed with gzip"},
	{"BZh", "compressed with bzip2"},
	{"\xfd7zXZ\x00", "compressed with xz"},
	{"\x28\xb5\x2f\xfd", "compressed with zstd"},
	{"MSCF\x00\x00\x00\x00", "a cabinet archive"}, {"\x78\x9f\x3e\x22", "an archive of email attachments"},
}

// documents lists the first entries of ZIP files that users see as documents or apps rather than
// archives.
var documents = [][]byte{[]byte("mimetype"), []byte("[Content_Types].xml"), []byte("_rels/"), []byte("META-INF/"), []byte("AndroidManifest.xml")}

// ArchiveType returns a description for users of the archive format of f, or "" if f is not an
// archive. It returns only read errors.
func ArchiveType(f io.ReaderAt) (string, error) {
	head, err := readHead(f, 0, make([]byte, SniffLen))
	return archiveType(head), err
}

// archiveType is like [ArchiveType] for the first bytes of a file.
func archiveType(head []byte) string {
	for _, p := range archiveSignatures {
		if !bytes.HasPrefix(head, []byte(p.magic)) {
			continue
		}
		const name = 30 // offset of the first entry's name
		for _, document := range documents {
			if p.magic == archiveSignatures[0].magic && len(head) > name && bytes.HasPrefix(head[name:], document) {
				return ""
			}
		}
		return p.what
	}
	switch {
	case isTar(head):
		return "a tar archive"
	case isMail(head):
		return "a mail"
	}
	return ""
}

// isTar verifies the checksum of the first entry's header (POSIX.1-1988, ustar), which older tar
// formats have too.
func isTar(head []byte) bool {
	const header, at, digits = 512, 148, 8
	if len(head) < header || head[0] == 0 {
		return false
	}
	told, err := strconv.ParseInt(string(bytes.Trim(head[at:at+digits], " \x00")), 8, 64)
	sum := int64(digits * ' ')
	for i, c := range head[:header] {
		if i < at || i >= at+digits {
			sum += int64(c)
		}
	}
	return err == nil && told == sum
}

// mailFields lists header fields that are typical of email and little else.
var mailFields = []string{"received", "return-path", "delivered-to", "message-id", "mime-version", "x-mozilla-status"}

var field = regexp.MustCompile(`^([A-Za-z][A-Za-z0-9-]{0,60}):`)

// isMail reports whether head starts with the header fields of a saved email (RFC 5322) or an mbox
// file (RFC 4155).
func isMail(head []byte) bool {
	for n := 0; ; n++ {
		line, rest, whole := bytes.Cut(head, []byte("\n"))
		name := field.FindSubmatch(line)
		switch {
		case name != nil && slices.Contains(mailFields, strings.ToLower(string(name[1]))):
			return true
		case !whole:
			return false
		case name == nil &&
			(n == 0 && !bytes.HasPrefix(line, []byte("From ")) || n > 0 && !bytes.HasPrefix(line, []byte(" ")) && !bytes.HasPrefix(line, []byte("\t"))):
			return false
		}
		head = rest
	}
}
