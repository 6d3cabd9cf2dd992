package jobs

import (
	"encoding/json"

	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
)

// AutomationRoutes returns the routes of presets and rules.
func (s *Server) AutomationRoutes() endpoint.Group {
	rule := api.NewRule{Folder: new("/"), Preset: "phone", MinHeight: 1080}
	return endpoint.Group{Name: "Automation", Routes: []endpoint.Route{
		{
			Method: "GET",
			Path:   "/presets",
			Right:  auth.User,
			Scope:  auth.Read | auth.Convert,
			Handle: s.handle(call.listPresets),
			Doc: doc{
				ID:    "listPresets",
				Text:  "List the presets that you can use",
				Gives: api.PresetList{},
			},
		},
		{
			Method: "POST",
			Path:   "/presets",
			Right:  auth.User,
			Scope:  auth.Convert,
			Handle: s.handle(call.savePreset),
			Doc: doc{
				ID:    "savePreset",
				Text:  "Save a format with options under a name",
				More:  "It replaces your preset of that name. Rules keep their own copy.",
				Takes: api.NewPreset{Name: "car", Format: "mp3", Options: json.RawMessage(`{"bitrate":"128k"}`)},
				Gives: api.Preset{},
			},
		},
		{
			Method: "DELETE",
			Path:   "/presets/:name",
			Right:  auth.User,
			Scope:  auth.Convert,
			Handle: s.handle(call.deletePreset),
			Doc: doc{
				ID:   "deletePreset",
				Text: "Delete a preset",
				With: with{openapi.Query("everybody", "Delete the one for all users (administrators)", false)},
			},
		},
		{
			Method: "GET",
			Path:   "/rules",
			Right:  auth.User,
			Scope:  auth.Read | auth.Convert,
			Handle: s.handle(call.listRules),
			Doc: doc{
				ID:    "listRules",
				Text:  "List your rules",
				Gives: api.RuleList{},
			},
		},
		{
			Method: "POST",
			Path:   "/rule-previews",
			Right:  auth.User,
			Scope:  auth.Convert,
			Handle: s.handle(call.previewRule),
			Doc: doc{
				ID:    "previewRule",
				Text:  "Find out what a rule would do",
				More:  "Takes the same request as `/rules`, and changes nothing.",
				Takes: rule,
				Gives: api.RulePreview{},
			},
		},
		{
			Method: "POST",
			Path:   "/rules",
			Right:  auth.User,
			Scope:  auth.Convert,
			Handle: s.handle(call.addRule),
			Doc: doc{
				ID:    "addRule",
				Text:  "Convert files automatically, now and later",
				More:  "With `replace`, a token needs full access. If you have the same rule already, you get that one.",
				Takes: rule,
				Gives: api.Rule{},
			},
		},
		{
			Method: "GET",
			Path:   "/rules/:id",
			Right:  auth.User,
			Scope:  auth.Read | auth.Convert,
			Handle: s.handle(call.showRule),
			Doc: doc{
				ID:    "getRule",
				Text:  "Get a rule with its remaining work and its problems",
				Gives: api.Rule{},
			},
		},
		{
			Method: "PATCH",
			Path:   "/rules/:id",
			Right:  auth.User,
			Scope:  auth.Convert,
			Handle: s.handle(call.changeRule),
			Doc: doc{
				ID:    "changeRule",
				Text:  "Pause or resume a rule, or change its storage limit",
				Takes: api.RuleChange{Paused: new(true)},
				Gives: api.Rule{},
			},
		},
		{
			Method: "POST",
			Path:   "/rules/:id/retry",
			Right:  auth.User,
			Scope:  auth.Convert,
			Handle: s.handle(call.retryRule),
			Doc: doc{
				ID:   "retryRule",
				Text: "Try the failed and skipped files of a rule again",
			},
		},
		{
			Method: "DELETE",
			Path:   "/rules/:id",
			Right:  auth.User,
			Scope:  auth.Convert,
			Handle: s.handle(call.deleteRule),
			Doc: doc{
				ID:   "deleteRule",
				Text: "Delete a rule and its versions",
				More: "Files that have replaced their originals stay, and so do versions that you have moved.",
			},
		},
	}}
}
