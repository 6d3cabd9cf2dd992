package docs

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"go.yaml.in/yaml/v4"

	"malla/httpapi/api"
	"malla/node"
	"malla/node/nodetest"
	"malla/node/nodetest/logfile"
	"malla/node/nodetest/suite"
)

// A container is what an example says about how to run a node.
type container struct {
	args   []string
	env    map[string]string
	probes [][]string
}

// composeConverter returns the convert-only service of docker-compose.yml, with these variables in .env.
func composeConverter(t *testing.T, variables map[string]string) container {
	t.Helper()
	var file struct {
		Services map[string]struct {
			Command, Ports, Volumes []string
			Environment             map[string]string
			Healthcheck             struct{ Test []string }
			Deploy                  struct{ Replicas *int }
		}
	}
	if err := yaml.Unmarshal([]byte(read(t, "docker-compose.yml")), &file); err != nil {
		t.Fatal(err)
	}
	s := file.Services["converter"]
	if s.Deploy.Replicas == nil || *s.Deploy.Replicas != 0 || len(s.Ports)+len(s.Volumes) > 0 || s.Environment["MALLA_NAME"] != "" {
		t.Fatalf("got %+v, want 0 replicas, and no port, volume or name that they would share", s)
	}
	innermost := regexp.MustCompile(`\$\{(\w+)(?::-([^${}]*))?\}`)
	for name, value := range s.Environment {
		for found := innermost.FindStringSubmatch(value); found != nil; found = innermost.FindStringSubmatch(value) {
			if set := variables[found[1]]; set != "" {
				found[2] = set
			}
			value = strings.Replace(value, found[0], found[2], 1)
		}
		s.Environment[name] = value
	}
	return container{s.Command, s.Environment, [][]string{s.Healthcheck.Test[1:]}}
}

type probe struct{ Exec struct{ Command []string } }

// A manifest is a Kubernetes object.
type manifest struct {
	Kind     string
	Metadata struct{ Name string }
	Spec     struct {
		Selector map[string]any
		Template struct {
			Metadata struct{ Labels map[string]string }
			Spec     struct {
				Security   map[string]any `yaml:"securityContext"`
				Containers []struct {
					Image     string
					Args      []string
					Env       []struct{ Name, Value string }
					Security  map[string]any `yaml:"securityContext"`
					Startup   probe          `yaml:"startupProbe"`
					Readiness probe          `yaml:"readinessProbe"`
					Liveness  probe          `yaml:"livenessProbe"`
				}
			}
		}
	}
}

// manifests returns the objects of all Kubernetes examples by kind and name.
func manifests(t *testing.T) map[string]manifest {
	t.Helper()
	files, _ := fs.Glob(root, "examples/deploy/kubernetes/*.yaml")
	all := map[string]manifest{}
	for _, file := range files {
		for documents := yaml.NewDecoder(strings.NewReader(read(t, file))); ; {
			var m manifest
			if err := documents.Decode(&m); errors.Is(err, io.EOF) {
				break
			} else if err != nil {
				t.Fatalf("%s: %v", file, err)
			}
			all[m.Kind+"/"+m.Metadata.Name] = m
		}
	}
	return all
}

// kubernetesConverter returns the container of the Deployment, with that code in its Secret.
func kubernetesConverter(t *testing.T, code string) container {
	t.Helper()
	c := manifests(t)["Deployment/malla-converter"].Spec.Template.Spec.Containers[0]
	env := map[string]string{"KUBERNETES_SERVICE_HOST": "127.0.0.1"}
	for _, e := range c.Env {
		if env[e.Name] = e.Value; e.Value == "" {
			env[e.Name] = code
		}
	}
	return container{c.Args, env, [][]string{c.Startup.Exec.Command, c.Readiness.Exec.Command, c.Liveness.Exec.Command}}
}

