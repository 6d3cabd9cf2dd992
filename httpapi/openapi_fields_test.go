package httpapi

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
)

// TestOpenAPIEnumsHaveEveryConstant notices new constants of the types for which Go has no list.
func TestOpenAPIEnumsHaveEveryConstant(t *testing.T) {
	fields := fieldSchemas()
	for dir, types := range map[string]map[string][]any{
		"../cluster": {"MemberState": fields["NodeStatus.State"].Enum, "Role": fields["Worker.Role"].Enum},
		"../cluster/state": {
			"TaskKind": fields["Task.Kind"].Enum, "TaskState": fields["Task.State"].Enum, "Cause": fields["Attempt.Cause"].Enum,
			"Role": new(API).sharedSchemas()["Role"].Enum, "Signup": fields["VersionInfo.Signup"].Enum, "AuditAction": fields["Deed.Kind"].Enum,
			"PinKind": fields["Pin.Kind"].Enum, "SecretPhase": fields["SecretStatus.Phase"].Enum, "TokenScope": fields["ScriptToken.Scopes"].Enum,
			"Scope": slices.Concat(fields["Grant.Scope"].Enum, fields["Share.Scope"].Enum),
		},
	} {
		constants := stringConstants(t, dir)
		for name, enum := range types {
			if len(constants[name]) == 0 {
				t.Errorf("%s has no constants of the type %s", dir, name)
			}
			for _, value := range constants[name] {
				if !slices.Contains(enum, any(value)) {
					t.Errorf("got %v for %s, want %q too: add it to openapi_fields.go", enum, name, value)
				}
			}
		}
	}
}

var stringConstant = regexp.MustCompile(`\n\t\w+ +(\w+) += "(\w+)"`)

// stringConstants returns the values of a package's string constants by type.
func stringConstants(t *testing.T, dir string) map[string][]string {
	all := map[string][]string{}
	files, _ := filepath.Glob(dir + "/*.go")
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range stringConstant.FindAllStringSubmatch(string(text), -1) {
			all[match[1]] = append(all[match[1]], match[2])
		}
	}
	return all
}
