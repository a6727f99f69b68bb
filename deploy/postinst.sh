#!/bin/sh
# Makes the accounts of the units. It starts nothing, because a node first needs its settings.
# An upgrade restarts the units that are running, the node first, unless the quorum needs it or the data is too old.
set -e

status() {
    # A cluster that was set up by hand has the operator's variables in this file.
    # shellcheck disable=SC2016 # The inner shell expands it.
    timeout 30 sh -c '[ ! -r "$0" ] || . "$0"; exec holdfast cluster status --json' /etc/profile.d/holdfast.sh 2>/dev/null
}

# Succeeds if the cluster is built to survive a failure, and would not survive one now.
lacks_a_spare() {
    status | grep '"faults_tolerated":[1-9]' | grep -q '"faults_tolerated_now":0'
}

# is_too_old RELEASE: succeeds if the cluster is below version 11, as it is with every release before 0.7.0.
is_too_old() {
    dpkg --compare-versions "$1" lt '0.7.0~' || status | grep -qE '"version":([1-9]|10)[,}]'
}

if [ "$1" = configure ]; then
    if command -v systemd-sysusers >/dev/null; then
        systemd-sysusers holdfast.conf
    else
        for user in holdfast holdfast-payments holdfast-notifications; do
            getent passwd "$user" >/dev/null ||
                useradd --system --user-group --home-dir "/var/lib/$user" --shell /usr/sbin/nologin "$user"
        done
    fi
fi
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload || true
    if [ "$1" = configure ] && [ -n "${2-}" ]; then
        if is_too_old "$2"; then
            echo "holdfast has restarted nothing, because the cluster is below version 11 and cannot be upgraded one node at a time." \
                "Back up, stop all nodes and services, install this release on all machines, and start them all." >&2
            exit 0
        fi
        for unit in holdfast holdfast-payments holdfast-notifications; do
            if [ "$unit" = holdfast ] && lacks_a_spare; then
                echo "holdfast has not restarted, because a voter is missing and sales could stop." \
                    "See 'holdfast cluster status', and then run 'systemctl restart holdfast'." >&2
                continue
            fi
            systemctl try-restart "$unit" || echo "$unit has not restarted: see journalctl -u $unit" >&2
        done
    fi
fi
