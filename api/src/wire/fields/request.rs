//! Declares the body of a request, with each field once.

/// Declares a body whose fields are [`Raw`](super::Raw), and derives `Deserialize` and `ToSchema` for it.
///
/// `T` is the type in the OpenAPI document. The handler reads and checks the value, also whether it is there.
///
/// | field | meaning |
/// |---|---|
/// | `Required<T>` | The document requires it. |
/// | `Option<T>` | It may be omitted, and `null` is the same. |
/// | `Change<T>` | It may be omitted, and `null` differs from that: see [`changed`](super::changed). |
macro_rules! request {
    (
        $(#[$attribute:meta])*
        $visibility:vis struct $name:ident<$body:lifetime> {$(
            $(#[$field_attribute:meta])*
            $field_visibility:vis $field:ident: $(Required<$required:ty>)? $(Option<$option:ty>)? $(Change<$change:ty>)?,
        )+}
    ) => {
        #[derive(serde::Deserialize, utoipa::ToSchema)]
        $(#[$attribute])*
        $visibility struct $name<$body> {$(
            #[serde(borrow)]
            $(#[schema(value_type = $required)])?
            $(#[schema(value_type = Option<$option>)])?
            $(
                #[schema(value_type = Option<$change>)]
                #[serde(default, deserialize_with = "crate::wire::fields::given")]
            )?
            $(#[$field_attribute])*
            $field_visibility $field: $crate::wire::fields::Raw<$body>,
        )+}
    };
}

pub(crate) use request;
