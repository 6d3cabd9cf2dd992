package uploads

import (
	"net/http"

	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
)

type (
	doc  = openapi.Operation
	with = []openapi.Parameter
)

var (
	preferParam = openapi.Header("Prefer", "`respond-async`: in offline mode, a node without a majority may keep the upload for later, and answer 202")
	tusParam    = openapi.Header("Tus-Resumable", "Protocol version", "1.0.0")
)

func (s *Server) handle(serve func(*call) error) func(endpoint.Request) error {
	return func(c endpoint.Request) error { return serve(&call{Core: c, Server: s}) }
}

// Routes returns the routes of uploads.
func (s *Server) Routes() []endpoint.Group {
	return []endpoint.Group{s.formRoutes(), s.tusRoutes(), s.waitingRoutes()}
}

func (s *Server) formRoutes() endpoint.Group {
	return endpoint.Group{Name: "Files", Routes: []endpoint.Route{
		{
			Method: "POST",
			Path:   "/upload",
			Right:  auth.User,
			Scope:  auth.Upload,
			Handle: s.handle((*call).upload),
			Doc: doc{
				ID:   "uploadMedia",
				Text: "Upload a file",
				More: "Send a form with the part `file`. If the name is taken, the file is saved as `name (2).ext`. " +
					"If you already have an identical file, the response is that file.",
				Accepted: api.OfflineUpload{},
				With: with{
					preferParam,
					openapi.Query("replace", "`true`: replace the file with the same name and move it to the trash. "+
						"A different recording gets a new id", false),
				},
				Takes: openapi.Body{Kind: "multipart/form-data", Value: uploadForm{}},
				Gives: api.Uploaded{},
			},
		},
	}}
}

func (s *Server) tusRoutes() endpoint.Group {
	return endpoint.Group{Name: "Uploads", PathParams: pathParams, Routes: []endpoint.Route{
		{
			Method: "OPTIONS",
			Path:   "/files/",
			Right:  auth.Anyone,
			Scope:  auth.Upload,
			Handle: s.handle((*call).resumable),
			Doc: doc{
				ID:      "getTusOptions",
				Text:    "List supported tus features",
				Status:  http.StatusOK,
				Headers: []string{"Tus-Version", "Tus-Extension", "Tus-Max-Size"},
				Gives:   []openapi.Body{},
			},
		},
		{
			Method: "POST",
			Path:   "/files/",
			Right:  auth.User,
			Scope:  auth.Upload,
			Handle: s.handle((*call).resumable),
			Doc: doc{
				ID:   "beginUpload",
				Text: "Start an upload",
				More: "`relativePath`, such as `Artist/Album/CD 2/song.mp3`, is the file's path in your folders. " +
					"malla also fills in missing tags from it. If a different file has that path, the new one gets a " +
					"number, but another version of the same recording replaces the old one. " +
					"With `replace`: `true`, the old file is always replaced. Replaced files go to the trash. " +
					"`seen` is the SHA-256 of the version that you edited: a text file or a cover then replaces that version. " +
					"`written` is the modification time. `beside`: `true` is for non-media files. " +
					"A file without `relativePath` gets a path within a few seconds or, with `place`: `true`, at once. " +
					"If you send a whole file of up to 8 MiB in this request, the upload is complete and the response is the file.",
				Accepted: api.OfflineUpload{},
				With: with{
					preferParam,
					tusParam,
					openapi.Header("Upload-Length", "File size in bytes"),
					openapi.Header("Upload-Metadata", "`filename`, and optionally `replace` (`true`) and `relativePath`, in base64"),
					openapi.Header("Upload-Concat", "`partial`, or `final;` and the addresses of the parts"),
					openapi.Header("Upload-Defer-Length", "`1`: you send the length later", "1"),
				},
				Takes:   openapi.Body{Kind: api.OffsetType},
				Gives:   api.Media{},
				Status:  http.StatusCreated,
				Headers: []string{"Location", "Upload-Offset", "Upload-Expires", api.MediaIDHeader, api.MediaNameHeader},
			},
		},
		{
			Method: "HEAD",
			Path:   "/files/:id",
			Right:  auth.User,
			Scope:  auth.Upload,
			Handle: s.handle((*call).resumable),
			Doc: doc{
				ID:       "getUpload",
				Text:     "Get the offset of an upload",
				Accepted: []openapi.Body{},
				With:     with{preferParam, tusParam},
				Headers:  []string{"Upload-Offset", "Upload-Length", "Upload-Expires"},
			},
		},
		{
			Method: "PATCH",
			Path:   "/files/:id",
			Right:  auth.User,
			Scope:  auth.Upload,
			Handle: s.handle((*call).resumable),
			Doc: doc{
				ID:       "continueUpload",
				Text:     "Continue an upload",
				More:     "The response to the last request identifies the file in `Malla-Media-Id` and `Malla-Media-Name`.",
				Accepted: api.OfflineUpload{},
				With: with{
					preferParam,
					tusParam,
					openapi.Header("Upload-Offset", "Number of bytes already sent"),
					openapi.Header("Upload-Length", "File size in bytes, if you have not sent it yet"),
				},
				Takes:   openapi.Body{Kind: api.OffsetType},
				Status:  http.StatusNoContent,
				Headers: []string{"Upload-Offset", "Upload-Expires", api.MediaIDHeader, api.MediaNameHeader},
			},
		},
		{
			Method: "PUT",
			Path:   "/files/:id/tail",
			Right:  auth.User,
			Scope:  auth.Upload,
			Handle: s.handle((*call).putTail),
			Doc: doc{
				ID:   "sendTail",
				Text: "Let a conversion begin during an upload",
				More: "For an MKV or MP4 film that is being uploaded with `temporary`. The body is its end, up to 64 MiB; 4 MiB are usually enough. " +
					"The response waits for the start of the upload. It is 409 if the film has no usable index.",
				Takes: openapi.Body{Kind: "application/octet-stream"},
				Gives: api.EarlyInput{},
			},
		},
		{
			Method: "DELETE",
			Path:   "/files/:id",
			Right:  auth.User,
			Scope:  auth.Upload,
			Handle: s.handle((*call).resumable),
			Doc: doc{
				ID:     "giveUpUpload",
				Text:   "Cancel an upload",
				With:   with{tusParam},
				Status: http.StatusNoContent,
			},
		},
	}}
}

