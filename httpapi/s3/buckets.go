package s3

import (
	"encoding/xml"
	"net/http"
	"regexp"

	"malla/cluster/state"
)

// bucketName matches the bucket names that clients accept. Folders with other names are listed only
// in the whole-library bucket.
var bucketName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{1,61}[A-Za-z0-9]$`)

type owner struct {
	ID          string
	DisplayName string
}

func (c *Call) owner() owner { return owner{c.Name, c.Name} }

type bucket struct {
	Name         string
	CreationDate string
}

// serveBucket handles a request for a bucket.
func (c *Call) serveBucket() error {
	for word, err := range notConfigured {
		if c.query.Has(word) && (c.R.Method == http.MethodGet || c.R.Method == http.MethodHead) {
			return err
		}
	}
	switch c.R.Method {
	case http.MethodPut:
		return c.createBucket()
	case http.MethodDelete:
		return c.deleteBucket()
	case http.MethodPost:
		if !c.query.Has("delete") {
			return newError(http.StatusNotImplemented, "NotImplemented", "form uploads are not supported: use PUT")
		}
		return c.deleteMany()
	}
	if c.query.Has("uploads") { // also for a bucket that the first upload has yet to create
		return c.listUploads()
	}
	s, err := c.lookup(c.base)
	if err != nil || s.File != nil {
		return errNoBucket
	}
	switch {
	case c.R.Method == http.MethodHead:
		c.W.Header().Set("X-Amz-Bucket-Region", "us-east-1")
		return nil
	case c.query.Has("location"):
		return c.xml(struct {
			XMLName xml.Name `xml:"http://s3.amazonaws.com/doc/2006-03-01/ LocationConstraint"`
		}{})
	case c.query.Has("versioning"):
		return c.xml(struct {
			XMLName xml.Name `xml:"http://s3.amazonaws.com/doc/2006-03-01/ VersioningConfiguration"`
		}{})
	case c.query.Has("acl"):
		return c.acl()
	case c.query.Has("tagging"):
		return newError(http.StatusNotFound, "NoSuchTagSet", "bucket tags are not supported")
	}
	return c.list(s)
}

func (c *Call) listBuckets() error {
	list := struct {
		XMLName xml.Name `xml:"http://s3.amazonaws.com/doc/2006-03-01/ ListAllMyBucketsResult"`
		Owner   owner
		Buckets struct{ Bucket []bucket }
	}{Owner: c.owner()}
	u, _ := c.View().User(c.ID)
	for f := range c.View().FoldersIn(c.ID, state.Root) {
		if bucketName.MatchString(f.Name) {
			list.Buckets.Bucket = append(list.Buckets.Bucket, bucket{f.Name, timeOf(u.CreatedAt)}) // folders have no creation time
		}
	}
	return c.xml(list)
}

// acl reports that the owner has full control. Sharing is managed in the library, not through ACLs.
func (c *Call) acl() error {
	type grantee struct {
		Space string `xml:"xmlns:xsi,attr"`
		Type  string `xml:"xsi:type,attr"`
		owner
	}
	type grant struct {
		Grantee    grantee
		Permission string
	}
	return c.xml(struct {
		XMLName xml.Name `xml:"http://s3.amazonaws.com/doc/2006-03-01/ AccessControlPolicy"`
		Owner   owner
		Grants  []grant `xml:"AccessControlList>Grant"`
	}{Owner: c.owner(), Grants: []grant{{grantee{"http://www.w3.org/2001/XMLSchema-instance", "CanonicalUser", c.owner()}, "FULL_CONTROL"}}})
}

func (c *Call) createBucket() error {
	if len(c.query) > 0 && !c.query.Has("x-id") && !c.query.Has("X-Amz-Signature") {
		return newError(http.StatusNotImplemented, "NotImplemented", "bucket settings are not supported")
	}
	ask := struct {
		XMLName xml.Name `xml:"CreateBucketConfiguration"`
	}{}
	if err := c.readXML(&ask); err != nil {
		return newError(http.StatusBadRequest, "MalformedXML",
			"this is the address of a bucket: put files inside a bucket, which is a top-level folder of your library")
	}
	s, err := c.lookup(c.base)
	switch {
	case err == nil && s.File != nil:
		return newError(http.StatusConflict, "BucketAlreadyExists", "a file with this name already exists at the top level of your library")
	case err != nil && !bucketName.MatchString(c.base):
		return newError(http.StatusBadRequest, "InvalidBucketName", "a bucket needs a name of 3 to 63 letters, digits, dots, hyphens and underscores")
	case err != nil:
		if _, err := c.MakeFolder(c.base); err != nil {
			return err
		}
	}
	c.W.Header().Set("Location", "/"+c.bucket)
	return nil
}

func (c *Call) deleteBucket() error {
	if c.base == "" {
		return newError(http.StatusForbidden, "AccessDenied", "your library cannot be deleted")
	}
	s, err := c.lookup(c.base)
	if err != nil || s.File != nil {
		return errNoBucket
	}
	for range c.Keys(s, "") {
		return newError(http.StatusConflict, "BucketNotEmpty", "there are files in this bucket: delete them first")
	}
	keep, err := c.Request.TrashKeep()
	if err != nil {
		return err
	}
	if err := c.RemoveEntry(s, keep); err != nil { // a file uploaded since the check goes to the trash
		return err
	}
	c.W.WriteHeader(http.StatusNoContent)
	return nil
}
