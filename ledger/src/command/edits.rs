//! Changes that name only some fields of an entity. Since version 9 of the cluster.
//!
//! The ledger merges an edit with the stored entity when it applies the entry, so concurrent edits of different fields
//! all stay. The result is the command that replaces the whole entity, whose rules then decide. In an edit, `None` keeps
//! a field, and `Some(None)` removes it.

use serde::{Deserialize, Serialize};

use super::{CategoryEdit, Command, TicketEdit};
use crate::entities::{
    BankAccount, Branding, BrandingChange, Days, Language, Profile, ProfileFields, RoomMode, RoomSecrets, Sellers,
    Webhook,
};
use crate::event_type::EventType;
use crate::id::{CategoryId, ShowId, TicketId, UserId, WebhookId};
use crate::secret::Secret;
use crate::storage::tagged::tagged_fields;
use crate::version::Feature;

/// An edit of one entity.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, allow(clippy::large_enum_variant, reason = "a command boxes it"))]
pub enum Edit {
    /// Rejected if `version` is given and the category has another one.
    Category {
        show: ShowId,
        category: CategoryId,
        version: Option<u64>,
        dates: Dates,
        edit: CategoryEdit,
    },
    Ticket(TicketEdit),
    /// Schedules the price that a ticket has scheduled already.
    NextPrice(TicketId),
    /// The profile of the organiser for whom the actor works.
    Profile(ProfileEdit),
    Branding(BrandingEdit),
    Webhook(WebhookEdit),
    Room(RoomEdit),
    ShowPolicy {
        approval_required: Option<bool>,
        shows_per_organiser_max: Option<u32>,
        sellers: Option<Sellers>,
    },
    Organiser {
        user: UserId,
        approved: Option<bool>,
        shows_max: Option<Option<u32>>,
        /// Travels in [`EditFields`].
        #[serde(skip)]
        bank_transfers: Option<bool>,
    },
    /// The bank account of the organiser for whom the actor works, which it also creates. Since version 12.
    BankAccount(BankAccountEdit),
    /// The cut-off of an open waiting room for accounts. Since version 12.
    RoomCutOff {
        show: ShowId,
        created_before_ms: Option<u64>,
    },
}

tagged_fields! {
    /// The fields that edits have got since their version.
    pub struct EditFields {
        /// The new days of a category. `None` within: all.
        1 => days: Option<Days>, since Feature::DayTickets.since();
        /// An organiser's permission to take bank transfers.
        2 => bank_transfers: bool, since Feature::BankTransfers.since();
        /// The new [rules](crate::entities::AddOnRules) of an add-on, like the next field.
        3 => per_buyer_max: Option<u32>, since Feature::AddOnRules.since();
        4 => sale_end_offset_ms: Option<i64>, since Feature::AddOnRules.since();
        /// The new [remarks](crate::entities::Remarks) of a ticket, like the next field.
        5 => note: Option<String>, since Feature::Listings.since();
        6 => face_value_minor: Option<u64>, since Feature::Listings.since();
        /// The new time of a category's slot, and whether that is closed.
        20 => slot: Option<(u32, u32)>, since Feature::TimedEntry.since();
        21 => is_closed: bool, since Feature::TimedEntry.since();
        /// The new size of the set of each named price of the edit. `None` keeps it.
        22 => sets: Vec<Option<Option<u32>>>, since Feature::TimedEntry.since();
    }
}

impl Edit {
    /// Returns the feature that has brought this kind of edit.
    pub(crate) fn feature(&self) -> Feature {
        match self {
            Edit::BankAccount(_) | Edit::RoomCutOff { .. } => Feature::AccountAndRoomEdits,
            Edit::Ticket(TicketEdit { tagged: Some(tagged), .. }) if tagged.has_listing_fields() => Feature::Listings,
            _ => Feature::Edits,
        }
    }

    pub fn into_command(mut self) -> Command {
        let mut tagged = EditFields::default();
        match &mut self {
            Edit::Category { edit, .. } => {
                tagged.days = edit.days.take();
                tagged.per_buyer_max = edit.per_buyer_max.take();
                tagged.sale_end_offset_ms = edit.sale_end_offset_ms.take();
                tagged.slot = edit.slot.take();
                tagged.is_closed = edit.is_closed.take();
                let sets = Vec::from_iter(edit.prices.iter_mut().flatten().map(|price| price.set_of.take()));
                tagged.sets = sets.iter().any(Option::is_some).then_some(sets);
            }
            Edit::Organiser { bank_transfers, .. } => tagged.bank_transfers = bank_transfers.take(),
            Edit::Ticket(edit) => {
                tagged.note = edit.note.take();
                tagged.face_value_minor = edit.face_value_minor.take();
            }
            _ => {}
        }
        Command::Edit { edit: Box::new(self), tagged }
    }

    /// Returns the edit with the tagged fields that its command carries.
    pub(crate) fn with_fields(&self, tagged: &EditFields) -> Edit {
        let mut whole = self.clone();
        match &mut whole {
            Edit::Category { edit, .. } => {
                edit.days = tagged.days;
                edit.per_buyer_max = tagged.per_buyer_max;
                edit.sale_end_offset_ms = tagged.sale_end_offset_ms;
                edit.slot = tagged.slot;
                edit.is_closed = tagged.is_closed;
                for (price, set_of) in edit.prices.iter_mut().flatten().zip(tagged.sets.iter().flatten()) {
                    price.set_of = *set_of;
                }
            }
            Edit::Organiser { bank_transfers, .. } => *bank_transfers = tagged.bank_transfers,
            Edit::Ticket(edit) => {
                edit.note.clone_from(&tagged.note);
                edit.face_value_minor = tagged.face_value_minor;
            }
            _ => {}
        }
        whole
    }
}

