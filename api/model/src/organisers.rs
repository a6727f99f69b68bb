//! Organisers: their profile, their staff, and how buyers see them.

use holdfast_events::wire::shapes::EntityId;
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::entities::{LogoInfo, Sellers, StaffRole};
use holdfast_ledger::id::{RequestId, UserId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// An organiser's profile, as their staff see it. A member that was not given is absent.
#[serde_with::skip_serializing_none]
#[derive(Default, Serialize, Deserialize, ToSchema)]
#[schema(as = OrganiserProfile)]
#[serde(rename_all = "camelCase")]
pub struct ProfileView {
    /// The id of the account that founded the organiser.
    #[schema(value_type = EntityId)]
    pub id: UserId,
    pub name: Option<String>,
    pub legal_name: Option<String>,
    pub address: Option<String>,
    pub tax_number: Option<String>,
    pub tax_note: Option<String>,
    /// The language of receipts, of the box office's orders and of default names. Absent: the shop's default.
    pub language: Option<String>,
    pub contact_email: Option<String>,
    /// Whether `contactEmail` is confirmed. Only then do buyers see it, and do replies to emails go to it.
    pub contact_confirmed: bool,
    pub terms_url: Option<String>,
    pub privacy_url: Option<String>,
    pub logo: Option<LogoView>,
}

/// The seller of an organised show's tickets, from the organiser's profile.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = ShowSeller)]
#[serde(rename_all = "camelCase")]
pub struct SellerView {
    pub name: String,
    pub legal_name: Option<String>,
    pub address: Option<String>,
    /// Present once it is confirmed.
    pub contact_email: Option<String>,
    pub terms_url: Option<String>,
    pub privacy_url: Option<String>,
    pub logo: Option<LogoView>,
}

/// A JPEG file with a white background, of at most 480 by 96 pixels.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = Logo)]
pub struct LogoView {
    pub url: String,
    pub width: u32,
    pub height: u32,
}

impl LogoView {
    /// Returns the logo whose file is served at `path`.
    pub fn new(path: &str, logo: LogoInfo) -> LogoView {
        LogoView { url: format!("{path}?v={}", logo.version), width: logo.width, height: logo.height }
    }
}

/// A `manager` can do everything except change the staff. `box_office` issues tickets, finds and resends orders, and
/// admits holders.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = StaffRole)]
#[serde(rename_all = "snake_case")]
pub enum RoleName {
    Manager,
    BoxOffice,
}

impl RoleName {
    /// Returns the role as people read it.
    pub fn label(&self) -> &'static str {
        match self {
            RoleName::Manager => "Manager",
            RoleName::BoxOffice => "Box office",
        }
    }
}

holdfast_events::same_variants!(RoleName, StaffRole: Manager, BoxOffice);

/// Whether an invitation was accepted.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = StaffStatus)]
#[serde(rename_all = "snake_case")]
pub enum StaffStatusName {
    Invited,
    Expired,
    Active,
}

/// A member of staff, or an invitation.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = StaffMember)]
#[serde(rename_all = "camelCase")]
pub struct StaffView {
    /// The same before and after the invitation is accepted.
    #[schema(value_type = EntityId)]
    pub id: RequestId,
    /// The invited address, or the current one of the member's account.
    pub email: String,
    pub role: RoleName,
    pub status: StaffStatusName,
    /// The member's account.
    #[schema(value_type = Option<EntityId>)]
    pub user_id: Option<UserId>,
    /// Whether the member has confirmed their address.
    pub verified: Option<bool>,
    /// The end of an invitation.
    pub expires_at: Option<Rfc3339>,
    /// Accepts the invitation. Only the response that creates it has the token.
    pub token: Option<String>,
}

/// An organiser on whose staff the caller is.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = Membership)]
#[serde(rename_all = "camelCase")]
pub struct MembershipView {
    #[schema(value_type = EntityId)]
    pub organiser_id: UserId,
    /// The name in their profile, or else the address of their account.
    pub name: String,
    pub role: RoleName,
    /// Whether this is the caller's workplace: the organiser whose shows and sales are theirs in lists, and for whom they
    /// create new ones.
    pub current: bool,
}

/// What an account does as a seller, if that is not the default.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = SellerStanding)]
#[serde(rename_all = "camelCase")]
pub struct StandingView {
    /// Whether the shop's policy lets the caller's workplace put tickets on sale.
    pub may_sell: bool,
    /// Whether the account itself has created shows or listed tickets.
    pub has_listings: bool,
    pub staff_of: Vec<MembershipView>,
}

/// The accounts that may put tickets on sale: `anybody`, or those that an operator has `approved`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = Sellers)]
#[serde(rename_all = "snake_case")]
pub enum SellersName {
    #[default]
    Anybody,
    Approved,
}

holdfast_events::same_variants!(SellersName, Sellers: Anybody, Approved);
