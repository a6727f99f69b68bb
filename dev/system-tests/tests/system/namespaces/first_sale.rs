//! The organiser's page on one machine, from the Debian package to a paid ticket with its receipt. `first_sale.sh` has
//! the steps that the page takes in a browser, and the checks of the machine.

use super::servers::{FIRST, Guides, SECOND, Servers};

/// Returns the commands from an empty machine to a paid ticket.
pub fn up_to_a_sale(Guides { install, open, .. }: &Guides) -> String {
    format!("{install}ANSWERS=$(cat /desk/answers) {open}sell_a_ticket\n")
}

#[tokio::test(flavor = "multi_thread")]
async fn the_organisers_page_leads_to_a_paid_ticket() {
    let test = "namespaces::first_sale::the_organisers_page_leads_to_a_paid_ticket";
    let Some((mut servers, guides)) = Servers::start(test).await else { return };
    let Guides { install, open, checks, upgrade, .. } = &guides;
    servers.on(FIRST, &format!("{install}stops_at_a_mistyped_domain\n{open}sell_a_ticket\n{checks}"));
    servers.on(FIRST, "links_to_the_domain; names_a_retired_key");
    servers.on(
        FIRST,
        "keeps_its_secrets; logs_no_link; rejects_wrong_settings; asks_about_edits; renews_its_certificates",
    );
    servers.on(FIRST, &format!("upgrade() {{\n{upgrade}}}\nrestarts 3 upgrade; eventually checklist_has stripe_live"));
    assert_eq!(servers.hosting.provider.charges().await.len(), 1);

    servers.rent(SECOND);
    let again = "fails_with 'has the backups of a shop' holdfast setup --from /desk/shop.toml --new";
    servers.on(SECOND, &format!("{install}{again}"));
    // Another store makes it another shop, but the domain does not lead there.
    let another = "sed s,/holdfast,/another, /desk/shop.toml >shop.toml
        ANSWERS=no fails_with 'not yes' holdfast setup --from shop.toml
        fails_with 'A record' holdfast setup --from shop.toml --new
        [ ! -e /var/log/certbot-attempts ]";
    servers.on(SECOND, another);
    servers.on(FIRST, "is_removed_and_purged");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_shop_without_a_provider_sells_by_bank_transfer_and_takes_cards_later() {
    let test = "namespaces::first_sale::a_shop_without_a_provider_sells_by_bank_transfer_and_takes_cards_later";
    let Some((servers, Guides { install, open, .. })) = Servers::start(test).await else { return };
    servers.on(FIRST, &format!("{install}ANSWERS=$(sed '3s/.*/none/; 4,5d' /desk/answers) {open}put_a_show_on_sale"));
    servers.on(FIRST, "sell_by_bank_transfer; holdfast doctor; fails_with '' systemctl is-active holdfast-payments");
    servers.on(FIRST, "adds_stripe; pay_by_card A-000002");
    assert_eq!(servers.hosting.provider.charges().await.len(), 1);
}
