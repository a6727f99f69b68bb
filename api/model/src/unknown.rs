//! Reads a value that a newer node has added to an enum as the enum's default, so that the rest of a body stays readable.

use holdfast_events::wire::named;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer};

pub fn as_default<'de, D: Deserializer<'de>, T: DeserializeOwned + Default>(from: D) -> Result<T, D::Error> {
    Ok(named(&String::deserialize(from)?).unwrap_or_default())
}

pub fn as_some_default<'de, D: Deserializer<'de>, T: DeserializeOwned + Default>(
    from: D,
) -> Result<Option<T>, D::Error> {
    Ok(Option::<String>::deserialize(from)?.map(|name| named(&name).unwrap_or_default()))
}