func (s *Server) waitingRoutes() endpoint.Group {
	return endpoint.Group{Name: "Uploads", Routes: []endpoint.Route{
		{
			Method: "GET",
			Path:   api.WaitingPath,
			Right:  auth.User,
			Scope:  auth.Read | auth.Upload,
			Handle: s.handle((*call).listWaiting),
			Doc: doc{
				ID:    "listWaitingUploads",
				Text:  "List uploads that wait on one node",
				More:  "These uploads got status 202. They are not in the library, and have only one copy.",
				With:  with{openapi.Query("all", "`true`: those of all users. For administrators", false)},
				Gives: api.OfflineUploads{},
			},
		},
		{
			Method: "GET",
			Path:   api.WaitingPath + "/:id",
			Right:  auth.User,
			Scope:  auth.Read | auth.Upload,
			Handle: s.handle(onWaiting((*call).showWaiting)),
			Doc: doc{
				ID:    "getWaitingUpload",
				Text:  "Get the state of a waiting upload",
				More:  "You can delete the original once `state` is `done`. That answer is available for at least an hour.",
				Gives: api.OfflineUpload{},
			},
		},
		{
			Method: "GET",
			Path:   api.WaitingPath + "/:id/file",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(onWaiting((*call).downloadWaiting)),
			Doc: doc{
				ID:     "downloadWaitingUpload",
				Text:   "Download a waiting upload",
				More:   "Administrators can download the refused uploads of other users.",
				With:   with{endpoint.RangeParam},
				Gives:  openapi.Body{Kind: "application/octet-stream"},
				Ranges: true,
			},
		},
		{
			Method: "POST",
			Path:   api.WaitingPath + "/:id/retry",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(onWaiting((*call).retryWaiting)),
			Doc: doc{
				ID:     "retryWaitingUpload",
				Text:   "Sync a waiting upload again",
				More:   "Your session or token takes the place of the one that sent the file.",
				Gives:  api.OfflineUpload{},
				Status: http.StatusAccepted,
			},
		},
		{
			Method: "DELETE",
			Path:   api.WaitingPath + "/:id",
			Right:  auth.User,
			Scope:  auth.All | auth.Play,
			Handle: s.handle(onWaiting((*call).discardWaiting)),
			Doc: doc{
				ID:    "discardWaitingUpload",
				Text:  "Delete a waiting upload permanently",
				Gives: api.Deleted{},
			},
		},
	}}
}

// pathParams describes the path parameters of these routes: see [endpoint.Group].
var pathParams = map[string]string{
	"files":           "Id of an upload, from the `Location` header of the first response",
	"waiting-uploads": "Id from the response with status 202",
}
