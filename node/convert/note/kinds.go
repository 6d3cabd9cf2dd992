package note

// Tracks that were copied.
var (
	VideoCopied    = fact("video_copied", "The video was copied without encoding.")
	AudioCopied    = fact("audio_copied", "The audio was copied without encoding.")
	TrackCopied    = fact("track_copied", "{track} was copied without encoding.")
	CopyInterlaced = fact("copy_interlaced", "The video stays interlaced, since it was copied: players have to deinterlace it.")
)

// Tracks that were left out. The argument tracks has their codec, followed by their languages.
var (
	OtherProgrammes      = loss("other_programmes", "{count:track} left out: the recording has several programmes, and one is kept.")
	ExtraVideo           = loss("extra_video", "{count:additional video track} left out ({tracks}): only one is kept.")
	ExtraAudio           = loss("extra_audio", "{count:audio track} left out ({tracks}): {format} supports only one.")
	TooManyAudioTracks   = loss("too_many_audio_tracks", "{count:audio track} left out ({tracks}): at most {limit} are kept.")
	AudioUndecodable     = loss("audio_undecodable", "{count:audio track} left out ({tracks}): malla cannot decode this codec.")
	AudioOutsideRange    = loss("audio_outside_range", "Audio tracks that end before the selected range were left out.")
	SubtitlesUnsupported = loss("subtitles_unsupported", "{count:subtitle track} left out ({tracks}): {format} does not support them.")
	SubtitlesUnreadable  = loss("subtitles_unreadable", "{count:subtitle track} left out ({tracks}): malla cannot read this codec.")
	TooManySubtitles     = loss("too_many_subtitles", "{count:subtitle track} left out ({tracks}): at most {limit} are kept.")
	SubtitlesMissing     = loss("subtitles_missing", "{count:subtitle track} left out.")
	SubtitleFilesLeftOut = loss("subtitle_files_left_out", "{count:subtitle file} left out: malla adds only text subtitles that it can read.")
	AttachmentsDropped   = loss("attachments_dropped", "{count:attached file} left out.")
	AttachmentsMissing   = loss("attachments_missing", "{count:font or other attached file} left out.")
	DataDropped          = loss("data_dropped", "{count:data track} left out.")
	CaptionsMissing      = loss("captions_missing", "The closed captions were left out.")
)

// Choices that match no track.
var (
	NoAudioInLanguages     = fact("no_audio_in_languages", "No main audio track is in the chosen languages ({languages}), so the choice was ignored.")
	NoSubtitlesInLanguages = loss("no_subtitles_in_languages", "No subtitle track is in the chosen languages ({languages}), so none was kept.")
	NothingToBurn          = fact("nothing_to_burn", "The file has no matching subtitles to burn in.")
)

