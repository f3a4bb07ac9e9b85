# export_key HOME HOST: moves a home's validator key to a tmkms that connects to HOST:26659.
export_key() {
	local chain node
	tmkms softsign keygen identity.key
	weir validator signer --home "$1" --listen "tcp://$(weir keys public identity.key)@127.0.0.1:26659" --export-key key.json
	tmkms softsign import key.json validator.key
	read -r chain node < <(weir validator signer --home "$1" --output json | jq -r '.chain_id + " " + .node_id')
	cat >tmkms.toml <<-END
		chain = [{id = "$chain", key_format = {type = "hex"}, state_file = "state.json"}]
		providers.softsign = [{chain_ids = ["$chain"], path = "validator.key"}]
		validator = [{chain_id = "$chain", addr = "tcp://$node@$2:26659", secret_key = "identity.key"}]
	END
}
