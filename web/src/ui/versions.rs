//! Every way in which the pages depend on the cluster's version.
//!
//! A released page leaves out what an older cluster cannot do. A new page requires the newest version, and has no such
//! fallback.

use holdfast_ledger::version::{Feature, Version};

#[derive(Debug, Clone, Copy)]
pub struct ClusterVersion(Version);

impl From<Version> for ClusterVersion {
    fn from(version: Version) -> ClusterVersion {
        ClusterVersion(version)
    }
}

impl ClusterVersion {
    pub fn has_refund_requests(self) -> bool {
        Feature::RefundRequests.enabled(self.0)
    }

    pub fn has_order_addresses(self) -> bool {
        Feature::OrderAddresses.enabled(self.0)
    }

    pub fn has_named_organisers(self) -> bool {
        Feature::NamedOrganisers.enabled(self.0)
    }

    pub fn has_door_admissions(self) -> bool {
        Feature::DoorAdmissions.enabled(self.0)
    }

    pub fn has_sales_summaries(self) -> bool {
        Feature::SalesSummaries.enabled(self.0)
    }

    pub fn has_line_refunds(self) -> bool {
        Feature::LineRefunds.enabled(self.0)
    }

    pub fn has_shows(self) -> bool {
        Feature::Shows.enabled(self.0)
    }

    pub fn has_transfers(self) -> bool {
        Feature::Transfers.enabled(self.0)
    }

    pub fn has_gates(self) -> bool {
        Feature::Gates.enabled(self.0)
    }

    pub fn has_guest_addresses(self) -> bool {
        Feature::GuestAddresses.enabled(self.0)
    }

    pub fn has_refund_records(self) -> bool {
        Feature::RefundRecords.enabled(self.0)
    }

    pub fn has_receipts(self) -> bool {
        Feature::Receipts.enabled(self.0)
    }

    pub fn has_productions(self) -> bool {
        Feature::Productions.enabled(self.0)
    }

    pub fn has_box_office(self) -> bool {
        Feature::BoxOffice.enabled(self.0)
    }

    pub fn has_organisers(self) -> bool {
        Feature::Organisers.enabled(self.0)
    }

    pub fn has_journal(self) -> bool {
        Feature::Journal.enabled(self.0)
    }

    pub fn has_tax_notes(self) -> bool {
        Feature::TaxNotes.enabled(self.0)
    }

    pub fn has_languages(self) -> bool {
        Feature::Languages.enabled(self.0)
    }

    pub fn has_price_meanings(self) -> bool {
        Feature::PriceMeanings.enabled(self.0)
    }

    pub fn has_date_changes(self) -> bool {
        Feature::DateChanges.enabled(self.0)
    }

    pub fn has_payouts(self) -> bool {
        Feature::Payouts.enabled(self.0)
    }

    pub fn has_name_corrections(self) -> bool {
        Feature::NameCorrections.enabled(self.0)
    }

    pub fn has_exchanges(self) -> bool {
        Feature::Exchanges.enabled(self.0)
    }

    pub fn has_shop_settings(self) -> bool {
        Feature::ShopSettings.enabled(self.0)
    }

    pub fn has_api_versions(self) -> bool {
        Feature::ApiVersions.enabled(self.0)
    }

    pub fn has_sold_seats(self) -> bool {
        Feature::SoldSeats.enabled(self.0)
    }

    pub fn has_stated_times(self) -> bool {
        Feature::StatedTimes.enabled(self.0)
    }

    pub fn has_imported_orders(self) -> bool {
        Feature::ImportedOrders.enabled(self.0)
    }

    pub fn has_import_files(self) -> bool {
        Feature::ImportFiles.enabled(self.0)
    }

    pub fn has_organiser_logos(self) -> bool {
        Feature::OrganiserLogos.enabled(self.0)
    }

    pub fn has_payment_methods(self) -> bool {
        Feature::PaymentMethods.enabled(self.0)
    }

    pub fn has_questions(self) -> bool {
        Feature::Questions.enabled(self.0)
    }

    pub fn has_discounts(self) -> bool {
        Feature::Discounts.enabled(self.0)
    }

    pub fn has_discount_edits(self) -> bool {
        Feature::DiscountEdits.enabled(self.0)
    }

    pub fn has_following_sales(self) -> bool {
        Feature::FollowingSales.enabled(self.0)
    }

    pub fn has_receipt_customers(self) -> bool {
        Feature::ReceiptCustomers.enabled(self.0)
    }

    pub fn has_receipt_corrections(self) -> bool {
        Feature::ReceiptCorrections.enabled(self.0)
    }

    pub fn has_day_tickets(self) -> bool {
        Feature::DayTickets.enabled(self.0)
    }

    pub fn has_bank_transfers(self) -> bool {
        Feature::BankTransfers.enabled(self.0)
    }

    pub fn has_replaced_gates(self) -> bool {
        Feature::ReplacedGates.enabled(self.0)
    }

    pub fn has_price_rules(self) -> bool {
        Feature::PriceRules.enabled(self.0)
    }
}
