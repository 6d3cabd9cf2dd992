package matroska

// Elements of Matroska, RFC 9559.
const (
	idEBML    = 0x1a45dfa3
	idSegment = 0x18538067
	idCluster = 0x1f43b675
	idCues    = 0x1c53bb6b
	idVoid    = 0xec

	idInfo          = 0x1549a966
	idAttachments   = 0x1941a469
	idTimestamp     = 0xe7
	idSimpleBlock   = 0xa3
	idGroup         = 0xa0
	idBlock         = 0xa1
	idBlockDuration = 0x9b
	idReference     = 0xfb
	idPosition      = 0xa7
	idPreviousSize  = 0xab
	idScale         = 0x2ad7b1
	idNumber        = 0xd7 // of a track
	idType          = 0x83 // of a track

	idSeekHead     = 0x114d9b74
	idSeekPosition = 0x53ac
)

// Elements of tags (RFC 9559, section 5.1.8).
const (
	idTags             = 0x1254c367
	idTag              = 0x7373
	idTargets          = 0x63c0
	idTargetLevel      = 0x68ca
	idTargetTrack      = 0x63c5
	idTargetEdition    = 0x63c9
	idTargetChapter    = 0x63c4
	idTargetAttachment = 0x63c6
	idSimpleTag        = 0x67c8
	idTagName          = 0x45a3
	idTagString        = 0x4487
)

// Elements that a rewritten header has.
const (
	idCRC            = 0xbf
	idSeek           = 0x4dbb
	idTracks         = 0x1654ae6b
	idTrackEntry     = 0xae
	idBlockMapping   = 0x41e4
	idVideo          = 0xe0
	idColour         = 0x55b0
	idMaxCLL         = 0x55bc
	idMaxFALL        = 0x55bd
	idMastering      = 0x55d0 // the IDs of its values follow
	idProjection     = 0x7670
	idProjectionType = 0x7671
	idProjectionData = 0x7672
	idProjectionYaw  = 0x7673 // pitch and roll follow
)

// trackTypes maps a track's type to its stream type.
var trackTypes = map[uint64]string{1: "video", 2: "audio", 17: "subtitle"}

// keyBlock is the flag of a keyframe.
const keyBlock = 0x80
