package httpapi

import (
	"slices"

	"malla/cluster/state"
	"malla/httpapi/accounts"
	"malla/httpapi/api"
	"malla/httpapi/checks"
	"malla/httpapi/dav"
	"malla/httpapi/endpoint"
	"malla/httpapi/events"
	"malla/httpapi/jellyfin"
	"malla/httpapi/jobs"
	libraryapi "malla/httpapi/library"
	"malla/httpapi/links"
	"malla/httpapi/nodes"
	"malla/httpapi/playback"
	"malla/httpapi/podcast"
	"malla/httpapi/s3"
	"malla/httpapi/settings"
	"malla/httpapi/sharing"
	"malla/httpapi/sources"
	"malla/httpapi/subsonic"
	uploadsapi "malla/httpapi/uploads"
	"malla/httpapi/webhooks"
	"malla/httpapi/zones"
)

// groups creates the servers of the other packages and returns all routes. DLNA is not included:
// it has its own port and no users.
func (a *API) groups() (_ []endpoint.Group, err error) {
	cfg, env := &a.cfg, a.env
	a.nodes = &nodes.Server{
		Env:           env,
		Mesh:          cfg.Mesh,
		History:       cfg.History,
		Look:          cfg.Look,
		NewJoinCode:   cfg.NewJoinCode,
		Shrink:        cfg.Shrink,
		Cards:         cfg.Cards,
		Raft:          cfg.Raft,
		CutOff:        a.cutOff,
		NewHelperCode: cfg.NewHelperCode,
		Backup:        cfg.Backup,
	}
	conversions := &jobs.Server{
		Env:         env,
		Progress:    cfg.Progress,
		Missing:     cfg.Missing,
		WaitsFor:    cfg.WaitsFor,
		IdleNodes:   cfg.IdleNodes,
		AudioBytes:  cfg.AudioBytes,
		Check:       cfg.CheckConversion,
		Extension:   a.extension,
		Queued:      a.metrics.jobs.Inc,
		Ready:       cfg.Mesh.Ready,
		Nodes:       cfg.Mesh.Nodes,
		Plan:        cfg.PlanConversion,
		Outcomes:    cfg.ConversionOutcomes,
		Preview:     cfg.PreviewConversion,
		Compare:     cfg.CompareJob,
		Estimate:    cfg.EstimateConversion,
		Keep:        cfg.KeepTempFile,
		AsPreset:    cfg.AsPreset,
		CheckRule:   cfg.CheckRule,
		PreviewRule: cfg.PreviewRule,
		Space:       cfg.Space,
		Formats:     api.Conversions{Formats: cfg.Formats, Purposes: cfg.Purposes, Extensions: cfg.Extensions, Options: cfg.Options},
		Convert:     cfg.Library.Convert,
	}
	a.playback = playback.New(playback.Config{
		Env: env, Items: a.items, OpenBlob: cfg.Blobs.Open, Streams: cfg.Streams, SongAs: cfg.SongAs, StreamStatus: cfg.StreamStatus,
		Tagged: cfg.Tagged, TaggedBefore: cfg.TaggedBefore, Wanted: cfg.Wanted, Started: a.metrics.streams.Inc, Playing: a.players.add,
	})
	conversions.Text = a.playback.Text
	a.uploads, err = uploadsapi.New(uploadsapi.Config{
		Env: env, Items: a.items, Downloads: a.playback.For, State: cfg.State, Proposer: cfg.Proposer, Mesh: cfg.Mesh, Peers: cfg.Peers,
		Store: cfg.Uploads, OpenBlob: cfg.Blobs.Open, MaxUpload: cfg.MaxUpload, Room: cfg.Room, Imports: cfg.Imports,
		Apart: cfg.Apart, MayWait: cfg.MayWait, Examine: cfg.Examine, Leads: a.isLeader, Imported: a.metrics.uploads.Inc,
		Arrive: cfg.Arrive, Import: cfg.Library.Import, OwnRoom: cfg.OwnRoom, BeginEarly: cfg.BeginEarly,
	})
	if err != nil {
		return nil, err
	}
	lists := libraryapi.New(libraryapi.Config{
		Env: env, Items: a.items, SearchTMDB: cfg.SearchTMDB, SearchTMDBPage: cfg.SearchTMDBPage,
		Preview: a.playback.Preview, Text: a.playback.Text, Deleted: a.metrics.deletes.Inc, DeleteWaiting: a.uploads.DeleteWaiting,
	})
	people := &accounts.Server{
		Env: env, Sessions: a.sessions, Cookies: a.cookies, Browsers: a.browsers, Passwords: a.passwords, SetupToken: cfg.SetupToken,
		SignedIn:     a.metrics.logins.Inc,
		FailedSignIn: a.notes.FailedSignIn,
	}
	shares := &sharing.Server{Env: env, Passwords: a.passwords}
	homes := &zones.Server{Env: env, Nodes: a.nodes, Items: a.items, TooFew: cfg.TooFew, ZonesWith: cfg.ZonesWith}
	live := &events.Server{
		Env: env, Items: a.items, Jobs: conversions, Nodes: a.nodes, Backlog: a.Backlog(), Tick: cfg.Timing.EventTick,
		MayWait: cfg.MayWait, Waiting: cfg.Waiting, WaitIndex: a.waitFor,
	}
	public := &links.Server{Env: env}
	return slices.Concat(people.Routes(), lists.Routes(), shares.Routes(), []endpoint.Group{
		live.Routes(),
		(&settings.Server{Env: env, Overruled: cfg.Overruled}).Routes(),
		(&sources.Server{Env: env, Nodes: a.nodes, Uncopied: cfg.Uncopied, Browse: cfg.Browse, CheckWritable: cfg.CheckWritable}).Routes(),
		nodeRoutes(),
		a.playback.Routes(),
		conversions.Routes(),
		conversions.AutomationRoutes(),
		conversions.SpaceRoutes(),
		(&checks.Server{Checker: cfg.Checker, Nodes: cfg.Mesh.Nodes, Now: cfg.Now}).Routes(),
		webhooks.New(env),
		subsonic.New(env),
		jellyfin.New(env, cfg.JellyfinDir),
		dav.New(env),
		s3.New(env),
		public.Routes(),
		podcast.New(public),
	}, a.uploads.Routes(), homes.Routes(), a.nodes.Routes()), nil
}

func (a *API) newEnv() endpoint.Env {
	cfg := &a.cfg
	return endpoint.Env{
		Version: cfg.Version, MeshID: cfg.MeshID, Now: cfg.Now, Keys: cfg.TokenKeys, Links: a.links, Codecs: cfg.Codecs, Logger: cfg.Logger,
		Settings: a.settings, Isolated: a.checkIsolation, Offline: cfg.Offline, Sessions: a.sessions,
		View:       cfg.State.View,
		Propose:    cfg.Proposer.Propose,
		Self:       func() string { return cfg.Mesh.Self().ID },
		CountLater: func(file state.FillInbox) { a.notes.Brought(file) },
		EvenTime:   cfg.Timing.UploadStep,
	}
}
