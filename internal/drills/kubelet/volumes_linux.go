package main

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
)

// prepare creates a volume and returns its directory. A claim gets the pod's fsGroup at every
// start, as with drivers that ignore fsGroupChangePolicy.
func (w *worker) prepare(v volume) (string, error) {
	dir, group := filepath.Join(w.dir, w.id, "volumes", v.Name), w.Spec.SecurityContext.FSGroup
	from := cmp.Or(v.Secret, v.ConfigMap, v.Projected)
	if from == nil {
		if c := v.PersistentVolumeClaim; c != nil {
			dir = filepath.Join(w.dir, "claims", w.Metadata.Namespace, c.ClaimName)
		}
		return dir, shell("mkdir -p %s; chgrp -R %d %[1]s; chmod -R g+rwX %[1]s", dir, group)
	}
	files := map[string][]byte{}
	err := os.MkdirAll(dir+"/..data", 0o755)
	if v.ConfigMap != nil {
		var m struct{ Data map[string]string }
		err = errors.Join(err, w.call("GET", w.path("configmaps", from.Name), nil, &m))
		for name, text := range m.Data {
			files[name] = []byte(text)
		}
	} else if v.Secret != nil {
		err = errors.Join(err, w.readSecret(from, files))
	}
	for _, s := range from.Sources {
		err = errors.Join(err, w.readSecret(s.Secret, files))
	}
	for name, text := range files {
		file := filepath.Join(dir, "..data", name)
		err = errors.Join(err, os.MkdirAll(filepath.Dir(file), 0o755),
			os.WriteFile(file, text, os.FileMode(from.DefaultMode)), os.Chown(file, 0, group))
	}
	if err == nil && len(files) > 0 {
		err = shell("cd %s; ln -sf ..data/* .", dir)
	}
	return dir, err
}

func (w *worker) readSecret(s *source, into map[string][]byte) error {
	var secret struct{ Data map[string][]byte }
	err := w.call("GET", w.path("secrets", cmp.Or(s.SecretName, s.Name)), nil, &secret)
	if err != nil && !s.Optional {
		return err
	}
	for key, text := range secret.Data {
		if len(s.Items) == 0 {
			into[key] = text
		}
		for _, item := range s.Items {
			if item.Key == key {
				into[item.Path] = text
			}
		}
	}
	return nil
}
