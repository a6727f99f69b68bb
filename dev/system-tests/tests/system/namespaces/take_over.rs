//! `holdfast setup` on shops that were made by the guides of 0.5.0, whose commands are in `by_hand.sh`.

use super::growing::join;
use super::hosting::read;
use super::servers::{FIRST, SECOND, Server, Servers, THIRD, TWIN};
use crate::operating::blocks;

const CREDENTIALS: &str = "cat /etc/holdfast/{payments,notifications}-key | cksum";

fn by_hand(servers: &Servers, server: Server, commands: &str) {
    let (mail, store) = servers.hosting.servers();
    let guides = read("tests/system/namespaces/by_hand.sh");
    servers.on(server, &format!("{guides}old_settings; SMTP={mail} AWS_ENDPOINT={store}\n{commands}"));
}

/// Returns commands around which the services' keys and the broker's directory must stay.
fn keeping_keys_and_events(commands: &str) -> String {
    let stays = "grep 'store_dir: \"/var/lib/nats\"' /etc/holdfast/generated/nats.conf";
    format!("keys=$({CREDENTIALS})\n{commands}\n[ \"$({CREDENTIALS})\" = \"$keys\" ]; {stays}")
}

#[tokio::test(flavor = "multi_thread")]
async fn one_machine_is_upgraded_and_taken_over() {
    let test = "namespaces::take_over::one_machine_is_upgraded_and_taken_over";
    let Some((servers, guides)) = Servers::start(test).await else { return };
    by_hand(&servers, FIRST, "old_install; old_open; sell_a_ticket; touch /desk/accepted");
    servers.on(FIRST, "restarts 3 apt-get install -y ./holdfast_*.deb");
    servers.visit("eventually buy after-upgrade; nothing_is_lost");
    servers
        .on(FIRST, "fails_with 'holds a ledger' holdfast setup --new; ANSWERS=no fails_with 'not yes' holdfast setup");
    servers.on(FIRST, &keeping_keys_and_events("KILLS=30 holdfast setup"));
    servers.on(FIRST, &format!("keeps_its_secrets; serves_the_whole_shop; logs_no_link\n{}", guides.checks));
    servers.visit("buy after-takeover; nothing_is_lost");
}

#[tokio::test(flavor = "multi_thread")]
async fn three_machines_are_taken_over_with_and_without_their_authority() {
    let test = "namespaces::take_over::three_machines_are_taken_over_with_and_without_their_authority";
    let Some((mut servers, guides)) = Servers::start(test).await else { return };
    by_hand(&servers, FIRST, "old_install; old_open; sell_a_ticket; old_certificates; mv authority /desk; old_pack");
    let addresses = [SECOND, THIRD].map(|server| servers.rent(server));
    for server in [SECOND, THIRD] {
        servers.copy("holdfast.tar", FIRST, server);
        by_hand(&servers, server, "old_install; old_unpack; old_broker");
    }
    by_hand(&servers, FIRST, "old_broker");
    [FIRST, SECOND, THIRD].into_iter().for_each(|server| by_hand(&servers, server, "old_start"));
    by_hand(&servers, FIRST, "old_add");
    addresses.into_iter().for_each(|address| servers.hosting.add_record(address));
    servers.visit("start_buyers; sales_go_on");

    let [with_authority] = blocks(&read("../../docs/operating/SETUP.md")).try_into().expect("one block");
    servers.follow(FIRST, &keeping_keys_and_events(&format!("cp -r /desk/authority .\n{with_authority}")));
    servers.on(SECOND, "fails_with 'was taken over before' holdfast setup");
    for server in [SECOND, THIRD] {
        servers.copy("/etc/holdfast/shop.toml", FIRST, server);
        let take_over =
            "holdfast setup --from shop.toml | grep 'certificates expire at'; [ ! -e /etc/holdfast/authority ]";
        servers.follow(server, &keeping_keys_and_events(take_over));
    }
    servers.visit("nothing_is_lost");

    servers.lose(FIRST);
    let invite = "holdfast setup invite 10.0.0.1 --in-place-of 10.0.0.1";
    let find_the_authority = format!(
        "fails_with 'lacks the key' {invite}
        holdfast certs init --authority other; fails_with 'not the authority' holdfast setup --authority other
        cp -r /desk/authority .; eventually is_degraded\n{with_authority}{invite}"
    );
    servers.on(SECOND, &find_the_authority);
    join(&mut servers, &guides, SECOND, TWIN, "");
    servers.follow(SECOND, &format!("restarts 0 {}", guides.admit));
    servers.on(TWIN, "serves_the_whole_shop; keeps_its_secrets");
    servers.visit("stop_buyers; nothing_is_lost");
    servers.check_money().await;
}
