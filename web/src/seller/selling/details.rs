//! The fields of a show's details, which the forms for a new show and for a change share.

use holdfast_intake::moment::{self, Zone};
use holdfast_ledger::identity::normalised;
use holdfast_ledger::show_times::lasts_several_days;
use serde_json::{Value, json};

use super::bank_terms;
use super::category::quantity_in;
use super::deadline::{self, Deadline};
use crate::client::error::PageError;
use crate::ui::form::{Form, FormState};
use crate::ui::time_field;

const TEXTS: [&str; 7] = ["name", "venue", "city", "address", "organiserName", "description", "refundRule"];
pub const STARTS: &str = "startsAt";
const SALE_STARTS: &str = "saleStartsAt";
pub const ENDS: &str = "endsAt";
const SALE_ENDS: &str = "saleEndsAt";
/// The times that keep their distance to the start on every date.
pub const FOLLOWING: [&str; 3] = ["doorsAt", ENDS, SALE_ENDS];
/// The times that are a festival's end until somebody sets them. Without a value, the API has them at the start.
const AT_END: [&str; 2] = [SALE_ENDS, deadline::TRANSFERS.member];
const TIMES: [&str; 5] = [STARTS, SALE_STARTS, FOLLOWING[0], FOLLOWING[1], FOLLOWING[2]];
pub const TAX_RATE: &str = "taxRate";
pub const CORRECTION: &str = "isCorrection";
const ASKS_NAME: &str = "asksName";
/// The hidden field with the zone of a city that is not known.
pub const USUAL_ZONE: &str = "usualZone";
const LIMIT: &str = "ticketsPerBuyerMax";
pub const CAPACITY: &str = "capacity";
const VERIFIED: &str = "requiresVerifiedAccount";
const NO_RESALE: &str = "noResale";
pub const DEADLINES: [&Deadline; 2] = [&deadline::REFUNDS, &deadline::TRANSFERS];

pub fn fields() -> Vec<&'static str> {
    let others = ["currency", "timeZone", USUAL_ZONE, LIMIT, VERIFIED, NO_RESALE, ASKS_NAME, TAX_RATE, CAPACITY];
    [&TEXTS[..], &TIMES, &DEADLINES.map(|deadline| deadline.field), &others, &bank_terms::FIELDS].concat()
}

/// Returns whether a form uses the fields that are folded away.
pub fn has_options(form_state: &FormState) -> bool {
    let is_used = |name: &&str| !form_state.is(name, "") || !form_state.error(name).is_empty();
    ["saleEndsAt", LIMIT, CAPACITY, VERIFIED, NO_RESALE, deadline::TRANSFERS.field].iter().any(is_used)
}

/// A show's details as the API has them, or as it takes them.
#[derive(Clone, Default)]
pub struct Details(pub Value);

impl Details {
    fn text(&self, name: &str) -> &str {
        self.0[name].as_str().unwrap_or_default()
    }

    pub fn ms(&self, name: &str) -> Option<u64> {
        moment::read(self.0[name].as_str()?, moment::Expected::default()).ok()
    }

    pub fn zone(&self) -> Zone {
        Zone::read(self.text("timeZone")).unwrap_or_else(|_| Zone::utc())
    }

    /// Returns the end, if the show lasts several days.
    fn festival_end_ms(&self) -> Option<u64> {
        let starts_ms = self.ms(STARTS)?;
        self.ms(ENDS).filter(|ends_ms| lasts_several_days(starts_ms, *ends_ms))
    }

    /// Returns a time as forms have it: `None` if it follows a festival's end.
    fn chosen_ms(&self, name: &str) -> Option<u64> {
        match (self.ms(name), self.festival_end_ms().filter(|_| AT_END.contains(&name))) {
            (None, Some(_)) => self.ms(STARTS),
            (ms, end_ms) => ms.filter(|ms| Some(*ms) != end_ms),
        }
    }

