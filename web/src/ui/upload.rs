//! Forms with a picture.

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;

use super::form::{FILE, Form};

/// Size limit of such a form, in bytes. It is above the API's limit, whose message names that.
const FORM_BYTES_MAX: usize = 8 << 20;

pub type PictureForm = Form<FORM_BYTES_MAX>;

/// Returns the file that was picked, if any.
pub fn picked(form: &PictureForm) -> Option<Vec<u8>> {
    BASE64_URL_SAFE_NO_PAD.decode(form.get(FILE)).ok().filter(|file| !file.is_empty())
}
