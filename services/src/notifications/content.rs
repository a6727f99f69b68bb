//! The words of mails: subject, paragraphs, a list and a link.
//!
//! A letter has the same content in its plain and in its HTML part. Its name follows from its occasion, so a letter
//! that is written again is the same one.

use holdfast_events::order_number::order_number;
use holdfast_ledger::id::{Id, OrderId, TicketId, UserId};
use xxhash_rust::xxh3::xxh3_64;

/// The kind of a letter. Its name is part of the letter's identity and never changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Template {
    Locked,
    Confirmed,
    Expired,
    Refunded,
    PartlyRefunded,
    RefundFailed,
    ChargedBack,
    RefundRefused,
    Corrected,
    Sale,
    SaleRefunded,
    PriceChanged,
    Offer,
    Reset,
    Verification,
    Unavailable,
    KeyCreated,
}

impl Template {
    pub(super) const ALL: [Template; 17] = [
        Template::Locked,
        Template::Confirmed,
        Template::Expired,
        Template::Refunded,
        Template::PartlyRefunded,
        Template::RefundFailed,
        Template::ChargedBack,
        Template::RefundRefused,
        Template::Corrected,
        Template::Sale,
        Template::SaleRefunded,
        Template::PriceChanged,
        Template::Offer,
        Template::Reset,
        Template::Verification,
        Template::Unavailable,
        Template::KeyCreated,
    ];

    pub(super) fn name(self) -> &'static str {
        match self {
            Template::Locked => "locked",
            Template::Confirmed => "confirmed",
            Template::Expired => "expired",
            Template::Refunded => "refunded",
            Template::PartlyRefunded => "partly-refunded",
            Template::RefundFailed => "refund-failed",
            Template::ChargedBack => "charged-back",
            Template::RefundRefused => "refund-refused",
            Template::Corrected => "corrected",
            Template::Sale => "sale",
            Template::SaleRefunded => "sale-refunded",
            Template::PriceChanged => "price-changed",
            Template::Offer => "offer",
            Template::Reset => "reset",
            Template::Verification => "verification",
            Template::Unavailable => "unavailable",
            Template::KeyCreated => "key-created",
        }
    }
}

/// A line of a letter's list: a ticket and its price, or a name and its value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Line {
    pub(super) title: String,
    pub(super) price: String,
}

/// The tickets of an order, or those of one of its sellers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Purchase {
    pub(super) order: OrderId,
    /// The event and its day, for the subject.
    pub(super) event: String,
    pub(super) lines: Vec<Line>,
    pub(super) total: String,
    /// The total is 0, so nobody pays.
    pub(super) is_free: bool,
}

/// The page to which the letter leads.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Link {
    pub(super) label: &'static str,
    pub(super) url: String,
}

/// One letter, without its reader.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Letter {
    pub(super) template: Template,
    /// Template, entity and version. The reader's id follows if one event has several readers.
    pub(super) name: String,
    /// Ledger time of the event.
    pub(super) time_ms: u64,
    pub(super) subject: String,
    pub(super) paragraphs: Vec<String>,
    pub(super) lines: Vec<Line>,
    pub(super) link: Option<Link>,
    /// The reason why the reader gets the letter.
    pub(super) reason: &'static str,
    /// The page on which the reader stops letters of this kind.
    pub(super) unsubscribe: Option<String>,
    /// The buyer's order to which the link leads.
    order: Option<OrderId>,
    /// It is about an order that costs nothing.
    pub(super) is_free: bool,
}

/// The event that a letter is about, and the address of the pages.
#[derive(Debug, Clone, Copy)]
pub(super) struct About<'a> {
    pub(super) entity: Id,
    pub(super) version: u64,
    pub(super) time_ms: u64,
    /// Without a slash at its end.
    pub(super) site: &'a str,
}

