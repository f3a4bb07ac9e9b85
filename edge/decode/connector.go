package decode

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"weir/edge/frame"
	"weir/edge/settings"
)

// CheckConnector lists what the settings of the program that writes a source's records lack, so
// that it loses nothing that the records would not show. file is settings.Source.Connector, and
// apicurio is true if schemas come from Apicurio's registry.
func CheckConnector(rule frame.Rule, file string, apicurio bool) (needs []string) {
	if file == settings.ConnectorChecked || !rule.Debezium && !apicurio {
		return nil
	}
	var given properties
	if file != "" {
		text, err := os.ReadFile(file)
		if err != nil {
			return []string{"a connector file that can be read: " + err.Error()}
		}
		given = parseProperties(text)
	}
	var lacking []string
	if rule.Debezium {
		lacking = given.lackingForDebezium(rule)
	}
	if apicurio {
		lacking = append(lacking, given.lackingForApicurio()...)
	}
	switch list := strings.Join(lacking, ", "); {
	case file == "":
		return []string{fmt.Sprintf(`connector = "FILE" (--connector FILE) with the settings of the `+
			`program that writes the records, which loses data unnoticed without %s; or connector = %q `+
			`if you have checked that`, list, settings.ConnectorChecked)}
	case lacking != nil:
		return []string{fmt.Sprintf("%s in the connector and in %s; records that were written "+
			"without them may have lost data", list, file)}
	}
	return nil
}

// properties holds the settings of a Java program.
type properties map[string]string

var propertyLine = regexp.MustCompile(`(?m)^[ \t]*([^#!\s=:]+)[ \t]*[=:]?(.*)$`)

// parseProperties parses a Java properties file, or a connector as Kafka Connect's API shows it.
func parseProperties(text []byte) properties {
	p := properties{}
	var object map[string]any
	if json.Unmarshal(text, &object) != nil {
		for _, m := range propertyLine.FindAllStringSubmatch(string(text), -1) {
			p[m[1]] = strings.TrimSpace(m[2])
		}
	}
	if config, ok := object["config"].(map[string]any); ok {
		object = config
	}
	for name, v := range object {
		p[name] = fmt.Sprint(v)
	}
	return p
}

// lacking returns those of the settings, each NAME=VALUE after a prefix, that p does not have.
func (p properties) lacking(prefix string, wanted ...string) (out []string) {
	for _, setting := range wanted {
		if name, v, _ := strings.Cut(prefix+setting, "="); !strings.EqualFold(p[name], v) {
			out = append(out, prefix+setting)
		}
	}
	return out
}

func (p properties) lackingForDebezium(rule frame.Rule) (out []string) {
	const keepNulls = "replace.null.with.default=false"
	for _, converter := range []string{"key.converter", "value.converter"} {
		setting, class := keepNulls, p[converter]
		if strings.Contains(class, "confluent") || class == "" && rule.Format != frame.JSON {
			setting = "ignore.default.for.nullables=true"
		}
		if !strings.HasSuffix(class, "StringConverter") {
			out = append(out, p.lacking(converter+".", setting)...)
		}
	}
	out = append(out, p.lacking("", "skipped.operations=none")...)
	if class := p["connector.class"]; class == "" || strings.Contains(class, "Postgres") {
		out = append(out, p.lacking("", "interval.handling.mode=string", "decimal.handling.mode=string",
			"include.unknown.datatypes=true")...)
	}
	for _, name := range slices.Sorted(maps.Keys(p)) {
		prefix, ok := strings.CutSuffix(name, "type")
		if !ok || !strings.HasSuffix(p[name], ".ExtractNewRecordState") {
			continue
		}
		out = append(out, p.lacking(prefix, keepNulls)...)
		const deletions = "delete.tombstone.handling.mode"
		if mode := p[prefix+deletions]; mode == "" || strings.EqualFold(mode, "drop") {
			out = append(out, prefix+deletions+"=tombstone")
		}
	}
	return out
}

func (p properties) lackingForApicurio() (out []string) {
	for _, side := range []string{"key", "value"} {
		prefix, class := "", p[side+".serializer"]
		if converter := p[side+".converter"]; converter != "" {
			prefix, class = side+".converter.", converter
		}
		if strings.Contains(class, "apicurio") || class == "" && side == "value" {
			out = append(out, p.lacking(prefix+"apicurio.registry.", "as-confluent=true",
				"headers.enabled=false", "use-id=contentId")...)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(out)))
}
