#!/bin/sh
# Makes the account of the units. It starts nothing, because a node first needs its settings.
# An upgrade restarts the units that are running, the node first.
set -e

if [ "$1" = configure ] && ! getent passwd holdfast >/dev/null; then
    if command -v systemd-sysusers >/dev/null; then
        systemd-sysusers holdfast.conf
    else
        useradd --system --user-group --home-dir /var/lib/holdfast --shell /usr/sbin/nologin holdfast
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
