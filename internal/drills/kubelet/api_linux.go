package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
)

// These types have the fields of the Kubernetes API that the drill needs.
type (
	object   = map[string]any
	metadata struct {
		Name, Namespace, UID, DeletionTimestamp string
		Labels                                  map[string]string
	}
	pod struct {
		Metadata metadata
		Spec     struct {
			NodeName                      string
			InitContainers, Containers    []container
			Volumes                       []volume
			SecurityContext               struct{ RunAsUser, RunAsGroup, FSGroup int }
			TerminationGracePeriodSeconds int
		}
	}
	container struct {
		Name string
		Args []string
		Env  []struct {
			Name, Value string
			ValueFrom   *struct{ SecretKeyRef struct{ Name, Key string } }
		}
		Ports []struct {
			Name          string
			ContainerPort int
		}
		VolumeMounts                                []struct{ Name, MountPath, SubPath string }
		StartupProbe, LivenessProbe, ReadinessProbe *probe
	}
	probe struct {
		HTTPGet struct {
			Path string
			Port any
		}
		PeriodSeconds, TimeoutSeconds, FailureThreshold int
	}
	volume struct {
		Name                         string
		Secret, ConfigMap, Projected *source
		PersistentVolumeClaim        *struct{ ClaimName string }
	}
	source struct {
		Name, SecretName string
		DefaultMode      uint32
		Optional         bool
		Items            []struct{ Key, Path string }
		Sources          []struct{ Secret *source }
	}
	selector struct{ MatchLabels map[string]string }
	policy   struct {
		Metadata metadata
		Spec     struct {
			PodSelector selector
			Ingress     []struct {
				Ports []struct {
					Port     int
					Protocol string
				}
				From []peer
			}
		}
	}
	peer struct {
		PodSelector, NamespaceSelector *selector
		IPBlock                        *struct{ CIDR string }
	}
	service struct {
		Metadata metadata
		Spec     struct{ ClusterIP string }
	}
)

// call sends a request to the API server, and decodes the response into out unless that is nil.
func (k *kubelet) call(method, path string, in, out any) error {
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	req, err := http.NewRequest(method, k.api+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	if req.Header.Set("Content-Type", "application/json"); method == "PATCH" {
		req.Header.Set("Content-Type", "application/merge-patch+json")
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if body, err = io.ReadAll(res.Body); res.StatusCode >= 300 {
		return fmt.Errorf("%s %s: %s", method, path, body)
	}
	if err != nil || out == nil {
		return err
	}
	return json.Unmarshal(body, out)
}

// path returns the API path of an object in the pod's namespace.
func (p *pod) path(kind, name string) string {
	return "/api/v1/namespaces/" + p.Metadata.Namespace + "/" + kind + "/" + name
}
