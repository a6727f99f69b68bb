# shellcheck shell=bash
# What surrounds the commands of docs/operating/GROWING.md: buyers, and the checks of what they get. It follows first_sale.sh.
# /desk/accepted has a line for each payment that the shop has accepted: the order, the buyer's name, and the payment.
# /desk/refunded has the orders of which the shop has agreed to refund one pound.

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

# The money of the last order may not be captured yet.
refund_an_order() {
    local order
    order=$(tail -n 2 accepted | head -n 1 | cut -d ' ' -f 1)
    sign_in clerk && request clerk POST "/operator/orders/$order/refund" '{"amount":"1.00"}' && echo "$order" >>refunded
}

# Starts one purchase after the other in the background, within the limit on new guests from one address.
start_buyers() {
    touch accepted refunded buying
    {
        local number=0
        while [ -e buying ]; do
            if buy "guest-$((++number))" && ((number % 3 == 2)); then refund_an_order || true; fi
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
    request "$1" POST /users/signin '{"email":"owner@example.org","password":"correct horse"}' >/dev/null
}

is_complete() {
    request owner GET "/operator/orders/$1" | grep '"status":"complete"' >/dev/null
}

# is_captured WHO PAYMENT: the money is taken only after the order is complete.
is_captured() {
    request "$1" GET "/payments/$2" | grep '"status":"captured"' >/dev/null
}

is_refunded() {
    request owner GET "/operator/orders/$1" | grep '"refunds":\[{.*"status":"done"' >/dev/null
}

# emails_with_tickets WHO: lists them, and fails if there is none.
emails_with_tickets() {
    grep -l "^To: .*\b$1@example.net" mails/*.eml | xargs -r grep -l tickets.pdf | grep .
}

# Checks the payments that have been accepted so far, and leaves their list in `checked`.
nothing_is_lost() {
    local order who payment
    cp accepted checked
    eventually sign_in owner
    while read -r order who payment; do
        eventually is_complete "$order"
        eventually is_captured "$who" "$payment"
        eventually emails_with_tickets "$who"
    done <checked
    while read -r order; do
        eventually is_refunded "$order"
    done < <(cat refunded 2>/dev/null)
    # The first sale's event is published again to each new broker.
    [ "$(emails_with_tickets buyer | wc -l)" = 1 ]
}

# Checks that no two emails have one Message-ID. The last buyer's email shows that the older events were delivered again.
no_email_is_repeated() {
    sales_go_on
    nothing_is_lost
    [ -z "$(grep -ih '^Message-ID:' mails/*.eml | sort | uniq -d)" ]
}

take_leadership() {
    holdfast cluster transfer "$1:4000" || holdfast cluster status | grep "leader.* $1:4000"
}

is_degraded() {
    holdfast cluster status | grep '2 of 3 voters respond'
}

members() {
    holdfast cluster status --json | grep -o '"peer_addr":"[^"]*"\|"voters":[^]]*'
}

# Checks that a machine that has joined warns of its copied certificate, until the timer has got it its own.
gets_its_own_certificate() {
    holdfast doctor --json | grep "another machine's certificate"
    holdfast setup renew
    holdfast doctor --json | fails_with '' grep "another machine's certificate"
}

# Gives this machine other secrets, all at once. The brokers' password has the characters that files give a meaning.
change_each_secret() {
    sed -i -e 's/sk_live_of_yours/sk_live_second/; s/whsec_of_yours/whsec_second/' \
        -e "s/^secret-access-key = .*/secret-access-key = '\$econd \"secret\" %41 #'/" \
        -e "/^\[broker/,\$s/^password = .*/password = 'the \$econd \"password\" %41 #'/" /etc/holdfast/shop.toml
    rm /etc/holdfast/{payments,notifications}-key
    restarts 4 holdfast setup
    grep -zx HOLDFAST_STRIPE_KEY=sk_live_second "/proc/$(cat /run/holdfast-payments.pid)/environ"
}

# here PATH [FLAG…]: requests a path from this machine's nginx.
here() {
    curl -sS --resolve "$DOMAIN:443:127.0.0.1" "https://$DOMAIN$1" "${@:2}"
}

# Checks that a server has the checkout with the card form and the terms, takes webhooks, and can renew its certificate.
serves_the_whole_shop() {
    local who=reader-$RANDOM order
    order=$(eventually lock "$who")
    eventually here "/orders/$order" --fail -b "/desk/$who.cookies" -o checkout.html
    grep -q pk_live_of_yours checkout.html
    grep -q https://example.org/terms checkout.html
    [ "$(here /webhooks/stripe -d '{}' -o /dev/null -w '%{http_code}')" = 400 ]
    passes_challenge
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
