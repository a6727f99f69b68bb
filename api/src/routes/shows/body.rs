//! The request body with a show's details. Omitted members are unchanged, and `null` removes one.

use holdfast_intake::moment::Zone;
use holdfast_intake::text::tidy;
use holdfast_ledger::command::{ChangeFields, DateDetails, ShowChange};
use holdfast_ledger::entities::{
    BankTerms, Question, Show, ShowDetails, ShowExtras, ShowFields, ShowStatus, TaxRate, TaxRateError,
};
use holdfast_ledger::identity::normalised;
use holdfast_ledger::limits::{
    CAPACITY_MAX, DAYS_TO_PAY_MAX, DESCRIPTION_CHARS_MAX, REFUND_RULE_CHARS_MAX, TEXT_CHARS_MAX,
};
use holdfast_ledger::money::Currency;
use holdfast_ledger::show_times::lasts_several_days;

use super::questions::{self, QuestionBody};
use super::slots;
use crate::routes::door::entry_window::day_break_ms;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Raw, filled, request};
use crate::wire::shapes::{CurrencyCode, EntityId, Time};

/// The maximum of the per-buyer ticket limit.
pub(super) const TICKETS_PER_BUYER_MAX: u32 = 10_000;
/// The longest time before its show at which a sale can start, and still follow that show's start.
const FOLLOWING_SALE_MS_MAX: u64 = 2 * 24 * 3_600_000;

request! {
    /// The details of a show. A new show needs `name`, `venue`, `timeZone`, `startsAt` and `currency`.
    #[schema(as = ShowDetails, example = json!({
        "name": "Hamlet", "venue": "Old Vic, London", "timeZone": "Europe/London", "startsAt": "2031-04-10T19:30",
        "currency": "GBP",
    }))]
    #[serde(rename_all = "camelCase")]
    pub struct ShowBody<'a> {
        name: Change<String>,
        venue: Change<String>,
        city: Change<String>,
        /// The street address of the venue. A new venue or city removes it, unless it is sent too.
        address: Change<String>,
        /// One of the organiser's productions. Without it, a new show begins its own.
        production_id: Option<EntityId>,
        /// Tickets admit until then, and once a day if the show lasts more than 24 hours.
        ends_at: Change<Time>,
        /// The most standing tickets on each day, in all categories together. Seats and add-ons do not count.
        #[schema(maximum = 1_000_000)]
        capacity: Change<u32>,
        /// Lets buyers pay by bank transfer, and `null` ends that. The organiser needs an operator's permission.
        bank_transfer: Change<BankTermsBody>,
        /// `true`: the checkout asks for the buyer's name. It stands for the first question of kind `name` per `order`.
        asks_name: Change<bool>,
        /// All that the checkout asks, up to 10. A published show hides a question that is left out, and keeps its answers.
        questions: Change<Vec<QuestionBody>>,
        /// With a new name. `true`: buyers get something else, so the show is moved. Otherwise the name is a correction.
        is_other_event: Option<bool>,
        /// `true`: a new venue, city or address names the same place, so the show is not moved.
        is_correction: Option<bool>,
        /// The tax rate of new categories, in percent. Categories that have the old rate follow a change.
        tax_rate: Change<String>,
        /// The seller's name as buyers see it.
        organiser_name: Change<String>,
        /// The time zone of the venue, such as `Europe/London`. Times without an offset are in this zone.
        time_zone: Change<String>,
        /// A new start shifts `doorsAt`, `endsAt`, `saleEndsAt`, `refundsEndAt` and `transfersEndAt` by the same amount, unless they
        /// are sent too. Without `allDates`, the end moves by the venue's clocks, also if they change during the show.
        /// In a show with slots, a new start on the same day and without `allDates` shifts only `doorsAt`.
        starts_at: Change<Time>,
        /// It cannot be changed.
        currency: Option<CurrencyCode>,
        doors_at: Change<Time>,
        /// Without it, the sale starts when the show is published.
        sale_starts_at: Change<Time>,
        /// A sale that has not begun, and starts within two days of the show, moves with a new start, unless this is `false`
        /// or `saleStartsAt` is sent too. Other dates keep their sales.
        sale_follows_start: Option<bool>,
        /// Without it, the sale ends when the show starts, or with its last slot. A show of several days gets its `endsAt`,
        /// and the sale follows that.
        sale_ends_at: Change<Time>,
        /// Up to 4,000 characters, in several lines.
        description: Change<String>,
        /// Up to 1,000 characters, which buyers read before they pay.
        refund_rule: Change<String>,
        /// Buyers may request a refund until then. Without it, there is no deadline.
        refunds_end_at: Change<Time>,
        /// Without it, transfers and resale end when the show starts. A show of several days gets its `endsAt`, as for the sale.
        transfers_end_at: Change<Time>,
        /// `false`: buyers cannot resell their tickets. `true` by default.
        resale_allowed: Change<bool>,
        /// The maximum number of tickets that one buyer may have locked or bought; 8 by default. Each new guest is a new
        /// buyer, so set `requiresVerifiedAccount` where this limit matters.
        #[schema(minimum = 1, maximum = 10_000)]
        tickets_per_buyer_max: Change<u32>,
        /// `true`: only accounts with a verified email address may buy.
        requires_verified_account: Change<bool>,
    }
}

