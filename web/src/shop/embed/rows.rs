//! The rows that the embedded script shows, with finished texts.

use holdfast_language::t;
use holdfast_ledger::show_times::lasts_several_days;
use holdfast_model::display::kind_with_days;
use holdfast_model::labels::in_one_line;
use serde::Serialize;

use crate::shop::shows::kinds::Kind;
use crate::ui::views::{Card, Category, Closed, Show};
use crate::ui::when::MomentExt;

/// A link to the page of a show. All its texts but the title may be empty.
#[derive(Clone, Serialize)]
pub struct Row {
    path: String,
    title: String,
    detail: String,
    /// Its availability, such as `Few left` or `Sold out`.
    status: String,
    price: String,
}

/// Returns whether a show sells tickets now, or will when its sale starts.
fn has_prices(show: &Show) -> bool {
    matches!(show.closed, None | Some(Closed::NotStarted))
}

/// Returns the start of a show, with its end if it lasts several days.
fn period(show: &Show) -> String {
    let start = show.starts().local;
    match show.starts_at.ms().zip(show.ends_ms()) {
        Some((starts_ms, ends_ms)) if lasts_several_days(starts_ms, ends_ms) => {
            format!("{start} – {}", show.end_label())
        }
        _ => start,
    }
}

impl Row {
    /// Returns the row of a show among other events.
    pub fn of_show(show: &Show) -> Row {
        let card = Card::of(show);
        Row {
            path: card.path,
            title: card.name,
            detail: in_one_line(&[period(show), card.venue, show.move_label()]),
            status: card.tag.map(|tag| tag.words).unwrap_or_default(),
            price: if has_prices(show) { card.price } else { String::new() },
        }
    }

    /// Returns the row of a show among the dates of its production. It has its name if they have several.
    pub fn of_date(show: &Show, all: &[Show]) -> Row {
        let name = if all.iter().all(|other| other.name == show.name) { "" } else { &*show.name };
        Row {
            title: period(show),
            detail: in_one_line(&[name.into(), show.place(), show.move_label()]),
            ..Row::of_show(show)
        }
    }

    /// Returns the row of a show, and one for each price on its page. An open show has only its lowest price.
    pub fn of_show_and_prices(show: &Show) -> Vec<Row> {
        let head = Row::of_show(show);
        let categories = show.categories().iter().filter(|category| has_prices(show) && category.capacity > 0);
        let prices: Vec<Row> = categories.flat_map(|category| Row::of_prices(show, category)).collect();
        let head = if prices.is_empty() { head } else { Row { price: String::new(), ..head } };
        [vec![head], prices].concat()
    }

    fn of_prices(show: &Show, category: &Category) -> Vec<Row> {
        let shortage = category.shortage();
        let status = shortage.or(category.counts().is_scarce().then(|| t!("few-left")));
        let days = kind_with_days("", &show.days_label(category), category.is_add_on());
        let row = |kind: Kind| Row {
            path: show.path(),
            // The note of a closed price says why it is closed.
            status: status.filter(|_| kind.is_open() || shortage.is_some()).unwrap_or_default().into(),
            title: in_one_line(&[category.name.to_string(), kind.name]),
            detail: in_one_line(&[days.clone(), if shortage.is_some() { String::new() } else { kind.note }]),
            price: kind.price,
        };
        Kind::of(show, category).into_iter().map(row).collect()
    }
}
