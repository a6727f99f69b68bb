//! The content of an email: subject, paragraphs, a list of tickets and a link.
//!
//! An email has the same content in its plain and in its HTML part. Its name is derived from its event, so a redelivery
//! produces the same email.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_events::order_number::order_number;
use holdfast_language::Locale;
use holdfast_language::t;
use holdfast_ledger::id::{Id, OrderId, ShowId, TicketId, UserId};
use holdfast_model::bank_transfers::PaymentRequestView;
use holdfast_model::bookings::ReceiptView;
use holdfast_model::days::{DayView, named_days};
use holdfast_model::display::ShowNotes;
use holdfast_model::passes::CalendarKey;

use super::format::Details;
use super::origin::Origin;
use super::passes::Pass;
use super::shows::Show;

pub(super) const BUYER: &str = "email-ordered-tickets-address";
pub(super) const SELLER: &str = "You receive this because you sell tickets with this address.";

/// The kind of an email.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Template {
    /// Part of the email's identity and a label of the metrics, so it never changes.
    pub(super) name: &'static str,
    pub(super) limit: Limit,
    /// Its kind, if it tells a buyer of a sold order.
    pub(super) to_buyer: Option<ToBuyer>,
}

/// An email that a seller owes to a buyer. It is not limited if the seller is approved, and otherwise the order records
/// that it was withheld.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum ToBuyer {
    Tickets,
    Cancellation,
    Change,
    Message,
    Reminder,
    Refund,
}

/// Whether emails count towards the daily limit of an unconfirmed address, and in which group.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Limit {
    Never,
    Always(&'static str),
    IfFree(&'static str),
}

impl Template {
    /// For emails about money, and for those whose routes limit the requests.
    pub(super) const fn unlimited(name: &'static str) -> Template {
        Template { name, limit: Limit::Never, to_buyer: None }
    }

    /// For emails that a stranger can cause at no cost.
    pub(super) const fn limited(name: &'static str, group: &'static str) -> Template {
        Template { name, limit: Limit::Always(group), to_buyer: None }
    }

    /// For emails that cost nothing only if their order is free.
    pub(super) const fn limited_if_free(name: &'static str, group: &'static str) -> Template {
        Template { name, limit: Limit::IfFree(group), to_buyer: None }
    }

    pub(super) const fn telling_buyer(self, kind: ToBuyer) -> Template {
        Template { to_buyer: Some(kind), ..self }
    }
}

/// A line of an email's list: a ticket and its price, or a name and its value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct EmailLine {
    pub(super) title: String,
    pub(super) price: String,
    /// The ticket whose code belongs to this line. A ticket that its seller sends has none.
    pub(super) code_of: Option<TicketId>,
}

/// A show, named once, and its tickets.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Group {
    pub(super) name: String,
    pub(super) show: Option<ShowId>,
    /// Empty if it is not known, like the venue.
    pub(super) starts: String,
    pub(super) venue: String,
    pub(super) notes: ShowNotes,
    pub(super) lines: Vec<EmailLine>,
    /// The days that its tickets name, by their numbers.
    pub(super) days: BTreeMap<u32, DayView>,
    /// Whether one of its tickets is for all days.
    has_all_days: bool,
    /// It stands for all dates of a season, and `show` is the first.
    pub(super) is_season: bool,
}

impl Group {
    /// Returns the show of a ticket, without lines.
    pub(super) fn of(details: &Details) -> Group {
        Group {
            name: details.event().into(),
            show: details.seat.show_id,
            starts: details.seat.starts_at.map(|at| details.seat.at_venue(&at).text).unwrap_or_default(),
            venue: details.seat.venue.as_deref().unwrap_or_default().into(),
            notes: ShowNotes::default(),
            lines: Vec::new(),
            days: BTreeMap::new(),
            has_all_days: false,
            is_season: false,
        }
    }

    pub(super) fn add(&mut self, line: EmailLine, details: &Details) {
        self.lines.push(line);
        self.days.extend(details.seat.admits.day_times.iter().map(|day| (day.number, day.clone())));
        self.has_all_days |= details.seat.admits.days.is_none();
    }

    /// Names the days of its tickets, if they all name some.
    pub(super) fn own_days(&self) -> Option<String> {
        named_days(self.days.values()).filter(|_| !self.has_all_days)
    }

    /// Returns the lines below its name.
    #[cfg(not(madsim))]
    pub(super) fn facts(&self) -> Vec<&str> {
        let facts = [&self.starts, &self.notes.doors, &self.venue, &self.notes.seller];
        facts.into_iter().map(String::as_str).filter(|fact| !fact.is_empty()).collect()
    }
}

/// The calendar entry that an email cancels.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct CancelledEntry {
    pub(super) key: CalendarKey,
    pub(super) details: Details,
}

/// How a recipient stops emails of one kind.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Unsubscribe {
    /// On the page at this URL, after signing in.
    Page(String),
    /// With a `POST` to this signed URL (RFC 8058).
    OneClick(String),
}