    /// Returns the form as it is saved. An additional date leaves the times empty, but for the start of the sale.
    pub fn form_state(&self, with_times: bool) -> FormState {
        let zone = self.zone();
        let time = |name| {
            let ms = self.chosen_ms(name).filter(|_| with_times || name == SALE_STARTS);
            ms.and_then(|ms| zone.field(ms)).unwrap_or_default()
        };
        let ticked = |is_ticked: bool| if is_ticked { "yes" } else { "" }.to_string();
        let mut values = vec![
            ("timeZone", zone.name().to_string()),
            (LIMIT, self.0[LIMIT].as_u64().map(|limit| limit.to_string()).unwrap_or_default()),
            (CAPACITY, self.0[CAPACITY].as_u64().map(|capacity| capacity.to_string()).unwrap_or_default()),
            (TAX_RATE, self.text(TAX_RATE).to_string()),
            (VERIFIED, ticked(self.0[VERIFIED] == true)),
            (ASKS_NAME, ticked(self.0[ASKS_NAME] == true)),
            (NO_RESALE, ticked(self.0["resaleAllowed"] == false)),
        ];
        values.extend(bank_terms::values(&self.0[bank_terms::OFFERED]));
        values.extend(TEXTS.map(|name| (name, self.text(name).to_string())));
        values.extend(TIMES.map(|name| (name, time(name))));
        let starts_ms = self.ms(STARTS).unwrap_or_default();
        values.extend(DEADLINES.map(|it| (it.field, deadline::choice(self.chosen_ms(it.member), starts_ms))));
        FormState::of(&values.iter().map(|(name, value)| (*name, value.as_str())).collect::<Vec<_>>())
    }

    /// Reads the form of a new date. Where it leaves the doors or an end empty, they are as on the date `like`.
    pub fn read_new(form: &Form, like: &Details) -> Result<Details, PageError> {
        let places =
            Details(json!({ "city": like.0["city"], "address": like.0["address"], "timeZone": like.0["timeZone"] }));
        let mut new = Details::read(form, &places)?;
        let copied = like.on(new.ms(STARTS).unwrap_or_default());
        for name in FOLLOWING.into_iter().filter(|name| form.get(name).is_empty()) {
            new.0[name] = json!(copied.chosen_ms(name).and_then(moment::rfc3339));
        }
        new.0["productionId"] = like.0["productionId"].clone();
        let is_kept = |it: &&Value| !form.get(ASKS_NAME).is_empty() || it["kind"] != "name" || it["per"] != "order";
        new.0["questions"] = like.0["questions"].as_array().into_iter().flatten().filter(is_kept).cloned().collect();
        Ok(new)
    }

    /// Returns the zone of a form that was filled in with these details.
    pub fn zone_in(&self, form: &Form) -> Result<Zone, PageError> {
        zone(form, self.text("city"), self.text("timeZone"))
    }

    /// Reads the form of a saved show.
    pub fn read_change(form: &Form, saved: &Details) -> Result<Details, PageError> {
        let mut new = Details::read(form, saved)?;
        let end = json!(new.festival_end_ms().and_then(moment::rfc3339));
        for name in AT_END {
            if new.0[name].is_null() {
                new.0[name] = end.clone();
            }
        }
        // A start of the sale that is not sent may follow the show's.
        let is_same = new.ms(SALE_STARTS) == saved.ms(SALE_STARTS);
        if let Some(body) = new.0.as_object_mut().filter(|_| is_same) {
            body.remove(SALE_STARTS);
        }
        Ok(new.with_tax_rate(form))
    }

    /// Returns the question about a street that stays with another venue.
    pub fn old_street(&self, form: &Form) -> Option<(String, String)> {
        let (venue, address) = (self.text("venue"), self.text("address"));
        let is_kept = !address.is_empty() && form.get("address") == address && !has_left(form, self.text("city"));
        let has_moved = normalised(form.get("venue")) != normalised(venue) && form.get(CORRECTION).is_empty();
        let message = format!("This is the street of “{venue}”. Change it for the new venue, or save again to keep it");
        (is_kept && has_moved).then(|| ("address".into(), message))
    }

    /// Reads a form that was filled in with `saved`.
    fn read(form: &Form, saved: &Details) -> Result<Details, PageError> {
        let zone = saved.zone_in(form)?;
        let mut body = json!({
            "timeZone": zone.name(), VERIFIED: !form.get(VERIFIED).is_empty(), "resaleAllowed": form.get(NO_RESALE).is_empty(),
            ASKS_NAME: !form.get(ASKS_NAME).is_empty(),
        });
        for name in TEXTS {
            body[name] = json!(form.get(name));
        }
        if has_left(form, saved.text("city"))
            && form.get(CORRECTION).is_empty()
            && form.get("address") == saved.text("address")
        {
            body["address"] = Value::Null;
        }
        body[LIMIT] = match form.get(LIMIT) {
            "" => Value::Null,
            text => {
                json!(text.parse::<u32>().map_err(|_| PageError::field(LIMIT, "invalid", "Enter a whole number"))?)
            }
        };
        if form.fields().iter().any(|(name, _)| name == CAPACITY) {
            body[CAPACITY] = json!(capacity(form)?);
        }
        if let Some(terms) = bank_terms::read(form)? {
            body[bank_terms::OFFERED] = terms;
        }
        for name in TIMES {
            let ms = time_field::read(form, name, Some(&zone), saved.ms(name))?;
            body[name] = json!(ms.and_then(moment::rfc3339));
        }
        let no_start = || PageError::field(STARTS, "required", "Enter the date and time of the start");
        let starts_ms = time_field::read(form, STARTS, Some(&zone), saved.ms(STARTS))?.ok_or_else(no_start)?;
        for deadline in DEADLINES {
            body[deadline.member] = json!(deadline.read(form, starts_ms)?.and_then(moment::rfc3339));
        }
        Ok(Details(body))
    }

