//! The fields of a show's details, which the forms for a new show and for a change share.

use holdfast_intake::moment::{self, Zone};
use serde_json::{Value, json};

use super::deadline::{self, Deadline};
use crate::client::error::PageError;
use crate::ui::form::{Form, FormState};
use crate::ui::time_field;

const TEXTS: [&str; 7] = ["name", "venue", "city", "organiserName", "currency", "description", "refundRule"];
pub const STARTS: &str = "startsAt";
const TIMES: [&str; 4] = [STARTS, "doorsAt", "saleStartsAt", "saleEndsAt"];
const LIMIT: &str = "ticketsPerBuyerMax";
const VERIFIED: &str = "requiresVerifiedAccount";
const NO_RESALE: &str = "noResale";
const DEADLINES: [&Deadline; 2] = [&deadline::REFUNDS, &deadline::TRANSFERS];

pub fn fields() -> Vec<&'static str> {
    [&TEXTS[..], &TIMES, &DEADLINES.map(|deadline| deadline.field), &["timeZone", LIMIT, VERIFIED, NO_RESALE]].concat()
}

/// Returns whether a form uses the fields that are folded away.
pub fn has_options(sheet: &FormState) -> bool {
    let is_used = |name: &&str| !sheet.is(name, "") || !sheet.error(name).is_empty();
    ["saleEndsAt", LIMIT, VERIFIED, NO_RESALE, deadline::TRANSFERS.field].iter().any(is_used)
}

/// A show's details as the API has them, or as it takes them.
#[derive(Clone, Default)]
pub struct Details(pub Value);

impl Details {
    fn text(&self, name: &str) -> &str {
        self.0[name].as_str().unwrap_or_default()
    }

    fn ms(&self, name: &str) -> Option<u64> {
        moment::read(self.0[name].as_str()?, moment::Expected::default()).ok()
    }

    /// Returns the form as it is saved. An additional date leaves the times empty.
    pub fn sheet(&self, with_times: bool) -> FormState {
        let zone = Zone::read(self.text("timeZone")).unwrap_or_else(|_| Zone::utc());
        let time = |name| self.ms(name).filter(|_| with_times).and_then(|ms| zone.field(ms)).unwrap_or_default();
        let ticked = |is_ticked: bool| if is_ticked { "yes" } else { "" }.to_string();
        let mut values = vec![
            ("timeZone", zone.name().to_string()),
            (LIMIT, self.0[LIMIT].as_u64().map(|limit| limit.to_string()).unwrap_or_default()),
            (VERIFIED, ticked(self.0[VERIFIED] == true)),
            (NO_RESALE, ticked(self.0["resaleAllowed"] == false)),
        ];
        values.extend(TEXTS.map(|name| (name, self.text(name).to_string())));
        values.extend(TIMES.map(|name| (name, time(name))));
        let starts_ms = self.ms(STARTS).unwrap_or_default();
        values.extend(DEADLINES.map(|it| (it.field, deadline::choice(self.ms(it.member), starts_ms))));
        FormState::of(&values.iter().map(|(name, value)| (*name, value.as_str())).collect::<Vec<_>>())
    }

    /// Reads a form. It leaves out times that are as `saved`, so that doors and the end of the sale follow a new start.
    pub fn read(form: &Form, saved: &Details) -> Result<Details, PageError> {
        let zone = zone(form)?;
        let mut body = json!({
            "timeZone": zone.name(), VERIFIED: !form.get(VERIFIED).is_empty(), "resaleAllowed": form.get(NO_RESALE).is_empty(),
        });
        for name in TEXTS {
            body[name] = json!(form.get(name));
        }
        body[LIMIT] = match form.get(LIMIT) {
            "" => Value::Null,
            text => {
                json!(text.parse::<u32>().map_err(|_| PageError::field(LIMIT, "invalid", "Enter a whole number"))?)
            }
        };
        for name in TIMES {
            let ms = time_field::read(form, name, Some(&zone), saved.ms(name))?;
            if ms != saved.ms(name) {
                body[name] = json!(ms.and_then(moment::rfc3339));
            }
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
        for name in [STARTS, "doorsAt", "saleEndsAt"].into_iter().chain(DEADLINES.map(|deadline| deadline.member)) {
            if let Some(ms) = self.ms(name) {
                later.0[name] = json!(moment::rfc3339((ms + starts_ms).saturating_sub(first_ms)));
            }
        }
        later
    }
}

/// Returns the zone that the form names, or else that of its city or venue.
pub fn zone(form: &Form) -> Result<Zone, PageError> {
    let of_city = Zone::of_venue(form.get("city")).or_else(|| Zone::read(form.get("city")).ok());
    let missing = || PageError::field("timeZone", "required", "Name the time zone of the venue, such as Los Angeles");
    match of_city.filter(|_| form.get("timeZone").is_empty()) {
        Some(zone) => Ok(zone),
        None => time_field::zone(form)?.ok_or_else(missing),
    }
}
