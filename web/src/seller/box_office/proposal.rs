//! The seats that the counter proposes for a number of tickets, so that staff see them before they take the money.

use holdfast_model::seat_maps::SeatOffer;

use super::choice;
use crate::client::api::query;
use crate::client::error::PageError;
use crate::ui::form::Form;
use crate::ui::views::Show;
use crate::ui::visit::Visit;

/// Seats in one row.
pub struct Proposed {
    pub place: String,
    /// The values of the field `ticket`.
    pub values: Vec<String>,
}

/// Returns the ledger's seats for each seated category of a form.
pub async fn seats_for(visit: &Visit, show: &Show, form: &Form) -> Result<Vec<Proposed>, PageError> {
    let (counts, mut all) = (choice::counts(form)?, Vec::new());
    for category in show.categories().iter().filter(|category| category.seated) {
        let own = counts.iter().filter(|(id, ..)| category.has_id(id));
        let count = own.map(|(.., count)| *count).fold(0, usize::saturating_add);
        if count == 0 {
            continue;
        }
        let query = query(&[("categoryId", &category.id.to_string()), ("quantity", &count.to_string())]);
        let rows = visit.api.get(format!("/api{}/box-office/seats{query}", show.path())).uncounted();
        match rows.json::<Vec<SeatOffer>>().await {
            Ok(rows) => all.extend(rows.iter().map(proposed)),
            Err(error) if error.code() == "no_adjacent_seats" => {
                let message = format!("No section has {count} free seats in “{}”. Sell them in parts", category.name);
                return Err(PageError::bad("no_adjacent_seats", &message));
            }
            Err(error) => return Err(error),
        }
    }
    let has_others = show.categories().iter().any(|it| !it.seated && counts.iter().any(|(id, ..)| it.has_id(id)));
    if has_others && !all.is_empty() && !visit.is_raised {
        let message = "Until the operator has finished the upgrade, sell seats and other tickets as two orders";
        return Err(PageError::bad("version_too_low", message));
    }
    Ok(all)
}

fn proposed(row: &SeatOffer) -> Proposed {
    let place = row.label(&row.section);
    Proposed { place, values: row.ticket_ids.iter().map(|id| format!("{id}:{}", row.category_id)).collect() }
}
