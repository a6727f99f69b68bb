#!/bin/sh
# Stands in for kubectl, as far as `deploy/kubernetes/update.sh` uses it. Each file in $PODS is a pod: "REVISION READY".
# An eviction is refused by the rules of `pkg/registry/core/pod/storage/eviction.go` in Kubernetes, for a budget of one pod: a ready
# pod may go if no other is away, and one that is not ready may go if all others are ready.
set -eu

[ "$1 $2" = "--namespace holdfast" ]
shift 2

away() {
    grep -lx '.* no' "$PODS"/* | grep -v "/$1\$" || true
}

case "$*" in
'get statefulset holdfast --output jsonpath={.metadata.generation}') echo 2 ;;
'get statefulset holdfast --output jsonpath={.status.observedGeneration}') echo 2 ;;
'get statefulset holdfast --output jsonpath={.status.updateRevision}') echo new ;;
'get statefulset holdfast --output jsonpath={.spec.replicas}') find "$PODS" -type f | wc -l ;;
'exec deployment/operator -- holdfast cluster status --json')
    seq "${MEMBERS:-3}" | sed 's/.*/{"peer_addr":"holdfast-&"}/'
    echo "{\"version\":${VERSION:-11}}"
    ;;
'get pods --selector '*'component=node,controller-revision-hash!=new --output '*) grep -l '^old' "$PODS"/* | sed 's|.*/||' || true ;;
'create --raw /api/v1/namespaces/holdfast/pods/'*'/eviction --filename -')
    pod=${3#*/pods/}
    pod=${pod%/eviction}
    grep -q '"kind":"Eviction".*"name":"'"$pod"'"'
    if [ -n "$(away "$pod")" ]; then
        echo "Error from server (TooManyRequests): Cannot evict pod as it would violate the pod's disruption budget." >&2
        exit 1
    fi
    echo 'new no' >"$PODS/$pod"
    echo "$pod goes" >>"$LOG"
    ;;
'wait --for=delete pod/'*' --timeout='*) ;;
'get pod/'*) [ -f "$PODS/${2#pod/}" ] ;;
'wait --for=condition=Ready pod/'*' --timeout='*)
    pod=${3#pod/}
    if [ -n "${COMES_BACK:-}" ]; then
        # A test starts it again, and says so in its file.
        until grep -q yes "$PODS/$pod"; do sleep 0.1; done
    else
        echo 'new yes' >"$PODS/$pod"
    fi
    echo "$pod is ready" >>"$LOG"
    ;;
*)
    echo "not known here: $*" >&2
    exit 64
    ;;
esac
