//! Every way in which the API depends on the cluster's version.
//!
//! The ledger rejects a command that the cluster is too old for, so a new route that writes needs nothing here. These
//! tests keep released routes working below a version, and reject reads of what does not exist yet.

use holdfast_ledger::outcome::Refusal;
use holdfast_ledger::version::{FIRST, Feature, Version};

/// The refusal of a relisting in a cluster without [ticket timing](has_ticket_timing).
pub const NO_RELISTING: Refusal = Refusal::VersionTooLow { needs: Feature::TicketTiming.since(), version: FIRST };

fn require(feature: Feature, version: Version) -> Result<(), Refusal> {
    if feature.enabled(version) { Ok(()) } else { Err(Refusal::VersionTooLow { needs: feature.since(), version }) }
}

pub fn require_api_keys(version: Version) -> Result<(), Refusal> {
    require(Feature::ApiKeys, version)
}

pub fn require_shows(version: Version) -> Result<(), Refusal> {
    require(Feature::Shows, version)
}

pub fn require_box_office(version: Version) -> Result<(), Refusal> {
    require(Feature::BoxOffice, version)
}

pub fn require_imports(version: Version) -> Result<(), Refusal> {
    require(Feature::ImportedOrders, version)
}

pub fn require_import_files(version: Version) -> Result<(), Refusal> {
    require(Feature::ImportFiles, version)
}

/// Without them, an imported ticket does not record its file, and cannot get its barcode later.
pub fn has_import_files(version: Version) -> bool {
    Feature::ImportFiles.enabled(version)
}

pub fn require_discounts(version: Version) -> Result<(), Refusal> {
    require(Feature::Discounts, version)
}

/// Without them, seats without a named price are ordered without the request's code.
pub fn has_discounts(version: Version) -> bool {
    Feature::Discounts.enabled(version)
}

/// Without them, a change of a discount must not name its other terms than the limit and the end.
pub fn has_discount_edits(version: Version) -> bool {
    Feature::DiscountEdits.enabled(version)
}

/// Without them, only a seat that is not sold can be kept back.
pub fn has_sold_seats(version: Version) -> bool {
    Feature::SoldSeats.enabled(version)
}

/// Without them, the beginning of a price follows the start if it is near it.
pub fn has_stated_times(version: Version) -> bool {
    Feature::StatedTimes.enabled(version)
}

/// Without it, tickets have no time zone, and stay on sale after their start.
pub fn has_ticket_timing(version: Version) -> bool {
    Feature::TicketTiming.enabled(version)
}

/// Without them, a ticket has only its long code.
pub fn has_short_ticket_codes(version: Version) -> bool {
    Feature::ShortTicketCodes.enabled(version)
}

/// Without them, a new API key has a secret of the older length.
pub fn has_shows(version: Version) -> bool {
    Feature::Shows.enabled(version)
}

/// Without them, a whole order is refunded by the older commands.
pub fn has_line_refunds(version: Version) -> bool {
    Feature::LineRefunds.enabled(version)
}

/// Without them, a held ticket cannot be sent on or resold.
pub fn has_transfers(version: Version) -> bool {
    Feature::Transfers.enabled(version)
}

/// Without it, the ledger stores no provider and no reconciliation.
pub fn has_deployment(version: Version) -> bool {
    Feature::Deployment.enabled(version)
}

/// Without them, seats are added without their positions.
pub fn has_seat_maps(version: Version) -> bool {
    Feature::SeatMaps.enabled(version)
}

/// Without them, a show is created and edited by the older commands.
pub fn has_productions(version: Version) -> bool {
    Feature::Productions.enabled(version)
}

/// Without them, an email about a price has no link that ends the watch.
pub fn has_unsubscribe_links(version: Version) -> bool {
    Feature::UnsubscribeLinks.enabled(version)
}

/// Without them, a guest's link names their address in the case in which it was written.
pub fn has_guest_addresses(version: Version) -> bool {
    Feature::GuestAddresses.enabled(version)
}

/// Without them, an authorisation and its charge take two commands.
pub fn has_authorized_charges(version: Version) -> bool {
    Feature::AuthorizedCharges.enabled(version)
}

/// Without them, an address that is given with a payment or a transfer applies to all that the guest has.
pub fn has_order_addresses(version: Version) -> bool {
    Feature::OrderAddresses.enabled(version)
}

/// Without them, the end of a price follows the start only if it is near it, and a new zone moves no period.
pub fn has_price_meanings(version: Version) -> bool {
    Feature::PriceMeanings.enabled(version)
}

pub fn is_tagged(command: &holdfast_ledger::command::Command) -> bool {
    Feature::TaggedFields.enabled(command.properties().needs)
}

/// Without it, the ledger lets a guest add webhooks.
pub fn rejects_guest_webhooks(version: Version) -> bool {
    Feature::NoGuestWebhooks.enabled(version)
}

/// Without it, the ledger lets staff name the order of an erased buyer.
pub fn rejects_erased_names(version: Version) -> bool {
    Feature::ErasedNames.enabled(version)
}

/// Without them, a node merges a change with the entity that it has read.
pub fn has_edits(version: Version) -> bool {
    Feature::Edits.enabled(version)
}

/// Without them, a new address is no move, and all dates get the values of the changed one.
pub fn has_date_changes(version: Version) -> bool {
    Feature::DateChanges.enabled(version)
}

/// Without them, each node has only its own flags.
pub fn has_shop_settings(version: Version) -> bool {
    Feature::ShopSettings.enabled(version)
}

/// Without it, the ledger does not know which emails are done.
pub fn has_consumer_progress(version: Version) -> bool {
    Feature::ConsumerProgress.enabled(version)
}

/// Without them, a recovered refund suspends the show that its ticket has in the restored ledger.
pub fn has_named_cancellations(version: Version) -> bool {
    Feature::NamedCancellations.enabled(version)
}

/// Without them, a seller's refund is paid whatever their balance is.
pub fn has_guarded_balances(version: Version) -> bool {
    Feature::GuardedBalances.enabled(version)
}

/// Without them, a new order leaves the caller's unpaid ones as they are.
pub fn has_replaced_orders(version: Version) -> bool {
    Feature::ReplacedOrders.enabled(version)
}

/// Without them, a request's language is ignored.
pub fn has_languages(version: Version) -> bool {
    Feature::Languages.enabled(version)
}

/// Without them, an order of the box office has the organiser's language, whatever its request names.
pub fn has_hold_changes(version: Version) -> bool {
    Feature::HoldChanges.enabled(version)
}

/// Without them, the cluster's version alone decides the price of a ticket that names none.
pub fn has_standard_prices(version: Version) -> bool {
    Feature::StandardPrices.enabled(version)
}

/// Without them, the cursor of an organiser's events does not name its shop, because older builds could not read it.
pub fn has_shop_cursors(version: Version) -> bool {
    Feature::ShopCursors.enabled(version)
}

/// Without them, an idempotency key covers a body as it was sent, as it does at older builds.
pub fn has_sorted_bodies(version: Version) -> bool {
    Feature::SortedBodies.enabled(version)
}

/// Without them, every category admits on all days of its show.
pub fn has_day_tickets(version: Version) -> bool {
    Feature::DayTickets.enabled(version)
}

/// Without them, every link in a guest's emails opens all orders of its address, and proves it.
pub fn has_order_links(version: Version) -> bool {
    Feature::OrderLinks.enabled(version)
}
