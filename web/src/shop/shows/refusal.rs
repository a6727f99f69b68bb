//! The reason why a show's page has rejected a choice, with the name of the category that caused it.

use holdfast_language::t;

use super::kinds::quantity_in;
use crate::client::error::PageError;
use crate::ui::form::Form;
use crate::ui::views::Show;

/// Returns `None` unless the error is about one of the show's categories.
pub fn of_category(show: &Show, form: &Form, error: &PageError) -> Option<String> {
    let mut categories = show.categories.iter();
    match error.code() {
        "add_on_limit" => {
            let id = error.member("categoryId")?;
            let name = categories.find(|category| category.id == id)?.name.as_str();
            let (max, held) = error.member_as::<u32>("max").zip(error.member_as::<u32>("held"))?;
            Some(t!("event-add-on-limit", name, max, held))
        }
        "sale_ended" if show.closed.is_none() => {
            let name = categories.find(|it| it.has_ended && quantity_in(form, &it.id) > 0)?.name.as_str();
            Some(t!("event-sale-of-name-has-ended", name))
        }
        _ => None,
    }
}
