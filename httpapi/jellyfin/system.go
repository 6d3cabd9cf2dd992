package jellyfin

import (
	"crypto/rand"
	"strings"
	"sync"
	"time"

	"malla/cluster/state"
)

const (
	productName = "Jellyfin Server" // apps refuse any other
	apiVersion  = "12.0.0"          // apps refuse servers that are older than their SDK
	serverName  = "malla"
)

// dateOf formats a time as Jellyfin does. Some apps need all seven decimal places.
func dateOf(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.0000000Z") }

// with sets the fields in a space-separated list to the same value.
func with(o object, value any, names string) object {
	for name := range strings.FieldsSeq(names) {
		o[name] = value
	}
	return o
}

func (c *call) info() object {
	return object{
		"Id": serverID(c.env.MeshID), "ServerName": serverName, "ProductName": productName, "Version": apiVersion,
		"LocalAddress": c.BaseURL() + Prefix, "OperatingSystem": "", "StartupWizardCompleted": true,
	}
}

func (c *call) publicInfo() error { return c.SendJSON(c.info()) }

func (c *call) systemInfo() error {
	info := with(c.info(), false, "HasPendingRestart IsShuttingDown SupportsLibraryMonitor CanSelfRestart CanLaunchWebBrowser HasUpdateAvailable")
	info["WebSocketPortNumber"], info["CastReceiverApplications"] = 0, []object{}
	return c.SendJSON(info)
}

// serverConfiguration has the settings that apps read although they are no administrator's.
var serverConfiguration = object{"ServerName": serverName, "MinResumePct": 5, "MaxResumePct": 95, "MinResumeDurationSeconds": 0, "EnableMetrics": false}

// noThemes is the theme songs and videos of any item.
var noThemes = with(object{}, object{
	"Items":            []object{},
	"TotalRecordCount": 0,
	"StartIndex":       0,
	"OwnerId":          publicID("nobody"),
}, "ThemeVideosResult ThemeSongsResult SoundtrackSongsResult")

// maxBitrateTest is the maximum size of a speed test, in bytes.
const maxBitrateTest = 10_000_000

// bitrateTest sends bytes with which an app measures its connection.
func (c *call) bitrateTest() error {
	size, err := c.count("size", 100<<10)
	if err != nil {
		return err
	}
	c.W().Header().Set("Content-Type", "application/octet-stream")
	c.W().Header().Set("Cache-Control", "no-store")
	c.SendContent(noise()[:min(size, maxBitrateTest)])
	return nil
}

// noise returns random bytes, which no proxy can compress.
var noise = sync.OnceValue(func() []byte {
	b := make([]byte, maxBitrateTest)
	rand.Read(b)
	return b
})

func (c *call) currentUser() error { return c.SendJSON(c.userOf(c.Caller().User)) }

// listUsers lists only the caller.
func (c *call) listUsers() error { return c.SendJSON([]object{c.userOf(c.Caller().User)}) }

// userOf describes a user. Nobody is an administrator, so that apps hide what malla does not support.
func (c *call) userOf(u state.User) object {
	policy := object{"SyncPlayAccess": "None", "LoginAttemptsBeforeLockout": -1}
	with(policy, true, `IsHidden EnableUserPreferenceAccess EnableRemoteAccess EnableMediaPlayback EnableAudioPlaybackTranscoding EnableVideoPlaybackTranscoding
		EnablePlaybackRemuxing EnableContentDownloading EnableAllDevices EnableAllFolders`)
	with(policy, false, `IsAdministrator IsDisabled EnableRemoteControlOfOtherUsers EnableSharedDeviceControl
		EnableLiveTvManagement EnableLiveTvAccess ForceRemoteSourceTranscoding EnableContentDeletion EnableSyncTranscoding
		EnableMediaConversion EnableAllChannels EnablePublicSharing EnableCollectionManagement EnableSubtitleManagement EnableLyricManagement`)
	with(policy, 0, "InvalidLoginAttemptCount MaxActiveSessions RemoteClientBitrateLimit")
	with(policy, serverName, "AuthenticationProviderId PasswordResetProviderId")
	return object{
		"Id": publicID("user", string(u.ID)), "Name": u.Name, "ServerId": serverID(c.env.MeshID), "Configuration": c.configurationOf(u.ID), "Policy": policy,
		"HasPassword": true, "HasConfiguredPassword": true, "HasConfiguredEasyPassword": false,
	}
}

// sessions lists only the caller's own session.
func (c *call) sessions() error {
	return c.SendJSON([]object{c.sessionOf(c.Caller().User, c.login.tokenID())})
}

func (c *call) sessionOf(u state.User, token state.TokenID) object {
	cl := parseClient(c.R().Header)
	session := object{
		"Id": publicID("session", string(token)), "UserId": publicID("user", string(u.ID)), "UserName": u.Name, "ServerId": serverID(c.env.MeshID),
		"Client": cl.app, "ApplicationVersion": cl.version, "DeviceName": cl.device, "DeviceId": cl.deviceID,
		"IsActive": true, "PlayableMediaTypes": []string{"Video"},
	}
	with(session, dateOf(c.env.Now()), "LastActivityDate LastPlaybackCheckIn")
	with(session, []string{}, "SupportedCommands AdditionalUsers")
	return with(session, false, "SupportsMediaControl SupportsRemoteControl HasCustomDeviceName")
}
