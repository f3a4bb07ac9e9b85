package parse

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser"

	"weir/internal/txt"
	"weir/stream/value"
)

// connector is the WITH clause of a table, source or sink of Flink or RisingWave. Validators open
// no connections, so the clause is refused, with the commands that do its job. Those are built
// only from options that hold no secrets.
type connector struct {
	relation    string // as a word of a shell command
	options     map[string]string
	read, write bool // a table of Flink can be either
}

// refuseConnector refuses a CREATE statement that has options of a connector. Token kind says what
// it creates, and the tokens [name, i) are its name. The errors have no position, because clients
// would print the line, which may contain a password.
func (t *translator) refuseConnector(kind, name, i int) error {
	if i > len(t.toks) {
		return nil
	}
	sink := t.words(kind, "sink")
	c := connector{options: map[string]string{}, read: !sink, write: sink}
	if sink && t.words(i, "from") && t.nameEnd(i+1) <= len(t.toks) {
		name, i = i+1, t.nameEnd(i+1)
	}
	for _, part := range t.toks[name:i] {
		c.relation += part.str
	}
	c.relation = shellWord(c.relation)
	quotedKeys, with, format := false, false, false // each is read once, to take linear time
	for depth := 0; i < len(t.toks); i++ {
		switch {
		case t.punct(i, '('):
			depth++
		case t.punct(i, ')'):
			depth--
		case depth > 0:
		case !with && t.words(i, "with") && t.punct(i+1, '(') && i+2 < len(t.toks):
			with, quotedKeys = true, t.toks[i+2].kind == parser.SCONST
			t.readOptions(i+1, c.options)
		case with && !format && t.words(i, "format") && t.words(i+2, "encode") && i+3 < len(t.toks):
			format, c.options["format"] = true, t.toks[i+3].str
			if t.words(i+1, "debezium") {
				c.options["format"] = "debezium-" + t.toks[i+3].str
			}
			if t.punct(i+4, '(') {
				t.readOptions(i+4, c.options)
			}
		}
	}
	c.write = c.write || quotedKeys
	e := &Error{SQLState: stateUnsupported, Message: "WITH (connector = ...) is not supported"}
	switch _, found := c.options["connector"]; {
	case sink:
		e.Message = "CREATE SINK is not supported"
		e.Hint = "A sink is a program that follows a materialized view.\n" + c.commands()
	case found:
		e.Hint = "Run the statement without its connector. A program next to the data moves the " +
			"rows.\n" + c.commands()
	case quotedKeys:
		e.Message, e.Hint = "Flink's table options are not supported", "Leave out the WITH clause."
	default:
		return nil
	}
	return e
}

// readOptions adds the list of key = value whose parenthesis is token i to options.
func (t *translator) readOptions(i int, options map[string]string) {
	for i >= 0 && !t.punct(i, ')') {
		end := t.elementEnd(i + 1)
		var key strings.Builder
		for i++; i+1 < end && !t.punct(i, '='); i++ {
			key.WriteString(t.toks[i].str)
		}
		if i+1 < end {
			options[strings.ReplaceAll(txt.ToLower(key.String()), "-", ".")] = t.toks[i+1].str
		}
		i = end
	}
}

// get returns the value of the first of the options that is set. Keys have dots for hyphens, since
// Flink and RisingWave often differ only in that.
func (c *connector) get(keys ...string) string {
	for _, key := range keys {
		if v := c.options[key]; v != "" {
			return v
		}
	}
	return ""
}

// commands returns the lines of the hint that say what to run.
func (c *connector) commands() string {
	var read, write string
	switch txt.ToLower(c.get("connector")) {
	case "kafka", "upsert-kafka":
		read, write = c.kafka()
	case "filesystem", "posix_fs", "fs", "s3", "gcs", "azblob":
		read, write = c.files()
	case "jdbc", "postgres", "postgres-cdc":
		read, write = c.postgres()
	case "mqtt":
		read = c.mqtt()
	case "rocketmq":
		read = c.edge("rocketmq:" + cmp.Or(hostOf(c.get("nameserveraddress")), "HOST:9876") + "/" +
			cmp.Or(c.get("topic"), "TOPIC"))
	case "socket":
		read = c.edge("tcp:" + cmp.Or(hostOf(c.get("hostname")), "HOST") + ":" +
			cmp.Or(c.get("port"), "PORT") + "?connect")
	case "datagen", "faker", "nexmark":
		return "Weir has no generator of rows. Use INSERT ... SELECT with generate_series, or pipe " +
			"rows into: " + c.edge("stdin:")
	case "print":
		return "To print its changes: weir subscribe " + c.relation + " --snapshot"
	case "blackhole":
		return "No program is needed: a materialized view is maintained even if nobody reads it."
	}
	var lines []string
	if c.read && read != "" {
		lines = append(lines, "To read: "+read)
	}
	if c.write && write != "" {
		lines = append(lines, "To write: "+write)
	}
	if lines == nil {
		return "Weir has no such connector. Pipe rows into weir edge run stdin: --to " + c.relation +
			", or out of weir export " + c.relation + " --follow."
	}
	return strings.Join(lines, "\n")
}

