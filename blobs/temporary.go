package blobs

import "context"

// TempCopies is how many copies temporary data has at most. Its sender still has the source, but with
// one copy, the death of a node would undo all work.
const TempCopies = 2

// TempUpload is the name under which all uploads store temporary data.
const TempUpload = "temporary"

type temporaryKey struct{}

// Temporary returns a context that reads and writes temporary data, or not. Such data has fewer
// copies, and is deleted minutes after its last use.
func Temporary(ctx context.Context, is bool) context.Context {
	return context.WithValue(ctx, temporaryKey{}, is)
}

// IsTemporary reports whether a context is for temporary data.
func IsTemporary(ctx context.Context) bool { return ctx.Value(temporaryKey{}) == true }

// UploadName returns the name under which an upload stores its chunks in this context.
func UploadName(ctx context.Context, upload string) string {
	if IsTemporary(ctx) {
		return TempUpload
	}
	return upload
}

// A Route says how temporary data travels. The node that stores it always keeps a copy.
type Route struct {
	Home   string // gets the second copy. Readers ask another node first, because its line also carries the input and the result
	Single bool   // there is no second copy
}

type routeKey struct{}

// WithRoute returns a context whose temporary data takes that route.
func WithRoute(ctx context.Context, r Route) context.Context {
	return context.WithValue(ctx, routeKey{}, r)
}

// RouteOf returns the route of a context, or the zero Route.
func RouteOf(ctx context.Context) Route {
	r, _ := ctx.Value(routeKey{}).(Route)
	return r
}
