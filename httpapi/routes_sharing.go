package httpapi

import (
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/openapi"
	"malla/node/library"
)

func grantRoutes() routeGroup {
	return routeGroup{"Grants", "Sharing with other users, who can then view, play, download and convert the files", []route{
		{"POST", "/media/:ref/grants", auth.User, auth.All, (*call).grantMedia,
			doc{ID: "openMedia", Text: "Share a file", Takes: api.Opening{User: library.Everyone}, Gives: api.Grant{}}},
		{"POST", "/albums/:id/grants", auth.User, auth.All, (*call).grantAlbum,
			doc{ID: "openAlbum", Text: "Share an album", Takes: api.Opening{User: library.Everyone}, Gives: api.Grant{}}},
		{"POST", "/playlists/:id/grants", auth.User, auth.All, (*call).grantPlaylist,
			doc{ID: "openPlaylist", Text: "Share a playlist", Takes: api.Opening{User: library.Everyone}, Gives: api.Grant{}}},
		{"GET", "/grants", auth.User, auth.All, (*call).listGrants,
			doc{ID: "listGrants", Text: "List what you share, and with whom", Gives: grantList{}}},
		{"GET", "/recipients", auth.User, auth.All, (*call).listRecipients,
			doc{ID: "listRecipients", Text: "List users to share with", With: with{openapi.Query("q", "Part of a name", "")}, Gives: api.RecipientList{},
				More: "While anyone can sign up, only administrators see all users. The others see those with whom they already share something."}},
		{"POST", "/grants", auth.User, auth.All, (*call).grantLibrary,
			doc{ID: "openLibrary", Text: "Share your whole library with a user, or with `everyone`", Takes: api.Opening{User: library.Everyone}, Gives: api.Grant{}}},
		{"DELETE", "/grants/:id", auth.User, auth.All, (*call).removeGrant,
			doc{ID: "removeGrant", Text: "Stop sharing", More: "Cancels unfinished conversions of the shared files. Finished ones stay with their owners."}},
	}}
}

func linkRoutes() routeGroup {
	return routeGroup{"Links", "Public links, for people without an account", []route{
		{"POST", "/share/:ref", auth.User, auth.All, (*call).share,
			doc{ID: "shareMedia", Text: "Create a link to a file", More: "Only this response has `url`, the direct link to the file, and `page`, the link to its web page.", With: with{openapi.Query("minutes", "Minutes until it expires: 1 to 10080, 60 by default", 0)}, Gives: api.Shared{}}},
		{"GET", "/shares", auth.User, auth.All, (*call).listShares,
			doc{ID: "listShares", Text: "List your active links", More: "`used` counts the visitors who played or downloaded something.", Gives: api.ShareList{}}},
		{"POST", "/shares", auth.User, auth.All, (*call).makeShare,
			doc{ID: "addShare", Text: "Create a link of any kind", More: "Send `media` (names, paths or ids), `album` or `playlist` (an id), or `inbox`: `true` to receive files. Only this response has `page`, `url`, and `feed`, which is the address for podcast apps.", Takes: api.NewShare{Media: []string{"song.mp3"}, ShareTerms: api.ShareTerms{Title: new("For Carl"), Downloads: new(3)}}, Gives: api.Share{}}},
		{"PATCH", "/shares/:id", auth.User, auth.All, (*call).changeShare,
			doc{ID: "changeShare", Text: "Change the settings of a link", Takes: api.ShareTerms{ExpiresAt: new("never")}, Gives: api.Share{}}},
		{"DELETE", "/shares/:id", auth.User, auth.All, (*call).unshare,
			doc{ID: "removeShare", Text: "Revoke a link"}},
	}}
}
