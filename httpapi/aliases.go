package httpapi

import (
	"time"

	"malla/blobs/files"
	"malla/httpapi/api"
	"malla/node/library"
)

// The client and the types of requests and responses are defined and documented in package api.
type (
	Account         = api.Account
	AccountChange   = api.AccountChange
	AccountList     = api.AccountList
	Album           = api.Album
	AlbumList       = api.AlbumList
	App             = api.App
	Artist          = api.Artist
	ArtistList      = api.ArtistList
	Attempt         = api.Attempt
	AuditQuery      = api.AuditQuery
	Client          = api.Client
	Consistency     = api.Consistency
	Content         = api.Content
	Conversions     = api.Conversions
	ConvertRequest  = api.ConvertRequest
	Converting      = api.Converting
	Credit          = api.Credit
	Deed            = api.Deed
	DeedList        = api.DeedList
	Deleted         = api.Deleted
	Description     = api.Description
	Draining        = api.Draining
	Emptied         = api.Emptied
	Entry           = api.Entry
	Event           = api.Event
	File            = api.File
	FileCopies      = api.FileCopies
	Finding         = api.Finding
	FolderChange    = api.FolderChange
	FolderList      = api.FolderList
	FolderName      = api.FolderName
	Forgetting      = api.Forgetting
	Format          = api.Format
	FormatCodec     = api.FormatCodec
	FormatOption    = api.FormatOption
	Genre           = api.Genre
	Grant           = api.Grant
	Held            = api.Held
	Home            = api.Home
	HomeCard        = api.HomeCard
	HomeShelf       = api.HomeShelf
	Invitation      = api.Invitation
	Job             = api.Job
	JobChange       = api.JobChange
	Line            = api.Line
	Link            = api.Link
	LinkWish        = api.LinkWish
	LostFile        = api.LostFile
	LostFiles       = api.LostFiles
	MadeAccount     = api.MadeAccount
	Me              = api.Me
	Media           = api.Media
	MediaChange     = api.MediaChange
	MediaChanges    = api.MediaChanges
	MediaList       = api.MediaList
	MediaQuery      = api.MediaQuery
	MeshSettings    = api.MeshSettings
	Moment          = api.Moment
	NewAccount      = api.NewAccount
	NewApp          = api.NewApp
	NewInvitation   = api.NewInvitation
	NewPassword     = api.NewPassword
	NewPlay         = api.NewPlay
	NewPlaylist     = api.NewPlaylist
	NewScriptToken  = api.NewScriptToken
	NewSecondFactor = api.NewSecondFactor
	NewShare        = api.NewShare
	NewSource       = api.NewSource
	NodeStatus      = api.NodeStatus
	Opening         = api.Opening
	OptionText      = api.OptionText
	Overruled       = api.Overruled
	Personal        = api.Personal
	PlacedFile      = api.PlacedFile
	Playback        = api.Playback
	PlaybackReason  = api.PlaybackReason
	Playlist        = api.Playlist
	PlaylistChange  = api.PlaylistChange
	Problem         = api.Problem
	Progressed      = api.Progressed
	ProviderPage    = api.ProviderPage
	Purpose         = api.Purpose
	QueueStats      = api.QueueStats
	Queueing        = api.Queueing
	Quote           = api.Quote
	QuoteList       = api.QuoteList
	Rating          = api.Rating
	RecoveryCodes   = api.RecoveryCodes
	Repair          = api.Repair
	ResetPassword   = api.ResetPassword
	RestoreAccount  = api.RestoreAccount
	Restored        = api.Restored
	RotateRequest   = api.RotateRequest
	Rules           = api.Rules
	ScriptToken     = api.ScriptToken
	SecondFactor    = api.SecondFactor
	SecretNode      = api.SecretNode
	SecretStatus    = api.SecretStatus
	Series          = api.Series
	SeriesList      = api.SeriesList
	Settings        = api.Settings
	Share           = api.Share
	ShareTerms      = api.ShareTerms
	Shared          = api.Shared
	SignedIn        = api.SignedIn
	SignedURL       = api.SignedURL
	SkippedFile     = api.SkippedFile
	Source          = api.Source
	SourceChange    = api.SourceChange
	Storage         = api.Storage
	Stream          = api.Stream
	Strength        = api.Strength
	TargetGroup     = api.TargetGroup
	Task            = api.Task
	Taste           = api.Taste
	TasteChange     = api.TasteChange
	Token           = api.Token
	TrashList       = api.TrashList
	TrashQuery      = api.TrashQuery
	Trashed         = api.Trashed
	Uncopied        = api.Uncopied
	Uploaded        = api.Uploaded
	Usage           = api.Usage
	UserWork        = api.UserWork
	VersionInfo     = api.VersionInfo
	Waits           = api.Waits
	Within          = api.Within
	Words           = api.Words
	Worker          = api.Worker
	WorkerStats     = api.WorkerStats
)

