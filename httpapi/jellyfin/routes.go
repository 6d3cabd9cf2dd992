package jellyfin

import (
	"net/http"
	"slices"
	"strings"

	"malla/node/library/catalog"
)

// An access says how a route authenticates its caller.
type access int

const (
	public  access = iota
	byToken        // needs the access token
	byID           // needs the access token, or else an item ID as the first wildcard
)

// A route handles the requests that match one of its patterns. A pattern is a method and a path,
// which matches in any case. In the path, * is one segment, name* is a segment with that prefix,
// and ** is the rest.
type route struct {
	access   access
	handle   func(*call) error
	patterns []string
}

func on(a access, handle func(*call) error, patterns ...string) route {
	return route{a, handle, patterns}
}

// routes lists all routes; the first match wins. Paths that start with /Users/- are the older forms
// that Kodi and Infuse use. The user in them is ignored, because the token names the user.
var routes = []route{
	on(public, (*call).publicInfo, "GET /System/Info/Public"),
	on(public, constant(productName), "GET /System/Ping", "POST /System/Ping"),
	on(public, constant(object{"SplashscreenEnabled": false}), "GET /Branding/Configuration"),
	on(public, constant([]object{}), "GET /Users/Public"), // user names are private
	on(public, (*call).sendWebClient, "GET /", "GET /web", "GET /web/**"),
	on(public, noContent, "GET /Branding/Css*"),
	on(byToken, constant(serverConfiguration), "GET /System/Configuration"),
	on(byToken, constant(object{"EnableSubtitleExtraction": true, "EnableFallbackFont": false}), "GET /System/Configuration/encoding"),
	on(byToken, (*call).systemInfo, "GET /System/Info"),
	on(byToken, constant(object{"IsLocal": false, "IsInNetwork": false}), "GET /System/Endpoint"),
	on(byToken, (*call).bitrateTest, "GET /Playback/BitrateTest"),
	on(byToken, (*call).socket, "GET /socket"),
	on(byToken, constant(object{"IsEnabled": true}), "GET /Jellyfin.Plugin.KodiSyncQueue/GetPluginSettings"),
	on(byToken, (*call).sendServerTime, "GET /Jellyfin.Plugin.KodiSyncQueue/GetServerDateTime"),
	on(byToken, (*call).sendSyncQueue, "GET /Jellyfin.Plugin.KodiSyncQueue/-/GetItems"),

	on(public, (*call).signInByPassword, "POST /Users/AuthenticateByName"),
	on(public, constant(true), "GET /QuickConnect/Enabled"),
	on(public, (*call).beginQuickConnect, "POST /QuickConnect/Initiate", "GET /QuickConnect/Initiate"),
	on(public, (*call).pollQuickConnect, "GET /QuickConnect/Connect"),
	on(public, (*call).finishQuickConnect, "POST /Users/AuthenticateWithQuickConnect"),
	on(byToken, (*call).signOut, "POST /Sessions/Logout"),
	on(byToken, (*call).currentUser, "GET /Users/-"),
	on(byToken, (*call).sessions, "GET /Sessions"),
	on(byToken, (*call).listUsers, "GET /Users"),
	on(byToken, (*call).saveConfiguration, "POST /Users/Configuration", "POST /Users/-/Configuration"),
	on(byToken, (*call).showDisplayPreferences, "GET /DisplayPreferences/*"),
	on(byToken, (*call).saveDisplayPreferences, "POST /DisplayPreferences/*"),
	on(byToken, (*call).listCultures, "GET /Localization/Cultures"),

	on(byToken, (*call).emptyPage, "GET /Studios", "GET /Artists", "GET /Artists/AlbumArtists", "GET /Items/Suggestions", "GET /Shows/Upcoming",
		"GET /Users/-/Suggestions", "GET /Channels", "GET /Items/*/Intros", "GET /Users/-/Items/*/Intros", "GET /LiveTv/**"),
	on(byToken, constant([]object{}), "GET /Plugins", "GET /Movies/Recommendations", "GET /SyncPlay/List", "GET /FallbackFont/Fonts",
		"GET /Library/VirtualFolders", "GET /UserViews/GroupingOptions", "GET /Users/-/GroupingOptions", "GET /Localization/*",
		"GET /Items/*/LocalTrailers", "GET /Users/-/Items/*/LocalTrailers", "GET /Items/*/SpecialFeatures", "GET /Users/-/Items/*/SpecialFeatures"),
	on(byToken, constant(noThemes), "GET /Items/*/ThemeMedia"),
	on(byToken, noContent, "POST /Sessions/Capabilities", "POST /Sessions/Capabilities/Full", "POST /Sessions/Playing", "POST /Sessions/Playing/Ping",
		"POST /Devices/Options", "DELETE /Videos/ActiveEncodings"),

	on(byToken, (*call).listViews, "GET /UserViews", "GET /Users/-/Views", "GET /Library/MediaFolders"),
	on(byToken, (*call).listItems, "GET /Items", "GET /Users/-/Items"),
	on(byToken, (*call).listLatest, "GET /Items/Latest", "GET /Users/-/Items/Latest"),
	on(byToken, (*call).listResumable, "GET /UserItems/Resume", "GET /Users/-/Items/Resume"),
	on(byToken, (*call).listNextUp, "GET /Shows/NextUp"),
	on(byToken, (*call).listSeasons, "GET /Shows/*/Seasons"),
	on(byToken, (*call).listEpisodes, "GET /Shows/*/Episodes"),
	on(byToken, (*call).listFilters, "GET /Items/Filters*"),
	on(byToken, listLabels(catalog.Genre), "GET /Genres"),
	on(byToken, listLabels(catalog.Person), "GET /Persons"),
	on(byToken, listLabels(catalog.Year), "GET /Years"),
	on(byToken, showLabel(catalog.Genre), "GET /Genres/**"),
	on(byToken, showLabel(catalog.Person), "GET /Persons/**"),
	on(byToken, showLabel(catalog.Year), "GET /Years/*"),
	on(byToken, (*call).listCollectionsOf, "GET /Items/*/Collections"),
	on(byToken, (*call).listImages, "GET /Items/*/Images"),
	on(byToken, (*call).listSimilar, "GET /Items/*/Similar", "GET /Movies/*/Similar", "GET /Shows/*/Similar"),
	on(byToken, (*call).listAncestors, "GET /Items/*/Ancestors"),
	on(byToken, (*call).listParts, "GET /Videos/*/AdditionalParts"),
	on(byToken, (*call).showItem, "GET /Items/*", "GET /Users/-/Items/*"),

	on(byToken, (*call).playbackInfo, "GET /Items/*/PlaybackInfo", "POST /Items/*/PlaybackInfo"),
	on(byToken, (*call).listSegments, "GET /MediaSegments/*"),
	on(byToken, (*call).saveProgress, "POST /Sessions/Playing/Progress*", "POST /Sessions/Playing/Stopped*"),
	on(byToken, (*call).markPlayed, "POST /UserPlayedItems/*", "DELETE /UserPlayedItems/*", "POST /Users/-/PlayedItems/*", "DELETE /Users/-/PlayedItems/*"),
	on(byToken, (*call).markFavourite, "POST /UserFavoriteItems/*", "DELETE /UserFavoriteItems/*",
		"POST /Users/-/FavoriteItems/*", "DELETE /Users/-/FavoriteItems/*"),
	on(byToken, (*call).showUserData, "GET /UserItems/*/UserData"),
	on(byToken, (*call).changeUserData, "POST /UserItems/*/UserData"),

	on(byID, (*call).sendImage, "GET /Items/*/Images/*", "GET /Items/*/Images/*/**"),
	on(byID, (*call).sendOriginal, "GET /Videos/*/stream*", "GET /Items/*/Download", "GET /Items/*/File"),
	on(byID, (*call).sendSubtitles, "GET /Videos/*/*/Subtitles/*/**"),
	on(byID, (*call).sendTrickplay, "GET /Videos/*/Trickplay/-/*"),
	on(byID, (*call).sendStream, "GET /Videos/*/**"),
}

