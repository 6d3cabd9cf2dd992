package state

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"reflect"

	"malla/cluster/quickjson"
)

// A Command is a change to the state, requested by a user or a node. Commands are plain structs,
// and each documents its effect and why it may be refused. The name of the type is stored in the
// Raft log, so it must not change.
type Command interface {
	apply(t *tx) (id string, err error)
}

// ErrDamaged means that a log entry is corrupt.
var ErrDamaged = errors.New("log entry corrupt")

// envelope wraps a command in the log. It follows four bytes of CRC32C, because the log file has no
// checksums of its own. Its format never changes: every version must be able to refuse commands
// that it does not know.
type envelope struct {
	Level   int             `json:"v"` // format level that the command requires
	Request string          `json:"req,omitempty"`
	Since   uint64          `json:"since,omitempty"` // the request was not tried up to this log index
	Name    string          `json:"cmd"`
	Body    json.RawMessage `json:"body"`
}

const checksumSize = 4

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Encode encodes cmd as a log entry. A second entry with the same request ID gets the same result
// and changes nothing, so a proposal with an unknown outcome can be retried. An empty ID disables
// this deduplication.
func Encode(request string, cmd Command) ([]byte, error) { return EncodeSince(0, request, cmd) }

// EncodeSince is like Encode for a request that is known not to be in the log up to index since.
// Results are remembered only for a limited time. A retry that arrives later is refused with Busy
// instead of being applied twice.
func EncodeSince(since uint64, request string, cmd Command) ([]byte, error) {
	body, err := json.Marshal(cmd)
	if err != nil {
		return nil, fmt.Errorf("encode %T: %w", cmd, err)
	}
	name := commandName(cmd)
	if decoders[name] == nil {
		return nil, fmt.Errorf("encode %T: not a registered command", cmd)
	}
	text, err := json.Marshal(envelope{levelOf(cmd), request, since, name, body})
	if err != nil {
		return nil, fmt.Errorf("encode %s: %w", name, err)
	}
	return frame(text), nil
}

// commandName returns the name under which a command is stored in the log.
func commandName(cmd Command) string { return reflect.TypeOf(cmd).Name() }

// An idempotent command may be proposed again by a caller who does not know that it was committed:
// after a restart, or on another node.
type idempotent interface{ request() string }

// RequestOf returns the request ID that all proposals of cmd share, or "" if each proposal is a
// separate request.
func RequestOf(cmd Command) string {
	if c, again := cmd.(idempotent); again {
		return c.request()
	}
	return ""
}

// frame prepends the checksum to an entry.
func frame(text []byte) []byte {
	out := binary.BigEndian.AppendUint32(make([]byte, 0, checksumSize+len(text)), crc32.Checksum(text, castagnoli))
	return append(out, text...)
}

// A decodedCommand is one command of a log entry. cmd is nil if this version of malla does not know the
// command.
type decodedCommand struct {
	envelope
	cmd Command
}

// decode decodes an entry written by Encode or Join.
func decode(data []byte) ([]decodedCommand, error) {
	if len(data) < checksumSize {
		return nil, ErrDamaged
	}
	text := data[checksumSize:]
	if binary.BigEndian.Uint32(data) != crc32.Checksum(text, castagnoli) {
		return nil, fmt.Errorf("%w: checksum", ErrDamaged)
	}
	if body, ok := cutBatch(text); ok {
		items, err := split(body)
		if err != nil {
			return nil, fmt.Errorf("%w: %v", ErrDamaged, err)
		}
		return items, nil
	}
	var env envelope
	if err := json.Unmarshal(text, &env); err != nil {
		return nil, fmt.Errorf("%w: %v", ErrDamaged, err)
	}
	cmd, err := env.command()
	if err != nil {
		return nil, fmt.Errorf("%w: %v", ErrDamaged, err)
	}
	return []decodedCommand{{env, cmd}}, nil
}

// command decodes the command. It returns nil if this version of malla does not know it.
func (e *envelope) command() (Command, error) {
	decoder := decoders[e.Name]
	if decoder == nil || e.Level > Level {
		return nil, nil
	}
	cmd, err := decoder(e.Body)
	if err != nil {
		return nil, fmt.Errorf("%s: %v", e.Name, err)
	}
	return cmd, nil
}

