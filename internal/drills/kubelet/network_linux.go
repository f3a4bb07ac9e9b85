package main

import (
	"fmt"
	"os"
	"strings"
)

// nodeIP is the pods' router. As in a cluster, network policies do not apply to it.
const nodeIP = "10.244.0.1"

// connect gives the pod a routed interface, so that its packets pass the rules of kube-proxy.
func (w *worker) connect() error {
	return shell(`ip netns add %[1]s
		ip link add name %[1]s type veth peer name eth0 netns %[1]s
		ip address add %[3]s peer %[2]s dev %[1]s
		ip link set %[1]s up
		ip -n %[1]s address add %[2]s peer %[3]s dev eth0
		ip -n %[1]s link set lo up
		ip -n %[1]s link set eth0 up
		ip -n %[1]s route add default via %[3]s`, w.id, w.ip, nodeIP)
}

// syncHosts lists the Services in the file that is every pod's /etc/hosts.
func (k *kubelet) syncHosts() error {
	var services struct{ Items []service }
	if err := k.call("GET", "/api/v1/services", nil, &services); err != nil {
		return err
	}
	hosts := "127.0.0.1 localhost\n"
	for _, s := range services.Items {
		if m := s.Metadata; s.Spec.ClusterIP != "None" {
			hosts += fmt.Sprintf("%s %s %[2]s.%s\n", s.Spec.ClusterIP, m.Name, m.Namespace)
		}
	}
	if hosts == k.hosts {
		return nil
	}
	k.hosts = hosts
	return os.WriteFile(k.dir+"/hosts", []byte(hosts), 0o644)
}

// syncPolicies translates the ingress rules into a packet filter in each pod.
func (k *kubelet) syncPolicies(pods []*worker) error {
	var policies struct{ Items []policy }
	if err := k.call("GET", "/apis/networking.k8s.io/v1/networkpolicies", nil, &policies); err != nil {
		return err
	}
	for _, w := range pods {
		accept := []string{"-i lo", "-s " + nodeIP, "-m conntrack --ctstate ESTABLISHED,RELATED"}
		otherwise := "ACCEPT"
		for _, p := range policies.Items {
			m := w.Metadata
			if p.Metadata.Namespace != m.Namespace || !p.Spec.PodSelector.matches(m.Labels) {
				continue
			}
			otherwise = "DROP"
			for _, rule := range p.Spec.Ingress {
				for _, from := range addresses(rule.From, m.Namespace, pods) {
					if len(rule.Ports) == 0 {
						accept = append(accept, "-s "+from)
					}
					for _, to := range rule.Ports {
						accept = append(accept, fmt.Sprint("-s ", from, " -p ", to.Protocol, " --dport ", to.Port))
					}
				}
			}
		}
		rules := fmt.Sprintf("*filter\n:INPUT %s\n-A INPUT %s -j ACCEPT\nCOMMIT", otherwise,
			strings.Join(accept, " -j ACCEPT\n-A INPUT "))
		if rules == w.rules {
			continue
		}
		if err := shell("echo '%s' | ip netns exec %s iptables-restore", rules, w.id); err != nil {
			return err
		}
		w.rules = rules
	}
	return nil
}

func addresses(peers []peer, namespace string, pods []*worker) (out []string) {
	if len(peers) == 0 {
		return []string{"0.0.0.0/0"}
	}
	for _, p := range peers {
		if p.IPBlock != nil {
			out = append(out, p.IPBlock.CIDR)
			continue
		}
		for _, w := range pods {
			m := w.Metadata
			if (p.NamespaceSelector != nil || m.Namespace == namespace) && p.PodSelector.matches(m.Labels) &&
				p.NamespaceSelector.matches(map[string]string{"kubernetes.io/metadata.name": m.Namespace}) {
				out = append(out, w.ip)
			}
		}
	}
	return out
}

func (s *selector) matches(labels map[string]string) bool {
	if s != nil {
		for key, value := range s.MatchLabels {
			if labels[key] != value {
				return false
			}
		}
	}
	return true
}