const BUYER: &str = "You receive this because you ordered tickets with this address.";
const SELLER: &str = "You receive this because you sell tickets with this address.";
const RESERVED: &str = "If your bank still shows an amount, it is only reserved and will be released.";
const MAY_HAVE_PAID: &str = "We have had an outage, and are checking the payments from that time. If you have paid for this \
    order, you will get either your tickets, with another email, or your money back.";
const ACCOUNT: &str = "You receive this because somebody, probably you, asked for it. If it was not you, nothing has changed: \
    you can ignore this mail.";

impl Letter {
    fn new(template: Template, about: About<'_>, subject: String, reason: &'static str) -> Letter {
        let name = format!("{}.{}.{}", template.name(), about.entity, about.version);
        let (paragraphs, lines) = (Vec::new(), Vec::new());
        Letter {
            template,
            name,
            time_ms: about.time_ms,
            subject,
            paragraphs,
            lines,
            link: None,
            reason,
            unsubscribe: None,
            order: None,
            is_free: false,
        }
    }

    fn says(mut self, paragraph: impl Into<String>) -> Letter {
        self.paragraphs.push(paragraph.into());
        self
    }

    /// Adds the tickets of an order, their sum, and the order's number.
    fn lists(mut self, purchase: Purchase) -> Letter {
        self.is_free = purchase.is_free;
        self.lines = purchase.lines;
        self.lines.push(Line { title: "Total".into(), price: purchase.total });
        self.lines.push(Line { title: "Order number".into(), price: order_number(&purchase.order.to_string()) });
        self
    }

    fn leads(mut self, label: &'static str, url: String) -> Letter {
        self.link = Some(Link { label, url });
        self
    }

    /// Ends with the tickets, and leads the buyer to the order.
    fn about_order(self, about: About<'_>, label: &'static str, purchase: Purchase) -> Letter {
        let url = format!("{}/orders/{}", about.site, purchase.order);
        Letter { order: Some(purchase.order), ..self }.lists(purchase).leads(label, url)
    }

    /// Returns the letter for a guest, who cannot sign in: its link to the order goes through `guest_link`.
    pub(super) fn for_guest(&self, guest_link: &str) -> Letter {
        let (Some(order), Some(link)) = (self.order, &self.link) else { return self.clone() };
        self.clone()
            .says("The link below opens your order without a password. Keep this email, and do not pass it on.")
            .leads(link.label, format!("{guest_link}&next=%2Forders%2F{order}"))
    }

    /// Adds the reader to the letter's name, because its event has several.
    pub(super) fn with_reader(mut self, reader: UserId) -> Letter {
        self.name = format!("{}.{reader}", self.name);
        self
    }

    pub(super) fn locked(about: About<'_>, purchase: Purchase, span: &str) -> Letter {
        let subject = format!("Held for {span}: {}", purchase.event);
        if purchase.is_free {
            return Letter::new(Template::Locked, about, subject, BUYER)
                .says(format!("These free tickets are held for you for {span}."))
                .says("If you do not confirm your order in this time, others can have them.")
                .about_order(about, "Confirm now", purchase);
        }
        Letter::new(Template::Locked, about, subject, BUYER)
            .says(format!(
                "These tickets are held for you for {span}. Nobody else can buy them, and their price is fixed."
            ))
            .says("If you do not pay in this time, they go back on sale and you pay nothing.")
            .about_order(about, "Pay now", purchase)
    }

    pub(super) fn confirmed(about: About<'_>, purchase: Purchase) -> Letter {
        let thanks = if purchase.is_free { "Thank you for your order." } else { "Thank you for your payment." };
        Letter::new(Template::Confirmed, about, format!("Your tickets: {}", purchase.event), BUYER)
            .says(format!("{thanks} These tickets are yours."))
            .about_order(about, "Show your tickets", purchase)
    }

