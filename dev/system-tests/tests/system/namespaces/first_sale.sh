# What surrounds the commands of docs/operating/FIRST-SALE.md: test doubles for Debian's packages, and the steps that an organiser
# takes in a browser. /desk has the package, nginx, nats-server, certbot, the shop's certificate, `answers`, `shop.toml` and `mails/`.

DOMAIN=tickets.example.org
UNITS='holdfast holdfast-payments holdfast-notifications'

# Prepares root's shell on a server, as a login does. The package is in the home directory.
log_in() {
    cd /root
    ln -sf /desk/holdfast_*.deb .
}

# unit NAME LINE…: installs the unit of a package, and starts it as Debian does.
unit() {
    printf '%s\n' "${@:2}" WantedBy=multi-user.target | install -D -m 0644 /dev/stdin "/usr/lib/systemd/system/$1.service"
    [ $# = 1 ] || systemctl enable --now "$1"
}

# Installs the packages of the page, with the files and users that Debian 13 gives them.
apt-get() {
    [ "$*" != update ] || return 0
    [ "$1 $2" = 'install -y' ]
    for package in "${@:3}"; do
        case $package in
        ./holdfast_*.deb) dpkg --no-triggers --install "$package" ;;
        nats-server)
            id nats || useradd --system --user-group nats
            install /desk/nats-server /usr/sbin/
            printf 'host: 127.0.0.1\nport: 4222\n' >/etc/nats-server.conf
            unit nats-server Type=simple User=nats Group=nats 'ExecStart=/usr/sbin/nats-server -c /etc/nats-server.conf'
            ;;
        nginx)
            rm -rf /etc/nginx
            mkdir -p /etc/nginx/{conf.d,sites-enabled} /var/www/html /var/lib/nginx /var/log/nginx
            install /desk/nginx /usr/sbin/
            echo 'types { text/html html; }' >/etc/nginx/mime.types
            echo 'server { listen 80 default_server; root /var/www/html; }' >/etc/nginx/sites-enabled/default
            printf '%s\n' 'user www-data;' 'pid /run/nginx.pid;' 'error_log /var/log/nginx/error.log;' \
                'events { worker_connections 768; }' 'http { include /etc/nginx/conf.d/*.conf; include /etc/nginx/sites-enabled/*; }' \
                >/etc/nginx/nginx.conf
            unit nginx Type=forking ExecStart=/usr/sbin/nginx 'ExecReload=/usr/sbin/nginx -s reload'
            ;;
        certbot) install /desk/certbot.sh /usr/bin/certbot ;;
        systemd-timesyncd) unit systemd-time-wait-sync ;;
        curl) ;;
        *) echo "E: Unable to locate package $package" >&2 && return 100 ;;
        esac
    done
}

timedatectl() {
    [ "$*" = 'show --property NTPSynchronized --value' ] && echo yes
}

# Gives `setup` the lines of $ANSWERS, or else a yes. With $KILLS, it is killed once at each of its checkpoints, and run again.
holdfast() {
    [ "$1" = setup ] || { command holdfast "$@"; return; }
    [ -n "${KILLS-}" ] || { command holdfast "$@" <<<"${ANSWERS-yes}"; return; }
    local checkpoints code
    checkpoints=$(mktemp)
    while code=0; HOLDFAST_SETUP_KILL_ONCE=$checkpoints command holdfast "$@" <<<yes >/var/log/holdfast-setup.log || code=$?; [ $code = 137 ]; do :; done
    [ $code = 0 ] || { echo "setup has failed after: $(tail -n 3 "$checkpoints")" >&2; return $code; }
    [ "$(wc -l <"$checkpoints")" -ge "$KILLS" ] || { echo "too few checkpoints: $(cat "$checkpoints")" >&2; return 1; }
}

# fails_with WORDS COMMAND…
fails_with() {
    local output
    ! output=$("${@:2}" 2>&1) || { echo "succeeds: ${*:2}" >&2; return 1; }
    grep -F -e "$1" <<<"$output" || { echo "${*:2}: $output" >&2; return 1; }
}