func (c *connector) format() string {
	return txt.ToLower(cmp.Or(c.get("value.format", "format"), "json"))
}

// edge returns the command that reads an address into the relation.
func (c *connector) edge(address string) string {
	frame, kafka := c.format(), strings.HasPrefix(address, "kafka:")
	frame, debezium := strings.CutPrefix(strings.TrimSuffix(frame, "-confluent"), "debezium-")
	registered := frame == "avro" || frame == "protobuf"
	if (debezium || registered) && !kafka {
		frame = ""
	}
	switch frame {
	case "json", "avro", "protobuf":
	case "csv":
		separator := c.get("csv.field.delimiter", "delimiter")
		if separator == `\t` || separator == "\t" {
			frame += " separator=tab"
		} else if len(separator) == 1 {
			frame += " separator=" + separator
		}
	case "raw", "bytes":
		frame = "text"
	default:
		return "weir edge does not decode this format. Convert the records to JSON or CSV."
	}
	needs := ""
	switch {
	case debezium:
		frame, needs = frame+" debezium", " --connector DEBEZIUM.properties"
	case strings.HasPrefix(address, "tcp:"), strings.HasPrefix(address, "mqtt:"):
		needs = " --gaps STREAM"
	}
	return "weir edge run " + shellWord(address) + " --frame " + shellWord(frame) + " --to " +
		c.relation + needs
}

func (c *connector) kafka() (read, write string) {
	list := c.get("properties.bootstrap.servers", "properties.bootstrap.server")
	servers := strings.Split(list, ",")
	for i, s := range servers {
		servers[i] = cmp.Or(hostOf(s), "HOST:9092")
	}
	topic, _, several := strings.Cut(cmp.Or(c.get("topic"), "TOPIC"), ";")
	var options []string
	if strings.HasSuffix(txt.ToUpper(c.get("properties.security.protocol")), "SSL") {
		options = append(options, "tls")
	}
	if mechanism := txt.ToLower(c.get("properties.sasl.mechanism")); mechanism != "" {
		options = append(options, "sasl="+escapeURL(mechanism),
			"user="+escapeURL(cmp.Or(c.get("properties.sasl.username"), "USER")), "password-file=FILE")
	}
	address := "kafka:" + strings.Join(servers, ",") + "/" + topic
	write = "weir export " + c.relation + " --to " + shellWord(withQuery(address, options)) +
		" --follow"
	if c.format() != "json" {
		write += " # writes JSON"
	}
	millis := c.get("scan.startup.timestamp.millis")
	if ms, err := strconv.ParseUint(millis, 10, 47); err == nil {
		days, inDay := value.SplitTimestamp(int64(ms) * 1000)
		y, m, d := value.CivilFromDays(days)
		s := inDay / value.MicrosPerSecond
		options = append(options, fmt.Sprintf("since=%04d-%02d-%02dT%02d:%02d:%02d.%03dZ",
			y, m, d, s/3600, s/60%60, s%60, ms%1000))
	}
	registry := c.get("schema.registry")
	for _, format := range [...]string{"avro.confluent", "debezium.avro.confluent"} {
		registry = cmp.Or(registry, c.get(format+".url", "value."+format+".url",
			format+".schema.registry.url", "value."+format+".schema.registry.url"))
	}
	needsRegistry := strings.Contains(c.format(), "avro") || c.format() == "protobuf"
	if scheme, _, _ := strings.Cut(registry, "://"); hostOf(registry) != "" &&
		(scheme == "http" || scheme == "https") {
		options = append(options, "registry="+scheme+"://"+hostOf(registry))
	} else if needsRegistry {
		options = append(options, "registry=URL")
	}
	if read = c.edge(withQuery(address, options)); needsRegistry && registry == "" {
		read += " # records must carry the ID of a schema in a registry"
	}
	if strings.HasPrefix(c.get("scan.startup.mode"), "latest") {
		read += " # starts at the earliest record, unless the address has since=TIME"
	}
	if several {
		read += " # one source for each topic"
	}
	return read, write
}