func TestKubernetesConvertersAreSeparateAndHardened(t *testing.T) {
	all := manifests(t)
	converter, storing := all["Deployment/malla-converter"].Spec.Template, all["StatefulSet/malla"].Spec.Template
	for name, m := range all {
		selector, matches := m.Spec.Selector, true
		if labels, ok := selector["matchLabels"].(map[string]any); ok {
			selector = labels
		}
		for key, value := range selector {
			matches = matches && converter.Metadata.Labels[key] == value
		}
		if want := m.Kind == "Deployment"; matches != want {
			t.Errorf("%s selects the convert-only pods: %v, want %v", name, matches, want)
		}
	}
	delete(storing.Spec.Security, "fsGroupChangePolicy") // it has no effect on an emptyDir
	got, want := converter.Spec.Containers[0], storing.Spec.Containers[0]
	if got.Image != want.Image {
		t.Errorf("the image is %s, want %s", got.Image, want.Image)
	}
	if !reflect.DeepEqual(converter.Spec.Security, storing.Spec.Security) || !reflect.DeepEqual(got.Security, want.Security) {
		t.Errorf("got the security contexts %v and %v, want those of the StatefulSet", converter.Spec.Security, got.Security)
	}
}

// TestConvertersJoinAndLeave runs the command lines and probes of the examples. A container keeps its data directory when it restarts.
func TestConvertersJoinAndLeave(t *testing.T) {
	suite.Slow(t)
	program, gossip := buildProgram(t), nodetest.ReserveAddr(t)
	admin := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.Gossip = gossip }).Node(0).Admin()
	made, err := admin.CreateJoinCodeFor(t.Context(), api.JoinCodeRequest{ConvertOnly: true, Hours: 1})
	if err != nil {
		t.Fatal(err)
	}
	waitConverters := func(t *testing.T, want int) {
		t.Helper()
		nodetest.Eventually(t, "the mesh lists its convert-only nodes", func() error {
			nodes, err := admin.Nodes(t.Context())
			if err != nil {
				return err
			}
			if got := len(slices.DeleteFunc(nodes, func(s api.NodeStatus) bool { return !s.ConvertOnly })); got != want {
				return fmt.Errorf("it has %d, want %d", got, want)
			}
			return nil
		})
	}
	for name, c := range map[string]container{
		"Compose with the secret": composeConverter(t, map[string]string{"MALLA_SECRET": nodetest.Secret}),
		"Compose with a code":     composeConverter(t, map[string]string{"MALLA_SECRET": nodetest.Secret, "MALLA_CONVERTER_CODE": made.Code}),
		"Kubernetes with a code":  kubernetesConverter(t, made.Code),
	} {
		t.Run(name, func(t *testing.T) {
			data := t.TempDir()
			env := slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "MALLA_") })
			env = append(env, "MALLA_DATA="+data, "MALLA_HTTP="+nodetest.ReserveAddr(t), "MALLA_NO_DISCOVERY=true", "MALLA_RESERVE=64MB")
			env = append(env, "MALLA_ALLOW_SLEEP=true")
			for key, value := range c.env {
				env = append(env, key+"="+regexp.MustCompile(`\bnode\d:7946\b`).ReplaceAllString(value, gossip))
			}
			command := func(args []string) *exec.Cmd {
				cmd := exec.CommandContext(t.Context(), program, args...)
				cmd.Env = env
				return cmd
			}
			for range 2 {
				serve := command(c.args)
				serve.Stderr = logfile.New(t, "the convert-only node").File
				if err := serve.Start(); err != nil {
					t.Fatal(err)
				}
				for _, probe := range c.probes {
					nodetest.Eventually(t, strings.Join(probe, " "), func() error { return command(probe[1:]).Run() })
				}
				waitConverters(t, 1)
				if err := errors.Join(serve.Process.Signal(syscall.SIGTERM), serve.Wait()); err != nil {
					t.Fatal(err)
				}
				waitConverters(t, 0)
			}
			_, missing := os.Stat(filepath.Join(data, "secret"))
			if knows := missing == nil || strings.Contains(strings.Join(env, " "), nodetest.Secret); knows != strings.HasSuffix(name, "secret") {
				t.Errorf("the node has the secret: %v", knows)
			}
		})
	}
}
