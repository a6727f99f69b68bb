//! Kills each command of `holdfast setup` in and after each of its steps, and runs it again. `KILLS` is the least number
//! of times, so that a command without checkpoints fails.

use super::growing::join;
use super::servers::{FIRST, SECOND, Servers, THIRD, TWIN};

const NEW: &str = "holdfast setup --from /desk/shop.toml --new\nsell_a_ticket; touch /desk/accepted\n";

#[tokio::test(flavor = "multi_thread")]
async fn a_shop_is_founded_changed_and_restored_once() {
    let test = "namespaces::killed_setup::a_shop_is_founded_changed_and_restored_once";
    let Some((servers, guides)) = Servers::start(test).await else { return };
    let by_hand = "install -D /dev/null /etc/holdfast/node.toml
        fails_with 'written by hand' holdfast setup --from /desk/shop.toml --new; rm /etc/holdfast/node.toml";
    servers.on(FIRST, &format!("{}{by_hand}", guides.install));
    servers.on(FIRST, &format!("KILLS=40 {NEW}[ $(clusters_in_the_store) = 1 ]"));
    servers.on(FIRST, "KILLS=15 change_each_secret");
    servers.visit("buy before-restore; nothing_is_lost");
    let stop = "archive_is_complete; cp /etc/holdfast/shop.toml .; systemctl stop holdfast";
    servers.on(FIRST, &format!("{stop}\nKILLS=30 {}", guides.restore));
    servers.on(FIRST, "[ $(clusters_in_the_store) = 2 ]; [ $(ls -d /var/lib/holdfast.aside-* | wc -l) = 1 ]");
    servers.visit("buy after-restore; nothing_is_lost");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_shop_grows_is_repaired_and_shrinks_once() {
    let test = "namespaces::killed_setup::a_shop_grows_is_repaired_and_shrinks_once";
    let Some((mut servers, guides)) = Servers::start(test).await else { return };
    servers.on(FIRST, &format!("{}{NEW}KILLS=2 {}", guides.install, guides.invite));
    let second = join(&mut servers, &guides, FIRST, SECOND, "KILLS=30");
    join(&mut servers, &guides, FIRST, THIRD, "");
    servers.on(FIRST, &format!("KILLS=25 {}[ $(ls /var/lib/nats | wc -l) = 2 ]", guides.admit));
    servers.visit("buy with-three");

    servers.lose(FIRST);
    servers.hosting.add_record(second);
    let invite = "holdfast setup invite 10.0.0.1 --in-place-of 10.0.0.1";
    let find_the_authority = format!(
        "mv /etc/holdfast/authority .; fails_with 'lacks the key' {invite}
        holdfast certs init --authority other; fails_with 'not the authority' holdfast setup --authority other
        eventually is_degraded; holdfast setup --authority authority; eventually {invite}"
    );
    servers.on(SECOND, &find_the_authority);
    join(&mut servers, &guides, SECOND, TWIN, "");
    servers.on(SECOND, &format!("KILLS=20 {}", guides.admit));
    servers.visit("eventually buy with-successor; nothing_is_lost");

    // The silent member has to go first.
    servers.lose(TWIN);
    servers.on(SECOND, &format!("eventually is_degraded; KILLS=20 {}", guides.alone));
    servers.on(SECOND, "[ $(clusters_in_the_store) = 1 ]; [ $(ls /var/lib/nats | wc -l) = 2 ]");
    servers.visit("buy with-one; nothing_is_lost");
}
