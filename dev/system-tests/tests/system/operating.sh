# shellcheck shell=bash
# The functions that the hidden commands of the operators' manual call. Its nodes run as jobs of the same shell.

# signal_nodes SIGNAL DIRECTORY…: signals the nodes of these data directories, and waits for their ends.
signal_nodes() {
    local data processes=()
    for data in "${@:2}"; do
        processes+=("$(jobs -rl | awk -v flag="--data $data " 'index($0, flag) { print $2 }')")
    done
    kill -s "$1" "${processes[@]}"
    wait "${processes[@]}"
}

stop() {
    signal_nodes TERM "$@"
}

crash() {
    signal_nodes KILL "$@" || test $? = 137
}

wait_for_a_spare() {
    until holdfast cluster status --json | grep -q '"faults_tolerated_now":1'; do sleep 0.2; done
}

# wait_for_status ADDRESS CERTIFICATE AUTHORITY: waits until a node with TLS serves an operator.
wait_for_status() {
    until holdfast cluster status --operator "$1" --tls-cert "$2.pem" --tls-key "$2-key.pem" --tls-ca "$3/ca.pem"; do sleep 0.5; done
}