// decoders maps the name of a command in the log to its decoder.
var decoders = map[string]func(json.RawMessage) (Command, error){
	"AddUser":        decodeAs[AddUser],
	"AddFirstAdmin":  decodeAs[AddFirstAdmin],
	"EndSessions":    decodeAs[EndSessions],
	"SetPassword":    decodeAs[SetPassword],
	"AddMedia":       decodeAs[AddMedia],
	"RemoveMedia":    decodeAs[RemoveMedia],
	"RestoreMedia":   decodeAs[RestoreMedia],
	"PurgeMedia":     decodeAs[PurgeMedia],
	"HoldTrashed":    decodeAs[HoldTrashed],
	"EmptyTrash":     decodeAs[EmptyTrash],
	"PlaceFiles":     decodeAs[PlaceFiles],
	"CopyFiles":      decodeAs[CopyFiles],
	"MarkFile":       decodeAs[MarkFile],
	"RemoveFiles":    decodeAs[RemoveFiles],
	"BeginPairing":   decodeAs[BeginPairing],
	"ApprovePairing": decodeAs[ApprovePairing],
	"EndPairing":     decodeAs[EndPairing],
	"LockFile":       decodeAs[LockFile],
	"UnlockFiles":    decodeAs[UnlockFiles],
	"BeginDelivery":  decodeAs[BeginDelivery],
	"AddPiece":       decodeAs[AddPiece],
	"EndDelivery":    decodeAs[EndDelivery],
	"MakeFolder":     decodeAs[MakeFolder],
	"MoveFolder":     decodeAs[MoveFolder],
	"RemoveFolder":   decodeAs[RemoveFolder],
	"AddSource":      decodeAs[AddSource],
	"ChangeSource":   decodeAs[ChangeSource],
	"NoteSource":     decodeAs[NoteSource],
	"NoteScan":       decodeAs[NoteScan],
	"NoteFiles":      decodeAs[NoteFiles],
	"GuessTags":      decodeAs[GuessTags],
	"SetFolderKind":  decodeAs[SetFolderKind],
	"UpdateCatalog":  decodeAs[UpdateCatalog],
	"SetOriginals":   decodeAs[SetOriginals],
	"RateSeries":     decodeAs[RateSeries],
	"ShareSongs":     decodeAs[ShareSongs],
	"SetAges":        decodeAs[SetAges],
	"SetSidecarTags": decodeAs[SetSidecarTags],
	"RemoveSource":   decodeAs[RemoveSource],
	"MarkMissing":    decodeAs[MarkMissing],
	"TrashMissing":   decodeAs[TrashMissing],
	"UpdateContent":  decodeAs[UpdateContent],
	"SetIndex":       decodeAs[SetIndex],
	"SetLooks":       decodeAs[SetLooks],
	"SetFingerprint": decodeAs[SetFingerprint],
	"SetIntro":       decodeAs[SetIntro],
	"EditMedia":      decodeAs[EditMedia],
	"CutMedia":       decodeAs[CutMedia],
	"NoteProblem":    decodeAs[NoteProblem],
	"DisplaceFiles":  decodeAs[DisplaceFiles],
	"NoteRecordings": decodeAs[NoteRecordings],
	"MarkIrregular":  decodeAs[MarkIrregular],
	"SetHashes":      decodeAs[SetHashes],
	"WantHashes":     decodeAs[WantHashes],
	"MarkUncopied":   decodeAs[MarkUncopied],
	"MarkLost":       decodeAs[MarkLost],
	"MarkFound":      decodeAs[MarkFound],
	"DropMade":       decodeAs[DropMade],
	"SetPositions":   decodeAs[SetPositions],
	"SetTaste":       decodeAs[SetTaste],
	"SetPlayQueue":   decodeAs[SetPlayQueue],
	"SetPreferences": decodeAs[SetPreferences],
	"AddPlays":       decodeAs[AddPlays],
	"AddJob":         decodeAs[AddJob],
	"CancelJob":      decodeAs[CancelJob],
	"RetryJob":       decodeAs[RetryJob],
	"SetPriority":    decodeAs[SetPriority],
	"ConvertWhole":   decodeAs[ConvertWhole],
	"AssignTasks":    decodeAs[AssignTasks],
	"FinishTask":     decodeAs[FinishTask],
	"FailTask":       decodeAs[FailTask],
	"RecordPaces":    decodeAs[RecordPaces],
	"RecordElection": decodeAs[RecordElection],
	"ReleaseTasks":   decodeAs[ReleaseTasks],
	"AddShare":       decodeAs[AddShare],
	"RemoveShare":    decodeAs[RemoveShare],
	"AddGrant":       decodeAs[AddGrant],
	"RemoveGrant":    decodeAs[RemoveGrant],
	"RegisterNode":   decodeAs[RegisterNode],
	"RemoveNode":     decodeAs[RemoveNode],
	"DrainNode":      decodeAs[DrainNode],
	"UndrainNode":    decodeAs[UndrainNode],
	"ChangeNode":     decodeAs[ChangeNode],
	"SetConvertOnly": decodeAs[SetConvertOnly],
	"Sweep":          decodeAs[Sweep],
	"RaiseLevel":     decodeAs[RaiseLevel],

	"SetHostKey":      decodeAs[SetHostKey],
	"RegisterHelper":  decodeAs[RegisterHelper],
	"MakeHelper":      decodeAs[MakeHelper],
	"MarkHelpersAway": decodeAs[MarkHelpersAway],
	"RemoveHelper":    decodeAs[RemoveHelper],

	"MakeUser":    decodeAs[MakeUser],
	"ChangeUser":  decodeAs[ChangeUser],
	"RemoveUser":  decodeAs[RemoveUser],
	"RestoreUser": decodeAs[RestoreUser],
	"GiveLibrary": decodeAs[GiveLibrary],
	"EraseUser":   decodeAs[EraseUser],

	"SetEarlyInput":     decodeAs[SetEarlyInput],
	"AddTempFile":       decodeAs[AddTempFile],
	"KeepTempFile":      decodeAs[KeepTempFile],
	"CancelBatch":       decodeAs[CancelBatch],
	"ChangeEncoder":     decodeAs[ChangeEncoder],
	"ChooseCRF":         decodeAs[ChooseCRF],
	"NoteFileCheck":     decodeAs[NoteFileCheck],
	"RestoreOriginal":   decodeAs[RestoreOriginal],
	"NoteUnwritten":     decodeAs[NoteUnwritten],
	"ReplaceServedFile": decodeAs[ReplaceServedFile],
	"KeepOriginal":      decodeAs[KeepOriginal],
	"RedoParts":         decodeAs[RedoParts],
	"RefitSegments":     decodeAs[RefitSegments],
	"RemoveTempFiles":   decodeAs[RemoveTempFiles],
	"AddJoinCode":       decodeAs[AddJoinCode],
	"UseJoinCode":       decodeAs[UseJoinCode],
	"RevokeJoinCode":    decodeAs[RevokeJoinCode],
	"AddTicket":         decodeAs[AddTicket],
	"RemoveTicket":      decodeAs[RemoveTicket],
	"UsePasswordTicket": decodeAs[UsePasswordTicket],
	"UseInvitation":     decodeAs[UseInvitation],

	"SetSecondFactor": decodeAs[SetSecondFactor],
	"UseCode":         decodeAs[UseCode],

	"NoteUses":    decodeAs[NoteUses],
	"EndSession":  decodeAs[EndSession],
	"AddToken":    decodeAs[AddToken],
	"RemoveToken": decodeAs[RemoveToken],

	"AddPlaylist":    decodeAs[AddPlaylist],
	"EditPlaylist":   decodeAs[EditPlaylist],
	"RemovePlaylist": decodeAs[RemovePlaylist],

	"BeginRotation":      decodeAs[BeginRotation],
	"ExcuseFromRotation": decodeAs[ExcuseFromRotation],
	"AdvanceRotation":    decodeAs[AdvanceRotation],
	"SwitchSecret":       decodeAs[SwitchSecret],
	"DropSecret":         decodeAs[DropSecret],

	"OpenLink":   decodeAs[OpenLink],
	"ChangeLink": decodeAs[ChangeLink],
	"UseLink":    decodeAs[UseLink],
	"FillInbox":  decodeAs[FillInbox],

	"SetSettings":  decodeAs[SetSettings],
	"BeginUpload":  decodeAs[BeginUpload],
	"EndUploads":   decodeAs[EndUploads],
	"SaveUpload":   decodeAs[SaveUpload],
	"RemoveUpload": decodeAs[RemoveUpload],
	"SetLimits":    decodeAs[SetLimits],

	"LinkLookups": decodeAs[LinkLookups],
	"SaveLookups": decodeAs[SaveLookups],
	"ChooseMatch": decodeAs[ChooseMatch],
	"ClearLookup": decodeAs[ClearLookup],

	"Connect":     decodeAs[Connect],
	"Disconnect":  decodeAs[Disconnect],
	"JoinBy":      decodeAs[JoinBy],
	"FollowClaim": decodeAs[FollowClaim],

	"KeepCertFile":  decodeAs[KeepCertFile],
	"DropCertFiles": decodeAs[DropCertFiles],
	"BeginRecovery": decodeAs[BeginRecovery],
	"EndAbsence":    decodeAs[EndAbsence],
	"TakeCertLock":  decodeAs[TakeCertLock],
	"LeaveCertLock": decodeAs[LeaveCertLock],
	"NoteDeeds":     decodeAs[NoteDeeds],
	"Recorded":      decodeAs[Recorded],

	"SavePreset":       decodeAs[SavePreset],
	"RemovePreset":     decodeAs[RemovePreset],
	"AddRule":          decodeAs[AddRule],
	"ChangeRule":       decodeAs[ChangeRule],
	"RetryRule":        decodeAs[RetryRule],
	"RemoveRule":       decodeAs[RemoveRule],
	"NoteRuleFailure":  decodeAs[NoteRuleFailure],
	"ReleaseRuleFiles": decodeAs[ReleaseRuleFiles],
	"AddWebhook":       decodeAs[AddWebhook],
	"RemoveWebhook":    decodeAs[RemoveWebhook],
	"NoteNodes":        decodeAs[NoteNodes],
	"SendDelivery":     decodeAs[SendDelivery],
	"NoteDeliveries":   decodeAs[NoteDeliveries],

	"SyncChanges":   decodeAs[SyncChanges],
	"MergePlaylist": decodeAs[MergePlaylist],
	"AddPin":        decodeAs[AddPin],
	"RemovePin":     decodeAs[RemovePin],
}

func decodeAs[C Command](body json.RawMessage) (Command, error) {
	var c C
	err := quickjson.Unmarshal(body, &c)
	if c, ok := any(&c).(internable); ok {
		c.intern()
	}
	return c, err
}
