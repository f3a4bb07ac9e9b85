package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/compose-spec/compose-go/v2/cli"
	"github.com/moby/buildkit/frontend/dockerfile/instructions"
	"github.com/moby/buildkit/frontend/dockerfile/linter"
	"github.com/moby/buildkit/frontend/dockerfile/parser"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/util/yaml"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: manifests DIR")
		os.Exit(2)
	}
	dir := os.Args[1]
	err := errors.Join(
		dockerfile(filepath.Join(dir, "Dockerfile")),
		compose(filepath.Join(dir, "compose.yaml")),
		kubernetes(filepath.Join(dir, "kubernetes.yaml")),
		kubernetes(filepath.Join(dir, "organisation.yaml"), 26656, 9348),
	)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func dockerfile(path string) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	tree, err := parser.Parse(bytes.NewReader(text))
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	var found error
	lint := linter.New(&linter.Config{
		Warn: func(rule, _, _, message string, _ []parser.Range) {
			found = errors.Join(found, fmt.Errorf("%s: %s: %s", path, rule, message))
		},
	})
	stages, _, err := instructions.Parse(tree.AST, lint)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	fmt.Printf("%s: %d stages\n", path, len(stages))
	return found
}

func compose(path string) error {
	ctx := context.Background()
	o, err := cli.NewProjectOptions([]string{path})
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	project, err := o.LoadProject(ctx)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	fmt.Printf("%s: services %v\n", path, project.ServiceNames())
	for _, s := range project.Services {
		for _, p := range s.Ports {
			if p.HostIP != "127.0.0.1" {
				return fmt.Errorf("%s: port %s of %s is open to other machines", path, p.Published, s.Name)
			}
		}
	}
	return nil
}

// kubernetes validates a Kubernetes manifest. A LoadBalancer service may expose only the ports
// listed in open, and must restrict its source ranges.
func kubernetes(path string, open ...int32) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	scheme := runtime.NewScheme()
	err = errors.Join(corev1.AddToScheme(scheme), appsv1.AddToScheme(scheme),
		networkingv1.AddToScheme(scheme))
	if err != nil {
		return err
	}
	read := serializer.NewCodecFactory(scheme, serializer.EnableStrict).UniversalDeserializer()
	for docs := yaml.NewYAMLReader(bufio.NewReader(bytes.NewReader(text))); ; {
		doc, err := docs.Read()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
		object, kind, err := read.Decode(doc, nil, nil)
		if err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
		if s, ok := object.(*corev1.Service); ok && s.Spec.Type == corev1.ServiceTypeLoadBalancer {
			for _, p := range s.Spec.Ports {
				if !slices.Contains(open, p.Port) || len(s.Spec.LoadBalancerSourceRanges) == 0 {
					return fmt.Errorf("%s: port %d of service %s is open to other machines", path, p.Port,
						s.Name)
				}
			}
		}
		fmt.Printf("%s: %s\n", path, kind)
	}
}