/// The dates of a production that get the change of one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Dates {
    One,
    /// All coming dates, apart from their own values.
    All,
    /// All coming dates get the values of the changed one.
    Overwritten,
}

/// Replaces `field` if the edit has a `new` value for it.
fn merge<T: Clone>(field: &mut T, new: &Option<T>) {
    if let Some(new) = new {
        field.clone_from(new);
    }
}

/// An edit of a profile. An empty text removes its field.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProfileEdit {
    pub name: Option<String>,
    pub legal_name: Option<String>,
    pub address: Option<String>,
    pub tax_number: Option<String>,
    pub contact_email: Option<String>,
    pub terms_url: Option<String>,
    pub privacy_url: Option<String>,
    pub tax_note: Option<String>,
    pub language: Option<Option<Language>>,
}

impl ProfileEdit {
    pub(crate) fn whole(&self, saved: Option<Profile>) -> Command {
        let (mut details, saved) = saved.map(|profile| (profile.details, profile.tagged)).unwrap_or_default();
        merge(&mut details.name, &self.name);
        merge(&mut details.legal_name, &self.legal_name);
        merge(&mut details.address, &self.address);
        merge(&mut details.tax_number, &self.tax_number);
        merge(&mut details.contact_email, &self.contact_email);
        merge(&mut details.terms_url, &self.terms_url);
        merge(&mut details.privacy_url, &self.privacy_url);
        let tax_note = self.tax_note.clone().filter(|note| *note != saved.tax_note.as_deref().unwrap_or_default());
        let language = self.language.unwrap_or(saved.language);
        if tax_note.is_none() && language == saved.language {
            return Command::PutProfile(Box::new(details));
        }
        Command::PutTaggedProfile {
            details: Box::new(details),
            tagged: ProfileFields { tax_note, language, says_online: None },
        }
    }
}

/// An edit of a bank account.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BankAccountEdit {
    pub holder: Option<String>,
    pub iban: Option<String>,
    pub note: Option<String>,
}

impl BankAccountEdit {
    /// Returns the command that sets the account after this edit.
    pub fn whole(&self, saved: Option<BankAccount>) -> Command {
        let mut account = saved.unwrap_or_default();
        merge(&mut account.holder, &self.holder);
        merge(&mut account.iban, &self.iban);
        merge(&mut account.note, &self.note);
        Command::SetBankAccount { account: Some(Box::new(account)), tagged: Default::default() }
    }
}

/// An edit of the shop's name, colour and languages.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BrandingEdit {
    pub name: Option<Option<String>>,
    pub colour: Option<Option<[u8; 3]>>,
    pub languages: Option<Vec<Language>>,
    pub legal_notice_url: Option<Option<String>>,
}

impl BrandingEdit {
    pub(crate) fn whole(&self, saved: Branding) -> Command {
        let (name, colour) = (self.name.clone().unwrap_or(saved.name), self.colour.unwrap_or(saved.colour));
        if let Some(legal_notice_url) =
            self.legal_notice_url.clone().filter(|url| *url != saved.tagged.legal_notice_url)
        {
            let languages = self.languages.clone().or(saved.tagged.languages).unwrap_or_default();
            return Command::SetBranding(BrandingChange::WithLegalNotice { name, colour, languages, legal_notice_url });
        }
        let has_languages = saved.tagged.languages.is_some();
        Command::SetBranding(match self.languages.clone().filter(|new| has_languages || !new.is_empty()) {
            Some(languages) => BrandingChange::WithLanguages { name, colour, languages },
            None => BrandingChange::NameAndColour { name, colour },
        })
    }
}

/// An edit of a webhook.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WebhookEdit {
    pub webhook: WebhookId,
    /// Whether the actor changes it for an organiser, and not as an operator.
    pub is_for_organiser: bool,
    pub url: Option<Secret>,
    pub secret: Option<Secret>,
    pub event_types: Option<Vec<EventType>>,
}

impl WebhookEdit {
    pub(crate) fn whole(&self, saved: Webhook) -> Command {
        let (webhook, secret) = (Some(self.webhook), self.secret.clone());
        let url = self.url.clone().unwrap_or(Secret(saved.url));
        let event_types = self.event_types.clone().unwrap_or(saved.event_types);
        match self.is_for_organiser {
            true => Command::PutOrganiserWebhook { webhook, url, secret, event_types },
            false => Command::PutWebhook { webhook, url, secret, event_types },
        }
    }
}

/// An edit of a waiting room, which it also creates.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoomEdit {
    pub show: ShowId,
    pub mode: RoomMode,
    /// Whether a room that stays in account mode keeps its cut-off, in place of the one in `mode`.
    pub keeps_cut_off: bool,
    pub secrets: RoomSecrets,
}

impl RoomEdit {
    pub(crate) fn whole(&self, saved: Option<RoomMode>) -> Command {
        let mode = match (self.mode, saved) {
            (RoomMode::Account { .. }, Some(saved @ RoomMode::Account { .. })) if self.keeps_cut_off => saved,
            (mode, _) => mode,
        };
        Command::PutRoom { show: self.show, mode, secrets: self.secrets }
    }
}