// Constants of package api.
const (
	Available     = api.Available
	Bad           = api.Bad
	Busy          = api.Busy
	Completed     = api.Completed
	EndSessions   = api.EndSessions
	Failed        = api.Failed
	FinishUpgrade = api.FinishUpgrade
	Forced        = api.Forced
	FoundAlone    = api.FoundAlone
	FoundFaulty   = api.FoundFaulty
	FoundAside    = api.FoundAside
	FoundAwaits   = api.FoundAwaits
	FoundClock    = api.FoundClock
	FoundCopies   = api.FoundCopies
	FoundDisk     = api.FoundDisk
	FoundDraining = api.FoundDraining
	FoundEdge     = api.FoundEdge
	FoundEmpty    = api.FoundEmpty
	FoundExpired  = api.FoundExpired
	FoundExpiring = api.FoundExpiring
	FoundFilling  = api.FoundFilling
	FoundFull     = api.FoundFull
	FoundGone     = api.FoundGone
	FoundHalted   = api.FoundHalted
	FoundIdle     = api.FoundIdle
	FoundLost     = api.FoundLost
	FoundLow      = api.FoundLow
	FoundNoRoom   = api.FoundNoRoom
	FoundOff      = api.FoundOff
	FoundPair     = api.FoundPair
	FoundSilent   = api.FoundSilent
	FoundStopped  = api.FoundStopped
	FoundStuck    = api.FoundStuck
	FoundUnjailed = api.FoundUnjailed
	FoundVersions = api.FoundVersions
	HiddenSecret  = api.HiddenSecret
	HoldUpgrade   = api.HoldUpgrade
	IsDraining    = api.IsDraining
	IsEmpty       = api.IsEmpty
	KeepSessions  = api.KeepSessions
	Note          = api.Note
	Offline       = api.Offline
	Pending       = api.Pending
	Processing    = api.Processing
	Risk          = api.Risk
	Safely        = api.Safely
	Session       = api.Session
	Stale         = api.Stale
	Strong        = api.Strong
	UncopiedPaths = api.UncopiedPaths
	WaitsCopies   = api.WaitsCopies
	WaitsDisk     = api.WaitsDisk
	WaitsFolders  = api.WaitsFolders
	WaitsUploads  = api.WaitsUploads
	WaitsLook     = api.WaitsLook
	WaitsNode     = api.WaitsNode
	WaitsReplaced = api.WaitsReplaced
	WaitsRoom     = api.WaitsRoom
	WaitsTasks    = api.WaitsTasks
)

// ErrChanged is [api.ErrChanged].
var ErrChanged = api.ErrChanged

// Transient is [api.Transient].
func Transient(err error) bool { return api.Transient(err) }

// ShortTime is [api.ShortTime].
func ShortTime(d time.Duration) string { return api.ShortTime(d) }

// ReadableName is [files.ReadableName].
func ReadableName(name string) string { return files.ReadableName(name) }

// FileName is [library.FileName].
func FileName(name, kind string) string { return library.FileName(name, kind) }
