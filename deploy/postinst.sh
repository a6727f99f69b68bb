#!/bin/sh
# Makes the accounts of the units. It starts nothing, because a node first needs its settings.
# An upgrade restarts the units that are running, the node first.
set -e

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
        for unit in holdfast holdfast-payments holdfast-notifications; do
            systemctl try-restart "$unit" || echo "$unit has not restarted: see journalctl -u $unit" >&2
        done
    fi
fi