    /// Returns the details of an additional date. Everything but the start of the sale keeps its distance to the start.
    pub fn on(&self, starts_ms: u64) -> Details {
        let (mut later, first_ms) = (self.clone(), self.ms(STARTS).unwrap_or_default());
        for name in [STARTS].into_iter().chain(FOLLOWING).chain(DEADLINES.map(|deadline| deadline.member)) {
            if let Some(ms) = self.ms(name) {
                later.0[name] = json!(moment::rfc3339((ms + starts_ms).saturating_sub(first_ms)));
            }
        }
        if let Some(ends_ms) = self.ms(ENDS) {
            let end = json!(moment::rfc3339(self.zone().moved(ends_ms, first_ms, starts_ms)));
            for name in AT_END.into_iter().chain([ENDS]).filter(|name| self.ms(name) == Some(ends_ms)) {
                later.0[name] = end.clone();
            }
        }
        later
    }

    /// Returns the body that creates another date with these saved details.
    pub fn as_new_date(&self) -> Details {
        let rules = [LIMIT, CAPACITY, VERIFIED, ASKS_NAME, TAX_RATE, bank_terms::OFFERED, "resaleAllowed", "questions"];
        let others = ["productionId", "currency", "timeZone"];
        let names = [&TEXTS[..], &TIMES, &DEADLINES.map(|deadline| deadline.member), &rules, &others].concat();
        Details(names.into_iter().filter_map(|name| Some((name, self.0.get(name)?.clone()))).collect())
    }

    /// Returns the details with which the form of the next event in the same hall starts.
    pub fn for_next_event(mut self) -> Details {
        for name in ["name", "description", SALE_STARTS] {
            self.0[name] = Value::Null;
        }
        self
    }

    /// Adds the form's tax rate.
    pub fn with_tax_rate(mut self, form: &Form) -> Details {
        if form.fields().iter().any(|(name, _)| name == TAX_RATE) {
            self.0[TAX_RATE] = json!(Some(form.get(TAX_RATE)).filter(|rate| !rate.is_empty()));
        }
        self
    }
}

/// Reads the capacity that the standing tickets share.
pub fn capacity(form: &Form) -> Result<Option<u32>, PageError> {
    (!form.get(CAPACITY).is_empty()).then(|| quantity_in(form, CAPACITY)).transpose()
}

/// Returns whether a form that was filled in with a city has another one now.
fn has_left(form: &Form, city: &str) -> bool {
    !city.is_empty() && normalised(form.get("city")) != normalised(city)
}

/// Returns the zone that the form names, or else that of its city or venue, or else the usual one. If the form was filled
/// in with a city and a zone and only the city has changed, the zone follows the city.
pub fn zone(form: &Form, saved_city: &str, saved_zone: &str) -> Result<Zone, PageError> {
    let of_city = Zone::of_venue(form.get("city")).or_else(|| Zone::read(form.get("city")).ok());
    let is_stale = form.get("timeZone") == saved_zone && has_left(form, saved_city);
    let missing = || PageError::field("timeZone", "required", "Choose the time zone of the venue, or name its country");
    match of_city.filter(|_| form.get("timeZone").is_empty() || is_stale) {
        Some(zone) => Ok(zone),
        None => time_field::zone(form)?.or_else(|| Zone::read(form.get(USUAL_ZONE)).ok()).ok_or_else(missing),
    }
}

/// Returns the hint of the field for the time zone.
pub fn zone_hint(form_state: &FormState) -> String {
    match Zone::read(form_state.value(USUAL_ZONE)) {
        Ok(zone) => format!("Left empty, that of the city, or else {}.", zone.words()),
        Err(_) => "Left empty, that of the city.".into(),
    }
}
