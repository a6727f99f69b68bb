//! The texts, dates and numbers of buyers and gates, in their own language.
//!
//! Texts come from Fluent catalogues: those in `catalogues/`, and over them the operator's own. The [`Locale`] belongs
//! to the task that serves a page or writes an email, so no function has to pass it on. Values that are cached for all
//! visitors must therefore hold no formatted text.

mod catalogue;
mod dates;
mod file;
mod locale;
mod message;
mod numbers;
mod registry;

pub use dates::{DateStyle, LocalTime};
pub use file::variables_by_message;
pub use locale::Locale;
pub use message::{Message, find, full_stop, message, sentence, text};
pub use numbers::Numbers;
pub use registry::{BUILT_IN, Directory};

/// Returns a message in the current language: `t!("sold-out")`, or `t!("from-price", price = lowest)` with variables.
#[macro_export]
macro_rules! t {
    (@value $name:ident) => { $name };
    (@value $name:ident $value:expr) => { $value };
    ($id:expr) => { $crate::text($id) };
    ($id:expr, $($name:ident $(= $value:expr)?),+) => {
        $crate::message($id)$(.with(stringify!($name), &$crate::t!(@value $name $($value)?)))+.to_text()
    };
}
