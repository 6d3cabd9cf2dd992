package ffmpeg

import (
	"errors"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// ErrMissing means that this machine has no usable ffmpeg or ffprobe. The node then runs without
// conversions.
var ErrMissing = errors.New("ffmpeg is missing")

// A Kind says what went wrong with a file or its conversion.
type Kind string

// The kinds of [Error].
const (
	NotMedia      Kind = "not_media"      // not audio or video that we know, or unreadable
	Refused       Kind = "refused"        // media, but beyond our policy
	Unfit         Kind = "unfit"          // cannot become the format that was asked for
	Damaged       Kind = "damaged"        // cannot be decoded
	Short         Kind = "short"          // output is valid but ends early, like its input
	BadOutput     Kind = "bad_output"     // output is not what was asked for
	NoEncoder     Kind = "no_encoder"     // this node's ffmpeg lacks the encoder
	NoDecoder     Kind = "no_decoder"     // this node's ffmpeg lacks the decoder
	NoFont        Kind = "no_font"        // this node lacks a font for the subtitles to burn in
	Memory        Kind = "memory"         // needs more memory than allowed
	TooLarge      Kind = "too_large"      // output is larger or longer than allowed
	DiskFull      Kind = "disk_full"      // no space for the output on this node
	TimeLimit     Kind = "time_limit"     // took longer than allowed
	Stalled       Kind = "stalled"        // no progress for too long
	Starved       Kind = "starved"        // a segment's input lacks bytes that it needs
	Mismatch      Kind = "mismatch"       // joined segments do not match the original
	WrongPictures Kind = "wrong_pictures" // a segment does not look like its input
	CardFailed    Kind = "card_failed"    // a graphics card cannot encode the video
	Padded        Kind = "padded"         // it would change its size
	Busy          Kind = "busy"           // temporary problem of this node, not of the file
	Unexpected    Kind = "failed"         // none of the above
)

// Sentinels for errors.Is, one per kind.
var (
	ErrNotMedia      error = &Error{Kind: NotMedia, Msg: "not media"}
	ErrRefused       error = &Error{Kind: Refused, Msg: "refused"}
	ErrUnfit         error = &Error{Kind: Unfit, Msg: "unfit"}
	ErrDamaged       error = &Error{Kind: Damaged, Msg: "damaged"}
	ErrShort         error = &Error{Kind: Short, Msg: "short"}
	ErrBadOutput     error = &Error{Kind: BadOutput, Msg: "bad output"}
	ErrNoEncoder     error = &Error{Kind: NoEncoder, Msg: "no encoder"}
	ErrNoFont        error = &Error{Kind: NoFont, Msg: "This node has no font for some characters of the subtitles."}
	ErrMemory        error = &Error{Kind: Memory, Msg: "memory"}
	ErrTooLarge      error = &Error{Kind: TooLarge, Msg: "too large"}
	ErrDiskFull      error = &Error{Kind: DiskFull, Msg: "disk full"}
	ErrTimeLimit     error = &Error{Kind: TimeLimit, Msg: "time limit"}
	ErrStalled       error = &Error{Kind: Stalled, Msg: "stalled"}
	ErrStarved       error = &Error{Kind: Starved, Msg: "starved"}
	ErrMismatch      error = &Error{Kind: Mismatch, Msg: "mismatch"}
	ErrWrongPictures error = &Error{Kind: WrongPictures, Msg: "wrong pictures"}
	ErrBusy          error = &Error{Kind: Busy, Msg: "busy"}
)

// An Error describes what went wrong with a file. Errors of the same kind match in errors.Is.
type Error struct {
	Kind Kind
	Msg  string // one sentence for users, without paths or text from the file
	Log  string // for the log and the owner: ffmpeg's last lines without paths; may be empty

	Crashed    bool // see [Error.Crash]
	exhausting bool
	Unstarted  bool // FFmpeg ended before it read its input
	Unknown    bool // of [NotMedia]: the container can be read, but FFmpeg recognises no video or audio in it
	Cause      Kind // of [CardFailed]
}

func (e *Error) Error() string { return e.Msg }

// Is compares kinds.
func (e *Error) Is(target error) bool {
	t, ok := target.(*Error)
	return ok && t.Kind == e.Kind
}

// Permanent reports whether the file itself is the cause, so that a retry on any node would fail
// too.
func (e *Error) Permanent() bool {
	switch e.Kind {
	case NotMedia, Refused, Unfit, Damaged, Short, TooLarge:
		return true
	}
	return false
}

// Transient reports whether the cause may be a temporary condition of this node, so that a retry here
// or on another node may succeed.
func (e *Error) Transient() bool {
	switch e.Kind {
	case Busy, DiskFull, Memory, Stalled, NoDecoder:
		return true
	}
	return false
}

// HitLimit reports whether probing the file again right away is pointless: it hit a resource
// limit, or this node cannot probe files at the moment.
func (e *Error) HitLimit() bool { return e.exhausting }

// Crash reports whether FFmpeg crashed on the file or ran out of memory. Other files may still work
// on this node.
func (e *Error) Crash() bool { return e.Crashed || e.Kind == Memory }

const (
	logLines = 20
	logBytes = 4 << 10
)

// noise matches useless parts of ffmpeg's messages: memory addresses and our own allow lists.
var noise = regexp.MustCompile(` @ 0x[0-9a-f]+| on whitelist '[^']*'?`)

// LogText prepares a child's stderr for a log. It returns the last lines as valid, printable text,
// without the given paths and without memory addresses.
func LogText(stderr string, paths ...string) string {
	for _, p := range paths {
		if p != "" {
			stderr = strings.ReplaceAll(stderr, "file:"+p, "the file")
			stderr = strings.ReplaceAll(stderr, p, "the file")
		}
	}
	stderr = noise.ReplaceAllString(stderr, "")
	stderr = strings.Map(func(r rune) rune {
		switch {
		case r == '\n':
			return r
		case r == '\r':
			return '\n'
		case r == utf8.RuneError || !unicode.IsPrint(r):
			return -1
		}
		return r
	}, stderr)
	lines := strings.Split(strings.TrimSpace(stderr), "\n")
	text := strings.Join(lines[max(0, len(lines)-logLines):], "\n")
	if len(text) > logBytes {
		text = strings.ToValidUTF8(text[len(text)-logBytes:], "")
	}
	return text
}