    /// `is_restored`: the ledger was restored since the order was placed, and may have lost its payment.
    pub(super) fn expired(about: About<'_>, purchase: Purchase, is_restored: bool) -> Letter {
        let letter = Letter::new(Template::Expired, about, format!("No longer held: {}", purchase.event), BUYER);
        let letter = match (purchase.is_free, is_restored) {
            (true, _) => letter.says("Your time to confirm has run out, so others can have these tickets."),
            (false, false) => letter
                .says("Your time to pay has run out, so these tickets are on sale again. You have paid nothing.")
                .says(RESERVED),
            (false, true) => {
                letter.says("Your time to pay has run out, so these tickets are no longer held.").says(MAY_HAVE_PAID)
            }
        };
        letter.about_order(about, "Show the order", purchase)
    }

    /// Returns the email about a lock that has ended with its seller's account or listing.
    pub(super) fn unavailable(about: About<'_>, purchase: Purchase, is_restored: bool) -> Letter {
        let letter =
            Letter::new(Template::Unavailable, about, format!("No longer available: {}", purchase.event), BUYER)
                .says("Tickets of this order are no longer for sale, so the order is cancelled.");
        let letter = match (purchase.is_free, is_restored) {
            (true, _) => letter,
            (false, false) => letter.says(format!("You have paid nothing. {RESERVED}")),
            (false, true) => letter.says(MAY_HAVE_PAID),
        };
        letter.about_order(about, "Show the order", purchase)
    }

    pub(super) fn refunded(about: About<'_>, purchase: Purchase) -> Letter {
        let total = &purchase.total;
        Letter::new(Template::Refunded, about, format!("Refunded: {}", purchase.event), BUYER)
            .says(format!("We have given back {total}. Your bank may take a few days to show it."))
            .says("These tickets are no longer valid.")
            .about_order(about, "Show the order", purchase)
    }

    /// `refunded`: the sum of all refunds so far.
    pub(super) fn partly_refunded(about: About<'_>, purchase: Purchase, refunded: &str) -> Letter {
        let total = &purchase.total;
        Letter::new(Template::PartlyRefunded, about, format!("Partly refunded: {}", purchase.event), BUYER)
            .says(format!("We have given back {refunded} of {total}. Your bank may take a few days to show it."))
            .says("Your tickets stay valid.")
            .about_order(about, "Show the order", purchase)
    }

    pub(super) fn refund_failed(about: About<'_>, purchase: Purchase) -> Letter {
        Letter::new(Template::RefundFailed, about, format!("Your refund is delayed: {}", purchase.event), BUYER)
            .says("We tried to give your money back, and your bank did not take it.")
            .says("We know about it and will try again. You do not have to do anything.")
            .about_order(about, "Show the order", purchase)
    }

    /// Returns the mail about a dispute that the buyer has won. Its name has no version, because later changes of the
    /// payment are no news.
    pub(super) fn charged_back(about: About<'_>, purchase: Purchase) -> Letter {
        let subject = format!("Money back from your bank: {}", purchase.event);
        let letter = Letter::new(Template::ChargedBack, about, subject, BUYER)
            .says("You disputed this payment, and your bank has given you the money back.")
            .says("These tickets are no longer valid.")
            .about_order(about, "Show the order", purchase);
        Letter { name: format!("{}.{}", Template::ChargedBack.name(), about.entity), ..letter }
    }

    /// `reason`: the operator's words, if there are any.
    pub(super) fn refund_refused(about: About<'_>, purchase: Purchase, reason: Option<&str>) -> Letter {
        let mut letter = Letter::new(Template::RefundRefused, about, format!("No refund: {}", purchase.event), BUYER)
            .says("You have asked for your money back. We cannot refund this order.");
        if let Some(reason) = reason {
            letter = letter.says(format!("The reason: {reason}"));
        }
        letter.says("Your tickets stay valid.").about_order(about, "Show the order", purchase)
    }

