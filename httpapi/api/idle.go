package api

import "strings"

// Idle says why a connected node has no work although the mesh is converting.
type Idle struct {
	Code   IdleCode `json:"code"`
	Reason string   `json:"reason"`         // in English, to follow "NAME has no work: "; it may change
	Cure   string   `json:"cure,omitempty"` // likewise, a sentence
}

// IdleNode is a node that has no work.
type IdleNode struct {
	Node string `json:"node"` // name
	Idle
}

// String returns the reason and the cure.
func (i Idle) String() string { return strings.TrimSpace(i.Reason + ". " + i.Cure) }

// String returns sentences for people.
func (n IdleNode) String() string { return n.Node + " has no work: " + n.Idle.String() }

// IdleCode is the cause of an [Idle], for programs.
type IdleCode string

// Values of Idle.Code.
const (
	IdleNoFFmpeg IdleCode = "no_ffmpeg"
	IdleEncoder  IdleCode = "encoder"
	IdleVersion  IdleCode = "ffmpeg_version"
	IdleCard     IdleCode = "card"
	IdleFont     IdleCode = "font"
	IdleDisk     IdleCode = "disk"
	IdleMemory   IdleCode = "memory"
	IdleLine     IdleCode = "line"
	IdleSpeed    IdleCode = "speed"
	IdleHours    IdleCode = "hours"
	IdlePaused   IdleCode = "paused"
	IdleFailures IdleCode = "failures"
	IdleNotLent  IdleCode = "not_lent"
	IdleOnePiece IdleCode = "one_piece"
)

var idleTexts = map[IdleCode][2]string{
	IdleNoFFmpeg: {"it has no FFmpeg", "Install FFmpeg on it, and restart malla there."},
	IdleEncoder:  {"its FFmpeg or its malla lacks something that this conversion needs", "Install a complete FFmpeg and the same malla on it."},
	IdleVersion: {"its version of FFmpeg cannot share this film with the others",
		"Install the same FFmpeg everywhere, choose H.264, or convert more films at once."},
	IdleCard:     {"this film is encoded on a kind of graphics card that it does not have", "With the encoder auto, it helps with other films."},
	IdleFont:     {"it lacks a font for these subtitles", "Install the same fonts everywhere."},
	IdleDisk:     {"its disk has too little free space", "Free some space, or start it with a smaller --reserve."},
	IdleMemory:   {"it has too little free memory", "Close other programs on it, or convert to a lower resolution."},
	IdleLine:     {"its connection is too slow: the others finish before it would have the data", "Connect it by cable, or convert more films at once."},
	IdleSpeed:    {"it is too slow: the others finish sooner without it", "It helps with longer films, or with more films at once."},
	IdleHours:    {"it is outside its hours", "Change them with malla nodes hours."},
	IdlePaused:   {"it is paused", "Resume it with malla nodes resume."},
	IdleFailures: {"tasks have failed on it but not on other nodes", "Read its log. It is tried again later."},
	IdleNotLent: {"this work is not given to convert-only nodes",
		"A rule or malla shrink must allow them. Files with edited tags or subtitle files are shared only if they are split."},
	IdleOnePiece: {"the conversion runs in one piece on another node", "It helps with longer films, or with more films at once."},
}

// Explained returns the code with its texts.
func (c IdleCode) Explained() Idle { return Idle{c, idleTexts[c][0], idleTexts[c][1]} }