request! {
    /// The terms of a show's bank transfers. An omitted field keeps its value.
    #[schema(as = NewBankTerms)]
    #[serde(rename_all = "camelCase")]
    struct BankTermsBody<'a> {
        /// 7 by default.
        #[schema(minimum = 1, maximum = 60)]
        days_to_pay: Option<u32>,
        /// The share of each category that may await a transfer; 25 by default.
        #[schema(minimum = 1, maximum = 100)]
        percent_max: Option<u32>,
    }
}

impl ShowBody<'_> {
    /// Returns the details and the currency of a new show.
    pub fn new_show(&self) -> Result<(DateDetails, Currency, ShowFields), ApiError> {
        let mut errors = FieldErrors::default();
        let required =
            [(self.name, "name"), (self.venue, "venue"), (self.time_zone, "timeZone"), (self.starts_at, "startsAt")];
        for (raw, field) in required {
            errors.require(raw, field, "A new show needs this field");
        }
        let currency = errors.require(self.currency(), "currency", "Currency must be an ISO 4217 code such as USD");
        let mut date = self.applied_to_date(DateDetails::default(), false, false, &mut errors);
        let end_ms = end_of_festival(&date.details, &date.extras);
        date.details.sale_ends_ms = date.details.sale_ends_ms.or(end_ms);
        date.details.transfers_end_ms = date.details.transfers_end_ms.or(end_ms);
        let mut questions = questions::read(self.questions, &[], &mut errors).filter(|questions| !questions.is_empty());
        // A copy of a show that has only the flag needs no newer cluster.
        date.extras.asks_name |= questions.take_if(|questions| *questions == [Question::implied()]).is_some();
        let tax_rate = tax_rate(filled(self.tax_rate), &mut errors).filter(|rate| *rate != TaxRate::ZERO);
        let capacity = self.capacity(&mut errors).flatten();
        let bank_transfer = self.bank_terms(None, &mut errors).flatten();
        let clock_change = slots::clock_change(&date.details);
        let tagged = ShowFields { tax_rate, questions, capacity, bank_transfer, clock_change, ..ShowFields::default() };
        errors.settle(currency.map(|currency| (date, currency, tagged)))
    }

    /// Returns this change of a show.
    pub fn change(&self, show: &Show, now_ms: u64, all_dates: bool) -> Result<(ShowChange, ChangeFields), ApiError> {
        let mut errors = FieldErrors::default();
        if self.currency.is_some() && self.currency() != Some(show.currency) {
            errors.add("currency", "currency_differs", "A show keeps its currency");
        }
        let saved = DateDetails { details: show.details.clone(), extras: show.extras.clone(), production: None };
        let is_correction = errors.flag(self.is_correction, "isCorrection");
        let mut date = self.applied_to_date(saved, is_correction, all_dates, &mut errors);
        if !all_dates && slots::keeps_times(show, &date.details) {
            let (was, new) = (&show.details, &mut date.details);
            for (sent, saved_ms, ms) in [
                (self.ends_at, show.extras.ends_ms, &mut date.extras.ends_ms),
                (self.sale_ends_at, was.sale_ends_ms, &mut new.sale_ends_ms),
                (self.refunds_end_at, was.refunds_end_ms, &mut new.refunds_end_ms),
                (self.transfers_end_at, was.transfers_end_ms, &mut new.transfers_end_ms),
            ] {
                *ms = if sent.is_none() { saved_ms } else { *ms };
            }
        }
        let old_end_ms = end_of_festival(&show.details, &show.extras);
        let end_ms = end_of_festival(&date.details, &date.extras);
        for (sent, saved_ms, ms) in [
            (self.sale_ends_at, show.details.sale_ends_ms, &mut date.details.sale_ends_ms),
            (self.transfers_end_at, show.details.transfers_end_ms, &mut date.details.transfers_end_ms),
        ] {
            if sent.is_none() && saved_ms == old_end_ms {
                *ms = end_ms;
            }
        }
        let may_follow = self.sale_follows_start.is_none() || errors.flag(self.sale_follows_start, "saleFollowsStart");
        let follows = may_follow && self.sale_starts_at.is_none();
        let moved_sale_ms = following_sale_ms(show, date.details.starts_ms, now_ms).filter(|_| follows);
        date.details.sale_starts_ms = moved_sale_ms.or(date.details.sale_starts_ms);
        let rate = self.tax_rate.map(|_| tax_rate(filled(self.tax_rate), &mut errors).unwrap_or_default());
        let tax_rate = rate.filter(|rate| *rate != show.tax_rate());
        let mut questions = questions::read(self.questions, &show.all_questions(), &mut errors);
        if let Some(questions) = &mut questions {
            if self.asks_name.is_some() {
                questions::follow_flag(questions, date.extras.asks_name);
            }
            date.extras.asks_name = questions.iter().any(Question::asks_buyer_name);
        }
        // `asksName` alone stores no questions.
        let is_flag =
            |it: &[Question]| show.tagged.questions.is_none() && it.iter().all(|it| *it == Question::implied());
        let questions = questions.filter(|questions| *questions != show.questions() && !is_flag(questions));
        let tagged = ChangeFields {
            tax_rate,
            questions,
            capacity: self.capacity(&mut errors).filter(|capacity| *capacity != show.capacity()),
            bank_transfer: self.bank_terms(show.bank_terms(), &mut errors).filter(|terms| *terms != show.bank_terms()),
            is_correction: is_correction.then_some(()),
            clock: slots::new_clock(&show.details, &date.details),
            sale_has_followed: (all_dates && moved_sale_ms.is_some()).then_some(()),
            ..ChangeFields::default()
        };
        let is_other_event = errors.flag(self.is_other_event, "isOtherEvent");
        errors.settle(Some((ShowChange { date, is_other_event, terms: None }, tagged)))
    }

    fn applied_to_date(
        &self,
        saved: DateDetails,
        is_correction: bool,
        all_dates: bool,
        errors: &mut FieldErrors,
    ) -> DateDetails {
        let DateDetails { details: was, mut extras, .. } = saved;
        let details = self.applied(was.clone(), errors);
        let is_left = |was: &str, new: &str| !is_correction && !was.is_empty() && normalised(was) != normalised(new);
        if self.address.is_some() || is_left(&was.venue, &details.venue) || is_left(&was.city, &details.city) {
            let sent = errors.optional(filled(self.address), fields::text, "address", "Must be a string");
            extras.address = tidy(&sent.unwrap_or_default());
            errors.check_length(&extras.address, "address", TEXT_CHARS_MAX);
        }
        let zone = details.zone.as_deref().and_then(|name| Zone::read(name).ok());
        // The other dates would take the hour that a change of the clocks adds to this one.
        let clocks = zone.clone().filter(|_| !all_dates && details.zone == was.zone).unwrap_or_else(Zone::utc);
        extras.ends_ms = match self.ends_at {
            None => extras.ends_ms.map(|ms| clocks.moved(ms, was.starts_ms, details.starts_ms)),
            raw => errors.time_ms(filled(raw), "endsAt", zone.as_ref()),
        };
        extras.day_break_ms = extras.ends_ms.map_or(0, |_| day_break_ms(&details));
        if self.asks_name.is_some() {
            extras.asks_name = errors.flag(filled(self.asks_name), "asksName");
        }
        let production = filled(self.production_id)
            .and_then(|raw| errors.require(fields::id(Some(raw)), "productionId", "Must be the id of a production"));
        DateDetails { details, extras, production }
    }

    fn capacity(&self, errors: &mut FieldErrors) -> Option<Option<u32>> {
        fields::changed(self.capacity, |raw| raw.and_then(|_| errors.number(raw, "capacity", 0..=CAPACITY_MAX)))
    }

    fn bank_terms(&self, saved: Option<BankTerms>, errors: &mut FieldErrors) -> Option<Option<BankTerms>> {
        let saved = saved.unwrap_or_default();
        let read = |sent: BankTermsBody, errors: &mut FieldErrors| {
            let mut number = |raw: Raw, field, max| raw.and_then(|_| errors.number(raw, field, 1..=max));
            Some(BankTerms {
                days_to_pay: number(sent.days_to_pay, "daysToPay", DAYS_TO_PAY_MAX).unwrap_or(saved.days_to_pay),
                percent_max: number(sent.percent_max, "percentMax", 100).unwrap_or(saved.percent_max),
            })
        };
        fields::changed(self.bank_transfer, |raw| errors.object("bankTransfer", raw?, read))
    }

    fn currency(&self) -> Option<Currency> {
        fields::text(self.currency)?.parse().ok()
    }

    fn applied(&self, mut details: ShowDetails, errors: &mut FieldErrors) -> ShowDetails {
        for (raw, field, text) in [(self.name, "name", &mut details.name), (self.venue, "venue", &mut details.venue)] {
            if raw.is_some() {
                *text = errors.line(raw, field, TEXT_CHARS_MAX).unwrap_or_default();
            }
        }
        let short_texts = [
            (self.city, "city", &mut details.city),
            (self.organiser_name, "organiserName", &mut details.organiser_name),
        ];
        for (raw, field, text) in short_texts.into_iter().filter(|(raw, ..)| raw.is_some()) {
            *text = tidy(&errors.optional(filled(raw), fields::text, field, "Must be a string").unwrap_or_default());
            errors.check_length(text, field, TEXT_CHARS_MAX);
        }
        let long_texts = [
            (self.description, "description", DESCRIPTION_CHARS_MAX, &mut details.description),
            (self.refund_rule, "refundRule", REFUND_RULE_CHARS_MAX, &mut details.refund_rule),
        ];
        for (raw, field, characters_max, text) in long_texts.into_iter().filter(|(raw, ..)| raw.is_some()) {
            let sent = errors.optional(filled(raw), fields::text, field, "Must be a string").unwrap_or_default();
            *text = sent.lines().map(tidy).collect::<Vec<_>>().join("\n").trim().to_string();
            errors.check_length(text, field, characters_max);
        }
        if self.tickets_per_buyer_max.is_some() {
            let (raw, bounds) = (filled(self.tickets_per_buyer_max), 1..=TICKETS_PER_BUYER_MAX);
            details.tickets_per_buyer_max = raw.and_then(|_| errors.number(raw, "ticketsPerBuyerMax", bounds));
        }
        if self.requires_verified_account.is_some() {
            details.verified_only = errors.flag(filled(self.requires_verified_account), "requiresVerifiedAccount");
        }
        if self.resale_allowed.is_some() {
            let raw = filled(self.resale_allowed);
            details.resale_forbidden = raw.is_some() && !errors.flag(raw, "resaleAllowed");
        }
        self.apply_times(&mut details, errors);
        details
    }

    fn apply_times(&self, details: &mut ShowDetails, errors: &mut FieldErrors) {
        let zone = match self.time_zone {
            None => details.zone.as_deref().and_then(|name| Zone::read(name).ok()),
            raw => {
                let zone = Zone::read(&fields::text(raw).unwrap_or_default());
                zone.map_err(|error| errors.add("timeZone", error.code, error.message)).ok()
            }
        };
        details.zone = zone.as_ref().map(|zone| zone.name().to_string());
        let old_start_ms = details.starts_ms;
        details.starts_ms = errors.time_ms(self.starts_at, "startsAt", zone.as_ref()).unwrap_or(old_start_ms);
        let start_ms = details.starts_ms;
        let shifted = |ms: Option<u64>| ms.map(|ms| (ms + start_ms).saturating_sub(old_start_ms));
        let mut time = |raw: Raw<'_>, field, kept| match raw {
            None => kept,
            Some(_) => errors.time_ms(filled(raw), field, zone.as_ref()),
        };
        details.doors_ms = time(self.doors_at, "doorsAt", shifted(details.doors_ms));
        details.sale_ends_ms = time(self.sale_ends_at, "saleEndsAt", shifted(details.sale_ends_ms));
        details.refunds_end_ms = time(self.refunds_end_at, "refundsEndAt", shifted(details.refunds_end_ms));
        details.transfers_end_ms = time(self.transfers_end_at, "transfersEndAt", shifted(details.transfers_end_ms));
        details.sale_starts_ms = time(self.sale_starts_at, "saleStartsAt", details.sale_starts_ms);
    }
}

