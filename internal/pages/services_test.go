package pages

import "strings"

// preconditions holds, by page, the script that provides what the page assumes its reader has.
var preconditions = map[string]string{
	"docs/operations/oidc.md":              retry + s3Service + foundedNetwork + openIDProvider,
	"docs/operations/encrypted-backups.md": s3Bucket,
	"docs/operations/recovery.md":          retry + fourOrganisations + lostQuorum,
	"docs/operations/witnesses.md":         retry + fourOrganisations + "true",

	"docs/guides/changing-an-application.md": retry + jointBill,
}

const retry = `retry() { for _ in $(seq 600); do "$@" && return; sleep 0.2; done; return 1; }
`

// foundedNetwork makes the reader alpha, and starts the node of beta.
const foundedNetwork = `weir org new --org alpha --address 127.0.0.1:26656 &&
weir org new --org beta --address 127.0.0.1:26666 --home /srv/beta &&
weir found --example | sed 's/, "gamma", "delta"//
	s/^genesis_time.*/genesis_time = '$(date -u +%FT%TZ)/ > network.toml &&
weir found network.toml *.org.json --home ~/.weir &&
weir found network.toml *.org.json --home /srv/beta &&
sed -i 's/:934/:935/; s/:26657/:26667/' /srv/beta/config/*.toml &&
{ weir start --home /srv/beta > beta.log 2>&1 & } &&
`

// jointBill makes the reader alpha in a running network in which it owns a bill together with beta.
var jointBill = strings.Replace(foundedNetwork, `s/, "gamma", "delta"//`,
	`s/, "gamma", "delta"//; s/^protocol_version.*/protocol_version = 4/`, 1) +
	`{ weir start > alpha.log 2>&1 & } &&
git config --global user.name alpha && git config --global user.email sql@alpha.example &&
retry weir --home /srv/beta sql -c "CREATE STREAM sessions (month date, driver text, kwh int)" &&
weir --home /srv/beta sql -c "INSERT INTO sessions VALUES ('2027-01-01', 'ada', 100),
	('2027-02-01', 'ada', 120), ('2027-02-01', 'bob', 40)" &&
weir --home /srv/beta vote propose "CREATE ROLE clearing JOINT (alpha, beta);
	CREATE MATERIALIZED VIEW due AS SELECT month, driver, 0.30 * sum(kwh) AS eur FROM beta.sessions
	GROUP BY month, driver; CREATE MATERIALIZED VIEW total AS SELECT sum(eur) AS eur FROM due" &&
retry weir vote yes 1`

// fourOrganisations makes the reader alpha in a running network that has the table alpha.bills.
const fourOrganisations = `home() { if [ $1 = alpha ]; then echo ~/.weir; else echo /srv/$1; fi; }
n=3
for org in alpha beta gamma delta; do
	weir org new --org $org --address 127.0.0.1:2${n}656 --home $(home $org)
	sed -i "s/:934/:9${n}4/" $(home $org)/config/weir.toml
	n=$((n + 1))
done
weir found --example | sed "s/^genesis_time.*/genesis_time = $(date -u +%FT%TZ)/" > network.toml
for org in alpha beta gamma delta; do
	weir found network.toml *.org.json --home $(home $org)
	weir start --home $(home $org) > $org.log 2>&1 &
	eval $org=$!
done
job=$alpha
retry weir sql -c "CREATE TABLE IF NOT EXISTS bills (id int PRIMARY KEY, cents int)" &&
retry weir sql -c "INSERT INTO bills VALUES (1, 700) ON CONFLICT DO NOTHING" &&
`

// lostQuorum stops all other nodes. Beta goes first, so that alpha has the last block.
const lostQuorum = `kill $beta && wait $beta &&
retry weir sql -c "UPDATE bills SET cents = 700" &&
weir prove "SELECT * FROM alpha.bills" -o signed.weir &&
kill $gamma $delta && wait $gamma $delta`

const openIDProvider = `{ sleep 1200 |
	PORT=5556 node "$CHECKOUT/node/oidc/oidctest/provider.mjs" > provider.log 2>&1 & } &&
retry curl -fso grant -u reports:secret -d grant_type=client_credentials 127.0.0.1:5556/token &&
jq -r .access_token grant > token.jwt`

const weed = "/opt/weir-programs/seaweedfs/bin/weed"

// s3Service starts SeaweedFS, early because that takes a while.
const s3Service = `unset AWS_ENDPOINT_URL_S3 AWS_SESSION_TOKEN
export AWS_ENDPOINT_URL=http://127.0.0.1:8333 AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=secret
` + weed + ` -logtostderr server -s3 -dir=/mnt -ip=127.0.0.1 -master.telemetry=false \
	-master.peers=none -s3.port.iceberg=0 -master.volumeSizeLimitMB=16 -volume.max=32 \
	-volume.minFreeSpace=0 -filer.localSocket=filer.sock -s3.localSocket=s3.sock > s3.log 2>&1 &
`

// s3Bucket creates a bucket by storing its first object.
const s3Bucket = `retry curl -fs --aws-sigv4 aws:amz:us-east-1:s3 -u test:secret -T grant \
	-H "x-amz-content-sha256: $(sha256sum grant | cut -c-64)" $AWS_ENDPOINT_URL/backups/ready`
