# The commands that the operators' manual has in its sentences. They run after its section on unfinished changes, by the same shell,
# and leave three voters as they were.
echo '## Commands in sentences' >&2

# id_of PORT: prints the id of the member whose peers reach it at this port.
id_of() {
    holdfast cluster status --json | python3 -c 'import json,sys; print(*[m["node_id"] for m in json.load(sys.stdin)["members"] if m["peer_addr"].endswith(sys.argv[1])])' ":$1"
}

# A new node joins by its own flags and stays a learner.
rm -r node-4 node-5
JOIN=$(holdfast cluster token --json | python3 -c 'import json,sys; it = json.load(sys.stdin); print("--join", it["join"], "--join-token", it["token"])')
holdfast serve --learner $JOIN --data node-4 --http 127.0.0.1:3004 --peer 127.0.0.1:4004 --operator 127.0.0.1:5004 --metrics 127.0.0.1:7004 & NODE4=$!
until holdfast health --http 127.0.0.1:3004; do sleep 0.2; done
curl -fs http://127.0.0.1:7004/metrics >metrics
grep '^holdfast_ready 1' metrics

# A learner that an operator adds takes the place of a voter.
holdfast serve --data node-5 --http 127.0.0.1:3005 --peer 127.0.0.1:4005 --operator 127.0.0.1:5005 & NODE5=$!
until holdfast health --live --http 127.0.0.1:3005; do sleep 0.2; done
holdfast cluster add 127.0.0.1:5005 --learner
holdfast cluster transfer "$(id_of 4101)"
holdfast cluster replace "$(id_of 4103)" --by "$(id_of 4005)" --wait 30
stop node-3 || true
KEY5=$(holdfast keys list --json --operator 127.0.0.1:5005 | python3 -c 'import json,sys; print(json.load(sys.stdin)["signing"])')
until holdfast keys list | grep -F -e "$KEY5"; do sleep 0.2; done

# An empty machine takes the place of one that is gone.
GONE=$(id_of 4005)
kill $NODE5; wait $NODE5
rm -r node-3
holdfast serve --data node-3 --http 127.0.0.1:3003 --peer 127.0.0.1:4103 --operator 127.0.0.1:5003 &
until holdfast health --live --http 127.0.0.1:3003; do sleep 0.2; done
holdfast cluster add 127.0.0.1:5003 --in-place-of "$GONE"
until holdfast cluster status --json | grep -q '"faults_tolerated_now":1'; do sleep 0.2; done
holdfast cluster remove "$(id_of 4004)"
kill $NODE4; wait $NODE4 || true

# The key of a machine that is gone is retired, and that of the first node is replaced.
holdfast keys retire "$KEY5"
holdfast keys rotate
holdfast keys rotate --now

# A stopped node's log can be read.
holdfast log show --data node-4
holdfast log replay --data node-4

# The listener takes the rules of the sale from the holder of an operator's certificate.
policy() {
    curl -fsk --cert operator.pem --key operator-key.pem -H 'content-type: application/json' "$@" https://127.0.0.1:5001/cluster/policy
}
policy -X PUT -d '{"lock_ttl_ms": 600000}'
policy | grep '"lock_ttl_ms":600000'