// Changes to the video.
var (
	Deinterlaced        = loss("deinterlaced", "The video was deinterlaced.")
	MotionReduced       = loss("motion_reduced", "The result has {frames} of the {fields} pictures per second. For the full motion, choose that frame rate.")
	RungTooHigh         = fact("rung_too_high", "The ladder has no {rung}p: the video has only {height}p, and is never enlarged.")
	TelecineUndone      = loss("telecine_undone", "The video was a telecined film. Its original 23.976 pictures per second were restored.")
	InterlacingUnmarked = loss("interlacing_unmarked",
		"The video stays interlaced, but this format cannot mark it as such: players may show stripes in moving scenes.")
	DepthReduced        = loss("depth_reduced", "{from}-bit colour was reduced to {to}-bit.")
	ChromaReduced       = loss("chroma_reduced", "Colour resolution was reduced to 4:2:0, which players expect.")
	TransparencyMissing = loss("transparency_missing", "Transparency was left out.")
	ToneMapped          = loss("tone_mapped", "HDR was converted to SDR, for ordinary screens.")
	DolbyToneMapped     = loss("dolby_tone_mapped",
		"The video is in Dolby Vision (profile 5), which FFmpeg supports only partly: it was converted to SDR, and its colours may differ slightly.")
	ColorTagsMissing   = loss("color_tags_missing", "The tags for HDR or wide colours were left out, so players show pale colours.")
	HDRDepthReduced    = loss("hdr_depth_reduced", "The video keeps its HDR colours, but with a lower bit depth.")
	MasteringMissing   = loss("mastering_missing", "The HDR10 mastering display data was left out.")
	LightLevelsMissing = loss("light_levels_missing", "The HDR10 light levels were left out.")
	DolbyVisionMissing = loss("dolby_vision_missing", "The Dolby Vision data was left out.")
	HDR10PlusMissing   = loss("hdr10_plus_missing", "The HDR10+ data was left out.")
	DolbyVisionMended  = loss("dolby_vision_mended", "The Dolby Vision data of some frames is damaged. They have that of an earlier frame instead.")
	DolbyConverted     = fact("dolby_converted", "Dolby Vision profile 7 became 8.1. Its enhancement layer was minimal, so the picture is the same.")
	DolbyLayerDropped  = fact("dolby_layer_dropped", "Dolby Vision profile 7 became 8.1, without its full enhancement layer.")
	DolbyLayerMissing  = loss("dolby_layer_missing",
		"Dolby Vision profile 7 became 8.1, so its full enhancement layer is lost. The option drop_dolby_layer accepts that.")
	ProjectionMissing   = loss("projection_missing", "The 360° projection was left out, so players show a flat picture.")
	StereoLayoutMissing = loss("stereo_layout_missing", "The stereo 3D layout was left out, so players show both views.")
	OddSizeCropped      = loss("odd_size_cropped", "The video had an odd width or height, so its last row or column of pixels was cropped.")
	BarsRemoved         = fact("bars_removed", "Black bars were cropped: {crop} pixels (top:bottom:left:right), which leaves {width}×{height}.")
	NoBars              = fact("no_bars", "No black bars were found, so nothing was cropped.")
	CropMissing         = loss("crop_missing", "The original tells players to hide the edges of its picture, but the result does not.")
	AspectChanged       = loss("aspect_changed", "The aspect ratio changed from {from}:1 to {to}:1.")
	AspectVaries        = loss("aspect_varies",
		"The aspect ratio changes within the video. The result keeps the first: other parts get black bars, or may be squeezed by FFmpeg 7 and later.")
	HoldMissing        = loss("hold_missing", "The last frame is not held as in the original, so the result ends at {got} s instead of {want} s.")
	SSIMUnknown        = loss("ssim_unknown", "The SSIM of the result could not be measured.")
	SSIMBelowTarget    = loss("ssim_below_target", "The SSIM is {ssim}, below the target of {target}. For more, replace the target with a CRF below {crf}.")
	ScoreUnknown       = loss("score_unknown", "The {metric} of the result could not be measured.")
	ScoreBelowTarget   = loss("score_below_target", "The {metric} is {score}, below the target of {target}. For more, replace the target with a CRF below {crf}.")
	ScenesBelowTarget  = loss("scenes_below_target", "Scenes below the target quality: {missed} of {all}. They begin at {times}.")
	CeilingLowersScore = loss("ceiling_lowers_score", "The video misses the target quality. For more, raise the highest bit rate.")
	OneCRF             = fact("one_crf", "The video could not be cut into scenes, so all of it has one CRF.")
	CRFLowered         = fact("crf_lowered", "Some of the video got a lower CRF, to look like the original.")
	BitrateExceeded    = loss("bitrate_exceeded", "The video needs more than the highest bit rate of {rate} kbit/s, first at {at} s. Choose a lower resolution or quality.")
	ParamsIgnored      = fact("params_ignored", "The release of {encoder} on a node does not know these parameters, and ignored them: {names}. A newer FFmpeg may have them.")
)

// Changes to the audio.
var (
	NowLossy       = loss("now_lossy", "{track} was lossless ({from}), and is now lossy ({to}).")
	TrebleCut      = loss("treble_cut", "{track} lost treble, because its bit rate is too low for surround sound. Choose a higher one, or stereo.")
	MixedDown      = loss("mixed_down", "{track} was mixed down from {from} channels to {to}.")
	ChannelsAdded  = loss("channels_added", "{track} has {to} channels instead of {from}, because the format lacks its layout.")
	LayoutChanged  = loss("layout_changed", "{track} has the channel layout {to} instead of {from}.")
	Resampled      = loss("resampled", "{track} was resampled from {from} Hz to {to} Hz.")
	SamplesReduced = loss("samples_reduced", "{track} was reduced from {from}-bit to {to}-bit samples.")
	FloatReduced   = loss("float_reduced", "{track} was reduced from floating-point to {to}-bit samples.")
	ObjectsMissing = loss("objects_missing", "{track} lost its Dolby Atmos or DTS:X objects.")
	VolumeLowered  = loss("volume_lowered", "The volume was lowered by {decibels} dB, because the peaks were above full scale.")
)

// Changes to subtitles.
var (
	CuesOutsideRange      = loss("cues_outside_range", "Subtitles that overlap the start or end of the selected range were left out.")
	StylesMissing         = loss("styles_missing", "{track} lost its fonts, effects and exact positions. MKV keeps them.")
	PositionsMissing      = loss("positions_missing", "Subtitles lost their exact positions. WebM keeps them.")
	SubtitleColorsMissing = loss("subtitle_colors_missing", "Subtitles lost their colours. MKV and MP4 keep them.")
	FontMissing           = loss("font_missing",
		"Some characters of the subtitles were drawn as boxes, because a node has no font for them. Install one on every node.")
	ForcedFlagMissing  = loss("forced_flag_missing", "{track} is no longer marked as forced.")
	HearingFlagMissing = loss("hearing_flag_missing", "{track} is no longer marked as being for the hard of hearing.")
)

