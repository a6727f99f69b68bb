# shellcheck shell=bash
# An operator's mistakes, and the checks that they have lost nothing. It follows first_sale.sh and growing.sh.

cluster() {
    curl -fsk --cert /etc/holdfast/operator.pem --key /etc/holdfast/operator-key.pem https://127.0.0.1:5000/cluster/status | member cluster_id
}

# Notes the shop's cluster, and a time before its next sale.
note_the_time() {
    cluster >/desk/cluster
    archive_is_complete
    date -u +%FT%T.%3NZ >/desk/time
}

is_the_former_cluster() {
    [ "$(cluster)" = "$(cat /desk/cluster)" ]
}

stop_the_shop() {
    archive_is_complete
    systemctl stop holdfast
}

# at_terminal ANSWER COMMAND…
at_terminal() {
    mkdir -p /dev/pts
    ln -sf pts/ptmx /dev/ptmx
    unshare --mount sh -c "mount -t devpts devpts /dev/pts && script -qec '${*:2}' /dev/null" <<<"$1"
}

keeps_the_former_settings() {
    local copy
    sed s/_live_/_test_/ /etc/holdfast/shop.toml >other.toml
    restarts 0 fails_with 'test keys' holdfast setup --from other.toml
    sed -i s/sk_live_of_yours/sk_live_other/ /etc/holdfast/shop.toml
    restarts 0 fails_with 'not yes' at_terminal no holdfast setup
    ANSWERS='' holdfast setup >output
    grep -x '  stripe.secret-key' output
    copy=$(grep -o 'setup --from /var/[a-z0-9_./-]*' output | cut -d ' ' -f 3)
    restarts 1 holdfast setup --from "$copy"
    grep sk_live_of_yours /etc/holdfast/generated/payments.env
}

reports_its_public_certificate() {
    local live=/etc/letsencrypt/live/$DOMAIN/fullchain.pem
    holdfast certs issue --authority /etc/holdfast/authority --operator --days 0 --out expired.pem
    cp "$live" valid.pem
    cp expired.pem "$live"
    fails_with 'Browsers reject' holdfast setup renew
    holdfast doctor --json | grep 'Browsers reject'
    eventually fails_with 503 here /healthz --fail
    cp valid.pem "$live"
    holdfast setup renew
    eventually here /healthz --fail
}

changes_nothing_for_a_wrong_restore() {
    fails_with 'no backup from before' holdfast setup --restore --until 2020-01-01T00:00:00Z
    fails_with 'no backups of cluster' holdfast setup --restore --cluster none
    fails_with 'test keys' holdfast setup --restore --from other.toml
    ANSWERS=no fails_with "Sales after $(cut -c-19 /desk/time)Z" holdfast setup --restore --until "$(cat /desk/time)"
    systemctl is-active nginx
    [ ! -e /var/lib/holdfast.aside-1 ]
}

# The restore lacks the last sale, whose charge Stripe has. The operator declines twice, and the second time with another point.
begins_a_restore_again() {
    ANSWERS=$'yes\nno' fails_with 'not yes' holdfast setup --restore --until "$(cat /desk/time)"
    for name in $UNITS; do fails_with '' systemctl is-active "$name"; done
    fails_with 'holdfast setup undo' holdfast setup
    ANSWERS=no fails_with 'Restoring the ledger' holdfast setup --restore --until "$(date -u +%FT%T.%3NZ -d "$(cat /desk/time) + 0.001 seconds")"
    [ -e /var/lib/holdfast.aside-2 ]
}

# The restore is killed before it has moved anything.
is_interrupted_at_once() {
    HOLDFAST_SETUP_KILL_ONCE=$(mktemp) fails_with 'Sales after' holdfast setup --restore
    fails_with 'holdfast setup undo' holdfast setup
}

# Kills `undo` before it has moved a ledger, between its two moves, and after them. Each time, `redo` opens the shop again.
turns_back_from_each_step_of_undo() {
    local present step checkpoints
    present=$(cluster)
    for step in 'after the beginning' 'after: Moving the present ledger aside' 'after: Starting the node'; do
        checkpoints=$(mktemp)
        until grep -qx "$step" "$checkpoints"; do
            HOLDFAST_SETUP_KILL_ONCE=$checkpoints holdfast setup undo --yes || [ $? = 137 ]
        done
        fails_with 'holdfast setup redo' holdfast setup
        holdfast setup redo --yes
        [ "$(cluster)" = "$present" ]
        eventually here /readyz --fail
    done
}

refuses_a_corrupt_ledger() {
    local former
    former=$(holdfast setup redo | grep -o '/var/lib/holdfast.aside-[0-9]*')
    mv "$former/log" lost-log
    restarts 0 fails_with 'cannot start' holdfast setup undo --yes
    here /readyz --fail
    mv lost-log "$former/log"
}
