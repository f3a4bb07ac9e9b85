# A signer and a witness are away, a certificate expires, a client's token is wrong, and backups fail.
source "${BASH_SOURCE%/*}/alerting.sh"
source "${BASH_SOURCE%/*}/tmkms.sh"
found alpha
export_key alpha/.weir 127.0.0.1
at alpha weir tls renew --valid 48h
at alpha weir tls activate
weir keys identity backup.key
mkdir backups
mount -t tmpfs -o ro tmpfs backups
configure alpha "backup = {to = '$PWD/backups', identity = '$PWD/backup.key', interval = '30s'}"

eval "$(ssh-agent -s -a /run/agent)"
ssh-keygen -q -t ed25519 -N '' -f witness.key
ssh-add witness.key
policy=alpha/.weir/config/witness.policy
at alpha weir witness init >$policy
read -r _ key <$policy
witnessctl add-log -db litewitness.db -origin "${key%%+*}"
witnessctl add-key -db litewitness.db -origin "${key%%+*}" -key "$key"
litewitness -ssh-agent /run/agent -name notary.example -listen 10.77.0.254:7380 \
	-key "$(ssh-keygen -lf witness.key | cut -d' ' -f2)" >witness.log 2>&1 &
await grep vkey witness.log
printf 'witness notary %s http://10.77.0.254:7380\nquorum notary\n' "$(grep -o 'notary.example+[^" ]*' witness.log)" >>$policy
iptables -A INPUT -p tcp --dport 7380 -j REJECT
start alpha
monitor alpha

fires WeirSignerDown
follow WeirSignerDown 'signer .*not connected'
ends WeirSignerDown
synced alpha

fires WeirCertificateExpires
follow WeirCertificateExpires
ends WeirCertificateExpires

while [[ ! -e enough ]]; do
	curl -s --cacert alpha/.weir/config/tls.pem -H 'Authorization: Bearer weir_outdated' -d '{"sql": "SELECT 1"}' \
		https://alpha.example:9348/v1/query >login.log
	sleep 0.5
done &
fires WeirLoginsFail
follow WeirLoginsFail 10.77.0.254
touch enough

fires WeirWitnessSilent
failing='weir prove' follow WeirWitnessSilent 'notary.*refused'
grep 'not all witnesses have cosigned' alpha.log
iptables -F
ends WeirWitnessSilent
follow WeirWitnessSilent

fires WeirBackupOverdue
await grep 'read-only file system' alpha.log
umount backups
ends WeirBackupOverdue
follow WeirBackupOverdue
holds 'absent(ALERTS)'
say passed
