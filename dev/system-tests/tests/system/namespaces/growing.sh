# shellcheck shell=bash
# What surrounds the commands of docs/operating/GROWING.md: buyers, and the checks of what they get. It follows first_sale.sh.
# /desk/accepted has a line for each payment that the shop has accepted: the order, the buyer's name, and the payment.

# Prepares root's shell on a server, as a login does. The package is in the home directory.
log_in() {
    cd /root || return
    ln -sf /desk/holdfast_*.deb .
    # shellcheck source=/dev/null
    [ ! -e /etc/profile.d/holdfast.sh ] || . /etc/profile.d/holdfast.sh
}

# lock WHO: locks a ticket for a new guest, and prints the order.
lock() {
    request "$1" POST /users/guest '{}' >/dev/null &&
        request "$1" POST "/shows/$(cat /desk/show)/orders" '{"quantity":1}' | member id
}

# buy WHO: tries one purchase. A buyer whose request fails gives up.
buy() {
    local order payment
    order=$(lock "$1") &&
        payment=$(request "$1" POST /payments "{\"orderId\":\"$order\",\"token\":\"pm_card_visa\",\"email\":\"$1@example.net\"}") &&
        echo "$order $1 $(member id <<<"$payment")" >>/desk/accepted
}

# Starts one purchase after the other in the background, within the limit on new guests from one address.
start_buyers() {
    touch accepted buying
    {
        local number=0
        while [ -e buying ]; do
            buy "guest-$((++number))" || true
            sleep 2
        done
        touch bought
    } >/var/log/buyers.log 2>&1 &
}

stop_buyers() {
    rm buying
    eventually test -e bought
}

has_accepted() {
    [ "$(wc -l <accepted)" -ge "$1" ]
}

# Waits for two more payments, because the first may have begun earlier.
sales_go_on() {
    eventually has_accepted $(($(wc -l <accepted) + 2))
}

sign_in() {
    request owner POST /users/signin '{"email":"owner@example.org","password":"correct horse"}' >/dev/null
}

is_complete() {
    request owner GET "/operator/orders/$1" | grep '"status":"complete"' >/dev/null
}

# is_captured WHO PAYMENT: the money is taken only after the order is complete.
is_captured() {
    request "$1" GET "/payments/$2" | grep '"status":"captured"' >/dev/null
}

# emails_with_tickets WHO: lists them, and fails if there is none.
emails_with_tickets() {
    grep -l "^To: .*\b$1@example.net" mails/*.eml | xargs -r grep -l tickets.pdf | grep .
}

# Checks the payments that have been accepted so far, and leaves their list in `checked`.
nothing_is_lost() {
    local order who payment
    cp accepted checked
    eventually sign_in
    while read -r order who payment; do
        eventually is_complete "$order"
        eventually is_captured "$who" "$payment"
        eventually emails_with_tickets "$who"
    done <checked
    # The first sale's event is published again to each new broker.
    [ "$(emails_with_tickets buyer | wc -l)" = 1 ]
}

# Restores from the bucket, starts the restored node alone, and looks there for the orders in `checked`.
restore_is_complete() {
    local data node order missing=0 SHOP=http://localhost:3000
    data=$(mktemp -d)
    /usr/local/bin/holdfast backup restore --from "$BACKUPS" --data "$data" || return
    /usr/local/bin/holdfast serve --data "$data" --public-url "$SHOP" --payments elsewhere >/var/log/holdfast-restored.log 2>&1 &
    node=$!
    eventually curl -fs "$SHOP/readyz" && eventually sign_in || missing=1
    while read -r order _; do
        is_complete "$order" || missing=1
    done <checked
    kill "$node"
    wait "$node"
    return "$missing"
}

# The log archive is some seconds behind the ledger.
a_restore_has_the_orders() {
    eventually restore_is_complete
}

take_leadership() {
    holdfast cluster transfer "$ME:4000" || holdfast cluster status | grep "leader.* $ME:4000"
}

# here PATH [FLAG…]: requests a path from this machine's nginx.
here() {
    curl -sS --resolve "$DOMAIN:443:127.0.0.1" "https://$DOMAIN$1" "${@:2}"
}

# Checks that a server has the checkout with the card form and the terms, takes webhooks, and can renew its certificate.
serves_the_whole_shop() {
    local who=reader-$RANDOM order
    order=$(eventually lock "$who")
    eventually here "/orders/$order" --fail -b "$who.cookies" -o checkout.html
    grep -q pk_live_of_yours checkout.html
    grep -q https://example.org/terms checkout.html
    [ "$(here /webhooks/stripe -d '{}' -o /dev/null -w '%{http_code}')" = 400 ]
    passes_challenge "$DOMAIN" /var/www/html
    eventually here /healthz --fail
}

# retire_keys_of_no_member COUNT: retires them, and checks that the remaining node's key still signs.
retire_keys_of_no_member() {
    local keys key
    keys=$(holdfast keys list | awk '/ of no member / && $2 != "key" { print $2 }')
    [ "$(wc -w <<<"$keys")" = "$1" ]
    for key in $keys; do
        holdfast keys retire -- "$key"
    done
    [ "$(holdfast keys list | grep -c retired)" = "$1" ]
    buy last
    eventually is_captured last "$(tail -n 1 /desk/accepted | cut -d ' ' -f 3)"
}
