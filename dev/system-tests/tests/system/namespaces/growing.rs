//! The page about three machines, followed during a sale. `growing.sh` has the buyers, the checks, and the steps that
//! the page describes in sentences.

use super::first_sale::up_to_a_sale;
use super::servers::{FIFTH, FIRST, FOURTH, Guides, SECOND, Server, Servers, THIRD};

/// Lets a new server join with the invitation of another, and returns its public address.
pub fn join(servers: &mut Servers, guides: &Guides, inviting: Server, new: Server, prefix: &str) -> std::net::Ipv4Addr {
    let address = servers.rent(new);
    servers.copy("invitation", inviting, new);
    servers.on(new, &format!("{}{prefix} {}[ ! -e invitation ]", guides.install, guides.join));
    address
}

fn grow(servers: &mut Servers, guides: &Guides) {
    servers.on(FIRST, &format!("fails_with 'not a private' {}", guides.invite.replace("10.0.0.3", "203.0.113.3")));
    servers.on(FIRST, &guides.invite.replace("10.0.0.3", "10.0.0.33"));
    let second = join(servers, guides, FIRST, SECOND, "");
    servers.on(FIRST, &format!("restarts 0 {}fails_with 'earlier invitation' {}", guides.invite, guides.admit));
    servers.copy("invitation", FIRST, SECOND);
    servers.on(SECOND, &format!("{}fails_with 'this machine waits' {}", guides.join, guides.admit));
    servers.follow(FIRST, &format!("restarts 0 fails_with 'waits at 10.0.0.3' {}", guides.admit));
    let third = join(servers, guides, FIRST, THIRD, "");
    servers.follow(FIRST, &format!("{}[ ! -e invitation ]", guides.admit));
    [second, third].into_iter().for_each(|address| servers.hosting.add_record(address));
    [SECOND, THIRD].into_iter().for_each(|server| servers.on(server, "gets_its_own_certificate"));
    for server in [FIRST, SECOND, THIRD] {
        servers.on(server, "serves_the_whole_shop; keeps_its_secrets");
    }
}

fn replace_the_first_machine(servers: &mut Servers, guides: &Guides) {
    servers.on(SECOND, &format!("fails_with 'Only a silent one' {}", guides.invite_successor));
    servers.on(THIRD, "cp /etc/holdfast/shop.toml stale.toml");
    servers.follow(FIRST, "eventually take_leadership $ME");
    servers.hosting.destroy(FIRST.name);
    servers.visit("sales_go_on");
    servers.hosting.remove_record(FIRST.name);
    servers.visit("sales_go_on; nothing_is_lost");
    let needs_a_restart = "(cat stale.toml; echo '[node]'; echo 'cache-mib = 64') >other.toml
        restarts 0 fails_with 'sales would stop' holdfast setup --from other.toml";
    servers.on(THIRD, needs_a_restart);

    servers.on(SECOND, &guides.invite_successor);
    let address = join(servers, guides, SECOND, FOURTH, "");
    servers.follow(SECOND, &guides.admit);
    servers.hosting.add_record(address);
    let stale = "before=$(members); holdfast setup --from stale.toml; [ \"$(members)\" = \"$before\" ]";
    servers.follow(
        THIRD,
        &format!("{}{stale}\ngrep 10.0.0.4 /etc/holdfast/generated/nginx.conf", guides.follow_successor),
    );
    servers.on(FOURTH, "serves_the_whole_shop");
}

fn change_each_secret(servers: &Servers) {
    servers.follow(SECOND, "change_each_secret; holdfast cluster status | grep 'differs: .* at 10.0.0.2:5000[;.]'");
    servers.follow(THIRD, "change_each_secret");
    servers.follow(FOURTH, "change_each_secret; holdfast cluster status | fails_with '' grep differs");
    servers.visit("nothing_is_lost");
}

fn go_back_to_one(servers: &mut Servers, guides: &Guides) {
    servers.hosting.withdraw_records(&[THIRD.name, FOURTH.name]);
    servers.follow(SECOND, &guides.alone);
    servers.on(THIRD, "fails_with 'was removed' holdfast setup");
    [THIRD, FOURTH].into_iter().for_each(|server| servers.lose(server));
    servers.on(SECOND, "serves_the_whole_shop");
}

fn restore(servers: &mut Servers, guides: &Guides) {
    servers.visit("stop_buyers; nothing_is_lost");
    servers.on(SECOND, &format!("{}archive_is_complete", guides.checks));
    let address = servers.rent(FIFTH);
    servers.copy("/etc/holdfast/shop.toml", SECOND, FIFTH);
    servers.lose(SECOND);
    servers.hosting.add_record(address);
    servers.on(FIFTH, &format!("{}{}serves_the_whole_shop", guides.install, guides.restore));
    servers.visit("buy after-restore; nothing_is_lost");
    // This signs the buyers out, so it comes after the last read of their payments.
    servers.on(FIFTH, "retire_keys_of_no_member 4");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_shop_grows_loses_its_first_machine_and_shrinks() {
    let test = "namespaces::growing::a_shop_grows_loses_its_first_machine_and_shrinks";
    let Some((mut servers, guides)) = Servers::start(test).await else { return };
    servers.on(FIRST, &up_to_a_sale(&guides));
    servers.visit("start_buyers; sales_go_on");
    grow(&mut servers, &guides);
    replace_the_first_machine(&mut servers, &guides);
    change_each_secret(&servers);
    go_back_to_one(&mut servers, &guides);
    restore(&mut servers, &guides);
    servers.check_money().await;
}