/// Returns the end of a show of several days, until which its tickets are sold and passed on by default.
fn end_of_festival(details: &ShowDetails, extras: &ShowExtras) -> Option<u64> {
    extras.ends_ms.filter(|ends_ms| lasts_several_days(details.starts_ms, *ends_ms))
}

/// Returns the start of a sale that follows its show to `starts_ms`. `None` if it stays.
fn following_sale_ms(show: &Show, starts_ms: u64, now_ms: u64) -> Option<u64> {
    let (was_ms, sale_ms) = (show.details.starts_ms, show.details.sale_starts_ms?);
    let has_begun = show.status != ShowStatus::Draft && sale_ms <= now_ms;
    let follows = starts_ms != was_ms && !has_begun && sale_ms + FOLLOWING_SALE_MS_MAX >= was_ms;
    follows.then(|| (sale_ms + starts_ms).saturating_sub(was_ms))
}

/// Reads a percentage: a number, or a string as people type it.
pub fn tax_rate(raw: Raw<'_>, errors: &mut FieldErrors) -> Option<TaxRate> {
    let rate = fields::scalar(Some(raw?)).map_or(Err(TaxRateError::NotANumber), |text| text.parse::<TaxRate>());
    rate.map_err(|error| errors.add("taxRate", "invalid", error.to_string())).ok()
}