// findRoute returns the route for a request and the values of its wildcards, or nil.
func findRoute(method, path string) (*route, []string) {
	if method == http.MethodHead {
		method = http.MethodGet
	}
	segments := slices.DeleteFunc(strings.Split(path, "/"), func(s string) bool { return s == "" })
	for i, rt := range routes {
		for _, pattern := range rt.patterns {
			if wanted, rest, _ := strings.Cut(pattern, " /"); wanted == method {
				if params, ok := match(rest, segments); ok {
					return &routes[i], params
				}
			}
		}
	}
	return nil, nil
}

// match returns the segments that the pattern's wildcards match. A segment "-" matches anything, but
// is not returned.
func match(pattern string, segments []string) (params []string, ok bool) {
	for want := range strings.FieldsFuncSeq(pattern, func(r rune) bool { return r == '/' }) {
		if len(segments) == 0 {
			return nil, false
		}
		if want == "**" {
			return append(params, strings.Join(segments, "/")), true
		}
		got := segments[0]
		switch prefix, wild := strings.CutSuffix(want, "*"); {
		case wild && len(got) >= len(prefix) && strings.EqualFold(got[:len(prefix)], prefix):
			params = append(params, got)
		case want != "-" && !strings.EqualFold(got, want):
			return nil, false
		}
		segments = segments[1:]
	}
	return params, len(segments) == 0
}

// constant returns a handler that always sends v.
func constant(v any) func(*call) error { return func(c *call) error { return c.SendJSON(v) } }

func noContent(c *call) error {
	c.W().WriteHeader(http.StatusNoContent)
	return nil
}
