#!/bin/sh
# Replaces the pods of the nodes one by one, after `kubectl apply` has changed what they run.
# Kubernetes refuses to evict a node while another one is down, which preserves the quorum. Run it again if it was interrupted.
# Usage: update.sh [NAMESPACE]
set -eu

namespace=${1:-holdfast}
nodes=app.kubernetes.io/name=holdfast,app.kubernetes.io/component=node

kube() {
    kubectl --namespace "$namespace" "$@"
}

# Prints the revision that all pods should have, once Kubernetes has seen the last change.
wanted() {
    until [ "$(kube get statefulset holdfast --output 'jsonpath={.metadata.generation}')" = \
        "$(kube get statefulset holdfast --output 'jsonpath={.status.observedGeneration}')" ]; do
        sleep 1
    done
    kube get statefulset holdfast --output 'jsonpath={.status.updateRevision}'
}

# Fails below cluster version 11, where a new pod would not become ready before all others are new too.
check_version() {
    kube exec deployment/operator -- holdfast cluster status --json | grep -qE '"version":([1-9]|10)[,}]' || return 0
    echo "the cluster is below version 11, so its nodes cannot be replaced one by one. Back up, and replace them all at once:" \
        "kubectl --namespace $namespace delete pods --selector $nodes" >&2
    exit 1
}

# Fails if a member of the cluster has no pod. Kubernetes cannot know that such a voter is down.
check_members() {
    pods=$(kube get statefulset holdfast --output 'jsonpath={.spec.replicas}')
    # The status has an exit code of its own without a quorum. The disruption budget covers that case.
    members=$(kube exec deployment/operator -- holdfast cluster status --json | grep -o '"peer_addr"' | wc -l)
    [ "$members" -le "$pods" ] && return
    echo "the cluster has $members members and $pods pods: set \`nodes\` in settings.env and apply it, or remove members" >&2
    exit 1
}

# evict POD: succeeds if the pod may go.
evict() {
    printf '{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"%s","namespace":"%s"}}' "$1" "$namespace" |
        kube create --raw "/api/v1/namespaces/$namespace/pods/$1/eviction" --filename - >/dev/null
}

# replaced POD: waits until the pod has gone and its successor is ready.
replaced() {
    kube wait --for=delete "pod/$1" --timeout=120s
    until kube get "pod/$1" >/dev/null 2>&1; do
        sleep 1
    done
    kube wait --for=condition=Ready "pod/$1" --timeout=30m
}

revision=$(wanted)
while :; do
    old=$(kube get pods --selector "$nodes,controller-revision-hash!=$revision" \
        --output 'jsonpath={range .items[*]}{.metadata.name}{"\n"}{end}')
    [ -n "$old" ] || break
    for pod in $old; do
        check_version
        check_members
        # A refusal names its reason. The next pod may be the one that is down, and that one may go.
        if evict "$pod"; then
            echo "$pod is replaced"
            replaced "$pod"
        fi
    done
    sleep 2
done
echo "all nodes run revision $revision"