func (c *connector) files() (read, write string) {
	path := strings.TrimPrefix(c.get("path", "posix_fs.root", "fs.path"), "file://")
	note := ""
	if path == "" || strings.Contains(path, "://") {
		path, note = "DIRECTORY", " # a local directory"
	}
	path = strings.TrimSuffix(path, "/")
	format := map[string]string{"json": "ndjson", "csv": "csv", "parquet": "parquet"}[c.format()]
	if format == "" {
		return "", ""
	}
	files := shellWord(path)
	if !strings.Contains(path[strings.LastIndexByte(path, '/')+1:], ".") {
		files += "/*"
	}
	if read = "weir load " + c.relation + " " + files; format != "parquet" {
		read += " --format " + format
	}
	return read + note, "weir export " + c.relation + " --to " + shellWord(path+"/") + " --format " +
		format + " --follow" + note
}

func (c *connector) postgres() (read, write string) {
	host := cmp.Or(hostOf(c.get("hostname", "host")), "HOST") + ":" + cmp.Or(c.get("port"), "5432")
	database := c.get("database.name", "database")
	if url := c.get("url", "jdbc.url"); url != "" {
		rest, ok := strings.CutPrefix(url, "jdbc:postgresql://")
		if !ok {
			return "", ""
		}
		host = cmp.Or(hostOf(rest), "HOST")
		if !strings.Contains(rest, "@") { // otherwise a password could pass for the path
			rest = rest[:strings.IndexAny(rest+"?", "?;")]
			_, database, _ = strings.Cut(rest, "/")
		}
	}
	address := "postgres://" + escapeURL(cmp.Or(c.get("username", "user"), "USER")) + "@" + host +
		"/" + escapeURL(cmp.Or(database, "DATABASE"))
	const password = " # with the password in PGPASSWORD"
	table := c.get("table.name", "table")
	read = "weir edge run " + shellWord(address) + " --to " +
		shellWord(cmp.Or(table[strings.LastIndexByte(table, '.')+1:], "*")) + " --create" + password
	if table != "" {
		address += "?table=" + escapeURL(table)
	}
	if c.get("connector") == "postgres-cdc" {
		return read, ""
	}
	return read, "weir export " + c.relation + " --to " + shellWord(address) + " --follow" + password
}

func (c *connector) mqtt() string {
	url := c.get("url", "hosturl", "broker")
	var options []string
	if strings.HasPrefix(url, "ssl:") || strings.HasPrefix(url, "mqtts:") {
		options = append(options, "tls")
	}
	if user := c.get("username"); user != "" {
		options = append(options, "user="+escapeURL(user), "password_file=FILE")
	}
	return c.edge(withQuery("mqtt:"+cmp.Or(hostOf(url), "HOST:1883")+"/"+
		cmp.Or(c.get("topic", "topics"), "TOPIC"), options))
}

// hostOf returns the host and port of an address, without scheme, credentials, path and parameters.
// It returns "" if it cannot tell them apart.
func hostOf(address string) string {
	if _, rest, ok := strings.Cut(address, "://"); ok {
		address = rest
	}
	if at := strings.LastIndexByte(address, '@'); at >= 0 {
		if strings.ContainsAny(address[:at], "/?;") {
			return ""
		}
		address = address[at+1:]
	}
	return strings.TrimSpace(address[:strings.IndexAny(address+"/", "/?;")])
}

func withQuery(address string, options []string) string {
	if options == nil {
		return address
	}
	return address + "?" + strings.Join(options, "&")
}

// escapeURL percent-encodes one component of a URL.
func escapeURL(s string) string {
	var b strings.Builder
	for _, c := range []byte(s) {
		if c < 0x80 && startsName(c) || isDigit(c) || c == '-' || c == '.' {
			b.WriteByte(c)
		} else {
			fmt.Fprintf(&b, "%%%02X", c)
		}
	}
	return b.String()
}

// shellWord quotes a word for a POSIX shell, if it needs that.
func shellWord(s string) string {
	plain := s != ""
	for _, c := range []byte(s) {
		plain = plain && (c < 0x80 && startsName(c) || isDigit(c) ||
			strings.IndexByte("-.,:/@", c) >= 0)
	}
	if plain {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}
