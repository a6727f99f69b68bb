//! An operator's mistakes with `holdfast setup`, after each of which the former shop sells again. `way_back.sh` has the
//! steps.

use super::growing::join;
use super::servers::{FIRST, SECOND, Servers, THIRD};

const NEW: &str = "holdfast setup --from /desk/shop.toml --new\nsell_a_ticket; touch /desk/accepted\n";

#[tokio::test(flavor = "multi_thread")]
async fn a_wrong_file_or_restore_is_undone() {
    let test = "namespaces::way_back::a_wrong_file_or_restore_is_undone";
    let Some((servers, guides)) = Servers::start(test).await else { return };
    servers.on(FIRST, &format!("{}{NEW}holdfast setup undo | grep 'nothing to undo'", guides.install));
    servers.on(FIRST, "keeps_the_former_settings; reports_its_public_certificate");
    servers.on(FIRST, "note_the_time; buy first; stop_the_shop; changes_nothing_for_a_wrong_restore");
    servers.on(FIRST, &format!("begins_a_restore_again\n{}is_the_former_cluster", guides.undo));
    servers.visit("buy after-unfinished; nothing_is_lost");

    servers.on(FIRST, &format!("stop_the_shop; is_interrupted_at_once\n{}is_the_former_cluster", guides.undo));
    servers.on(
        FIRST,
        "stop_the_shop; holdfast setup --restore --yes --until $(cat /desk/time); fails_with '' is_the_former_cluster",
    );
    servers.on(FIRST, &format!("KILLS=25 {}is_the_former_cluster", guides.undo));
    servers.on(FIRST, "systemctl restart holdfast; serves_the_whole_shop; keeps_its_secrets");
    servers.visit("buy after-finished; nothing_is_lost");
    servers.on(FIRST, "holdfast setup redo --yes; fails_with '' is_the_former_cluster");
    servers.on(FIRST, "turns_back_from_each_step_of_undo; refuses_a_corrupt_ledger");
    servers.on(FIRST, "holdfast setup undo --yes; is_the_former_cluster");

    servers.on(FIRST, &format!("is_removed_and_purged\n{}holdfast setup --from /desk/shop.toml", guides.install));
    servers.on(FIRST, "is_the_former_cluster; serves_the_whole_shop");
    servers.visit("buy after-purge; nothing_is_lost");
}

#[tokio::test(flavor = "multi_thread")]
async fn only_one_of_two_servers_sells() {
    let test = "namespaces::way_back::only_one_of_two_servers_sells";
    let Some((mut servers, guides)) = Servers::start(test).await else { return };
    servers.on(FIRST, &format!("{}{NEW}note_the_time", guides.install));
    let address = servers.rent(SECOND);
    servers.copy("/etc/holdfast/shop.toml", FIRST, SECOND);
    servers.on(SECOND, &format!("{}fails_with 'still sells' {}", guides.install, guides.restore));
    servers.hosting.withdraw_records(&[FIRST.name]);
    servers.hosting.add_record(address);
    servers
        .on(SECOND, &format!("fails_with 'still runs' {}fails_with '' systemctl is-active holdfast", guides.restore));

    servers.on(FIRST, "systemctl stop holdfast");
    servers.on(SECOND, &format!("{}serves_the_whole_shop", guides.restore));
    servers.on(FIRST, "fails_with 'has replaced this one' holdfast setup; here /readyz | grep 'not ready'");
    servers.on(SECOND, &format!("{}fails_with '' systemctl is-active holdfast", guides.undo));
    servers.on(FIRST, "systemctl restart holdfast; eventually here /healthz --fail; is_the_former_cluster");
    servers.hosting.withdraw_records(&[SECOND.name]);
    servers.hosting.add_record(FIRST.address());
    servers.on(SECOND, "fails_with 'still sells' holdfast setup redo");
}

#[tokio::test(flavor = "multi_thread")]
async fn growing_twice_repeats_no_email_and_offers_no_removed_ledger() {
    let test = "namespaces::way_back::growing_twice_repeats_no_email_and_offers_no_removed_ledger";
    let Some((mut servers, guides)) = Servers::start(test).await else { return };
    servers.on(FIRST, &format!("{}{NEW}{}", guides.install, guides.invite));
    let second = join(&mut servers, &guides, FIRST, SECOND, "");
    join(&mut servers, &guides, FIRST, THIRD, "");
    servers.visit("start_buyers; sales_go_on");
    servers.follow(FIRST, &guides.admit);
    servers.follow(FIRST, &format!("{}{}", guides.alone, guides.invite));
    servers.visit("no_email_is_repeated; stop_buyers");

    for server in [SECOND, THIRD] {
        servers.copy("invitation", FIRST, server);
        let join = "systemctl stop holdfast; holdfast setup join invitation >output";
        servers.on(server, &format!("{join}; fails_with '' grep 'setup undo' output"));
    }
    servers.on(SECOND, "restarts 0 fails_with 'cannot start' holdfast setup undo");
    servers.on(FIRST, &guides.admit);
    servers.on(SECOND, "holdfast setup undo | grep 'nothing to undo'");
    servers.hosting.withdraw_records(&[FIRST.name]);
    servers.hosting.add_record(second);
    servers.on(SECOND, &format!("{}restarts 0 holdfast setup undo; serves_the_whole_shop", guides.alone));
}
