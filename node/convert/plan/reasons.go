package plan

// A Reason says why a track has its [Action].
type Reason struct {
	Code string // part of the API, so it never changes
	Text string // in English, to follow "because"
}

var (
	becauseCompatible      = Reason{"compatible", "the format can hold it as it is"}
	becauseAsked           = Reason{"asked", "the options ask for that"}
	becauseKeptAsMetadata  = Reason{"kept_as_metadata", "it becomes chapters or a tag"}
	becauseAttached        = Reason{"attached", "it becomes part of an attached file"}
	becauseOtherCodec      = Reason{"other_codec", "the output has another codec"}
	becauseUnplayable      = Reason{"unplayable", "some players could not play a copy"}
	becauseUnreliableTimes = Reason{"unreliable_times", "a copy might lose sync"}
	becauseSeveralParts    = Reason{"several_parts", "it is stored in several parts"}
	becauseToSDR           = Reason{"to_sdr", "HDR is converted to SDR"}
	becauseUnwanted        = Reason{"unwanted", "the chosen languages leave it out"}
	becauseUnlisted        = Reason{"unlisted", "it is not among the chosen tracks"}
	becauseRemoved         = Reason{"removed", "the options drop it"}
	becauseAudioOnly       = Reason{"audio_only", "the format is for audio"}
	becauseUnsupported     = Reason{"unsupported", "the format does not support it"}
	becauseOnlyOne         = Reason{"only_one", "only one of its kind is kept"}
	becauseTooMany         = Reason{"too_many", "the file has too many of its kind"}
	becauseUndecodable     = Reason{"undecodable", "malla cannot decode its codec"}
	becauseOtherProgramme  = Reason{"other_programme", "it belongs to another programme"}
	becauseEmptyTrack      = Reason{"empty_track", "it is empty"}
	becauseMergedChannel   = Reason{"merged_channel", "it is a channel of an earlier track"}
	becauseDataTrack       = Reason{"data_track", "the output has no data tracks"}
)
