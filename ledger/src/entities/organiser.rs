//! An organiser's profile and staff, and who may sell. Since version 7 of the cluster.
//!
//! An organiser has the id of the account that founded it.

use serde::{Deserialize, Serialize};

use crate::id::{RequestId, UserId};
use crate::storage::tagged::tagged_fields;
use crate::version::Feature;

/// The accounts that may put tickets on sale.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Sellers {
    #[default]
    Anybody,
    /// Those that an operator has approved.
    Approved,
}

impl Sellers {
    /// The key of the mark that a new shop has until its sellers are chosen.
    pub(crate) const OPEN_KEY: &[u8] = &[1];
}

/// What an organiser says about themselves. Every text but `name` is empty if it is not given.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProfileDetails {
    /// The name that buyers read.
    pub name: String,
    pub legal_name: String,
    /// The postal address. May have several lines.
    pub address: String,
    pub tax_number: String,
    pub contact_email: String,
    pub terms_url: String,
    pub privacy_url: String,
}

tagged_fields! {
    /// The tagged fields of a profile, which its receipts repeat.
    pub struct ProfileFields {
        /// A line for receipts, such as the reason for an exemption from tax.
        1 => tax_note: String, since Feature::TaxNotes.since();
        /// That of receipts, and of the box office's orders. Without one, a profile has the shop's default, and a receipt is English.
        2 => language: super::language::Language, since Feature::Languages.since();
        /// Its receipts say that a payment was made online. Earlier ones name a card, and keep that. Only an issuer has it.
        3 => says_online: (), since Feature::ReceiptCustomers.since();
    }
}

/// An organiser's profile. Erased with their account.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Profile {
    pub details: ProfileDetails,
    /// The emailed link that confirms the contact address. `None` if that is confirmed or empty.
    pub confirmation: Option<ContactRequest>,
    #[serde(skip)]
    pub tagged: ProfileFields,
}

impl Profile {
    /// Returns the contact address, once it is confirmed.
    pub fn confirmed_contact(&self) -> Option<&str> {
        Some(self.details.contact_email.as_str()).filter(|email| !email.is_empty() && self.confirmation.is_none())
    }
}

/// The request to confirm a contact address. A node signs its link, which the ledger does not store.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContactRequest {
    pub id: RequestId,
    /// The time of the last email.
    pub sent_ms: u64,
    pub expires_ms: u64,
}

/// The role of a member of staff.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum StaffRole {
    Manager,
    BoxOffice,
}

/// Something that a user does for an organiser.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Permission {
    /// To invite and remove staff.
    Staff,
    /// To create and change shows, tickets, gates and the profile.
    Shows,
    /// To refund orders, and to decide requests for a refund.
    Refunds,
    /// To read the takings.
    Sales,
    /// To issue tickets at the box office.
    Issue,
    /// To find orders, and to send their tickets again.
    FindOrders,
    /// To admit holders, and to read the guest list.
    Door,
    /// To see the organiser's shows, with the drafts.
    View,
}

impl StaffRole {
    /// Returns whether the role has a permission. The founder has all.
    pub fn allows(self, permission: Permission) -> bool {
        match permission {
            Permission::Staff => false,
            Permission::Shows | Permission::Refunds | Permission::Sales => self == StaffRole::Manager,
            Permission::Issue | Permission::FindOrders | Permission::Door | Permission::View => true,
        }
    }
}

/// A place on an organiser's staff. It has the id of its invitation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StaffMember {
    pub role: StaffRole,
    pub invited_ms: u64,
    pub status: StaffStatus,
    #[serde(skip)]
    pub tagged: MemberFields,
}

tagged_fields! {
    pub struct MemberFields {
        /// The member has a new role. It applies already, but released clients accept it once.
        1 => may_accept: (), since Feature::NamedOrganisers.since();
    }
}

/// Whether an invitation was accepted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum StaffStatus {
    Invited { email: String, expires_ms: u64 },
    Joined { user: UserId },
}

/// A user's place on the staff of one organiser.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Membership {
    pub invitation: RequestId,
    pub role: StaffRole,
}

/// The emails that an organiser has had sent to addresses of their choice, within a day.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrganiserEmails {
    /// The time of the first one.
    pub since_ms: u64,
    pub count: u32,
}

/// A user, with the organiser for whom their request acts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Principal {
    pub user: UserId,
    pub workplace: Workplace,
}

/// The organiser of a request that names no show or ticket, such as a new show or a list of sales.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Workplace {
    /// The one that the user has chosen last. Released clients, and keys from before version 8, name none.
    Chosen,
    /// The one that a session's request names.
    Named(UserId),
    /// The one for whom an API key was created. The key acts for no other, whatever its request is about.
    OfKey(UserId),
}