// Metadata that was left out.
var (
	TrackNameMissing      = loss("track_name_missing", "{track} lost its name.")
	LanguageMissing       = loss("language_missing", "{track} lost its language tag.")
	RegionMissing         = loss("region_missing", "{track} lost its exact language ({language}). MKV and MP4 keep it.")
	CommentaryFlagMissing = loss("commentary_flag_missing", "{track} is no longer marked as a commentary.")
	OriginalFlagMissing   = loss("original_flag_missing", "{track} is no longer marked as being in the original language.")
	VisualFlagMissing     = loss("visual_flag_missing", "{track} is no longer marked as being for the visually impaired.")
	CoverUnsupported      = loss("cover_unsupported", "The cover art was left out: {format} does not support it.")
	CoverTooLarge         = loss("cover_too_large", "The cover art was left out, because it does not fit in the requested size.")
	CoverMissing          = loss("cover_missing", "The cover art was left out.")
	ExtraImages           = loss("extra_images", "{count:additional image} left out: one is kept as the cover.")
	ChaptersUnsupported   = loss("chapters_unsupported", "{count:chapter mark} left out: {format} does not support chapters.")
	ChaptersMissing       = loss("chapters_missing", "{count:chapter mark} left out.")
	EditionsMissing       = loss("editions_missing", "{count:additional chapter edition} left out. MKV keeps all editions.")
	HiddenChaptersMissing = loss("hidden_chapters_missing", "Hidden or nested chapters were left out. MKV keeps them.")
	ChapterOrderMissing   = loss("chapter_order_missing",
		"The original's ordered chapters skip, repeat or add parts. The result plays as it is stored. MKV keeps the order.")
	ChaptersSimplified = loss("chapters_simplified",
		"The chapters could not be copied as they are. Editions, their order, and hidden or nested chapters may be missing.")
	LinkedChaptersMissing = loss("linked_chapters_missing", "Chapters that play other files were left out.")
	TagsSimplified        = loss("tags_simplified", "The tags could not be copied as they are. Some may be missing.")
	GaplessUnsupported    = loss("gapless_unsupported", "The gapless information was left out: AAC does not support it. M4A keeps it.")
	TagsUnsupported       = loss("tags_unsupported", "Title and other tags were left out: {format} does not support them.")
	CameraTagsUnsupported = loss("camera_tags_unsupported", "Location, time and camera of the recording were left out: {format} does not support them.")
	TagsMissing           = loss("tags_missing", "{count:tag} left out ({names}).")
	UnnamedTagsMissing    = loss("unnamed_tags_missing", "{count:tag} left out.")
)

// Repairs and fallbacks.
var (
	ChainJoined     = loss("chain_joined", "The file is a chain of several parts. They were joined in one audio format, with the tags of the first.")
	PartsJoined     = loss("parts_joined", "The tracks change during the recording, so its parts were joined.")
	AudioMended     = loss("audio_mended", "The audio has gaps or overlaps, so it was encoded again to stay in sync.")
	VideoCopyFailed = loss("video_copy_failed", "Copying the video failed, so it was encoded.")
	CopyFailed      = loss("copy_failed", "Copying without encoding failed, so everything was encoded.")
	ExtrasFailed    = loss("extras_failed", "Subtitles, fonts and cover art were left out, because the conversion failed with them.")
	HardwareFailed  = fact("hardware_failed", "The hardware encoder failed, so the video was encoded in software.")
	CardUnsuited    = fact("card_unsuited", "A graphics card could not keep all of this video, so it is encoded in software.")
	OpenH264Used    = loss("openh264_used",
		"The video is encoded with OpenH264, because no available node has libx264. The file is larger at the same quality.")
)

// Flaws of the result.
var (
	EndsEarly        = flaw("ends_early", "The output ends at {got} s of {want} s: the file is damaged or incomplete from there.")
	EndsBeforeHeader = flaw("ends_before_header", "The output ends at {got} s, but the file's header says {want} s. That is wrong, or the file is incomplete.")
	WrongEnd         = flaw("wrong_end", "{track} ends at {got} s instead of {want} s.")
	AudioUneven      = flaw("audio_uneven", "{track} has gaps or overlaps of {seconds} s, so some players lose sync.")
	SilenceAdded     = flaw("silence_added", "{track} has {seconds} s of silence where the original has sound.")
	ChannelsMissing  = flaw("channels_missing", "{track} has {got} of {want} channels.")
	CuesMissing      = flaw("cues_missing", "{track} lacks {count} of its {total} entries.")
)

// Damage in the input. The argument at is a time such as 12:31, or a range such as 12:31-12:50.
var (
	PartMissing    = flaw("part_missing", "The file is damaged: {seconds} s are missing at {at}.")
	DecodingErrors = flaw("decoding_errors", "The file is damaged: it has errors at {at}.")
	MoreDamage     = flaw("more_damage", "The file is damaged in {places} more places up to {at}, where {seconds} s are missing.")
)
