//! Fields of type `datetime-local`, which have a venue's wall-clock time and no offset.
//!
//! When the clocks go back, one such time names two moments. The form then asks which one is meant.

use holdfast_intake::moment::{self, Expected, Zone};

use super::form::Form;
use crate::client::error::PageError;

/// The error code of a time that needs that choice.
pub const REPEATED_HOUR: &str = "repeated_hour";
/// No zone sets its clocks back by more than this, in milliseconds.
const CLOCK_CHANGE_MS_MAX: u64 = 3 * 3_600_000;

/// Reads the field `name` in milliseconds since the Unix epoch; `None` if it is empty. `saved_ms` is the moment that the
/// form was filled in with: it stays if the field was not changed.
pub fn read(form: &Form, name: &str, zone: Option<&Zone>, saved_ms: Option<u64>) -> Result<Option<u64>, PageError> {
    let text = form.get(name);
    if text.is_empty() {
        return Ok(None);
    }
    let choice = form.get(&format!("{name}Hour"));
    let is_shown = |ms: &u64| zone.and_then(|zone| zone.field(*ms)).as_deref() == Some(text);
    if choice.is_empty() && saved_ms.as_ref().is_some_and(is_shown) {
        return Ok(saved_ms);
    }
    let error = match moment::read(text, Expected { zone, order: None }) {
        Ok(ms) => return Ok(Some(ms)),
        Err(error) => error,
    };
    match (zone.and_then(|zone| both_moments(text, zone)).filter(|both| both.iter().all(is_shown)), choice) {
        (Some([first, _]), "first") => Ok(Some(first)),
        (Some([_, second]), "second") => Ok(Some(second)),
        (Some(_), _) => {
            let message = "This time occurs twice, because the clocks go back that night. Choose which one you mean";
            Err(PageError::field(name, REPEATED_HOUR, message))
        }
        (None, _) if error.code == "no_zone" => {
            Err(PageError::field("timeZone", "required", "Name the time zone of the venue, such as Los Angeles"))
        }
        (None, _) => Err(PageError::field(name, error.code, &error.message)),
    }
}

/// Returns the moments of a wall-clock time with the zone's offset of a few hours before it, and of a few hours after.
fn both_moments(text: &str, zone: &Zone) -> Option<[u64; 2]> {
    let utc = Zone::utc();
    let wall_ms = moment::read(text, Expected { zone: Some(&utc), order: None }).ok()?;
    let in_zone = |wall_ms| moment::read(&utc.field(wall_ms)?, Expected { zone: Some(zone), order: None }).ok();
    let first = in_zone(wall_ms.checked_sub(CLOCK_CHANGE_MS_MAX)?)? + CLOCK_CHANGE_MS_MAX;
    let second = in_zone(wall_ms + CLOCK_CHANGE_MS_MAX)?.checked_sub(CLOCK_CHANGE_MS_MAX)?;
    Some([first, second])
}

/// Returns the zone in the field `timeZone`, or that of the city in the field `venue`.
pub fn zone(form: &Form) -> Result<Option<Zone>, PageError> {
    match form.get("timeZone") {
        "" => Ok(Zone::of_venue(form.get("venue"))),
        name => Zone::read(name).map(Some).map_err(|error| PageError::field("timeZone", error.code, &error.message)),
    }
}
