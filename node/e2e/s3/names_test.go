package s3_test

import (
	"html"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

// A name may have marks that mean something in addresses. Each way to the library must keep it whole:
// else a program writes over another file.
func TestNamesMayHaveMarksOfAddresses(t *testing.T) {
	r, app := newRig(t)
	key, client := r.AppKey("ana", true), newClient(r.URL, app, http.DefaultClient)
	names := []string{"Track #1.txt", "Track #2.txt", "What? Now.txt", "What? Then.txt", "100% Hits.txt", "a%20b.txt", "a b.txt", "a+b;c=d&e.txt", "plain.txt"}
	r.DAV(key, "MKCOL", "In", "").Want(201)
	r.DAV(key, "MKCOL", "C", "").Want(201)
	r.DAV(key, "MKCOL", "C%23", "").Want(201)
	for _, name := range names {
		r.DAV(key, "PUT", "In/"+url.PathEscape(name), "text of "+name).Want(201)
	}
	for _, name := range names {
		at := url.PathEscape(name)
		r.DAV(key, "MOVE", "In/"+at, "", "Destination", r.URL+"/dav/C%23/"+at, "If", "</dav/In/"+at+"> (Not <DAV:no-lock>)").Want(201)
		r.DAV(key, "COPY", "C%23/"+at, "", "Destination", "/dav/C/"+at).Want(201)
		if _, err := client.CopyObject(t.Context(), &s3.CopyObjectInput{
			Bucket: aws.String("C"), Key: aws.String("copy of " + name), CopySource: aws.String("C%23/" + at),
		}); err != nil {
			t.Errorf("copy %s by S3: %v", name, err)
		}
		for _, path := range []string{name, "copy of " + name} {
			got, err := client.GetObject(t.Context(), &s3.GetObjectInput{Bucket: aws.String("C"), Key: &path})
			if err != nil {
				t.Errorf("%s by S3: %v", path, err)
				continue
			}
			if text, err := io.ReadAll(got.Body); err != nil || string(text) != "text of "+name {
				t.Errorf("%s by S3 reads %q, %v, want text %q", path, text, err, "text of "+name)
			}
		}
	}
	list := string(r.DAV(key, "PROPFIND", "C%23", "", "Depth", "1").Want(207).Body)
	for _, name := range names {
		_, entry, _ := strings.Cut(list, "<D:displayname>"+html.EscapeString(name)+"<")
		before := strings.TrimSuffix(list, entry)
		href, _, _ := strings.Cut(before[strings.LastIndex(before, "<D:href>")+len("<D:href>"):], "<")
		if got := r.Do(apitest.Request{Method: "GET", Path: html.UnescapeString(href), Header: key}); entry == "" || string(got.Body) != "text of "+name {
			t.Errorf("%s is listed at %s, which reads %q", name, href, got.Body)
		}
	}
	ana := &api.Client{Base: r.URL, Token: r.Token("ana")}
	if all, err := ana.Folder(t.Context(), "C#"); err != nil || len(all.Files) != len(names) {
		t.Errorf("the client finds %+v, %v, want %v Files", all, err, len(names))
	}
	r.DAV(key, "DELETE", "C%23", "").Want(204)
	if all, err := ana.Folder(t.Context(), "C"); err != nil || len(all.Files) != 2*len(names) {
		t.Errorf("beside a folder that was deleted lies %+v, %v, want %v Files", all, err, 2*len(names))
	}
}