/// Tickets as an email lists them: those of an order, of one of its sellers, or of a holder.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Purchase {
    /// `None` for a recipient who has not paid. They see neither prices nor the order's number.
    pub(super) order: Option<OrderId>,
    /// The show and its day, for the subject.
    pub(super) event: String,
    pub(super) groups: Vec<Group>,
    pub(super) total: String,
    /// No card pays: the total is 0, or the box office has issued the order.
    pub(super) is_free: bool,
    /// The sellers of the tickets, as far as they are known.
    pub(super) sellers: BTreeSet<UserId>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Paragraph {
    pub(super) text: String,
    /// A user wrote it. It keeps its line breaks, and is set off from the shop's own words.
    pub(super) is_quoted: bool,
}

/// The page to which the email links.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Link {
    pub(super) label: &'static str,
    pub(super) url: String,
    /// The path, if the page needs the recipient's session, and what a guest's link opens there.
    private: Option<(String, Opens)>,
}

/// What the link in an email opens for a guest, and so for anybody to whom they forward it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Opens {
    /// These orders, and those of these tickets.
    Only(Vec<Id>),
    /// All that the guest has. After "Find my tickets", the link also proves the address.
    All,
}

impl Opens {
    pub(super) fn order(order: OrderId) -> Opens {
        Opens::Only(vec![order.0])
    }

    /// Takes the tickets of one order, transfer or notice. The ledger bounds each by what the API accepts in `about`.
    pub(super) fn tickets(tickets: &[TicketId]) -> Opens {
        Opens::Only(tickets.iter().map(|ticket| ticket.0).collect())
    }
}

/// One email, without its recipient.
#[derive(Debug, Clone)]
#[cfg_attr(madsim, allow(dead_code, reason = "the simulator sends no pictures or attachments"))]
pub(super) struct EmailContent {
    /// The language in which it was begun.
    pub(super) locale: Locale,
    pub(super) template: Template,
    /// Template, entity and version. The recipient's id follows if one event has several recipients.
    pub(super) name: String,
    /// Ledger time of the event.
    pub(super) time_ms: u64,
    pub(super) origin: Origin,
    /// The URL of the pages.
    pub(super) site: String,
    pub(super) subject: String,
    /// The subject without the show, which the list names.
    pub(super) heading: String,
    /// The URL of the show's picture. It is decoration, which only the HTML part has.
    pub(super) picture_url: Option<String>,
    pub(super) paragraphs: Vec<Paragraph>,
    pub(super) groups: Vec<Group>,
    /// They follow the groups.
    pub(super) lines: Vec<EmailLine>,
    /// The valid codes of the listed tickets. `None` for an email that carries no codes.
    pub(super) passes: Option<Vec<Pass>>,
    /// The recipient's further tickets for the same shows. A calendar has one entry for a show, so it lists them too.
    pub(super) other_passes: Vec<Pass>,
    pub(super) cancelled_entries: Vec<CancelledEntry>,
    /// The order whose new receipts and credit notes the email carries.
    pub(super) receipts_of: Option<OrderId>,
    /// Those documents, once they have been read.
    pub(super) receipts: Vec<ReceiptView>,
    pub(super) payment_request: Option<PaymentRequestView>,
    /// The shows of the groups, as far as they have been read.
    pub(super) shows: BTreeMap<ShowId, Show>,
    pub(super) link: Option<Link>,
    /// The reason why the recipient gets the email.
    pub(super) reason: &'static str,
    pub(super) unsubscribe: Option<Unsubscribe>,
    /// The organiser's address, to which replies go. `None`: they go to the sender.
    pub(super) reply_to: Option<String>,
    /// It is about an order that costs nothing.
    pub(super) is_free: bool,
    /// A seller who has chosen the daily summary does not get it.
    pub(super) is_in_summary: bool,
    /// The seller whose share of the daily limit it uses. `None`: its group has one limit.
    pub(super) counted_for: Option<UserId>,
    /// The sellers of the tickets that it is about.
    pub(super) sellers: BTreeSet<UserId>,
    /// The order that it is about.
    pub(super) order: Option<OrderId>,
}

/// The event that an email is about, and the URL of the pages.
#[derive(Debug, Clone, Copy)]
pub(super) struct About<'a> {
    pub(super) entity: Id,
    pub(super) version: u64,
    pub(super) time_ms: u64,
    pub(super) origin: Origin,
    /// Without a trailing slash.
    pub(super) site: &'a str,
}

impl EmailContent {
    pub(super) fn new(template: Template, about: About<'_>, subject: String, reason: &'static str) -> EmailContent {
        EmailContent {
            locale: Locale::current(),
            template,
            name: format!("{}.{}.{}", template.name, about.entity, about.version),
            time_ms: about.time_ms,
            origin: about.origin,
            site: about.site.into(),
            heading: subject.clone(),
            subject,
            picture_url: None,
            paragraphs: Vec::new(),
            groups: Vec::new(),
            lines: Vec::new(),
            passes: None,
            other_passes: Vec::new(),
            cancelled_entries: Vec::new(),
            receipts_of: None,
            receipts: Vec::new(),
            payment_request: None,
            shows: BTreeMap::new(),
            link: None,
            reason,
            unsubscribe: None,
            reply_to: None,
            is_free: false,
            is_in_summary: false,
            counted_for: None,
            sellers: BTreeSet::new(),
            order: None,
        }
    }

