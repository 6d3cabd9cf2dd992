package media

// Unused is the reason why a track is not part of the recording.
type Unused string

// The reasons for leaving out a track.
const (
	OtherProgramme Unused = "programme"  // it belongs to another station
	Empty          Unused = "empty"      // it is declared, but has no content; nothing is lost
	Thumbnails     Unused = "thumbnails" // a still or a preview of the video
	Channel        Unused = "channel"    // it is heard as a channel of an earlier track; nothing is lost
)