# Fetches a file as Let's Encrypt does before it renews a certificate.
passes_challenge() {
    local path=.well-known/acme-challenge/$RANDOM
    echo token | install -D -m 0644 /dev/stdin "/var/www/html/$path"
    [ "$(curl -fsS "http://$DOMAIN/$path")" = token ]
}

# request WHO METHOD PATH [BODY]: calls the API through nginx, with the cookies of WHO.
request() {
    curl -sS --fail-with-body --connect-timeout 10 --max-time 40 -b "/desk/$1.cookies" -c "/desk/$1.cookies" \
        -H 'content-type: application/json' -X "$2" "https://$DOMAIN/api$3" ${4:+-d "$4"} | tee -a /var/log/responses.log
}

# member NAME: prints a member of a JSON object.
member() {
    python3 -c 'import json, sys; print(json.load(sys.stdin)[sys.argv[1]])' "$1"
}

# eventually COMMAND…: repeats a command until it succeeds, for two minutes at most.
eventually() {
    for _ in $(seq 120); do
        ! "$@" || return 0
        sleep 1
    done
    echo "still fails: $*" >&2
    return 1
}

checklist_has() {
    request owner GET /operator/go-live | grep "$1"
}

# has_email_with_receipt ADDRESS NUMBER
has_email_with_receipt() {
    grep -l "$1" /desk/mails/*.eml | xargs -r grep -l tickets.pdf | xargs -r grep -l "$2" | grep .
}

# Takes the page's steps in the browser through the API, up to a published show.
put_a_show_on_sale() {
    local owner show
    owner=$(request owner POST /users/signup '{"email":"owner@example.org","password":"correct horse"}' | member id)
    request owner POST /users/claim-operator "{\"token\":\"$(holdfast cluster claim-token --json | member token)\"}"
    request owner PUT /operator/show-policy '{"sellers":"approved","approvalRequired":false,"showsPerOrganiserMax":2000}'
    request owner PUT "/operator/users/$owner/organiser" '{"approved":true}'
    request owner PUT /operator/settings \
        '{"helpAddress":"help@example.org","termsUrl":"https://example.org/terms","privacyUrl":"https://example.org/privacy"}'
    request owner PUT /organisers/me '{"name":"Example Theatre","legalName":"Example Theatre Ltd","address":"1 Stage Road"}'
    request owner POST /operator/test-email '{}'
    show='{"name":"Hamlet","venue":"Example Theatre","startsAt":"2099-06-26T19:00","timeZone":"Europe/London","currency":"GBP"}'
    show=$(request owner POST /shows "$show" | member id)
    request owner POST "/shows/$show/categories" '{"name":"Entry","price":"12.00","capacity":1000,"taxRate":"20"}'
    request owner POST "/shows/$show/publish" '{}'
    echo "$show" >/desk/show
}

# pay_by_card RECEIPT
pay_by_card() {
    local order
    request buyer POST /users/guest '{}'
    order=$(request buyer POST "/shows/$(cat /desk/show)/orders" '{"quantity":1}' | member id)
    request buyer POST /payments "{\"orderId\":\"$order\",\"token\":\"pm_card_visa\",\"email\":\"buyer@example.net\"}"
    eventually has_email_with_receipt buyer@example.net "$1"
    [ "$(request buyer GET "/orders/$order" | member status)" = complete ]
    request buyer GET "/orders/$order/receipts" | grep "\"label\":\"$1\".*Example Theatre Ltd"
}

sell_by_bank_transfer() {
    local show order reference
    show=$(cat /desk/show)
    request owner PUT "/operator/users/$(request owner GET /organisers/me | member id)/organiser" '{"bankTransfers":true}'
    request owner PUT /organisers/me/bank-account '{"holder":"Example Theatre Ltd","iban":"GB29 NWBK 6016 1331 9268 19"}'
    order=$(request owner POST "/shows/$show/issue" '{"quantity":2,"hold":true}' | member id)
    reference=$(request owner POST "/orders/$order/bank-transfer" '{"email":"school@example.net"}' | grep -o 'RF[0-9A-Z]*')
    eventually grep -r 'GB29 NWBK' /desk/mails
    request owner GET "/organisers/me/bank-transfers?q=$reference" | grep "$order"
    request owner POST "/shows/$show/issue" "{\"orderId\":\"$order\",\"method\":\"external\",\"total\":24}"
    eventually has_email_with_receipt school@example.net A-000001
}

adds_stripe() {
    sed -i '/^payments = /d' /etc/holdfast/shop.toml
    sed -n '/^\[stripe/,/^signing-secret/p' /desk/shop.toml >>/etc/holdfast/shop.toml
    holdfast setup
}

# Goes on to a paid ticket with its receipt, and to the checklist.
sell_a_ticket() {
    local show
    put_a_show_on_sale
    pay_by_card A-000001
    show=$(cat /desk/show)
    for fact in '"sellers":"approved"' '"provider":"stripe_live"' '"status":"accepted"' '"missingLinks":\[\]' '"recent":true'; do
        eventually checklist_has "$fact"
    done
    # A node would respond with 404. The payments service rejects a webhook that has no signature.
    [ "$(curl -s -o /dev/null -w '%{http_code}' -d '{}' "https://$DOMAIN/webhooks/stripe")" = 400 ]
    curl -s -H 'Stripe-Signature: t=1,v1=00' -d '{}' "https://$DOMAIN/webhooks/stripe"
    eventually checklist_has '"rejectedSince":[1-9]'
    [ "$(curl -s -o /dev/null -w '%{redirect_url}' "http://$DOMAIN/shows/$show")" = "https://$DOMAIN/shows/$show" ]
    passes_challenge
}

processes() {
    for name in $UNITS nats-server; do echo "$(cat "/run/$name.pid")"; done
}

# restarts COUNT COMMAND…: checks how many of the node, the services and the broker a command restarts.
restarts() {
    local before
    before=$(processes)
    "${@:2}"
    [ "$(processes | grep -cvxF "$before")" = "$1" ]
}

clusters_in_the_store() {
    holdfast backup list --from s3://bucket/holdfast | grep -o 'cluster [0-9a-f]*' | sort -u | wc -l
}

# Returns whether the log archive has reached a log entry.
archive_has() {
    [ "$(holdfast backup list --json --from s3://bucket/holdfast | python3 -c 'import json, sys; print(json.load(sys.stdin)["reaches"]["index"])')" -ge "$1" ]
}

archive_is_complete() {
    eventually archive_has "$(holdfast backup create --json --to "$(mktemp -d)" | grep -o '"index":[0-9]*' | head -n 1 | cut -d: -f2)"
}

# Checks that no other user can read a secret, and that no daemon can read another's.
keeps_its_secrets() {
    local password
    password=$(sed -n '/^\[broker/,$s/^password = .\(.*\).$/\1/p' /etc/holdfast/shop.toml)
    fails_with '' setpriv --reuid www-data --regid www-data --clear-groups \
        grep -rsqF -e sk_live -e whsec_ -e "${password:?}" -e 'PRIVATE KEY' /etc/holdfast /etc/systemd/system /var/lib/holdfast-setup
    for file in /etc/holdfast/{payments-key,node-key.pem,authority/ca-key.pem} /var/lib/holdfast/identity \
        "/proc/$(cat /run/holdfast-payments.pid)/environ"; do
        fails_with 'Permission denied' setpriv --reuid holdfast-notifications --regid holdfast-notifications --clear-groups cat "$file"
    done
    [ "$(stat -c %U "/proc/$(cat /run/holdfast-notifications.pid)")" = holdfast-notifications ]
    fails_with uthorization holdfast events dead list --nats "$(grep -o '[0-9.]*:4222' /etc/holdfast/generated/nats.conf)"
}

logs_no_link() {
    for path in '/auth/guest?token=hunter2' /gates/1/hunter2/scan; do
        curl -s -o /dev/null -e "https://$DOMAIN$path" "https://$DOMAIN$path" -o /dev/null "http://$DOMAIN$path"
    done
    systemctl stop holdfast
    curl -s -o /dev/null "https://$DOMAIN/auth/reset?token=hunter2"
    eventually grep '/auth/reset.* 502 ' /var/log/nginx/access.log
    fails_with '' grep -r hunter2 /var/log/nginx
    restarts 1 holdfast setup
}

rejects_wrong_settings() {
    sed 's/mail.example.org:25/mail.example.org:26/' /etc/holdfast/shop.toml >wrong.toml
    restarts 0 fails_with mail.server holdfast setup --from wrong.toml
    sed 's|s3://bucket|s3://missing|' /etc/holdfast/shop.toml >wrong.toml
    restarts 0 fails_with 'does not exist' holdfast setup --from wrong.toml
    restarts 0 holdfast setup --new
    kill -STOP "$(cat /run/holdfast.pid)"
    fails_with 'a shop that runs' holdfast setup --restore
    kill -CONT "$(cat /run/holdfast.pid)"
}

# Leaves the corrected file.
stops_at_a_mistyped_domain() {
    ANSWERS=$(sed 1s/tickets/ticket/ /desk/answers) fails_with 'A record' holdfast setup
    sed -i s/ticket.example.org/$DOMAIN/ /etc/holdfast/shop.toml
}

links_to_the_domain() {
    grep -lF "https://$DOMAIN" /desk/mails/*.eml
    fails_with '' grep -lF ticket.example.org /desk/mails/*.eml
}

names_a_retired_key() {
    holdfast keys retire -- "$(holdfast keys list | awk '/of the payments service/ { print $2 }')"
    restarts 0 fails_with 'was retired' holdfast setup
    rm /etc/holdfast/payments-key
    restarts 1 holdfast setup
}

asks_about_edits() {
    echo 'HOLDFAST_PROVIDER_RATE=7' >>/etc/holdfast/generated/payments.env
    ANSWERS=no fails_with '- HOLDFAST_PROVIDER_RATE (hidden)' holdfast setup
    grep RATE /etc/holdfast/generated/payments.env
    restarts 1 holdfast setup
    fails_with '' grep RATE /etc/holdfast/generated/payments.env
    grep RATE /var/lib/holdfast-setup/replaced/*
}

renews_its_certificates() {
    holdfast certs rotate --authority /etc/holdfast/authority --cert /etc/holdfast/node.pem --days 20
    holdfast certs rotate --authority /etc/holdfast/authority --cert /etc/holdfast/operator.pem --days 0
    restarts 0 $(sed -n 's/^ExecStart=//p' /etc/systemd/system/holdfast-renew.service)
    holdfast doctor --json | grep '"good for 89 days"'
    holdfast cluster status
}

is_removed_and_purged() {
    dpkg --no-triggers --remove holdfast
    for name in $UNITS; do fails_with '' systemctl is-active "$name"; done
    dpkg --no-triggers --purge holdfast | grep 'ledger stays'
    [ -z "$(find /etc -name 'holdfast*' -path '*/systemd/*' ! -path '*time-wait-sync*')" ]
    [ ! -e /etc/holdfast ]
    [ -e /var/lib/holdfast/identity ]
}
