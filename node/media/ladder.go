package media

// Ladder is the kind of a result of the format hls: a zip file of a folder that a web server can serve. Its files are
// not compressed, so each can be read in place. Its [Info] has the streams of the highest rung. FFmpeg cannot read it.
const Ladder MediaKind = "ladder"

// What a [Ladder] is called.
const (
	LadderFormat    = "hls"
	LadderType      = "application/zip"
	LadderExtension = "hls.zip"
)

// The files that every [Ladder] has. They name all others by relative paths.
const (
	LadderMaster   = "master.m3u8"
	LadderManifest = "manifest.mpd"
	LadderPoster   = "poster.jpg"
	LadderThumbs   = "thumbs.vtt"
)
