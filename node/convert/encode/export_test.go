package encode

// The files playback_*_test.go check that conversions, streams and previews treat an input alike. They are in an external
// package, because package transcode imports this one, and use these helpers of the other tests.
var (
	ConvertedTo     = convertedTo
	ConvertedSound  = convertedSound
	BothWays        = bothWays
	InPieces        = inPieces
	Pictures        = pictures
	Pitches         = pitches
	CaptionedVideo  = captionedVideo
	VideoWith       = videoWith
	WantVideoTraits = wantVideoTraits
	Converted       = convert
	PlainVideoArgs  = plainVideoArgs
	HDR10           = hdr10
)
