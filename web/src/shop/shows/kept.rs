//! A buyer's choice on a show's pages: the numbers, the ticked seats and their prices. It travels in the query, so it
//! survives a sign-in, a code, another section and the Back button. `assets/choice.js` keeps the URL up to date.

use std::collections::BTreeMap;

use axum::extract::Query;
use http::Uri;

use super::kinds::{field_of, quantity_of, set_size};
use super::seat_prices::PRICE;
use super::times::TIME;
use super::unpaid;
use super::view::View;
use crate::ui::form::{Form, FormState};
use crate::ui::money::AmountExt;
use crate::ui::views::Show;
use crate::ui::visit::Visit;

/// The fields of the order form that have a value.
#[derive(Clone, Default)]
pub struct KeptChoice(pub Vec<(String, String)>);

impl KeptChoice {
    /// Returns the choice in the form that was sent, or in the URL. A page whose URL names neither a choice nor a number
    /// of tickets begins with the buyer's unpaid order.
    pub fn read(visit: &Visit, show: &Show) -> KeptChoice {
        if let Some(sent) = visit.sent.get() {
            return KeptChoice(View::from(sent.to_vec()).choice);
        }
        let query = visit.path.parse::<Uri>().ok().and_then(|uri| Query::try_from_uri(&uri).ok());
        let Query(fields): Query<Vec<(String, String)>> = query.unwrap_or_default();
        let has_number = fields.iter().any(|(name, _)| name == "tickets");
        match View::from(fields).choice {
            choice if choice.is_empty() && !has_number => KeptChoice::of_unpaid(visit, show),
            choice => KeptChoice(choice),
        }
    }

    pub fn of(form: &Form) -> KeptChoice {
        KeptChoice(View::from(form.fields().to_vec()).choice)
    }

    fn of_unpaid(visit: &Visit, show: &Show) -> KeptChoice {
        let (mut fields, mut numbers) = (Vec::new(), BTreeMap::<String, usize>::new());
        for line in unpaid::lines(visit, &show.id.to_string()) {
            let category = show.categories().iter().find(|it| Some(it.id) == line.category.category_id);
            let Some(category) = category else { continue };
            let is_chosen = |name: &str| Some(name) == line.category.price_name.as_deref();
            let named = category.prices.iter().position(|it| !it.is_step() && is_chosen(&it.name));
            if !category.seated {
                *numbers.entry(field_of(category, named)).or_default() += 1;
                continue;
            }
            fields.push(("seat".into(), format!("{}=", line.id)));
            if let Some(named) = named.map(|at| &category.prices[at]) {
                let price = format!("{}={}", named.price.plain(show.currency.code()), named.name);
                fields.push((format!("{PRICE}{}", line.id), price));
            }
        }
        fields.extend(
            numbers.into_iter().map(|(field, tickets)| (field.clone(), (tickets / set_size(&field)).to_string())),
        );
        KeptChoice(fields)
    }

    pub fn form_state(&self) -> FormState {
        FormState::of(&self.0.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect::<Vec<_>>())
    }

    pub fn view(&self) -> View {
        View { choice: self.0.clone(), ..View::default() }
    }

    /// Returns the number of tickets that it asks for in a category.
    pub fn quantity_in(&self, category: &str) -> usize {
        quantity_of(&self.0, category)
    }

    /// Returns the id of the slot that it names, or in which it has tickets. May be empty.
    pub fn time(&self, show: &Show) -> String {
        let named = self.0.iter().find(|(name, _)| name == TIME).map(|(_, id)| id.clone());
        let used = || show.slots().iter().map(|slot| slot.id.to_string()).find(|id| self.quantity_in(id) > 0);
        named.or_else(used).unwrap_or_default()
    }

    pub fn has_no_tickets(&self) -> bool {
        self.0.iter().all(|(name, _)| name == TIME)
    }

    /// Returns the path of a show's page with this choice, for a party of `tickets`.
    pub fn on_page(&self, show: &str, tickets: usize) -> String {
        let fields = [vec![("tickets".to_string(), tickets.to_string())], self.0.clone()].concat();
        format!("{show}{}", View::default().query_with(&fields))
    }
}
