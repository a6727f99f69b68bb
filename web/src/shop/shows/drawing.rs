//! The SVG of a seat map's seats. It is most of its page, and the same for most visitors, so a node keeps it.

use std::collections::HashMap;
use std::hash::{BuildHasher, RandomState};
use std::sync::{Arc, Mutex, MutexGuard};

use askama::Template;
use askama::filters::{Html, escape};
use holdfast_language::{Locale, t};

use super::legend::{Legend, PriceClass, Swatch};
use super::plan::{Part, Seat};
use super::staff_seats::StaffSeats;
use crate::ui::shared_html::SharedHtml;

/// The memory for HTML, in bytes. A seat takes about 350, and a twentieth more once it is compressed.
const BYTES_MAX: usize = 16 << 20;

/// The HTML depends on nothing but these fields and the language, so they are its key.
#[derive(Hash, Template)]
#[template(path = "show_map_drawing.html")]
pub struct Drawing<'a> {
    pub part: &'a Part,
    pub legend: &'a Legend,
    /// The name of the front, if that is above the seats.
    pub stage: Option<&'static str>,
    pub ticked: &'a [String],
    pub own: &'a [String],
    pub staff: Option<&'a StaffSeats>,
    pub kept: Option<&'a StaffSeats>,
    pub is_preview: bool,
    pub is_open: bool,
}

impl Drawing<'_> {
    fn is_free(&self, seat: &Seat) -> bool {
        seat.free || self.own.contains(&seat.ticket_id)
    }

    fn is_ticked(&self, seat: &Seat) -> bool {
        self.ticked.contains(&seat.ticket_id)
    }

    fn note(&self, seat: &Seat) -> Option<&'static str> {
        self.staff.or(self.kept)?.note(seat)
    }

    /// Returns the HTML before and after a seat's label in its accessible name, so that no seat formats a message.
    fn around_label(class: &PriceClass, swatch: &Swatch) -> (String, String) {
        let seat = t!("seat-label", label = '\0');
        let parts = [&seat, &swatch.name, &class.price].map(String::as_str);
        let Ok(name) = escape(Vec::from_iter(parts.into_iter().filter(|it| !it.is_empty())).join(", "), Html);
        name.to_string().split_once('\0').map(|(before, after)| (before.into(), after.into())).unwrap_or_default()
    }
}

/// HTML by the hash of its drawing. The hash has a secret key, so nobody can choose drawings that collide.
#[derive(Default)]
pub struct Drawings {
    keys: RandomState,
    kept: Mutex<Kept>,
}

#[derive(Default)]
struct Kept {
    html: HashMap<u64, Arc<SharedHtml>>,
    bytes: usize,
}

impl Drawings {
    fn kept(&self) -> MutexGuard<'_, Kept> {
        self.kept.lock().expect("no panic while the HTML is locked")
    }

    pub fn html(&self, drawing: &Drawing) -> askama::Result<Arc<SharedHtml>> {
        let key = self.keys.hash_one((drawing, Locale::current().tag()));
        if let Some(html) = self.kept().html.get(&key) {
            return Ok(html.clone());
        }
        let mut html = drawing.render()?;
        html.shrink_to_fit();
        let mut kept = self.kept();
        if kept.bytes + html.len() > BYTES_MAX {
            *kept = Kept::default();
        }
        kept.bytes += html.len();
        Ok(kept.html.entry(key).or_insert(Arc::new(SharedHtml::new(html))).clone())
    }
}

#[cfg(test)]
mod tests {
    use super::super::plan::{Plan, Segment};
    use super::*;

    fn plan(label: &str) -> Plan {
        let seat = Seat { label: label.into(), ticket_id: "1".into(), ..Seat::default() };
        Plan::new(vec![Segment { category_id: "Stalls".into(), seats: vec![seat], ..Segment::default() }], false)
    }

    fn html(drawings: &Drawings, plan: &Plan, own: &[String]) -> Arc<SharedHtml> {
        let drawing = Drawing {
            part: &plan.parts[0],
            legend: &Legend::of_names(&[("Stalls".into(), 0)], "EUR"),
            stage: None,
            ticked: &[],
            own,
            staff: None,
            kept: None,
            is_preview: false,
            is_open: true,
        };
        drawings.html(&drawing).unwrap()
    }

    #[test]
    fn a_drawing_is_shared_only_for_one_plan_one_language_and_the_same_own_seats() {
        let (drawings, seats) = (Drawings::default(), plan("7"));
        let first = html(&drawings, &seats, &[]);
        assert!(Arc::ptr_eq(&first, &html(&drawings, &seats, &[])));
        let others = [
            html(&drawings, &plan("8"), &[]),
            html(&drawings, &seats, &["1".into()]),
            Locale::of("en-US").with(|| html(&drawings, &seats, &[])),
        ];
        assert!(others.iter().all(|other| !Arc::ptr_eq(&first, other)));
    }

    #[test]
    fn the_kept_html_stays_within_its_limit() {
        let drawings = Drawings::default();
        let label = "7".repeat(BYTES_MAX / 16);
        for _ in 0..10 {
            html(&drawings, &plan(&label), &[]);
            // A seat has its label twice.
            assert!(drawings.kept().html.len() * 2 * label.len() <= BYTES_MAX);
        }
    }
}