    /// Returns the email about a correction. Its name follows from the tickets' present state, so the events of all
    /// tickets of an order lead to one email. `revision` tells a return to earlier details from a repeat.
    pub(super) fn corrected(about: About<'_>, purchase: Purchase, revision: u64) -> Letter {
        let words: String = purchase.lines.iter().map(|line| format!("{}\n", line.title)).collect();
        let name = format!("corrected.{}.{:016x}", purchase.order, xxh3_64(words.as_bytes()).wrapping_add(revision));
        let letter = Letter::new(Template::Corrected, about, format!("Changed: {}", purchase.event), BUYER)
            .says("The seller has changed the date, the place or the seats of your tickets. This is how they are now.")
            .about_order(about, "Show your tickets", purchase);
        Letter { name, ..letter }
    }

    pub(super) fn sale(about: About<'_>, purchase: Purchase) -> Letter {
        let state = if purchase.is_free { "taken, free of charge" } else { "sold and paid for" };
        Letter::new(Template::Sale, about, format!("Sold: {}", purchase.event), SELLER)
            .says(format!("These tickets of yours are {state}."))
            .lists(purchase)
            .leads("Show your sales", format!("{}/sell/sales", about.site))
    }

    pub(super) fn sale_refunded(about: About<'_>, purchase: Purchase) -> Letter {
        Letter::new(Template::SaleRefunded, about, format!("Sale refunded: {}", purchase.event), SELLER)
            .says("The buyer of these tickets has got the money back.")
            .says("The tickets are off sale. You can put them on sale again.")
            .lists(purchase)
            .leads("Show your listings", format!("{}/sell", about.site))
    }

    pub(super) fn price_changed(about: About<'_>, ticket: TicketId, event: &str, line: Line) -> Letter {
        let subject = format!("Now {}: {event}", line.price);
        let reason = "You receive this because you watch this ticket. You can stop that on its page.";
        let letter = Letter::new(Template::PriceChanged, about, subject, reason)
            .says("The price of a ticket that you watch has changed.");
        letter.about_ticket(about, "Show the ticket", ticket, line)
    }

    pub(super) fn offer(about: About<'_>, ticket: TicketId, event: &str, line: Line, span: &str) -> Letter {
        let reason =
            "You receive this because you are in the line for this ticket. You can leave the line on its page.";
        let letter = Letter::new(Template::Offer, about, format!("It is your turn: {event}"), reason)
            .says(format!("The ticket that you are waiting for is free again. It is kept for you for {span}."))
            .says("After that it is offered to the next in line.");
        letter.about_ticket(about, "Buy it", ticket, line)
    }

    /// Ends the mail with a ticket and a link to its page, where the reader can also stop such mails.
    fn about_ticket(mut self, about: About<'_>, label: &'static str, ticket: TicketId, line: Line) -> Letter {
        let url = format!("{}/tickets/{ticket}", about.site);
        self.lines = vec![line];
        self.unsubscribe = Some(url.clone());
        self.leads(label, url)
    }

    pub(super) fn reset(about: About<'_>, url: String, span: &str) -> Letter {
        Letter::new(Template::Reset, about, "Choose a new password".into(), ACCOUNT)
            .says(format!("With this link you can choose a new password. It works once, and for {span}."))
            .leads("Choose a new password", url)
    }

    pub(super) fn key_created(about: About<'_>) -> Letter {
        let reason = "You receive this because your account has this address.";
        Letter::new(Template::KeyCreated, about, "A new API key for your account".into(), reason)
            .says("An API key was created for your account. A program that has it can act in your name.")
            .says("If you did not create it, revoke it and change your password.")
            .leads("Show your keys", format!("{}/account", about.site))
    }

    pub(super) fn verification(about: About<'_>, url: String, span: &str) -> Letter {
        Letter::new(Template::Verification, about, "Is this your address?".into(), ACCOUNT)
            .says(format!("With this link you confirm that this is your address. It works once, and for {span}."))
            .leads("Confirm the address", url)
    }
}
