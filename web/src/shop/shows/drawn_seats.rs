//! The HTML of adjacent seats. It is most of a seat map's page, and the same for most visitors, so a node keeps it.

use std::collections::HashMap;
use std::hash::{BuildHasher, Hash, RandomState};
use std::sync::{Arc, Mutex, MutexGuard};

use askama::Template;

/// The memory for HTML, in bytes. A seat takes about 350.
const BYTES_MAX: usize = 16 << 20;
/// The memory of an entry besides its HTML, in bytes.
const ENTRY_BYTES: usize = 64;

/// Seats of one price class. The HTML depends on nothing else, so these fields are its key.
#[derive(Hash, Template)]
#[template(path = "show_map_seats.html")]
pub struct Seats<'a> {
    pub seats: Vec<DrawnSeat<'a>>,
    /// The HTML before and after a seat's label in its accessible name.
    pub around_label: (String, String),
    /// What follows a seat's id in a form's value.
    pub value_end: String,
    /// The position in the legend.
    pub swatch: usize,
    pub is_wheelchair: bool,
    pub is_preview: bool,
    pub is_open: bool,
    pub is_for_staff: bool,
}

#[derive(Hash)]
pub struct DrawnSeat<'a> {
    pub ticket_id: &'a str,
    pub label: &'a str,
    pub x: i32,
    pub y: i32,
    pub is_free: bool,
    pub is_ticked: bool,
    /// Why staff can tick it although it is not free.
    pub note: Option<&'static str>,
}

/// HTML by the hash of its template. The hash has a secret key, so no organiser can choose labels that collide.
#[derive(Default)]
pub struct DrawnSeats {
    keys: RandomState,
    kept: Mutex<Kept>,
}

#[derive(Default)]
struct Kept {
    html: HashMap<u64, Arc<str>>,
    bytes: usize,
}

impl DrawnSeats {
    fn kept(&self) -> MutexGuard<'_, Kept> {
        self.kept.lock().expect("no panic while the HTML is locked")
    }

    pub fn html(&self, seats: &Seats) -> askama::Result<Arc<str>> {
        let key = self.keys.hash_one(seats);
        if let Some(html) = self.kept().html.get(&key) {
            return Ok(html.clone());
        }
        let html: Arc<str> = seats.render()?.into();
        let bytes = html.len() + ENTRY_BYTES;
        let mut kept = self.kept();
        if kept.bytes + bytes > BYTES_MAX {
            *kept = Kept::default();
        }
        kept.bytes += bytes;
        kept.html.insert(key, html.clone());
        Ok(html)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn seats(label: &str, is_free: bool) -> Seats<'_> {
        Seats {
            seats: vec![DrawnSeat { ticket_id: "1", label, x: 0, y: 0, is_free, is_ticked: false, note: None }],
            around_label: Default::default(),
            value_end: "=30".into(),
            swatch: 0,
            is_wheelchair: false,
            is_preview: false,
            is_open: true,
            is_for_staff: false,
        }
    }

    #[test]
    fn seats_are_drawn_again_only_after_a_change() {
        let drawn = DrawnSeats::default();
        let [first, again, taken] = [true, true, false].map(|is_free| drawn.html(&seats("7", is_free)).unwrap());
        assert!(Arc::ptr_eq(&first, &again));
        assert!(taken.contains(" disabled") && !first.contains(" disabled"));
    }

    #[test]
    fn the_kept_html_stays_within_its_limit() {
        let drawn = DrawnSeats::default();
        for number in 0..10 {
            drawn.html(&seats(&number.to_string().repeat(BYTES_MAX / 16), true)).unwrap();
            assert!(drawn.kept().html.values().map(|html| html.len()).sum::<usize>() <= BYTES_MAX);
        }
    }
}
