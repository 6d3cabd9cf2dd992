package state

import (
	"strings"
	"time"

	"malla/cluster/memdb"
)

// CertificateLevel is the first format level at which the mesh stores certificates from a
// certificate authority.
const CertificateLevel = 6

// A CertFile is a file of the certificate storage: a certificate, a key, an account at a
// certificate authority, or a challenge response. Names are paths. Keys are not encrypted with the
// mesh secret, because the secret is stored next to the log on every disk.
type CertFile struct {
	Name string    `json:"name"`
	Data []byte    `json:"data"`
	At   time.Time `json:"at"`
}

// Limits of the certificate storage. A certificate with all its files takes 8 kB.
const (
	maxCertName  = 500
	maxCertFile  = 64 << 10
	maxCertFiles = 4 << 20 // total bytes
)

var certFiles = table[CertFile]{Table: memdb.Table[CertFile]{
	Name: "cert_files",
	Indexes: memdb.Indexes[CertFile]{
		"id": memdb.Unique(func(f *CertFile) string { return key(f.Name) }),
	},
	Sums: map[string]func(*CertFile) (string, int64){
		"bytes": func(f *CertFile) (string, int64) { return "all", int64(maxCertName + len(f.Data)) },
	},
}}

// A CertLock serializes requests to a certificate authority.
type CertLock struct {
	Name string `json:"name"`
	Node NodeID `json:"node"` // that holds the lock
	By   string `json:"by"`   // unique ID of the holder on that node
}

var certLocks = table[CertLock]{Table: memdb.Table[CertLock]{
	Name: "cert_locks",
	Indexes: memdb.Indexes[CertLock]{
		"id": memdb.Unique(func(l *CertLock) string { return key(l.Name) }),
	},
}}

const maxCertLocks = 1000

// KeepCertFile creates or replaces a certificate file.
type KeepCertFile struct{ CertFile }

func (KeepCertFile) level() int { return CertificateLevel }

func (c KeepCertFile) apply(t *tx) (string, error) {
	if c.Name == "" || len(c.Name) > maxCertName || len(c.Data) > maxCertFile {
		return "", Errorf(Invalid, "a certificate file may have at most %d bytes, and its name at most %d", maxCertFile, maxCertName)
	}
	old := int64(0)
	if f := certFiles.Get(t.records, "id", key(c.Name)); f != nil {
		old = int64(maxCertName + len(f.Data))
	}
	if certFiles.Sum(t.records, "bytes", "all")-old+int64(maxCertName+len(c.Data)) > maxCertFiles {
		return "", Errorf(Full, "the mesh stores at most %d bytes of certificates", maxCertFiles)
	}
	certFiles.put(t, &c.CertFile)
	return "", nil
}

// DropCertFiles removes the named file and all files in the folder of that name.
type DropCertFiles struct {
	Name string `json:"name"`
}

func (DropCertFiles) level() int { return CertificateLevel }

func (c DropCertFiles) apply(t *tx) (string, error) {
	if f := certFiles.Get(t.records, "id", key(c.Name)); f != nil {
		certFiles.drop(t, f)
	}
	for _, f := range collect(certFiles.Each(t.records, "id", c.Name+"/")) {
		certFiles.drop(t, f)
	}
	return "", nil
}

// TakeCertLock acquires a lock. It fails with Conflict if the lock is held, unless the holder is
// From, whose node has died.
type TakeCertLock struct {
	CertLock
	From string `json:"from,omitempty"`
}

func (TakeCertLock) level() int { return CertificateLevel }

func (c TakeCertLock) apply(t *tx) (string, error) {
	if c.Name == "" || len(c.Name) > maxCertName {
		return "", Errorf(Invalid, "want a lock with a name of at most %d bytes", maxCertName)
	}
	if l := certLocks.Get(t.records, "id", key(c.Name)); l != nil && l.By != c.By && l.By != c.From {
		return "", Errorf(Conflict, "another node is requesting that certificate")
	}
	for _, l := range collect(certLocks.Each(t.records, "id", "")) {
		if !t.view().has(l.Node) {
			certLocks.drop(t, l)
		}
	}
	if certLocks.Len(t.records) >= maxCertLocks {
		return "", Errorf(Full, "too many certificate requests are in progress")
	}
	certLocks.put(t, &c.CertLock)
	return "", nil
}

// LeaveCertLock releases a lock.
type LeaveCertLock struct {
	Name string `json:"name"`
	By   string `json:"by"`
}

func (LeaveCertLock) level() int { return CertificateLevel }

func (c LeaveCertLock) apply(t *tx) (string, error) {
	if l := certLocks.Get(t.records, "id", key(c.Name)); l != nil && l.By == c.By {
		certLocks.drop(t, l)
	}
	return "", nil
}

// CertFile returns the file with that name.
func (v *View) CertFile(name string) (CertFile, bool) {
	return deref(certFiles.Get(v.records, "id", key(name)))
}

// CertFiles returns the files in a folder, sorted by name. If folder is empty, it returns all
// files.
func (v *View) CertFiles(folder string) []CertFile {
	if folder != "" {
		folder = strings.TrimSuffix(folder, "/") + "/"
	}
	var all []CertFile
	for f := range certFiles.Each(v.records, "id", folder) {
		all = append(all, *f)
	}
	return all
}

// CertLocks returns all held locks, sorted by name.
func (v *View) CertLocks() []CertLock {
	var all []CertLock
	for l := range certLocks.Each(v.records, "id", "") {
		all = append(all, *l)
	}
	return all
}

// CertLock returns the named lock if it is held.
func (v *View) CertLock(name string) (CertLock, bool) {
	return deref(certLocks.Get(v.records, "id", key(name)))
}

// Backup returns a snapshot for backups. It omits certificates and their keys, which would let
// anyone with the backup impersonate the mesh. A restored mesh requests new ones. It also omits
// temporary files, whose data is not saved.
func (v *View) Backup() *Snapshot {
	r := v.records.next()
	certFiles.create(r)
	certLocks.create(r)
	(&tx{records: r, index: v.index, draft: true}).dropTemporary()
	return &Snapshot{&View{records: r, index: v.index}}
}
