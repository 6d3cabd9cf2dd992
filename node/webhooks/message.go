package webhooks

import (
	"bytes"
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

// messageOf returns the body for an event, as its webhook's owner may see it now. If they may not, withheld says why.
func messageOf(v *state.View, owner state.User, e *state.Event) (message api.WebhookEvent, withheld string) {
	message = api.WebhookEvent{Type: string(e.Type), Timestamp: api.WireTime(e.At)}
	switch j := e.Job; {
	case !owner.Active():
		return message, "the account was locked"
	case e.Type.ForAdmins() && owner.Role != state.Admin:
		return message, "only administrators get this event"
	case j != nil:
		message.Data = api.WebhookData{
			JobID: string(j.ID), RuleID: string(j.Rule), InputID: string(j.Input), InputFile: j.InputName, OutputFormat: j.Format,
			OutputID: string(j.Output), OutputFile: j.OutputName, OutputSize: j.OutputSize,
			Error: j.Error, ErrorCode: string(j.ErrorCode.OrInferred(j.Error)),
			Canceled: j.State == state.Canceled, Notes: j.Notes, Metadata: j.Metadata,
		}
		for _, n := range j.DetailedNotes() {
			message.Data.NoteDetails = append(message.Data.NoteDetails, api.JobNote(n))
		}
	case e.Media != "":
		m := v.Item(e.Media)
		if m == nil || m.Owner != owner.ID {
			return message, "the file is no longer in the library"
		}
		message.Data = api.WebhookData{
			MediaID:  string(m.ID),
			Name:     m.Name,
			Path:     cmp.Or(v.PathOf(m), m.Name),
			Kind:     m.Content.Kind,
			Size:     m.Size(),
			Duration: api.Round2(m.Content.Duration),
		}
	default:
		message.Data = api.WebhookData{NodeID: string(e.Node), Name: e.NodeName}
	}
	return message, ""
}

// signedRequest returns a request as the Standard Webhooks specification defines it.
func signedRequest(ctx context.Context, w *state.Webhook, id string, message api.WebhookEvent, now time.Time) (*http.Request, error) {
	body, err := json.Marshal(message)
	if err != nil {
		return nil, fmt.Errorf("write the event: %w", err)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, w.URL, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	stamp, mac := strconv.FormatInt(now.Unix(), 10), hmac.New(sha256.New, w.Secret)
	fmt.Fprintf(mac, "%s.%s.%s", id, stamp, body)
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("User-Agent", api.UserAgent)
	req.Header.Set("Webhook-Id", id)
	req.Header.Set("Webhook-Timestamp", stamp)
	req.Header.Set("Webhook-Signature", "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)))
	return req, nil
}
