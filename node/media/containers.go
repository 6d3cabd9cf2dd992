package media

import (
	"maps"
	"slices"
	"strings"
)

// A Container is a file format that holds streams, as detected by mediafile.Sniff.
type Container string

// The containers that malla reads. Everything else is refused.
const (
	MOV      Container = "mov" // QuickTime, MP4, M4A, 3GP
	Matroska Container = "matroska"
	WebM     Container = "webm"
	AVI      Container = "avi"
	FLV      Container = "flv"
	MPEGTS   Container = "mpegts"
	MPEGPS   Container = "mpeg"
	ASF      Container = "asf" // WMV, WMA
	WTV      Container = "wtv" // Windows Media Center
	Ogg      Container = "ogg"
	MP3      Container = "mp3"
	WAV      Container = "wav" // RIFF, RF64, BW64
	FLAC     Container = "flac"
	AAC      Container = "aac" // ADTS
	AIFF     Container = "aiff"
	AMR      Container = "amr" // voice memos from phones
	CAF      Container = "caf" // Apple's Core Audio
	AU       Container = "au"  // Sun/Unix audio
	W64      Container = "w64" // Sony's WAV for files over 4 GB
	WavPack  Container = "wv"
	TTA      Container = "tta"
	APE      Container = "ape"  // Monkey's Audio
	MPC7     Container = "mpc"  // Musepack
	MPC8     Container = "mpc8" // Musepack
	DSF      Container = "dsf"  // DSD, from SACDs
	DSDIFF   Container = "iff"  // DSD, too
	AC3      Container = "ac3"
	EAC3     Container = "eac3"
	DTS      Container = "dts"
	DV       Container = "dv"   // camcorder tapes
	MXF      Container = "mxf"  // professional cameras
	RM       Container = "rm"   // RealMedia
	H264     Container = "h264" // raw stream from cameras, without a container
	H265     Container = "hevc" // likewise

	MPEGVideo Container = "mpegvideo" // MPEG-1 or MPEG-2 video without a container
	MPEG4     Container = "m4v"       // likewise
)

// A containerInfo holds the properties of a container.
type containerInfo struct {
	name         string // display name
	video, audio string // MIME types for video and audio files
	extensions   string // lower case, separated by spaces
	uncounted    bool   // no header has the duration, so the whole file must be read to find it
	inexact      bool   // ffprobe's duration omits the last packet, which lasts a second or more
}

