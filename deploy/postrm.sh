#!/bin/sh
# A purge deletes the settings and the secrets, and gives nginx and NATS their own settings back. It keeps the ledger.
set -e

units=/etc/systemd/system
reload() {
    [ ! -d /run/systemd/system ] || systemctl "$@" || true
}

case $1 in
remove) reload daemon-reload ;;
purge)
    was_set_up=false
    if [ -e $units/holdfast-renew.timer ]; then
        was_set_up=true
        reload stop holdfast-renew.timer
    fi
    for unit in holdfast holdfast-payments holdfast-notifications; do
        rm -f "$units/multi-user.target.wants/$unit.service"
    done
    rm -f $units/timers.target.wants/holdfast-renew.timer $units/holdfast-renew.timer $units/holdfast-renew.service
    # The wait for the time stays enabled, so its limit stays too.
    for unit in holdfast holdfast-payments holdfast-notifications nats-server nginx; do
        rm -f "$units/$unit.service.d/holdfast-setup.conf"
        rmdir "$units/$unit.service.d" 2>/dev/null || true
    done
    for file in shop.toml node.toml node.env payments.env notifications.env payments-key notifications-key \
        stripe-key stripe-webhook-secret ca.pem node.pem node-key.pem operator.pem operator-key.pem nginx.pem nginx-key.pem; do
        rm -f "/etc/holdfast/$file" "/etc/holdfast/$file.old"
    done
    rm -rf /etc/holdfast/generated /etc/holdfast/authority /var/lib/holdfast-setup
    rmdir /etc/holdfast 2>/dev/null || true
    reload daemon-reload
    if $was_set_up; then
        reload try-restart nats-server nginx
    fi
    if [ -d /var/lib/holdfast ]; then
        echo "The ledger stays in /var/lib/holdfast, and the broker's events stay in /var/lib/nats." \
            "After a new installation, 'holdfast setup' opens the shop of one machine with it again."
    fi
    ;;
esac