    pub(super) fn says(mut self, paragraph: impl Into<String>) -> EmailContent {
        self.paragraphs.push(Paragraph { text: paragraph.into(), is_quoted: false });
        self
    }

    /// Adds a quotation of a user's text.
    pub(super) fn quotes(mut self, text: impl Into<String>) -> EmailContent {
        self.paragraphs.push(Paragraph { text: text.into(), is_quoted: true });
        self
    }

    /// Adds a name and its value below the tickets.
    pub(super) fn line(mut self, title: impl Into<String>, value: impl Into<String>) -> EmailContent {
        self.lines.push(EmailLine { title: title.into(), price: value.into(), code_of: None });
        self
    }

    /// Adds the tickets, and for an order their sum and its number.
    pub(super) fn lists(mut self, purchase: Purchase) -> EmailContent {
        if let Some(heading) = self.subject.strip_suffix(&format!(": {}", purchase.event)) {
            self.heading = heading.into();
        }
        (self.is_free, self.groups) = (purchase.is_free, purchase.groups);
        self.sellers = purchase.sellers;
        self.order = self.order.or(purchase.order);
        match purchase.order {
            Some(order) => self
                .line(t!("total"), purchase.total)
                .line(t!("order-number-order-number"), order_number(&order.to_string())),
            None => self,
        }
    }

    /// Links to a page that opens without a session, or that only accounts have.
    pub(super) fn leads(self, label: &'static str, url: String) -> EmailContent {
        EmailContent { link: Some(Link { label, url, private: None }), ..self }
    }

    /// Links to a private page of the recipient, which a guest opens through their link. `path` has no query.
    pub(super) fn leads_in(self, about: About<'_>, label: &'static str, path: &str, opens: Opens) -> EmailContent {
        let link = Link { label, url: format!("{}{path}", about.site), private: Some((path.into(), opens)) };
        EmailContent { link: Some(link), ..self }
    }

    pub(super) fn leads_to_order(self, about: About<'_>, label: &'static str, order: OrderId) -> EmailContent {
        self.leads_in(about, label, &format!("/orders/{order}"), Opens::order(order))
    }

    /// Puts the name on each of its passes before that ticket's line, unless the line has it.
    pub(super) fn with_holders(mut self) -> EmailContent {
        for line in self.groups.iter_mut().flat_map(|group| &mut group.lines) {
            let pass = self.passes.iter().flatten().find(|pass| line.code_of == Some(pass.ticket_id));
            let name = pass.and_then(|pass| pass.holder_name.as_deref()).map(|name| format!("{name} · "));
            if let Some(name) = name.filter(|name| !line.title.starts_with(name.as_str())) {
                line.title.insert_str(0, &name);
            }
        }
        self
    }

    /// Ends with the tickets, and links the buyer to the order.
    pub(super) fn about_order(self, about: About<'_>, label: &'static str, purchase: Purchase) -> EmailContent {
        if let Some(order) = purchase.order {
            return self.lists(purchase).leads_to_order(about, label, order);
        }
        let tickets: Vec<_> = purchase.groups.iter().flat_map(|it| &it.lines).filter_map(|it| it.code_of).collect();
        self.lists(purchase).leads_in(about, label, "/my/tickets", Opens::tickets(&tickets))
    }

    /// Like [`EmailContent::about_order`], with the receipts and credit notes that were issued with the event.
    pub(super) fn about_money(self, about: About<'_>, label: &'static str, purchase: Purchase) -> EmailContent {
        EmailContent { receipts_of: purchase.order, ..self }.about_order(about, label, purchase)
    }

    /// Returns the query by which a node learns what a guest's link is to open; empty if there is no such link.
    pub(super) fn link_query(&self) -> String {
        match self.link.as_ref().and_then(|link| link.private.as_ref()) {
            None => String::new(),
            Some((_, Opens::All)) => "?about=all".into(),
            Some((_, Opens::Only(ids))) => {
                format!("?about={}", ids.iter().map(Id::to_string).collect::<Vec<_>>().join(","))
            }
        }
    }

    /// Returns the email for a guest, who cannot sign in: its link goes through `guest_link`.
    pub(super) fn for_guest(self, guest_link: &str, proves_address: bool) -> EmailContent {
        let Some(Link { label, private: Some((path, _)), .. }) = self.link.clone() else { return self };
        let content = self.says(t!("email-link-below-opens-tickets"));
        let content = if proves_address { content.says(t!("email-link-also-leads-other")) } else { content };
        content.leads(label, format!("{guest_link}&next={}", path.replace('/', "%2F")))
    }

    /// Adds the recipient to the email's name, for an event with several recipients.
    pub(super) fn with_reader(mut self, reader: UserId) -> EmailContent {
        self.name = format!("{}.{reader}", self.name);
        self
    }

    /// Replaces the name, so that several events lead to one email. It has only letters, digits, `.` and `-`.
    pub(super) fn named(self, name: String) -> EmailContent {
        EmailContent { name, ..self }
    }
}
