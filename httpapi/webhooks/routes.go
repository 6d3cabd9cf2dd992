package webhooks

import (
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
)

// New returns the routes.
func New(env endpoint.Env) endpoint.Group {
	handle := func(serve func(call) error) func(endpoint.Request) error {
		return func(c endpoint.Request) error { return serve(call{c, env}) }
	}
	type doc = openapi.Operation
	return endpoint.Group{Name: "Automation", PathParams: pathParams, Routes: []endpoint.Route{
		{
			Method: "GET",
			Path:   "/webhooks",
			Right:  auth.User,
			Scope:  auth.All | auth.Webhooks,
			Handle: handle(call.list),
			Doc: doc{
				ID:    "listWebhooks",
				Text:  "List your webhooks",
				Gives: api.WebhookList{},
			},
		},
		{
			Method: "POST",
			Path:   "/webhooks",
			Right:  auth.User,
			Scope:  auth.All | auth.Webhooks,
			Handle: handle(call.add),
			Doc: doc{
				ID:   "addWebhook",
				Text: "Have events sent to an address",
				More: "Only this response has the `secret`. Requests follow the Standard Webhooks specification. " +
					"A token without `everything` sees only the webhooks that it has added, and they end with it. It needs `read` or `convert` for jobs.",
				Takes: api.NewWebhook{URL: "https://example.com/malla", Events: []string{"job.completed", "job.failed"}},
				Gives: api.Webhook{},
			},
		},
		{
			Method: "DELETE",
			Path:   "/webhooks/:id",
			Right:  auth.User,
			Scope:  auth.All | auth.Webhooks,
			Handle: handle(call.remove),
			Doc: doc{
				ID:   "deleteWebhook",
				Text: "Delete a webhook",
			},
		},
		{
			Method: "POST",
			Path:   "/webhooks/:id/test",
			Right:  auth.User,
			Scope:  auth.All | auth.Webhooks,
			Handle: handle(call.send),
			Doc: doc{
				ID:    "testWebhook",
				Text:  "Send a test event",
				Gives: api.Delivery{},
			},
		},
		{
			Method: "GET",
			Path:   "/webhooks/:id/deliveries",
			Right:  auth.User,
			Scope:  auth.All | auth.Webhooks,
			Handle: handle(call.listDeliveries),
			Doc: doc{
				ID:    "listDeliveries",
				Text:  "List the newest deliveries of a webhook",
				Gives: api.DeliveryList{},
			},
		},
		{
			Method: "POST",
			Path:   "/webhooks/:id/deliveries/:n/repeat",
			Right:  auth.User,
			Scope:  auth.All | auth.Webhooks,
			Handle: handle(call.send),
			Doc: doc{
				ID:    "repeatDelivery",
				Text:  "Send a delivery again",
				More:  "It keeps its `webhook-id`.",
				Gives: api.Delivery{},
			},
		},
	}}
}

// pathParams describes the path parameters of these routes: see [endpoint.Group].
var pathParams = map[string]string{
	"webhooks":   "Id of a webhook",
	"deliveries": "Number of a delivery",
}
