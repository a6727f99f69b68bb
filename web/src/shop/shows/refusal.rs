//! The reason why a show's page has rejected a choice, with the name of the category that caused it.

use holdfast_language::t;

use super::kinds::quantity_in;
use crate::client::error::PageError;
use crate::ui::form::Form;
use crate::ui::views::{Category, Show};

/// Returns `None` unless the error is about one of the show's categories.
pub fn of_category(show: &Show, form: &Form, error: &PageError) -> Option<String> {
    match error.code() {
        "add_on_limit" => {
            let id = error.member("categoryId")?;
            let name = &*show.category(&id)?.name;
            let (max, held) = error.member_as::<u32>("max").zip(error.member_as::<u32>("held"))?;
            Some(t!("event-add-on-limit", name, max, held))
        }
        "sale_ended" if show.closed.is_none() => {
            let is_chosen = |it: &Category| quantity_in(form, &it.id.to_string()) > 0;
            let name = &*show.categories().iter().find(|it| it.has_ended() && is_chosen(it))?.name;
            Some(t!("event-sale-of-name-has-ended", name))
        }
        _ => None,
    }
}
