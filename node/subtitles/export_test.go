package subtitles

var Parse = parseSubtitles