// containers holds every container that malla reads.
var containers = map[Container]containerInfo{
	MOV: {name: "MP4 or QuickTime", video: "video/mp4", audio: "audio/mp4",
		extensions: "mp4 m4v mov qt m4a m4b m4r f4v 3gp 3gpp 3g2 lrv insv 360 mj2"},
	Matroska: {name: "Matroska", video: "video/x-matroska", audio: "audio/x-matroska", extensions: "mkv mka mk3d"},
	WebM:     {name: "WebM", video: "video/webm", audio: "audio/webm", extensions: "webm weba"},
	AVI:      {name: "AVI", video: "video/x-msvideo", audio: "video/x-msvideo", extensions: "avi divx"},
	FLV:      {name: "Flash video", video: "video/x-flv", audio: "video/x-flv", extensions: "flv"},
	MPEGTS:   {name: "an MPEG transport stream", video: "video/mp2t", audio: "video/mp2t", extensions: "ts m2ts mts m2t trp tp"},
	MPEGPS:   {name: "an MPEG program stream", video: "video/mpeg", audio: "video/mpeg", extensions: "mpg mpeg vob mod tod m2p evo vro"},
	ASF:      {name: "Windows Media", video: "video/x-ms-wmv", audio: "audio/x-ms-wma", extensions: "wmv wma asf dvr-ms"},
	WTV:      {name: "a recording of Windows Media Center", video: "video/x-ms-wtv", audio: "video/x-ms-wtv", extensions: "wtv"},
	Ogg:      {name: "Ogg", video: "video/ogg", audio: "audio/ogg", extensions: "ogg oga ogv ogm ogx opus spx"},
	MP3:      {name: "MP3", audio: "audio/mpeg", video: "audio/mpeg", extensions: "mp3 mp2 mp1 mpa mpga"},
	WAV:      {name: "WAV", audio: "audio/wav", video: "audio/wav", extensions: "wav wave bwf rf64"},
	FLAC:     {name: "FLAC", audio: "audio/flac", video: "audio/flac", extensions: "flac fla"},
	AAC:      {name: "AAC", audio: "audio/aac", video: "audio/aac", extensions: "aac adts", uncounted: true},
	AIFF:     {name: "AIFF", audio: "audio/aiff", video: "audio/aiff", extensions: "aif aiff aifc"},
	AMR:      {name: "AMR", audio: "audio/amr", video: "audio/amr", extensions: "amr awb", uncounted: true},
	CAF:      {name: "Core Audio", audio: "audio/x-caf", video: "audio/x-caf", extensions: "caf"},
	AU:       {name: "AU", audio: "audio/basic", video: "audio/basic", extensions: "au snd"},
	W64:      {name: "Wave64", audio: "audio/x-w64", video: "audio/x-w64", extensions: "w64"},
	WavPack:  {name: "WavPack", audio: "audio/x-wavpack", video: "audio/x-wavpack", extensions: "wv"},
	TTA:      {name: "True Audio", audio: "audio/x-tta", video: "audio/x-tta", extensions: "tta"},
	APE:      {name: "Monkey's Audio", audio: "audio/x-ape", video: "audio/x-ape", extensions: "ape"},
	MPC7:     {name: "Musepack", audio: "audio/x-musepack", video: "audio/x-musepack", extensions: "mpc"},
	MPC8:     {name: "Musepack", audio: "audio/x-musepack", video: "audio/x-musepack", extensions: "mpc", inexact: true},
	DSF:      {name: "DSD", audio: "audio/x-dsf", video: "audio/x-dsf", extensions: "dsf"},
	DSDIFF:   {name: "DSDIFF", audio: "audio/x-dff", video: "audio/x-dff", extensions: "dff"},
	AC3:      {name: "AC-3", audio: "audio/ac3", video: "audio/ac3", extensions: "ac3", uncounted: true},
	EAC3:     {name: "E-AC-3", audio: "audio/eac3", video: "audio/eac3", extensions: "eac3 ec3", uncounted: true},
	DTS:      {name: "DTS", audio: "audio/vnd.dts", video: "audio/vnd.dts", extensions: "dts", uncounted: true},
	DV:       {name: "DV", video: "video/x-dv", audio: "video/x-dv", extensions: "dv dif"},
	MXF:      {name: "MXF", video: "video/mxf", audio: "video/mxf", extensions: "mxf"},
	RM:       {name: "RealMedia", video: "video/vnd.rn-realvideo", audio: "audio/vnd.rn-realaudio", extensions: "rm rmvb ra"},
	H264:     {name: "raw H.264", video: "video/h264", audio: "video/h264", extensions: "h264 264", uncounted: true},
	H265:     {name: "raw H.265", video: "video/h265", audio: "video/h265", extensions: "h265 265 hevc", uncounted: true},

	MPEGVideo: {name: "raw MPEG video", video: "video/mpeg", audio: "video/mpeg", extensions: "m1v m2v mpv", uncounted: true},
	MPEG4:     {name: "raw MPEG-4 video", video: "video/mp4v-es", audio: "video/mp4v-es", extensions: "m4v", uncounted: true},
}

// Containers returns every container that malla reads, sorted.
func Containers() []Container { return slices.Sorted(maps.Keys(containers)) }

// Name returns the container's display name.
func (c Container) Name() string { return containers[c].name }

// extensions is the set of all media file extensions.
var extensions = func() map[string]bool {
	known := map[string]bool{}
	for _, c := range containers {
		for ext := range strings.FieldsSeq(c.extensions) {
			known[ext] = true
		}
	}
	return known
}()

// Extensions returns the extensions of the files that malla reads, in lower case without the dot.
// They are only for finding and naming files: a file's format is detected from its content.
func Extensions() []string { return slices.Sorted(maps.Keys(extensions)) }

// Stem returns a file name without its media extension: "Song" for "Song.mp3", but all of "Vol. 2 -
// Intro".
func Stem(name string) string {
	dot := strings.LastIndexByte(name, '.')
	if dot < 1 || !extensions[strings.ToLower(name[dot+1:])] {
		return name
	}
	return name[:dot]
}

// LacksDuration reports whether no header has the duration, so that the whole file must be read to find it.
func (c Container) LacksDuration() bool {
	return containers[c].uncounted
}

// HasRoughDuration reports whether ffprobe's duration may be a second or more too short.
func (c Container) HasRoughDuration() bool {
	return containers[c].inexact
}

// IsRawVideo reports whether c is a video without a container, and so without timestamps.
func (c Container) IsRawVideo() bool { return c == H264 || c == H265 || c == MPEGVideo || c == MPEG4 }

// IsMPEG reports whether c is a transport or a program stream.
func (c Container) IsMPEG() bool { return c == MPEGTS || c == MPEGPS }

// MIMEType returns a file's MIME type. brand comes from its ftyp box.
func MIMEType(c Container, kind MediaKind, brand string) string {
	types := containers[c]
	switch {
	case kind == Audio:
		return types.audio
	case c == MOV && (brand == "qt  " || brand == ""):
		return "video/quicktime"
	case c == MOV && len(brand) == 4 && brand[:2] == "3g":
		return "video/3gpp"
	}
	return types.video
}
