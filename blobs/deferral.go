package blobs

import "context"

type deferralKey struct{}

// AllowDeferral marks a write as an upload that may stay in its zone while the other zones cannot
// be reached. The caller must make up for the missing copies before a record references the blob.
func AllowDeferral(ctx context.Context) context.Context {
	return context.WithValue(ctx, deferralKey{}, true)
}

// DeferralAllowed reports whether ctx comes from [AllowDeferral].
func DeferralAllowed(ctx context.Context) bool { return ctx.Value(deferralKey{}) != nil }
