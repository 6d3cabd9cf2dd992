package node

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// mostMethods is the limit for a type of the encoder, with those that it gets from embedded types.
const mostMethods = 70

// encoderFolders are the packages of the encoder, with all that are below them.
var encoderFolders = []string{"convert", "ffmpeg", "input", "probe"}

func TestMethodsOfTheEncoderAreFew(t *testing.T) {
	types := readTypes(t)
	for _, name := range slices.Sorted(maps.Keys(types)) {
		top, _, _ := strings.Cut(name, "/")
		top, _, _ = strings.Cut(top, ".")
		if !slices.Contains(encoderFolders, top) {
			continue
		}
		if got := len(types.methodsOf(name)); got > mostMethods {
			t.Errorf("node/%s has %d methods, want at most %d: give one of its subjects its own type", name, got, mostMethods)
		} else if got > mostMethods*3/4 {
			t.Logf("node/%s has %d methods", name, got)
		}
	}
	if len(types.methodsOf("convert/plan.Plan")) <= len(types["convert/plan.Plan"].methods) {
		t.Error("the methods that plan.Plan gets from spec.Request are not counted")
	}
}

// A typeTable maps a name such as "convert/plan.Plan" to what the source says about that type.
type typeTable map[string]declaredType

type declaredType struct {
	methods  []string
	embedded []string // names in the table
}

// methodsOf returns the methods that the package of a type can call on it, each once.
func (types typeTable) methodsOf(name string) []string {
	all := slices.Clone(types[name].methods)
	for _, inner := range types[name].embedded {
		samePackage := strings.TrimSuffix(inner, path.Ext(inner)) == strings.TrimSuffix(name, path.Ext(name))
		for _, method := range types.methodsOf(inner) {
			if samePackage || token.IsExported(method) {
				all = append(all, method)
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// readTypes parses the packages below node, without their tests.
func readTypes(t *testing.T) typeTable {
	types := typeTable{}
	err := filepath.WalkDir(".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err == nil {
			types.add(filepath.ToSlash(filepath.Dir(name)), file)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return types
}

// add records the methods and the embedded fields that a file of the folder declares.
func (types typeTable) add(folder string, file *ast.File) {
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			if node.Recv != nil {
				name := typeName(folder, file, node.Recv.List[0].Type)
				types[name] = declaredType{append(types[name].methods, node.Name.Name), types[name].embedded}
			}
			return false
		case *ast.TypeSpec:
			name := folder + "." + node.Name.Name
			for _, field := range embeddedFields(node.Type) {
				types[name] = declaredType{types[name].methods, append(types[name].embedded, typeName(folder, file, field))}
			}
		}
		return true
	})
}

func embeddedFields(declared ast.Expr) (embedded []ast.Expr) {
	structure, ok := declared.(*ast.StructType)
	if !ok {
		return nil
	}
	for _, field := range structure.Fields.List {
		if field.Names == nil {
			embedded = append(embedded, field.Type)
		}
	}
	return embedded
}

// typeName returns the name in a [typeTable] of a type that a file of the folder mentions.
func typeName(folder string, file *ast.File, mention ast.Expr) string {
	switch mention := mention.(type) {
	case *ast.Ident:
		return folder + "." + mention.Name
	case *ast.StarExpr:
		return typeName(folder, file, mention.X)
	case *ast.IndexExpr:
		return typeName(folder, file, mention.X)
	case *ast.IndexListExpr:
		return typeName(folder, file, mention.X)
	case *ast.SelectorExpr:
		for _, imported := range file.Imports {
			target := strings.Trim(imported.Path.Value, `"`)
			if path.Base(target) == mention.X.(*ast.Ident).Name {
				return strings.TrimPrefix(target, "malla/node/") + "." + mention.Sel.Name
			}
		}
	}
	return ""
}
