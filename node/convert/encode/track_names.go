package encode

import (
	"strconv"

	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// trackNameArgs returns the arguments that name the tracks of a video. FFmpeg does not copy names
// from MP4, and many players of MP4 show the handler's name instead of the track's.
func trackNameArgs(a attempt) (args []string) {
	name := func(kind string, n int, track media.Stream) {
		of := "-metadata:s:" + kind + ":" + strconv.Itoa(n)
		if code := a.plan.Format.LanguageCode(track.Language); code != track.Language {
			args = append(args, of, "language="+code)
		}
		if track.Title == "" || a.plan.Format.Kind != media.Video {
			return
		}
		args = append(args, of, "title="+track.Title, of, "name=")
		if a.plan.Format.Container == media.MOV {
			args = append(args, of, "handler_name="+track.Title)
		}
	}
	if a.tracks.Film() != nil {
		name("v", 0, *a.tracks.Film())
	}
	if a.Replaces && a.tracks.Film() != nil && a.plan.EncodesVideo() {
		args = append(args, "-metadata:s:v:0", "encoder="+media.ShrunkMark+" "+a.plan.Video.Codec.Name)
	}
	for i, sound := range a.tracks.Sounds() {
		sound.Title += downmixSuffix(a.plan.Audio, sound)
		name("a", i, sound)
	}
	for i, sub := range a.tracks.Subtitles() {
		name("s", i, sub.Stream)
	}
	return args
}

// downmixSuffix returns what follows the name of a listed audio track that is mixed down. The name may promise
// surround sound, and another track may have it.
func downmixSuffix(audio plan.Audio, sound media.Stream) string {
	n := audio.For(sound).Channels
	downmixed := n != 0 && n <= 2 && n < sound.Channels
	if sound.Variant == 0 || sound.Title == "" || !downmixed {
		return ""
	}
	return " (" + ffmpeg.LayoutOf[n] + ")"
}
